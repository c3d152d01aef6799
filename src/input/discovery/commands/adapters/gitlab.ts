// Reads the jobs of GitLab CI.

import {
  filterObjects,
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import { markUnread } from '../../unread.ts';
import { ANY_PATH, listPatterns } from '../handovers.ts';
import type { Handover } from '../model.ts';
import { runScript } from '../run-shell.ts';
import {
  descend,
  exportVariables,
  type ProjectReader,
  type Run,
  type Shell,
  spawnShell,
  spendText,
} from '../shell-state.ts';
import { createLineFinder, toText } from '../sources.ts';
import { doubtVariables } from '../unread-effects.ts';
import { isKnown, OTHER, ROOT } from '../values.ts';
import { type Entry, expandMatrix, type Pairs, parseTaggedYaml, UNREAD_SCRIPT } from './entries.ts';

const NOT_A_JOB = /^(\..*|default|include|stages|variables|workflow)$/;

interface Pipeline {
  readonly body: JsonObject;
  /** The root file and the local files that it includes. */
  readonly files: readonly string[];
  /** Whether a file that is not read can define variables. */
  readonly isPartial: boolean;
}

export function listGitLabJobs(file: string, { run }: Shell): readonly Entry[] {
  const pipeline = loadPipeline(file, run.reader);
  const { body } = pipeline;
  const extend = (name: string): JsonObject =>
    descend(run, () => {
      const job = toObject(body[name] ?? { variables: { [OTHER]: OTHER } });
      const parents = [job['extends'] ?? []].flat().map((one) => extend(toText(one)));
      return [...parents, job].reduce(merge);
    });
  const jobs = Object.keys(body)
    .filter((name) => !NOT_A_JOB.test(name))
    .map((name) => [name, extend(name)] as const)
    .toSorted(([, a], [, b]) => rankStage(a, body) - rankStage(b, body));
  return jobs.flatMap(([name, job]) => {
    const matrix = [getAtPath(job, ['parallel', 'matrix'])].flat().flatMap(expandMatrix);
    const cases = listRuleVariables(body['workflow']).flatMap((global) =>
      listRuleVariables(job).flatMap((rule) =>
        matrix.map((one) => [global, { ...rule, ...one }] as const),
      ),
    );
    return cases.map(([global, own], index): Entry => {
      const variables = listVariables(body, job, global, own, run);
      const environment = new Map(variables).get('CI_ENVIRONMENT_NAME') ?? OTHER;
      const words = [
        name,
        isKnown(environment) ? environment : [],
        cases.length > 1 ? index + 1 : [],
      ];
      const read = (shell: Shell): void => {
        shell.run.received = listHandovers(job, jobs, pipeline);
        runJob(name, job, variables, pipeline, shell);
      };
      return [words.flat().join(' '), read];
    });
  });
}

function rankStage(
  { stage = 'test' }: JsonObject,
  { stages = ['build', 'test', 'deploy'] }: JsonObject,
): number {
  return ['.pre', ...[stages].flat(), '.post'].indexOf(stage);
}

/** A job restores its caches, and the artifacts of the jobs that it names, or else of all others. */
function listHandovers(
  job: JsonObject,
  jobs: readonly (readonly [string, JsonObject])[],
  { body, isPartial }: Pipeline,
): readonly Handover[] {
  const listPaths = (owner: JsonObject, key: string) =>
    filterObjects(
      [owner[key] ?? getAtPath(body, ['default', key]) ?? body[key] ?? []].flat(),
    ).flatMap((one) =>
      one['untracked'] || one['!reference'] ? ANY_PATH : listPatterns(one['paths']),
    );
  const named = job['dependencies'] ?? job['needs'];
  const unread = { artifacts: { untracked: true } };
  const sources = Array.isArray(named)
    ? named
        .filter((one) => toObject(one)['artifacts'] !== false)
        .map((one) => {
          const { job: id = one, project, pipeline } = toObject(one);
          return (!(project ?? pipeline) && jobs.find(([name]) => name === id)?.[1]) || unread;
        })
    : [...jobs.map(([, one]) => one).filter((one) => one !== job), ...(isPartial ? [unread] : [])];
  const paths = [
    ...listPaths(job, 'cache'),
    ...sources.flatMap((one) => listPaths(one, 'artifacts')),
  ];
  return [...new Set(paths)].map((path) => ({ path }));
}

function loadPipeline(root: string, reader: ProjectReader): Pipeline {
  const files: string[] = [];
  let isPartial = false;
  const load = (path: string): JsonObject => {
    if (files.includes(path)) return {};
    const isLocal = reader.paths.has(path);
    const body = isLocal ? parseTaggedYaml(reader.read(path)) : undefined;
    if (isLocal) files.push(path);
    if (body === undefined) {
      isPartial = true;
      const reason = isLocal ? 'it is not plain YAML' : 'a file that it includes is not followed';
      markUnread(reader.files, { path: isLocal ? path : root, reason });
    }
    const included = [body?.['include'] ?? []].flat().map((one) => {
      const { local = one, rules } = toObject(one);
      return load(rules ? OTHER : toText(local).replace(/^\.?\//, ''));
    });
    return [...included, body ?? {}].reduce(merge);
  };
  return { body: load(root), files, isPartial };
}

function merge(parent: JsonObject, child: JsonObject): JsonObject {
  const entries = Object.entries(child).map(([key, own]) => {
    const inherited = parent[key];
    return [key, isObject(inherited) && isObject(own) ? merge(inherited, own) : own];
  });
  return { ...parent, ...Object.fromEntries(entries) };
}

/** Lists the distinct sets of variables with which the rules start a job or pipeline. */
function listRuleVariables(owner: JsonValue | undefined): readonly JsonObject[] {
  const sets = filterObjects([toObject(owner)['rules'] ?? {}].flat(2))
    .filter(({ when }) => when !== 'never')
    .map((rule) => ('!reference' in rule ? { [OTHER]: OTHER } : toObject(rule['variables'])));
  return [...new Map(sets.map((one) => [JSON.stringify(one), one])).values()];
}

function listVariables(
  body: JsonObject,
  job: JsonObject,
  global: JsonObject,
  own: JsonObject,
  run: Run,
): Pairs {
  const inherits = getAtPath(job, ['inherit', 'variables']) ?? true;
  const inherited = Object.entries({ ...toObject(body['variables']), ...global }).filter(
    ([name]) => inherits === true || [inherits].flat().includes(name),
  );
  const values = new Map<string, JsonValue>();
  const stated = [toObject(job['variables']), own].flatMap((one) => Object.entries(one));
  for (const [name, value] of [...inherited, ...stated]) {
    if (/^\w+$/.test(name)) values.set(name, value);
    // An unread set of variables can replace each earlier one.
    else for (const earlier of values.keys()) values.set(earlier, OTHER);
  }
  values.set('CI_PROJECT_DIR', ROOT);
  values.set(
    'CI_ENVIRONMENT_NAME',
    toText(getAtPath(job, ['environment', 'name']) ?? job['environment']),
  );
  const expand = (name: string, active: readonly string[]): string => {
    const { value = values.get(name), expand: isExpanded } = toObject(values.get(name));
    const text = spendText(
      run,
      active.includes(name) || active.length > 20 ? OTHER : toText(value),
    );
    if (isExpanded === false) return text;
    return text.replace(/\$(\$|\w+|\{\w+\})/g, (_, inner: string) =>
      inner === '$' ? inner : expand(inner.replace(/[{}]/g, ''), [...active, name]),
    );
  };
  return [...values.keys()].map((name) => [name, expand(name, [])]);
}

function runJob(
  name: string,
  job: JsonObject,
  variables: Pairs,
  { body, files, isPartial }: Pipeline,
  caller: Shell,
): void {
  const { run } = caller;
  const flatten = (value: JsonValue | undefined): readonly string[] =>
    descend(run, () => {
      const path = toObject(value)['!reference'];
      if (Array.isArray(path)) return flatten(getAtPath(body, path.map(toText)));
      if (Array.isArray(value)) return value.flatMap(flatten);
      return [typeof value === 'string' ? value : UNREAD_SCRIPT];
    });
  const inherits = getAtPath(job, ['inherit', 'default']) ?? true;
  const listScripts = (key: string) => {
    const isInherited = inherits === true || [inherits].flat().includes(key);
    return flatten(
      job[key] ?? (isInherited ? (getAtPath(body, ['default', key]) ?? body[key]) : []) ?? [],
    );
  };
  // The dotenv report of an earlier job takes precedence over the variables of the file.
  const reporters = Object.values(body).filter((one) =>
    getAtPath(one, ['artifacts', 'reports', 'dotenv']),
  );
  const reported = JSON.stringify(reporters);
  exportVariables(
    caller,
    variables.map(([key, value]) => [key, reported.includes(`${key}=`) ? OTHER : value]),
  );
  caller.doubtsDefaults = isPartial || reporters.length > 0;
  if (reporters.some((one) => !/echo [\\"']*\w+=/.test(JSON.stringify(one))))
    doubtVariables(caller);
  const sources = files.map((file) => {
    const text = run.reader.read(file);
    const findLine = createLineFinder(text);
    findLine(`${name}:`);
    return { file, text, findLine };
  });
  for (const keys of [['before_script', 'script'], ['after_script']]) {
    const shell = spawnShell(caller);
    for (const script of keys.flatMap(listScripts)) {
      const source = sources.find(({ text }) =>
        text.includes(script.split('\n', 1)[0]?.slice(0, 25) ?? ''),
      );
      if (source) shell.source = { file: source.file, line: source.findLine(script) };
      runScript(script, shell);
    }
  }
}
