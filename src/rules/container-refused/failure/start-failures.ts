import {
  type ContainerSnapshot,
  createPropertyFix,
  type FailedServiceSnapshot,
  findContainerDefinition,
  findStoppedTasks,
  formatOccupant,
  formatTaskCount,
  isRollout,
  locateContainer,
  type ServiceFailureCause,
  toPropertyPath,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { filterObjects } from '../../../base/common/index.ts';
import {
  type ContainerView,
  parseDaemonRejection,
  parseMissingProgram,
  parseMissingSecretKey,
  parsePortConflict,
  type TaskView,
} from '../../../base/events/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import { splitCommandLine } from '../../../input/images/index.ts';
import { diagnosePullFailure } from '../../image-not-pulled/failure/pulls.ts';
import { secretGap } from '../../task-lacks/finding.ts';

export function diagnoseStartFailures(
  service: FailedServiceSnapshot,
): readonly ServiceFailureCause[] {
  const failed = findStoppedTasks(service, 'TaskFailedToStart');
  const container = failed?.task.containers.find(({ reason }) => reason !== null);
  if (failed === undefined || container === undefined || hasRecovered(service, failed.task))
    return [];
  const reason = container.reason ?? '';
  const affected = formatTaskCount(failed.count);
  if (reason.startsWith('CannotPullContainerError'))
    return [diagnosePullFailure(service, container, affected)];
  const key = parseMissingSecretKey(reason);
  if (key !== undefined) return [diagnoseMissingKey(service, container, key, affected)];
  const program = parseMissingProgram(reason);
  if (program !== undefined) return [diagnoseMissingProgram(service, container, program, affected)];
  const port = parsePortConflict(reason);
  if (port !== undefined) return [diagnosePortConflict(service, container, port, affected)];
  const rejection = parseDaemonRejection(reason);
  if (rejection === undefined) return [];
  const title = `Container ${container.name} cannot start: ${rejection} (${affected})`;
  const at = locateContainer(service, container.name);
  return [
    { code: 'CONTAINER-REFUSED', key: rejection, title, ...at, hint: getRejectionHint(rejection) },
  ];
}

/** Whether a later task of the same deployment started. */
function hasRecovered({ view }: FailedServiceSnapshot, failed: TaskView): boolean {
  return view.tasks.some(
    ({ deployment, startedAtMs, createdAtMs }) =>
      deployment === failed.deployment && startedAtMs !== null && createdAtMs > failed.createdAtMs,
  );
}

function diagnoseMissingKey(
  service: FailedServiceSnapshot,
  { name }: ContainerView,
  key: string,
  affected: string,
): ServiceFailureCause {
  const secrets = filterObjects(findContainerDefinition(service, name)?.properties['Secrets']);
  const index = secrets.findIndex(({ ValueFrom }) => String(ValueFrom).split(':')[7] === key);
  const use = index < 0 ? '' : ` for ${secrets[index]?.['Name']}`;
  return {
    code: 'TASK-LACKS',
    symptom: { jsonKey: key },
    title: `Container ${name} cannot start: its secret${use} has no key ${key} (${affected})`,
    ...locateContainer(service, name, 'Secrets', ...(index < 0 ? [] : [index, 'ValueFrom'])),
    hint: "Correct the key in ValueFrom, or add it to the secret's value.",
    ...secretGap.attach({ key }),
  };
}

function getRejectionHint(rejection: string): string {
  if (/^exec: .*permission denied/.test(rejection))
    return 'Make the file executable in the image (chmod +x), or run it with its interpreter.';
  if (/^no command/i.test(rejection))
    return 'The image has no default command. Set Command on the container, or add a CMD to the image.';
  return 'The container runtime rejected this configuration. Correct the container definition or the image.';
}

function diagnoseMissingProgram(
  service: FailedServiceSnapshot,
  { name }: ContainerView,
  program: string,
  affected: string,
): ServiceFailureCause {
  const containerDef = findContainerDefinition(service, name);
  const { EntryPoint: entryPoint, Command: command } = containerDef?.properties ?? {};
  const member = Array.isArray(entryPoint) && entryPoint.length > 0 ? 'EntryPoint' : 'Command';
  const given = member === 'EntryPoint' ? entryPoint : command;
  const { words, needsShell } = splitCommandLine(
    program,
    Array.isArray(given) ? given.slice(1).map(String) : [],
  );
  const isOneLine = /\S\s+\S/.test(program) && Array.isArray(given);
  const { resource, path } = locateContainer(service, name, member);
  const summary = needsShell
    ? `Run ${member} with sh -c`
    : `Split ${member} into one item per argument`;
  return {
    code: 'PROGRAM-MISSING',
    key: program,
    symptom: { names: [program] },
    title: `Container ${name} cannot start: its image has no program ${JSON.stringify(program)} (${affected})`,
    resource,
    path,
    hint: isOneLine
      ? `Each item of ${member} is one argument. Split the command into ${JSON.stringify(words)}.`
      : `Start ${member} with a program that exists in the image.`,
    remedies: isOneLine ? [createPropertyFix(resource, path, [...words], summary)] : [],
  };
}

/** Explains a host port conflict, whether detected at placement or at startup. */
export function diagnosePortConflict(
  service: FailedServiceSnapshot,
  { name }: Pick<ContainerView, 'name'>,
  port: string,
  affected: string,
): ServiceFailureCause {
  const containerDef = findContainerDefinition(service, name);
  const title = `Host port ${port} of container ${name} is in use by another task (${affected})`;
  const portFixes = containerDef === undefined ? [] : [useDynamicPorts(service, containerDef)];
  const holders = (service.occupants ?? [])
    .filter(({ ports }) => ports.some((held) => held.startsWith(`${port}/`)))
    .map((holder) => formatOccupant(service, holder));
  const evidence = holders.length > 0 && {
    because: `Port ${port} is held by ${holders.join(' and ')}`,
  };
  if (!isRollout(service) && containerDef !== undefined) {
    return {
      code: 'PORT-TAKEN',
      title,
      ...evidence,
      resource: containerDef.resource,
      path: [...containerDef.path, 'PortMappings'],
      hint: `Only one task per instance can bind a host port. Remove HostPort from container ${name}, or run no more tasks than there are instances.`,
      remedies: portFixes,
    };
  }
  return {
    code: 'PORT-TAKEN',
    title,
    ...evidence,
    resource: service.service,
    path: ['DeploymentConfiguration'],
    hint: `${formatStopBeforeStart(service)}, or remove HostPort from container ${name}.`,
    remedies: [...suggestStopBeforeStart(service), ...portFixes],
  };
}

/**
 * Lets an old task stop before its replacement starts. MaximumPercent 100 is incompatible with
 * Availability Zone rebalancing, which is enabled by default (ECS rules 1.13, 1.77).
 */
export function suggestStopBeforeStart({
  service,
  view,
}: FailedServiceSnapshot): readonly FixCandidate[] {
  const at = (member: string) => toPropertyPath(service, ['DeploymentConfiguration', member]);
  const percent = getPercentAllowingOneStop(view.desiredCount);
  const stopAll = {
    summary: 'Stop the old tasks before starting new ones, with downtime in each deployment',
    edits: [
      { path: at('MaximumPercent'), value: 100 },
      { path: at('MinimumHealthyPercent'), value: 0 },
      { path: toPropertyPath(service, ['AvailabilityZoneRebalancing']), value: 'DISABLED' },
    ],
  };
  const summary = 'Stop one old task before starting a new one';
  const stopOne = { summary, edits: [{ path: at('MinimumHealthyPercent'), value: percent }] };
  return percent === 0 ? [stopAll] : [stopOne, stopAll];
}

export function formatStopBeforeStart({
  view,
}: {
  readonly view: { readonly desiredCount: number };
}): string {
  const percent = getPercentAllowingOneStop(view.desiredCount);
  const maximum = percent === 0 ? ', MaximumPercent 100, AvailabilityZoneRebalancing DISABLED' : '';
  return `Old tasks keep running until their replacements start. Allow one to stop first (MinimumHealthyPercent ${percent}${maximum})`;
}

/** The highest MinimumHealthyPercent that allows one task to stop (ECS rule 3.2). */
function getPercentAllowingOneStop(count: number): number {
  return count <= 1 ? 0 : Math.floor(((count - 1) * 100) / count);
}

/** Only a target group follows a task to its dynamic port. */
function useDynamicPorts(
  { service }: FailedServiceSnapshot,
  { resource, path, properties }: ContainerSnapshot,
): FixCandidate {
  const mappings = properties['PortMappings'];
  const count = Array.isArray(mappings) ? mappings.length : 0;
  const targets = filterObjects(service.properties['LoadBalancers']).filter(
    ({ ContainerName, TargetGroupArn }) => ContainerName === properties['Name'] && TargetGroupArn,
  );
  return {
    summary: 'Use dynamic host ports',
    ...(targets.length < count && {
      caveat: 'clients that use the fixed port can no longer connect',
    }),
    edits: Array.from({ length: count }, (_, index) => ({
      path: toPropertyPath(resource, [...path, 'PortMappings', index, 'HostPort']),
      value: 0,
    })),
  };
}
