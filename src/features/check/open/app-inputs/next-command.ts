// The command that runs `check` again with the user's own inputs for a CDK app.

import {
  formatCommandLine,
  mayNameSecret,
  quoteShellWord,
  selectForShell,
} from '../../../../base/common/index.ts';
import {
  type AppInput,
  BLANK,
  formatAssignment,
  type SuppliedValue,
} from '../../../../deploy/project/supplied.ts';
import type { CheckRequest } from '../../../../deploy/requests/index.ts';
import { canSupply } from './find-suspects.ts';

/** Values that are too plain to be a secret: short words and numbers, host names and ARNs. */
const PLAIN_VALUE =
  /^([a-z\d][a-z\d._-]{0,15}|[a-z][a-z.-]{0,62}|[A-Z]{1,12}|arn:[\w:/.-]+|vpc-\w+|[\w.-]+@[a-z.-]+)$/;
const SHELL_VARIABLE = /^(USER|LANG|SHELL|TERM|PWD|TMPDIR|HOSTNAME|LOGNAME|TZ)$/;

/**
 * @param blamed - The inputs for which the user must write a value
 * @param source - The app's source. The variables that it names are repeated if they are set.
 */
export function formatNextCommand(
  request: CheckRequest,
  blamed: readonly AppInput[],
  source: string,
): string {
  const variables = listReadVariables(source);
  const context = listContext(request);
  for (const input of blamed) {
    if (input.kind === 'context') context.push(formatAssignment(input, BLANK));
    else variables[input.name] = BLANK;
  }
  const command = ['overcast-cfn check', ...listOptions(request), ...context].join(' ');
  return formatCommandLine(command, variables);
}

/** Returns the user's own command with further options and values. */
export function formatRepeatedCommand(
  request: CheckRequest,
  source: string,
  options: readonly string[],
  values: readonly SuppliedValue[] = [],
): string {
  const variables = listReadVariables(source);
  const added = [...options];
  for (const one of values) {
    if (one.kind === 'context') added.push(formatAssignment(one, one.value));
    else
      variables[one.name] = selectForShell({
        posix: quoteShellWord(one.value),
        cmd: one.value,
        powershell: one.value,
      });
  }
  const words = request.command?.map((word) => formatArgument(word, request)) ?? [
    'check',
    ...listOptions(request),
    ...listContext(request),
  ];
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return formatCommandLine(
    ['overcast-cfn', ...words.toSpliced(end, 0, ...added)].join(' '),
    variables,
  );
}

/** Leaves out a value that can be secret. */
function formatArgument(
  word: string,
  { context = {}, parameterOverrides = {} }: CheckRequest,
): string {
  const [, start, name = ''] =
    /^((?:--[\w-]+=|-c)?(?:ParameterKey=)?([^=]+?)(?:,ParameterValue)?=)/.exec(word) ?? [];
  const isSecret =
    Object.hasOwn(parameterOverrides, name) ||
    (Object.hasOwn(context, name) && !isPlain(name, word.slice(start?.length)));
  if (start && isSecret) return quoteShellWord(start) + BLANK;
  return quoteShellWord(word.replace(/(?<=:\/\/)[^/]*@/, ''));
}

function isPlain(name: string, value: string): boolean {
  return !mayNameSecret(name) && PLAIN_VALUE.test(value);
}

function listContext({ context = {} }: CheckRequest): string[] {
  return Object.entries(context).map(([name, value]) =>
    formatAssignment({ kind: 'context', name }, isPlain(name, value) ? value : BLANK),
  );
}

function listReadVariables(source: string): { [name: string]: string } {
  const words = new Set(source.match(/\b[A-Z][A-Z\d_]+\b/g));
  const isRead = (name: string) =>
    /^(CDK_DEFAULT_(ACCOUNT|REGION)|AWS_(DEFAULT_)?REGION)$/.test(name) ||
    (words.has(name) && canSupply({ kind: 'variable', name }) && !SHELL_VARIABLE.test(name));
  // In the other shells, a variable stays set after a command.
  const repeatsVariables = selectForShell({ posix: true, cmd: false, powershell: false });
  return Object.fromEntries(
    Object.entries(repeatsVariables ? process.env : {})
      .filter(([name, value]) => value && isRead(name))
      .map(([name, value = '']) => [name, isPlain(name, value) ? value : `"\${${name}:?}"`]),
  );
}

/** Parameter values are left out, because they can be secret. */
function listOptions(request: CheckRequest): readonly string[] {
  const {
    directory = '.',
    config,
    environment,
    account,
    region,
    scenario,
    base,
    runtime,
  } = request;
  const options = { config, environment, account, region, scenario, base };
  const parameters = Object.keys(request.parameterOverrides ?? {});
  return [
    ...(directory === '.' ? [] : [quoteShellWord(directory)]),
    ...Object.entries(options).flatMap(([name, value]) =>
      typeof value === 'string' ? `--${name} ${quoteShellWord(value)}` : [],
    ),
    ...(runtime === 'docker' ? ['--runtime docker'] : []),
    ...(request.fromAws ? ['--from-aws'] : []),
    ...(request.onlyNew ? ['--only-new'] : []),
    ...(request.strict ? ['--strict'] : []),
    ...(request.failOn ? [`--fail-on ${request.failOn}`] : []),
    ...(parameters.length > 0 ? ['--parameter-overrides'] : []),
    ...parameters.map((name) => `${quoteShellWord(name)}=<value>`),
  ];
}
