import { listContainerDefinitions } from '../../../base/common/index.ts';
import { hasTrait, toFaultData } from '../../../base/findings/index.ts';
import type { ContainerInference, InferredFault } from '../../../input/images/index.ts';
import { addCaveat } from '../fixes/margins.ts';
import {
  createPropertyFix,
  type FailedServiceSnapshot,
  findContainerDefinition,
  type ServiceFailureCause,
} from './service-snapshot.ts';
import { listTargetPorts } from './service-targets.ts';

/** Explains a failure by the mistake that the container's definition and image prove, if any. */
export function addInferredFault(
  service: FailedServiceSnapshot,
  cause: ServiceFailureCause,
): ServiceFailureCause {
  const [member, index] = cause.path;
  if (cause.resource !== service.definition || member !== 'ContainerDefinitions') return cause;
  const name = String(listContainerDefinitions(service.definition)[Number(index)]?.['Name']);
  const inference = service.findInference(name);
  const fault = inference && selectFault(cause, inference);
  if (!fault?.isProven) return cause;
  const explained = toInferredCause(service, name, fault);
  const remedies = [...(explained?.remedies ?? []), ...(cause.remedies ?? [])];
  return { ...cause, ...explained, remedies, data: { ...cause.data, ...explained?.data } };
}

function selectFault({ code }: ServiceFailureCause, { start, healthCheck }: ContainerInference) {
  if (hasTrait(code, 'command-fault') && start?.kind === 'command') return start;
  if (hasTrait(code, 'check-fault')) return healthCheck;
  return hasTrait(code, 'start-fault') ? start : undefined;
}

/** Finds a container that provably refuses a load balancer's connection to a port. */
export function findRefusingContainer(service: FailedServiceSnapshot) {
  return listTargetPorts(service)
    .flatMap(({ name, port }) => {
      const fault = service.findInference(name)?.checkTarget(port);
      return fault?.isProven ? [{ name, port, fault }] : [];
    })
    .at(0);
}

export function toInferredCause(
  service: FailedServiceSnapshot,
  name: string,
  fault: InferredFault,
): Omit<ServiceFailureCause, 'code'> | undefined {
  const { title, hint, evidence, property, fix, caveat } = fault;
  const container = findContainerDefinition(service, name);
  if (container === undefined) return undefined;
  const { resource } = container;
  const path = [...container.path, ...property];
  const remedies = fix
    ? [addCaveat(createPropertyFix(resource, path, fix.value, fix.summary), caveat)]
    : [];
  return {
    title,
    hint,
    resource,
    path,
    because: evidence,
    remedies,
    ...(fault.key !== undefined && { key: fault.key }),
    ...(fault.symptom && { symptom: fault.symptom }),
    ...toFaultData(fault),
  };
}
