import {
  findRefusingContainer,
  toInferredCause,
} from '../../../analysis/diagnosis/ecs/inferred-faults.ts';
import {
  createPropertyFix,
  type FailedServiceSnapshot,
  findContainerDefinition,
  getKnownBehavior,
  isExpressService,
  type ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import {
  type CheckSettings,
  findCheckSettings,
  listTargetPorts,
  readCheckPort,
} from '../../../analysis/diagnosis/ecs/service-targets.ts';
import { changeContainerPort } from '../../../analysis/diagnosis/fixes/container-port.ts';
import { addCaveat, checkStartupTime } from '../../../analysis/diagnosis/fixes/margins.ts';
import { filterObjects, getAtPath, listContainerDefinitions } from '../../../base/common/index.ts';
import { readUnhealthyTarget, type ServiceEvent } from '../../../base/events/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import { unservedPath } from '../finding.ts';
import { explainLoopbackCheck, explainLoopbackProxy } from './bound-address.ts';
import { diagnoseClassicHealthCheck } from './classic-load-balancer.ts';
import { explainOtherPort, getHealthCheckAdvice } from './health-check-advice.ts';
import { explainHostValidation, explainRejectedCommand } from './host-validation.ts';
import { diagnoseLateStart } from './late-start.ts';
import { explainProtocolMismatch, explainRefusedVersion } from './protocol-mismatches.ts';
import { explainRedirect } from './redirects.ts';
import { explainServerError, qualifyPathChanges } from './server-errors.ts';
import { explainSilentPort } from './silent-ports.ts';

/** Tried in order, so that the shortest sufficient period is reported. */
const GRACE_PERIODS_SECONDS = [60, 120, 300, 600, 1800];

/** Explains tasks that were stopped for failing load balancer or container health checks. */
export function diagnoseHealthChecks(
  service: FailedServiceSnapshot,
): readonly ServiceFailureCause[] {
  const newest = service.events.findLast(({ kind }) => kind === 'unhealthy-target');
  const classic = newest?.detail?.values?.['loadBalancer'];
  if (classic !== undefined) return [diagnoseClassicHealthCheck(service, classic)];
  if (newest !== undefined) return [diagnoseUnhealthyTarget(service, newest)];
  const failed = service.events.some((event) => event.kind === 'failed-container-checks');
  return failed ? diagnoseContainerCheck(service) : [];
}

function diagnoseUnhealthyTarget(
  service: FailedServiceSnapshot,
  { detail }: ServiceEvent,
): ServiceFailureCause {
  const { port, targetGroup: group, reason, codes } = readUnhealthyTarget(detail);
  const late = diagnoseLateStart(service, codes);
  if (late !== undefined) return late;
  const settings = findCheckSettings(service, group);
  const resource = settings?.resource;
  const stopped = `Task failed ELB health checks in (target-group ${group})`;
  const name = settings?.name ?? group;
  const isDescribed = resource !== undefined && Object.keys(resource.properties).length > 0;
  const path = String((settings && getAtPath(resource?.properties, settings.pathProperty)) ?? '/');
  const protocol = explainProtocolMismatch(service, name, codes);
  const version = resource && explainRefusedVersion(resource, name, codes);
  if (version) return { ...version, because: stopped };
  if (protocol !== undefined) {
    const subject = { resource: resource ?? service.service, path: [] };
    return { code: 'TARGET-UNHEALTHY', ...protocol, ...subject, because: stopped };
  }
  const explained = explainHostValidation(service, {
    name,
    path: isDescribed ? path : undefined,
    port,
    codes,
  });
  if (explained !== undefined) {
    return {
      code: 'TARGET-UNHEALTHY',
      symptom: { port, answer: codes },
      ...explained,
      resource: resource ?? service.service,
      path: settings && isDescribed ? settings.pathProperty : [],
      because: stopped,
      remedies: settings && isDescribed ? suggestHealthyPaths(service, settings, Number(port)) : [],
    };
  }
  if (codes !== undefined && settings !== undefined && isDescribed) {
    const location = codes.startsWith('3') ? service.findRedirect?.(group) : undefined;
    const change = `Set ${settings.pathProperty.at(-1)} to a path that returns 200${isExpressService(service) ? '' : ', or add this status code to Matcher'}.`;
    return {
      code: 'TARGET-UNHEALTHY',
      key: `${path} ${port} ${codes}`,
      symptom: { port, answer: codes },
      title: `${name} health checks fail: ${path} on port ${port} returns ${codes}`,
      resource,
      path: settings.pathProperty,
      hint: location
        ? explainRedirect(path, location, change)
        : `ECS replaces every task that fails these checks. ${explainServerError(codes, path) ?? change}`,
      ...explainLoopbackProxy(service, codes, port),
      ...(codes === '404' && unservedPath.attach(path)),
      because: stopped,
      remedies: qualifyPathChanges(
        codes,
        path,
        suggestHealthyPaths(service, settings, Number(port)),
      ),
    };
  }
  // Evidence from AWS may lack the target group, or the load balancer's reason.
  if (codes !== undefined || reason === 'unknown' || reason === '') {
    return {
      code: 'TARGET-UNHEALTHY',
      key: `${port} ${codes}`,
      symptom: { ...(codes !== undefined && { port, answer: codes }) },
      title: `${name || 'Load balancer'} health checks fail${codes === undefined ? '' : `: port ${port} returns ${codes}`}`,
      resource: resource ?? service.service,
      path: [],
      hint: `ECS replaces every task that fails these checks. ${codes === undefined ? 'To find out why, also provide the output of aws ecs describe-services.' : (explainServerError(codes, 'the health check') ?? "Set the target group's HealthCheckPath to a path that returns 200, or add this status code to Matcher.")}`,
    };
  }
  if (reason.includes('Availability Zone that is not enabled')) {
    return {
      code: 'TARGET-UNHEALTHY',
      title: 'Tasks run in an Availability Zone that the load balancer does not use',
      resource: service.service,
      path: [],
      hint: "Add a subnet in that zone to the load balancer, or run the tasks only in the load balancer's zones.",
    };
  }
  const silent = explainSilentPort(service, name, reason);
  if (silent !== undefined) {
    const location = settings && isDescribed ? settings.pathProperty : [];
    const subject = { resource: resource ?? service.service, path: location };
    return { code: 'TARGET-UNHEALTHY', ...silent, ...subject, because: stopped };
  }
  const inferred = diagnoseInferredListener(service);
  if (inferred !== undefined) return inferred;
  const mismatch = diagnoseListenAddress(service, Number(port), name);
  if (mismatch !== undefined) return { ...mismatch, because: stopped };
  const unused = settings && diagnoseCheckPort(service, settings, Number(port));
  if (unused !== undefined) return { ...unused, because: stopped };
  if (isExpressService(service)) {
    return {
      code: 'TARGET-UNHEALTHY',
      key: `${port}`,
      symptom: { port },
      title: `${name} health checks fail: port ${port} does not respond in time`,
      resource: service.service,
      path: ['LoadBalancers'],
      hint: `The load balancer reports "${reason}", so ECS replaces every task. Make the container listen on port ${port} within the grace period of 5 minutes, or set ContainerPort to the port that it uses.`,
      because: stopped,
    };
  }
  const isUnexplained = service.definition === undefined && !/timed out/i.test(reason);
  return {
    code: 'TARGET-UNHEALTHY',
    key: `${port}`,
    symptom: { port },
    title: `${name} health checks fail${isUnexplained ? ` on port ${port}` : `: port ${port} does not respond in time`}`,
    resource: service.service,
    path: ['HealthCheckGracePeriodSeconds'],
    hint: `The load balancer reports "${reason}", so ECS replaces every task. If the container starts slowly, set HealthCheckGracePeriodSeconds above its startup time. Otherwise, ${service.definition ? `make it listen on port ${port}.` : describeUnseenPort(port)}`,
    because: stopped,
    remedies: suggestGracePeriods(service),
  };
}

/** Docker maps a container's port to one of these. */
export const FIRST_DYNAMIC_PORT = 32_768;

/** Without the task definition, only the log shows where the container listens. */
function describeUnseenPort(port: string): string {
  const advice =
    Number(port) >= FIRST_DYNAMIC_PORT
      ? "make it listen on its container port, and allow the dynamic host ports from the load balancer in the instances' security group"
      : `make it listen on port ${port}, and allow that port from the load balancer in its security group`;
  return `${advice}. To find out which, also provide the output of "aws logs tail <log-group> --since 1h".`;
}

/** Covers the slowest container behind the load balancer. */
function suggestGracePeriods(snapshot: FailedServiceSnapshot): readonly FixCandidate[] {
  const { service, definition } = snapshot;
  const property = 'HealthCheckGracePeriodSeconds';
  const names = listTargetPorts(snapshot).map(({ name }) => name);
  const times = listContainerDefinitions(definition)
    .filter(({ Name }) => names.includes(String(Name)))
    .flatMap((container) => getKnownBehavior(snapshot, container).listens?.afterMs ?? []);
  const startupMs = times.length === 0 ? undefined : Math.max(...times);
  const current = Number(service.properties[property] ?? 0);
  return GRACE_PERIODS_SECONDS.filter((seconds) => seconds > current).map((seconds) =>
    addCaveat(
      createPropertyFix(service, [property], seconds, `Set ${property} to ${seconds}`),
      checkStartupTime(startupMs, seconds),
    ),
  );
}

function diagnoseInferredListener(service: FailedServiceSnapshot): ServiceFailureCause | undefined {
  const refusing = findRefusingContainer(service);
  if (refusing === undefined) return undefined;
  const { name, port, fault } = refusing;
  const cause = toInferredCause(service, name, fault);
  const container = findContainerDefinition(service, name);
  if (cause === undefined || container === undefined) return undefined;
  const { openPort } = fault;
  return {
    code: 'TARGET-UNHEALTHY',
    ...cause,
    ...(openPort !== undefined && {
      remedies: changeContainerPort(service, container, { from: port, to: openPort }).map((fix) =>
        addCaveat(fix, fault.caveat),
      ),
    }),
  };
}

/** Detects a container that is known to listen on a different port, or only on localhost. */
function diagnoseListenAddress(
  service: FailedServiceSnapshot,
  port: number,
  group: string,
): Omit<ServiceFailureCause, 'because'> | undefined {
  const name = findContainerByPort(service, port)?.['Name'];
  const containerDef =
    name === undefined ? undefined : findContainerDefinition(service, String(name));
  const { listens } = getKnownBehavior(service, containerDef?.properties);
  if (containerDef === undefined || listens?.port === undefined) return undefined;
  if (listens.port === port) {
    if (listens.isLocal !== true) return undefined;
    return {
      code: 'TARGET-UNHEALTHY',
      key: `${port}`,
      symptom: { port },
      title: `Container ${name} listens on port ${port} only on localhost`,
      resource: containerDef.resource,
      path: containerDef.path,
      hint: `Health checks from ${group} cannot reach it, so ECS replaces every task. Bind the application to 0.0.0.0, typically with a --host option or a HOST variable.`,
    };
  }
  const elsewhere = isExpressService(service)
    ? ''
    : `${'LoadBalancers' in service.service.properties ? " here and in the service's LoadBalancers" : ''}, and allow that port in the security group`;
  return {
    code: 'TARGET-UNHEALTHY',
    key: `${listens.port} ${port}`,
    symptom: { port: listens.port },
    title: `Container ${name} listens on port ${listens.port}, but ${group} checks port ${port}`,
    resource: containerDef.resource,
    path: [...containerDef.path, 'PortMappings'],
    hint: `The health checks fail, so ECS replaces every task. Set ContainerPort to ${listens.port}${elsewhere}. Alternatively, make the application listen on port ${port}.`,
    remedies: changeContainerPort(service, containerDef, { from: port, to: listens.port }),
  };
}

/** Detects a health check of another port than the only one that the container is known to open. */
function diagnoseCheckPort(
  service: FailedServiceSnapshot,
  settings: CheckSettings,
  port: number,
): Omit<ServiceFailureCause, 'because'> | undefined {
  const checked = readCheckPort(settings);
  const container = findContainerByPort(service, port);
  if (checked === undefined || findContainerByPort(service, checked) !== undefined)
    return undefined;
  const isHostPort = (service.definition?.properties['NetworkMode'] ?? 'bridge') === 'bridge';
  if (isHostPort || getKnownBehavior(service, container).listens?.port !== port) return undefined;
  const { name, resource, portProperty } = settings;
  const summary = `Set ${portProperty.at(-1)} to ${port}`;
  return {
    code: 'TARGET-UNHEALTHY',
    key: `${port} ${checked}`,
    symptom: { port },
    title: `Container ${container?.['Name']} listens on port ${port}, but ${name} checks port ${checked}`,
    resource,
    path: portProperty,
    hint: `The health checks fail, so ECS replaces every task. ${summary}, or make the application listen on port ${checked} too.`,
    remedies: [createPropertyFix(resource, portProperty, port, summary)],
  };
}

function findContainerByPort({ definition }: FailedServiceSnapshot, port: number) {
  return listContainerDefinitions(definition).find(({ PortMappings }) =>
    filterObjects(PortMappings).some(({ ContainerPort }) => Number(ContainerPort) === port),
  );
}

function suggestHealthyPaths(
  service: FailedServiceSnapshot,
  { resource, pathProperty }: CheckSettings,
  port: number,
): readonly FixCandidate[] {
  const target = findContainerByPort(service, port);
  const { paths = {} } = getKnownBehavior(service, target);
  return Object.entries(paths)
    .filter(([, code]) => code === 200)
    .map(([path]) =>
      createPropertyFix(resource, pathProperty, path, `Set ${pathProperty.at(-1)} to ${path}`),
    );
}

function diagnoseContainerCheck(service: FailedServiceSnapshot): readonly ServiceFailureCause[] {
  const unhealthy = service.view.tasks
    .flatMap(({ containers }) => containers)
    .filter(({ healthStatus }) => healthStatus === 'UNHEALTHY');
  // The ports are read as a task stops, so the newest task can still lack them.
  const container = unhealthy.find(({ openPorts }) => openPorts) ?? unhealthy[0];
  const containerDef = container && findContainerDefinition(service, container.name);
  if (container === undefined || containerDef === undefined) {
    const subject = container === undefined ? 'A container' : `Container ${container.name}`;
    const title = `${subject} fails its HealthCheck, so ECS replaces every task`;
    const hint =
      'Run the health check command in the image, and make sure that StartPeriod covers the startup time.';
    return [
      {
        code: 'CHECK-FAILS',
        title,
        resource: service.definition ?? service.service,
        path: [],
        hint,
      },
    ];
  }
  const { healthOutput } = container;
  return [
    {
      code: 'CHECK-FAILS',
      title: `Container ${container.name} fails its HealthCheck, so ECS replaces every task`,
      resource: containerDef.resource,
      path: [...containerDef.path, 'HealthCheck'],
      ...getHealthCheckAdvice(containerDef, healthOutput),
      ...explainOtherPort(containerDef, container),
      ...explainRejectedCommand(container),
      ...explainLoopbackCheck(service, containerDef),
      ...(healthOutput === undefined ? {} : { because: `Health check output: ${healthOutput}` }),
    },
  ];
}
