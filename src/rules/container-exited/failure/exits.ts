import {
  type ContainerSnapshot,
  createPropertyFix,
  type FailedServiceSnapshot,
  findContainerDefinition,
  findStoppedTasks,
  formatTaskCount,
  locateContainer,
  type ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { suggestMemoryFixes } from '../../../analysis/diagnosis/fixes/memory.ts';
import {
  filterObjects,
  findFinalError,
  listContainerDefinitions,
  namesSetting,
  quoteError,
  SECOND_MS,
} from '../../../base/common/index.ts';
import {
  type ContainerView,
  getEndTimeMs,
  getUptimeMs,
  type TaskView,
} from '../../../base/events/index.ts';
import { isFailedRequest, WRONG_ARCHITECTURE } from '../../../base/messages/index.ts';
import { diagnoseTaskMemory } from '../../out-of-memory/failure/task-memory.ts';
import { diagnoseLockedData } from '../../versions-overlap/failure/locked-data.ts';
import { diagnoseWrongPlatform } from '../../wrong-platform/failure/platform.ts';
import { exitCause } from '../finding.ts';
import {
  adviseOnOutput,
  explainExit,
  explainFailedExec,
  hasEntryPointWithoutCommand,
  MISSING_COMMAND_HINT,
} from './exit-hints.ts';
import { findExitedContainer } from './exited-container.ts';

/** Conventional meanings of exit codes (ECS rule 6.16). */
export const EXIT_CODE_MEANINGS: { readonly [code: number]: string } = {
  1: 'The application reported an error.',
  126: 'The program exists but cannot be executed.',
  127: 'The command was not found.',
  134: 'The process aborted (SIGABRT).',
  137: 'The process was killed (SIGKILL).',
  139: 'The process crashed with a segmentation fault (SIGSEGV).',
  143: 'The process was terminated (SIGTERM).',
};
/** On AWS, a task without health checks counts as healthy after this long (ECS rule 2.10). */
const AWS_MIN_UPTIME_SECONDS = 40;
const LOCAL_MIN_UPTIME_SECONDS = 3;

/** Explains tasks that stopped because an essential container exited. */
export function diagnoseExits(service: FailedServiceSnapshot): readonly ServiceFailureCause[] {
  const stopped = findStoppedTasks(service, 'EssentialContainerExited');
  const container =
    stopped &&
    findExitedContainer(
      stopped.task,
      service.definition,
      service.findEssentialExit(stopped.task.taskId),
    );
  if (stopped === undefined || container === undefined) return [];
  const { name, exitCode, reason, logTail } = container;
  const containerDef = findContainerDefinition(service, name);
  const at = locateContainer(service, name);
  const affected = formatTaskCount(stopped.count);
  if (container.isPreStart)
    return [
      {
        code: 'CONTAINER-EXITED',
        key: `preStart ${exitCode}`,
        symptom: { exitCode },
        title: `The preStart of container ${name} fails with exit code ${exitCode}`,
        ...at,
        hint: `Correct what its output names, or the entry at ${container.preStartLine ?? 'overcast-cfn.yml'}.`,
        ...exitCause.attach({ isPreStart: true }),
      },
    ];
  if (reason?.startsWith('OutOfMemoryError'))
    return [
      diagnoseTaskMemory(service, container, affected) ??
        diagnoseOutOfMemory(service, container, stopped.task, affected),
    ];
  if (logTail.some((line) => WRONG_ARCHITECTURE.test(line)))
    return [diagnoseWrongPlatform(service, container, affected)];
  const locked = diagnoseLockedData(service, container, affected);
  if (locked !== undefined) return [locked];
  const script = diagnoseShellArguments(containerDef);
  const uptime = Math.round(getUptimeMs(stopped.task) / SECOND_MS);
  const tooShort = hasHealthChecks(service) ? {} : explainShortUptime(uptime);
  const explained = {
    ...explainExit(service, name, logTail),
    ...explainRejectedVariable(containerDef, logTail),
  };
  if (exitCode === 0) {
    // A server that catches its error can exit with 0. Only an error that ends the output counts.
    const hasError =
      isMainContainer(service, name) &&
      findFinalError(logTail).length > 0 &&
      adviseOnOutput(logTail, true) !== undefined;
    const failure = hasError && {
      ...explained,
      hint: `It printed an error before it exited. ${explained.hint}`,
    };
    return [
      {
        ...(script ?? { ...diagnoseCleanExit(service, name, at, affected), ...failure }),
        ...tooShort,
      },
    ];
  }
  return [
    {
      code: 'CONTAINER-EXITED',
      key: `${exitCode}`,
      symptom: { exitCode },
      title: `Container ${name} stops with exit code ${exitCode}${getEndTimeMs(stopped.task) === null ? '' : ` after ${uptime} s`} (${affected})`,
      ...at,
      ...explained,
      hint:
        explainFailedExec(logTail) ??
        [EXIT_CODE_MEANINGS[exitCode ?? -1], explained.hint].filter(Boolean).join(' '),
      ...tooShort,
    },
  ];
}

const UNFILLED = /\$\{\{? ?[\w.]+ ?\}/;

/** The value is not repeated, because it can be secret. */
function explainRejectedVariable(
  container: ContainerSnapshot | undefined,
  logTail: readonly string[],
): Partial<Pick<ServiceFailureCause, 'path' | 'hint'>> {
  const error = quoteError(logTail);
  const variables = filterObjects(container?.properties['Environment']);
  const unfilled = variables.findIndex(
    ({ Value }) => UNFILLED.test(`${Value}`) && error.some((line) => line.includes(`${Value}`)),
  );
  const rejected = variables.findIndex(({ Name, Value }) =>
    namesSetting(error, String(Name), String(Value ?? '')),
  );
  // A request can fail although its address is right.
  const index = unfilled >= 0 || error.some(isFailedRequest) ? unfilled : rejected;
  if (container === undefined || index === -1) return {};
  const name = variables[index]?.['Name'];
  return {
    path: [...container.path, 'Environment', index, 'Value'],
    hint:
      index === unfilled
        ? `Its error has the value of ${name}, with a variable that nothing has replaced. ECS passes a value as it is written. Set the real value, or use Fn::Sub with a parameter.`
        : `Its error has the name and the value of ${name}, which the task definition sets. Correct that value, or make the application accept it.`,
  };
}

function hasHealthChecks({ service, definition }: FailedServiceSnapshot): boolean {
  const containers = listContainerDefinitions(definition);
  return (
    filterObjects(service.properties['LoadBalancers']).length > 0 ||
    containers.some(({ HealthCheck }) => HealthCheck !== undefined)
  );
}

/** Explains why a service is stable with local timing but not on AWS. */
function explainShortUptime(uptime: number): Pick<ServiceFailureCause, 'because'> {
  if (uptime < LOCAL_MIN_UPTIME_SECONDS || uptime >= AWS_MIN_UPTIME_SECONDS) return {};
  return {
    because: `On AWS, a task without health checks must run for ${AWS_MIN_UPTIME_SECONDS} s to count as healthy; these run for ${uptime} s`,
  };
}

/**
 * `sh -c` runs only the next item and treats the rest as script parameters. For example, `[sh, -c,
 * node, server.js]` runs `node` without a file, which exits at once.
 */
function diagnoseShellArguments(
  containerDef: ContainerSnapshot | undefined,
): ServiceFailureCause | undefined {
  const { EntryPoint, Command } = containerDef?.properties ?? {};
  const words = [EntryPoint, Command].flatMap((given) => (Array.isArray(given) ? given : []));
  const at = words.indexOf('-c');
  const rest = words.slice(at + 1).map(String);
  const isShell = at > 0 && /(^|\/)(ba|da|a|z)?sh$/.test(String(words[at - 1]));
  if (containerDef === undefined || !isShell || rest.length < 2 || /\s/.test(rest[0] ?? ''))
    return undefined;
  const member = Array.isArray(Command) && Command.length > 0 ? 'Command' : 'EntryPoint';
  return {
    code: 'ESSENTIAL-ENDED',
    symptom: { exitCode: 0 },
    title: `Essential container ${String(containerDef.properties['Name'])} stops with exit code 0: ${words[at - 1]} -c runs only ${rest[0]}`,
    resource: containerDef.resource,
    path: [...containerDef.path, member],
    hint: `The shell does not pass "${rest.slice(1).join(' ')}" to ${rest[0]}. Put the whole command in one item after -c, as ${JSON.stringify(rest.join(' '))}, or run it without a shell.`,
  };
}

function diagnoseOutOfMemory(
  service: FailedServiceSnapshot,
  { name, image, reason }: ContainerView,
  { deployment }: TaskView,
  affected: string,
): ServiceFailureCause {
  const containerDef = findContainerDefinition(service, name);
  const { containers = [] } = (deployment && service.view.definitions[deployment]) || {};
  const limit = containers.find((container) => container.name === name)?.memoryMebibytes;
  const declared = containerDef?.properties['Memory'];
  const written = declared ?? service.definition?.properties['Memory'];
  // Evidence from AWS has no task size, so fall back to the template.
  const mebibytes = limit ?? Number(written);
  const { memory } = service.getBehavior(image, name) ?? {};
  const isNeedKnown = memory !== undefined && memory.isGuessed !== true;
  const allowed = Number.isNaN(mebibytes) ? written : `${mebibytes} MiB`;
  return {
    code: 'OUT-OF-MEMORY',
    key: 'memory',
    symptom: { exitCode: 137 },
    title: `Container ${name} exceeds its memory limit${allowed === undefined ? '' : ` of ${allowed}`} (exit code 137, ${affected})`,
    resource: containerDef?.resource ?? service.service,
    path: declared === undefined ? ['Memory'] : [...(containerDef?.path ?? []), 'Memory'],
    hint: isNeedKnown
      ? "Raise the memory limit, or reduce the application's memory use."
      : "The container was killed at its limit, so its actual requirement is unknown. Raise the memory limit, or reduce the application's memory use.",
    because: reason ?? '',
    remedies:
      containerDef === undefined || Number.isNaN(mebibytes)
        ? []
        : suggestMemoryFixes(service, containerDef, mebibytes),
  };
}

const SIDECAR_IMAGES =
  /x-?ray|fluent|envoy|cloudwatch-agent|otel|opentelemetry|collector|datadog|newrelic|service-connect|firelens/i;

/** Whether the container serves requests, or all other essential containers are sidecars. */
function isMainContainer({ service, definition }: FailedServiceSnapshot, name: string): boolean {
  const containers = listContainerDefinitions(definition);
  const declared = containers.find(({ Name }) => Name === name);
  const loadBalancers = filterObjects(service.properties['LoadBalancers']);
  const serves =
    filterObjects(declared?.['PortMappings']).length > 0 ||
    loadBalancers.some(({ ContainerName }) => ContainerName === name);
  const others = containers.filter(
    (container) => container !== declared && container['Essential'] !== false,
  );
  return serves || others.every(({ Image }) => SIDECAR_IMAGES.test(String(Image)));
}

function diagnoseCleanExit(
  service: FailedServiceSnapshot,
  name: string,
  at: Pick<ServiceFailureCause, 'resource' | 'path'>,
  affected: string,
): ServiceFailureCause {
  const isMain = isMainContainer(service, name);
  const hint = isMain
    ? 'A task stops when an essential container exits, and the service then replaces it. Run a long-lived process, or use RunTask or a scheduled task for a job that finishes.'
    : `A task stops when any essential container exits. If the other containers should keep running, set Essential to false on ${name}.`;
  const summary = `Set Essential to false on container ${name}`;
  return {
    code: 'ESSENTIAL-ENDED',
    symptom: { exitCode: 0 },
    title: `Essential container ${name} stops with exit code 0 (${affected})`,
    ...at,
    hint: hasEntryPointWithoutCommand(findContainerDefinition(service, name))
      ? MISSING_COMMAND_HINT
      : hint,
    remedies: isMain
      ? []
      : [createPropertyFix(at.resource, [...at.path, 'Essential'], false, summary)],
  };
}
