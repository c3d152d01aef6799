// Says what kept a start from being checked, and which entry of the configuration would help.

import { quoteError } from '../../base/common/index.ts';
import { isFailedRequest, listUnsetVariables, showsSymptom } from '../../base/messages/index.ts';
import {
  endsWithUnreachableHost,
  explainsOutput,
  isQuoted,
  namesEmptyVariable,
  showsProgramFault,
} from './crash-evidence.ts';
import { describeEmptyDatabase } from './empty-databases.ts';
import { formatContainerEntry } from './format-entry.ts';
import type { ContainerTask, TaskStandIn } from './state.ts';
import { suggestServer } from './suggest-server.ts';

interface ContainerFailure {
  /** Null if the task failed as a whole. */
  readonly container: string | null;
  readonly output: readonly string[];
  /** Omitted if the container did not exit by itself. */
  readonly exitCode?: number;
}

const NAMES_SHOWN = 3;
/** A shorter placeholder can occur by chance. */
const PRINTED_LENGTH_MIN = 6;
const ADDRESS_VARIABLE = /HOST|UR[IL]|ENDPOINT|ADDR|DSN|BROKER|SERVER/i;
const FILE_NOT_FOUND = /\bfile (\S+ )?(was )?(not found|does not exist|is missing)/i;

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

/** Returns what stopped a start and how to supply it, or undefined if nothing here explains the output. */
export function describeUncheckedStart(
  failure: ContainerFailure,
  standIns: readonly TaskStandIn[],
): string | undefined {
  const blamed = selectBlamedStandIns(failure, standIns);
  const [first] = blamed;
  const server =
    first?.kind === 'database'
      ? undefined
      : suggestServer(first?.entryKey ?? first?.container, blamed, failure.output);
  if (server !== undefined) return server;
  const isShown =
    first?.kind === 'database' || listNamedStandIns(blamed, failure.output).length > 0;
  const advice = isShown ? undefined : adviseOnError(failure.output);
  if (advice !== undefined || first === undefined) return advice;
  const container = first.container ?? failure.container ?? '';
  const key = first.entryKey ?? container;
  if (first.kind === 'database')
    return `${describeEmptyDatabase(container)}. ${suggestMigration(key)}`;
  const own = blamed.filter((one) => one.container === first.container);
  const names = [...new Set(own.map(({ name }) => name))];
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
  return [
    !isShown && 'The output does not show whether a stand-in is the cause.',
    `Here, container ${container} lacks ${names.slice(0, NAMES_SHOWN).join(', ')}${more}.`,
    first.dependency?.hint,
    suggestEntry(key, own, failure.output),
  ]
    .filter(Boolean)
    .join(' ');
}

/** A missing file or an unreachable host says more than a stand-in that the output does not name. */
function adviseOnError(output: readonly string[]): string | undefined {
  if (showsProgramFault(output, true)) return undefined;
  if (
    quoteError(output).some(
      (line) => showsSymptom(line, 'missing-file') || FILE_NOT_FOUND.test(line),
    )
  )
    return 'The container reports a missing file. If Git ignores the file or an earlier step creates it, put a version with test values in the build context before the check. Otherwise, copy it in the Dockerfile or correct its path.';
  if (!endsWithUnreachableHost(output)) return undefined;
  return 'The container cannot reach a host. If that is an outside service, the start needs network access to it. If a variable selects the host or turns the call off, set it under containers in overcast-cfn.yml.';
}

/** @param key - Undefined in `deploy`, whose result ends with one block for all obstacles */
export function suggestMigration(key: string | undefined): string {
  const advice = 'If a migration runs before the service starts on AWS, run it here too';
  if (key === undefined) return `${advice}, with preStart in overcast-cfn.yml.`;
  const entry = { path: ['preStart', 'command'], value: '<migration command>' };
  return `${advice}. ${formatContainerEntry(key, [entry])}`;
}

/** Returns the key under which a finding prints an entry. Only the findings of `check` print their own. */
export function findPrintedKey(
  { isProbed, local }: Partial<Pick<ContainerTask, 'isProbed' | 'local'>>,
  container: string,
): string | undefined {
  return isProbed || local?.[container]?.printsEntries ? local?.[container]?.key : undefined;
}

/** Returns an alternative to the hint of a stand-in, or undefined if no variable leads to one. */
export function suggestEntry(
  key: string,
  standIns: readonly TaskStandIn[],
  output: readonly string[],
): string | undefined {
  const hasFiles = standIns.some(({ dependency }) => dependency?.setsVariables);
  const unset = hasFiles ? listUnsetVariables(quoteError(output)) : [];
  const variables =
    unset.length > 0
      ? unset
      : selectNamed(standIns, output).flatMap(({ variable }) => variable ?? []);
  if (variables.length === 0) return undefined;
  const entries = variables.map((name) => ({ path: ['environment', name], value: '<test value>' }));
  return `Or give the container test values. ${formatContainerEntry(key, entries)}`;
}

/** @param key - Undefined in `deploy`, whose result ends with one block for all obstacles */
export function suggestImage(key: string | undefined): string {
  const advice =
    'If it is not your application, such as a sidecar, another image can run in its place';
  if (key === undefined) return `${advice}, with image in overcast-cfn.yml.`;
  return `${advice}. ${formatContainerEntry(key, [{ path: ['image'], value: 'local-image:latest' }])}`;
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
