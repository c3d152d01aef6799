import { asText, type Environment, type EpochMs, parseGoBool } from '../../../base/common/index.ts';
import type { EcsState, TaskState } from '../model.ts';
import { getMember, list } from '../requests/request-values.ts';

/** The output of one container, where the `awslogs` driver would put it. */
export interface LogStream {
  readonly group: string;
  readonly createsGroup: boolean;
  readonly name: string;
  /** When the task started. Its lines have no time of their own. */
  readonly atMs: EpochMs;
  readonly lines: readonly string[];
  /** The options that make the driver join lines. Absent for a log that it does not write. */
  readonly driver?: {
    readonly multilinePattern: string | undefined;
    readonly datetimeFormat: string | undefined;
  };
  /** The time of each line, for a log that AWS itself writes. */
  readonly lineTimesMs?: readonly EpochMs[];
}

/** Covers the containers that have started, in current and retained stopped tasks. */
export function listLogStreams(state: EcsState, env: Environment): LogStream[] {
  const tasks = [...Object.values(state.stoppedTasks), ...Object.values(state.tasks)];
  return tasks.flatMap((task) => listTaskStreams(state, task, env));
}

function listTaskStreams(state: EcsState, task: TaskState, { region }: Environment): LogStream[] {
  const definitions = list(
    state.taskDefinitions[task.taskDefinition]?.request['containerDefinitions'],
  );
  return task.containers.flatMap(({ name, lastStatus, exitCode, logTail }) => {
    const hasStarted = lastStatus === 'RUNNING' || exitCode !== null || logTail.length > 0;
    const logging = definitions.find((entry) => entry['name'] === name)?.['logConfiguration'];
    const getOption = (option: string) =>
      asText(getMember(getMember(logging, 'options'), `awslogs-${option}`));
    const [group, prefix] = [getOption('group'), getOption('stream-prefix')];
    if (!hasStarted || getMember(logging, 'logDriver') !== 'awslogs') return [];
    if (group === undefined || (getOption('region') ?? region) !== region) return [];
    return {
      group,
      createsGroup: parseGoBool(getOption('create-group')) === true,
      // Without a prefix, the driver uses the Docker container ID, which is not simulated.
      name: prefix === undefined ? `${task.id}-${name}` : `${prefix}/${name}/${task.id}`,
      atMs: task.startedAtMs ?? task.createdAtMs,
      lines: logTail,
      driver: {
        multilinePattern: getOption('multiline-pattern'),
        datetimeFormat: getOption('datetime-format'),
      },
    };
  });
}
