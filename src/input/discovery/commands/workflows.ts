// Reads the jobs of GitHub workflows.

import {
  filterObjects,
  getAtPath,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';
import type { UnreadFile } from '../model.ts';
import { runScript } from './run-shell.ts';
import {
  addCommand,
  callOnce,
  exportVariables,
  findDirectory,
  findFile,
  resolveTexts,
  revealArgument,
  type Shell,
  spawnShell,
  spend,
  spendText,
} from './shell-state.ts';
import { createLineFinder, parseBuildFile, toText } from './sources.ts';
import { doubtVariables, withholdVariables } from './unread-effects.ts';
import { isKnown, OTHER, ROOT } from './values.ts';

const MATRIX_JOBS_MAX = 16;
/** The key of the directory into which a job checks the project out, among its values. */
const CHECKOUT = 'checkout path';
/** Actions are not read. These names suggest one that sets the project's own variables. */
const SETS_VARIABLES = /env|secret|ssm|param|var(iable)?s|vault|config\b|export/i;

export interface Workflow {
  readonly file: string;
  readonly body: JsonObject;
  readonly unread?: UnreadFile | undefined;
  readonly findLine: (script: string) => number;
  /** The known values of expressions such as `inputs.stage` and `needs.build.outputs.image`. */
  readonly values: Map<string, string>;
}

interface Scope {
  readonly shell: Shell;
  readonly values: Map<string, string>;
}

type Entries = readonly (readonly [string, string])[];

export function loadWorkflow(file: string, { run }: Shell, inputs: Entries = []): Workflow {
  const text = spendText(run, run.reader.read(file));
  const { body, unread } = parseBuildFile(run.reader.files, file, text);
  const declared = ['workflow_dispatch', 'workflow_call'].map((event) =>
    getAtPath(body, ['on', event, 'inputs']),
  );
  const defaults = [...declared, body['inputs']].flatMap((group) =>
    Object.entries(toObject(group)).flatMap(([name, input]) => {
      const value = toText(toObject(input)['default']);
      return value === OTHER || value.includes('${{') ? [] : [[name, value] as const];
    }),
  );
  for (const [, value] of defaults) run.defaults.add(value);
  const values = new Map(
    [...defaults, ...inputs].map(([name, value]) => [`inputs.${name}`, value]),
  );
  return { file, body, unread, findLine: createLineFinder(text), values };
}

/** Lists the jobs so that each follows those that it needs. */
export function listJobs({ body }: Workflow): readonly string[] {
  const jobs = toObject(body['jobs']);
  const seen = new Set<string>();
  const visit = (id: string, depth: number): readonly string[] => {
    if (seen.has(id) || !Object.hasOwn(jobs, id) || depth > 100) return [];
    seen.add(id);
    return [
      ...[toObject(jobs[id])['needs'] ?? []].flat().flatMap((one) => visit(toText(one), depth + 1)),
      id,
    ];
  };
  return Object.keys(jobs).flatMap((id) => visit(id, 0));
}

export function runJob(id: string, workflow: Workflow, caller: Shell): void {
  const job = toObject(getAtPath(workflow.body, ['jobs', id]));
  for (const matrix of listMatrixJobs(getAtPath(job, ['strategy', 'matrix']))) {
    const shell = spawnShell(caller);
    shell.variables.set('GITHUB_WORKSPACE', ROOT);
    shell.isConditional ||= job['if'] !== undefined;
    spend(shell.run, workflow.values.size / 10);
    const scope = { shell, values: new Map([...workflow.values, ...matrix]) };
    for (const { env } of [workflow.body, job]) exportVariables(shell, interpolateAll(env, scope));
    if (isSkipped(job['if'], scope)) continue;
    const file = typeof job['uses'] === 'string' ? findFile(shell, job['uses']) : undefined;
    if (file !== undefined) {
      shell.run.reader.called.add(file);
      const called = loadWorkflow(file, shell, interpolateAll(job['with'], scope));
      callOnce(shell.run, file, () => {
        for (const inner of listJobs(called)) runJob(inner, called, caller);
      });
    }
    const [directory] = [job, workflow.body].flatMap(
      (one) => getAtPath(one, ['defaults', 'run', 'working-directory']) ?? [],
    );
    for (const step of filterObjects(job['steps'])) runStep(step, directory, workflow, scope);
    for (const [name, value] of interpolateAll(job['outputs'], scope))
      workflow.values.set(`needs.${id}.outputs.${name}`, value);
  }
}

/** A matrix that is computed, large or edited by `include` or `exclude` gives one job with unknown values. */
function listMatrixJobs(matrix: JsonValue | undefined): readonly Entries[] {
  const { include, exclude, ...axes } = toObject(matrix);
  const flatten = (prefix: string, value: JsonValue): Entries =>
    typeof value === 'object'
      ? Object.entries(toObject(value)).map(([name, one]) => [`${prefix}.${name}`, toText(one)])
      : [[prefix, toText(value)]];
  const lists = Object.entries(axes).map(([name, values]) =>
    Array.isArray(values) ? values.map((value) => flatten(`matrix.${name}`, value)) : [[]],
  );
  if (exclude !== undefined || (include !== undefined && lists.length > 0)) return [[]];
  if (Array.isArray(include)) lists.push(include.map((value) => flatten('matrix', value)));
  if (lists.reduce((count, { length }) => count * (length || Infinity), 1) > MATRIX_JOBS_MAX)
    return [[]];
  const jobs = lists.reduce<Entries[]>(
    (all, list) => all.flatMap((one) => list.map((more) => [...one, ...more])),
    [[]],
  );
  return jobs.map((entries) => entries.filter(([, value]) => !value.includes('${{')));
}

function runStep(
  step: JsonObject,
  directory: JsonValue | undefined,
  workflow: Workflow,
  job: Scope,
): void {
  const shell = spawnShell(job.shell);
  const scope = { shell, values: job.values };
  const { run } = shell;
  const stepId = typeof step['id'] === 'string' ? step['id'] : undefined;
  const text = toText(step['run'] ?? step['uses']);
  spend(run, run.reader.read(workflow.file).length / 1000);
  shell.source = { file: workflow.file, line: workflow.findLine(text), stepId };
  shell.isConditional ||= step['if'] !== undefined;
  shell.variables.set('GITHUB_WORKSPACE', ROOT);
  exportVariables(shell, interpolateAll(step['env'], scope));
  if (isSkipped(step['if'], scope)) return;
  if (step['run'] === undefined) {
    const inputs = interpolateAll(step['with'], scope);
    addCommand(shell, [], 0, {
      name: text.split('@')[0] ?? '',
      inputs: resolveTexts(
        run,
        inputs.map(([name, value]) => [name, revealArgument(value, `--${name}`, shell)]),
      ),
    });
    const { path = '', repository } = Object.fromEntries(inputs);
    const folder = /^(?:\.\/)?([\w-]+(?:\/[\w-]+)*)\/?$/.exec(path)?.[1];
    if (
      text.startsWith('actions/checkout@') &&
      !repository &&
      folder &&
      !run.reader.isDirectory(folder)
    )
      job.values.set(CHECKOUT, folder);
    const [file] = ['yml', 'yaml'].flatMap(
      (type) => findFile(shell, `${text}/action.${type}`) ?? [],
    );
    const action = file === undefined ? undefined : loadWorkflow(file, shell, inputs);
    if (
      action
        ? getAtPath(action.body, ['runs', 'steps']) === undefined
        : SETS_VARIABLES.test(text) || /exportVariable|GITHUB_ENV/.test(inputs.join())
    )
      doubtVariables(job.shell);
    if (action === undefined) return;
    const inherited = new Map(shell.variables);
    callOnce(run, file, () => {
      for (const inner of filterObjects(getAtPath(action.body, ['runs', 'steps'])))
        runStep(inner, undefined, action, { shell, values: action.values });
    });
    if (step['if'] !== undefined) withholdVariables(shell, 'doubtful', inherited);
    job.shell.doubtsDefaults ||= shell.doubtsDefaults;
    for (const [name, value] of shell.variables)
      if (value !== inherited.get(name)) exportVariables(job.shell, [[name, String(value)]]);
    return;
  }
  if (/^(pwsh|powershell|python|cmd|node)/.test(toText(step['shell']))) {
    if (text.includes('GITHUB_ENV')) doubtVariables(job.shell);
    return;
  }
  const [variables, outputs]: [string[], string[]] = [[], []];
  shell.channels = new Map([
    ['GITHUB_ENV', variables],
    ['GITHUB_OUTPUT', outputs],
  ]);
  shell.place = findDirectory(
    shell,
    interpolate(
      `${toText(step['working-directory'] ?? directory ?? '.') || '.'}${job.values.has(CHECKOUT) ? '/' : ''}`,
      scope,
    ),
  );
  runScript(interpolate(text, scope), shell);
  const before = (name: string) => job.shell.variables.get(name);
  job.shell.hasUnreadVariables ||= variables.some((line) => !isKnown(line.split('=')[0] ?? ''));
  exportVariables(
    job.shell,
    parseChannel(variables).map(([name, value]) => [
      name,
      step['if'] === undefined || (before(name) ?? value) === value ? value : OTHER,
    ]),
  );
  if (
    variables
      .join('\n')
      .split('\n')
      .some((line) => !isKnown(line.split('=')[0] ?? ''))
  )
    doubtVariables(job.shell);
  for (const [name, value] of parseChannel(outputs))
    job.values.set(`steps.${stepId}.outputs.${name}`, value);
}

/** Whether a condition is false in every run that succeeds. A user can change an input. */
function isSkipped(condition: JsonValue | undefined, scope: Scope): boolean {
  const expression = toText(condition).replace(/\$\{\{|\}\}/g, '');
  const isFalse = (term: string) => {
    const [, name, operator, literal = ''] =
      /^((?:env|matrix)\.[\w.-]+)\s*([=!]=)\s*'([^']*)'$/.exec(term) ?? [];
    if (name === undefined) return /^(false|(failure|cancelled|!\s*success)\(\))$/.test(term);
    const value = evaluate(name, scope);
    return (
      isKnown(value) &&
      !scope.shell.run.defaults.has(value) &&
      (value.toLowerCase() === literal.toLowerCase()) !== (operator === '==')
    );
  };
  return (
    !/(?<!\w)\(/.test(expression) &&
    expression.split('||').every((all) => all.split('&&').some((term) => isFalse(term.trim())))
  );
}

/** A name that is written with different values, as in two branches, is unknown. */
function parseChannel(written: readonly string[]): Entries {
  const values = new Map<string, string>();
  for (const [, name = '', value = OTHER] of written
    .join('\n')
    .matchAll(/^([\w-]+)(?:=(.*)$|<<)/gm))
    values.set(name, (values.get(name) ?? value) === value ? value : OTHER);
  return [...values];
}

function interpolateAll(values: JsonValue | undefined, scope: Scope): Entries {
  return Object.entries(toObject(values)).map(([name, value]) => [
    name,
    interpolate(value ?? '', scope),
  ]);
}

function interpolate(value: JsonValue, scope: Scope): string {
  const { run } = scope.shell;
  const text = spendText(run, toText(value)).replace(
    /\$\{\{((?:[^{}]|\{\d\})*)\}\}/g,
    (_, expression: string) => spendText(run, evaluate(expression.trim(), scope)),
  );
  const folder = scope.values.get(CHECKOUT);
  if (folder === undefined) return text;
  const start = `(?:^|\\s)["']?|file://|(?:${ROOT}|GITHUB_WORKSPACE}?)/`;
  return text.replace(
    new RegExp(`(?<=${start})(\\./)?${folder}(?=/)|(?<=(cd|-C) )${folder}(?![\\w.-])`, 'g'),
    '.',
  );
}

/** Evaluates names, strings and `||`. An input without a value is empty. */
function evaluate(expression: string, { shell, values }: Scope): string {
  for (const term of expression
    .split('||')
    .map((one) => one.trim().replace(/^github\.event\.(?=inputs\.)/, ''))) {
    const variable = term.startsWith('env.') ? shell.variables.get(term.slice(4)) : undefined;
    const value =
      /^'([^']*)'$/.exec(term)?.[1] ??
      values.get(term) ??
      (term === 'github.workspace' ? ROOT : variable);
    if (typeof value === 'string' && term.startsWith("'")) shell.run.defaults.add(value);
    if (typeof value === 'string' && (value !== '' || !expression.includes('||'))) return value;
    if (value !== '' && !/^inputs\.[\w-]+$/.test(term)) break;
  }
  return shell.run.reader.origins.mark({ kind: 'expression', expression });
}
