import type { InstanceFailure } from '../../../base/events/index.ts';
import { toFaultData } from '../../../base/findings/index.ts';
import type { InferredFault, ServiceInference } from '../../../input/images/index.ts';
import type { ImageBehavior } from '../../../input/scenario/index.ts';
import {
  createPropertyFix,
  type ResourceSnapshot,
  type ServiceFailureCause,
} from '../ecs/service-snapshot.ts';
import { addCaveat } from '../fixes/margins.ts';

/** Everything known about an App Runner deployment that failed. */
export interface AppRunnerSnapshot {
  readonly service: ResourceSnapshot;
  readonly resources: readonly ResourceSnapshot[];
  /** The last instance that failed. */
  readonly failure: InstanceFailure;
  readonly behavior: Partial<ImageBehavior>;
  /** Undefined if the behavior is known from a scenario or from running the container. */
  readonly inference: ServiceInference | undefined;
}

type DescribedFault = Pick<InferredFault, 'title' | 'hint' | 'property' | 'fix'> &
  Partial<InferredFault>;

export function toServiceCause(
  service: ResourceSnapshot,
  code: ServiceFailureCause['code'],
  fault: DescribedFault,
): ServiceFailureCause {
  const { title, hint, property: path, fix, evidence, caveat } = fault;
  return {
    code,
    title,
    hint,
    path,
    resource: service,
    ...(evidence !== undefined && { because: evidence }),
    remedies: fix
      ? [addCaveat(createPropertyFix(service, path, fix.value, fix.summary), caveat)]
      : [],
    ...(fault.key !== undefined && { key: fault.key }),
    ...(fault.symptom && { symptom: fault.symptom }),
    ...toFaultData(fault),
  };
}
