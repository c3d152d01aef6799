// Says which of the stand-ins of a container its error points to.

import { quoteError } from '../../base/common/index.ts';
import { isFailedRequest, showsSymptom } from '../../base/messages/index.ts';
import { explainsOutput, isQuoted, namesEmptyVariable } from './crash-evidence.ts';
import type { TaskStandIn } from './state.ts';

export interface ContainerFailure {
  /** Null if the task failed as a whole. */
  readonly container: string | null;
  readonly output: readonly string[];
  /** Omitted if the container did not exit by itself. */
  readonly exitCode?: number;
}

/** A shorter placeholder can occur by chance. */
const PRINTED_LENGTH_MIN = 6;
const ADDRESS_VARIABLE = /HOST|UR[IL]|ENDPOINT|ADDR|DSN|BROKER|SERVER/i;

/** Returns the stand-ins that can have caused a failure. If the output points to some, only those. */
export function selectBlamedStandIns<StandIn extends TaskStandIn>(
  { container, output, exitCode }: ContainerFailure,
  standIns: readonly StandIn[],
): readonly StandIn[] {
  const own = standIns.filter(
    (one) => container === null || (one.container ?? container) === container,
  );
  const databases = own.filter(({ kind }) => kind === 'database');
  if (databases.length > 0 && output.some((line) => showsSymptom(line, 'missing-table')))
    return databases;
  const secrets = own.flatMap(({ variable: name }) => (name ? { name, valueFrom: '' } : []));
  const unread = own.some((one) => one.dependency?.setsVariables) ? ['environmentFiles'] : [];
  const definition = { entryPoint: [], command: [], environment: [], secrets, unread };
  const possible = own.filter(({ kind, name, dependency = { name, reason: '', hint: '' } }) => {
    return (
      kind !== 'database' &&
      new RegExp(dependency.symptom ?? '', 'i').test(output.join('\n')) &&
      explainsOutput(dependency, output, definition, exitCode !== undefined)
    );
  });
  return selectNamed(possible, output);
}

/** Lists the stand-ins that the error names or prints, or else those that a failed request can be for. */
export function listUsedStandIns(
  output: readonly string[],
  standIns: readonly TaskStandIn[],
): readonly TaskStandIn[] {
  const named = listNamedStandIns(standIns, output);
  const failed = output.filter(isFailedRequest).join('\n');
  if (named.length > 0 || failed === '') return named;
  const printed = standIns.filter(
    ({ value = '' }) => value.length >= PRINTED_LENGTH_MIN && failed.includes(value),
  );
  if (printed.length > 0) return printed;
  return standIns.filter(
    ({ dependency, variable = '' }) => dependency?.isRemote || ADDRESS_VARIABLE.test(variable),
  );
}

/** Returns all stand-ins unless the output points to some. */
function selectNamed<StandIn extends TaskStandIn>(
  standIns: readonly StandIn[],
  output: readonly string[],
): readonly StandIn[] {
  const named = listNamedStandIns(standIns, output);
  return named.length > 0 ? named : standIns;
}

/** An error that names a variable says more than one that quotes a placeholder, which many share. */
export function listNamedStandIns<StandIn extends TaskStandIn>(
  standIns: readonly StandIn[],
  output: readonly string[],
): readonly StandIn[] {
  const text = quoteError(output).join('\n');
  const words = text.toUpperCase().split(/\W+/);
  const named = standIns.filter(
    ({ name, variable = '', dependency }) =>
      text.includes(name) ||
      (dependency !== undefined && namesEmptyVariable(dependency, output)) ||
      (variable.includes('_')
        ? words.includes(variable.toUpperCase())
        : variable !== '' && text.split(/\W+/).includes(variable)),
  );
  const quoted = standIns.filter(({ dependency }) => dependency && isQuoted(dependency, output));
  return named.length > 0 ? named : quoted;
}
