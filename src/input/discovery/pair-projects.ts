// Decides which stack or app of an earlier revision each one of the work tree updates.

import { posix } from 'node:path';
import { isObject } from '../../base/common/index.ts';
import { listNestedReferences } from '../template/index.ts';
import { readTemplate } from './config-stacks.ts';
import { deletesStack } from './deploy-commands.ts';
import { findSurvey } from './environments/survey.ts';
import type { Project, ProjectApp, ProjectChoice, ProjectFiles, ProjectStack } from './model.ts';
import { mapNestedTree } from './nested-tree.ts';
import { parseParameterFile } from './parameter-values.ts';
import { isSameName, keepBest, namesEnvironment } from './path-words.ts';

export interface ProjectVersion {
  readonly project: Project;
  readonly files: ProjectFiles;
}

export interface StackPairs {
  /** The stacks of the base, under the names of those that update them. */
  readonly base: readonly ProjectStack[];
  /** Stacks whose templates still exist, but were not discovered because they lost their service. */
  readonly emptied: readonly ProjectStack[];
  readonly choices: readonly ProjectChoice[];
}

/** Git's threshold for a rename. */
export const MIN_SIMILARITY = 0.5;

/** Maps each stack of the base to the one that updates it. */
export function findSuccessors(
  head: ProjectVersion,
  base: ProjectVersion,
): ReadonlyMap<ProjectStack, ProjectStack> {
  const [headPaths, basePaths] = [new Set(head.files.paths), new Set(base.files.paths)];
  const successors = new Map<ProjectStack, ProjectStack>();
  const unpaired = new Set(head.project.stacks);
  const pair = (score: (next: ProjectStack, old: ProjectStack) => number | boolean) => {
    const olds = base.project.stacks.filter((old) => !successors.has(old));
    const scored = [...unpaired]
      .flatMap((next) => olds.map((old) => ({ next, old, value: Number(score(next, old)) })))
      .filter(({ value }) => value >= MIN_SIMILARITY)
      .sort((a, b) => b.value - a.value);
    for (const { next, old } of scored) {
      if (!successors.has(old) && unpaired.delete(next)) successors.set(old, next);
    }
  };
  const isMove = (next: ProjectStack, old: ProjectStack) =>
    !basePaths.has(next.template) && !headPaths.has(old.template);
  const [headIds, baseIds] = [createIdReader(head.files), createIdReader(base.files)];
  pair((next, old) => next.template === old.template && next.name === old.name);
  pair((next, old) => next.template === old.template);
  pair((next, old) => next.name === old.name);
  pair(
    (next, old) =>
      isMove(next, old) && measureSimilarity(headIds(next.template), baseIds(old.template)),
  );
  return successors;
}

export function pairStacks(head: ProjectVersion, whole: ProjectVersion): StackPairs {
  const base = omitMisnamedChildren(head, whole);
  const [headPaths, basePaths] = [new Set(head.files.paths), new Set(base.files.paths)];
  const successors = findSuccessors(head, base);
  const paired = new Set(successors.values());
  const left = new Map(
    [...successors].filter(([old, next]) => isSecondStack(old, next, head, base)),
  );
  const updated = [...successors].filter(([old]) => !left.has(old));
  const names = new Map(updated.map(([old, next]) => [old.name, next.name]));
  const taken = new Set(head.project.stacks.map(({ name }) => name));
  const unmatched = base.project.stacks.filter((old) => !successors.has(old));
  const renamed = base.project.stacks
    .filter((old) => successors.has(old) || !taken.has(old.name))
    .map((old) => {
      const next = left.get(old);
      const isBeside =
        next &&
        old.account === next.account &&
        old.region === next.region &&
        !deletesStack(head.files, old.name);
      return { ...rename(old, names), ...(isBeside && { renamedTo: next.name }) };
    });
  // Discovery skips a template that had no service yet, but its stack is deployed all the same.
  const undiscovered = head.project.stacks
    .filter((next) => !paired.has(next) && basePaths.has(next.template))
    .map((stack) => keepExistingFiles(stack, basePaths));
  const emptied = unmatched
    .filter(({ name, template }) => headPaths.has(template) && !taken.has(name))
    .filter(({ template }) => !head.project.stacks.some((next) => next.template === template))
    .map((old) => keepExistingFiles(rename(old, names), headPaths));
  const choices = [
    ...updated.flatMap(([old, next]) => describePair(old, next)),
    ...[...left].map(([old, next]) => describeSecondStack(old, next)),
    ...unmatched.filter(({ template }) => !headPaths.has(template)).map(describeRemoval),
  ];
  return { base: [...renamed, ...undiscovered], emptied, choices };
}

/** A template looks like a stack of its own for as long as its parent misnames it. */
function omitMisnamedChildren(head: ProjectVersion, base: ProjectVersion): ProjectVersion {
  const { stacks } = base.project;
  const roots = head.project.stacks.map(({ template }) => template);
  if (stacks.every(({ template }) => roots.includes(template))) return base;
  const listLocations = ({ files }: ProjectVersion, path: string): readonly string[] =>
    listNestedReferences(readTemplate(files, path)?.body ?? {}).map(({ location }) =>
      JSON.stringify(location),
    );
  const corrected = [...mapNestedTree(roots, head.files).keys()].flatMap((parent) => {
    const [before, after] = [listLocations(base, parent), listLocations(head, parent)];
    return before.length < after.length ? [] : after.filter((one) => !before.includes(one));
  });
  const omitted = stacks.flatMap(({ name, template }) =>
    !roots.includes(template) &&
    corrected.some((one) => one.includes(`/${posix.basename(template)}"`))
      ? name
      : [],
  );
  if (omitted.length === 0) return base;
  const kept = stacks
    .filter(({ name }) => !omitted.includes(name))
    .map((one) => ({
      ...one,
      dependsOn: (one.dependsOn ?? []).filter((name) => !omitted.includes(name)),
    }));
  return { ...base, project: { ...base.project, stacks: kept } };
}

/** CloudFormation cannot rename a stack. A name that no deployment states is only a label. */
function isSecondStack(
  old: ProjectStack,
  next: ProjectStack,
  head: ProjectVersion,
  base: ProjectVersion,
): boolean {
  const states = ({ files }: ProjectVersion, { name }: ProjectStack): boolean => {
    const { stated = [], settings = [] } = findSurvey(files) ?? {};
    return [...stated, ...settings].some(({ stackName }) => stackName === name);
  };
  return states(base, old) && states(head, next) && !states(head, old) && !states(base, next);
}

function describeSecondStack(old: ProjectStack, { name, template }: ProjectStack): ProjectChoice {
  const reason = `a new stack, because a stack cannot be renamed; ${old.name} stays deployed until it is deleted`;
  return { kind: 'template', subject: template, chosen: name, reason };
}

/** Finds the removed environment that has another spelling of the name, or most of the same values. */
export function findRenamedEnvironment<Version extends ProjectVersion>(
  head: ProjectVersion,
  removed: ReadonlyMap<string, Version>,
): Version | undefined {
  const { environment = '' } = head.project;
  const score = ([name, old]: readonly [string, Version]): number => {
    if (isSameName(name, environment)) return Number.POSITIVE_INFINITY;
    // A new parameter file is no new name for a value that a template allows.
    if (isStatedByTemplate(old, name) && !isStatedByTemplate(head, environment)) return 0;
    const [before, after] = [listValues(old, name), listValues(head, environment)];
    return before.size + after.size === 0 ? 1 : measureSimilarity(before, after);
  };
  return keepBest([...removed], score).find((one) => score(one) >= MIN_SIMILARITY)?.[1];
}

function isStatedByTemplate({ project }: ProjectVersion, name: string): boolean {
  const { statedIn } = project.deployments.find(({ environment }) => environment === name) ?? {};
  return project.stacks.some(({ template }) => template === statedIn?.file);
}

/** Lists the settings of all stacks, except those that contain the name of the environment. */
function listValues({ project, files }: ProjectVersion, environment: string): ReadonlySet<string> {
  const entries = project.stacks.flatMap(
    ({ parametersFile: path, parameters, account, region }) => [
      ...(path ? parseParameterFile(path, files.read(path) ?? '').entries : []),
      ...Object.entries({ account, region, ...parameters }),
    ],
  );
  return new Set(
    entries.flatMap(([key, value]) =>
      value && !namesEnvironment(value, environment) ? `${key}=${value}` : [],
    ),
  );
}

/** A moved app is recognized only if no other app was added or removed. */
export function findBaseApp(app: ProjectApp, head: Project, base: Project): ProjectApp | undefined {
  const isSame = (a: ProjectApp, b: ProjectApp) =>
    a.directory === b.directory && a.entry === b.entry;
  const listOwn = ({ apps }: Project, other: Project) =>
    apps.filter((own) => !other.apps.some((one) => isSame(one, own)));
  const [added, removed] = [listOwn(head, base), listOwn(base, head)];
  const same = base.apps.find((one) => isSame(one, app));
  const isMoved =
    added.length === 1 && removed.length === 1 && removed[0]?.defaultStage === app.defaultStage;
  return same ?? (isMoved ? removed[0] : undefined);
}

function describeRemoval({ name, template }: ProjectStack): ProjectChoice {
  const reason = `only in the base; stack ${name} is assumed to stay deployed`;
  return { kind: 'template', subject: template, chosen: null, reason };
}

function describePair(old: ProjectStack, next: ProjectStack): readonly ProjectChoice[] {
  const choice = { kind: 'template', subject: next.template } as const;
  if (old.template !== next.template) {
    return [{ ...choice, chosen: old.template, reason: 'taken as its version in the base' }];
  }
  const reason = `taken as an update of stack ${old.name} in the base`;
  return old.name === next.name ? [] : [{ ...choice, chosen: next.name, reason }];
}

/** Parameters that hold the name of a stack, for its exports, follow that name. */
function rename(stack: ProjectStack, names: ReadonlyMap<string, string>): ProjectStack {
  const toNew = (name: string) => names.get(name) ?? name;
  const { parameters = {}, parameterSources = {}, dependsOn = [] } = stack;
  const mapValues = <T>(entries: { readonly [key: string]: T }, change: (value: T) => T) =>
    Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, change(value)]));
  return {
    ...stack,
    name: toNew(stack.name),
    parameters: mapValues(parameters, (value) =>
      dependsOn.includes(value) ? toNew(value) : value,
    ),
    parameterSources: mapValues(parameterSources, (one) => ({ ...one, stack: toNew(one.stack) })),
    dependsOn: dependsOn.map(toNew),
  };
}

function keepExistingFiles(stack: ProjectStack, paths: ReadonlySet<string>): ProjectStack {
  const { parametersFile = '', unread, ...rest } = stack;
  return paths.has(parametersFile) ? { ...rest, parametersFile } : rest;
}

function createIdReader(files: ProjectFiles): (path: string) => ReadonlySet<string> {
  const known = new Map<string, ReadonlySet<string>>();
  return (path) => {
    const resources = known.has(path) ? undefined : readTemplate(files, path)?.body['Resources'];
    const ids = known.get(path) ?? new Set(isObject(resources) ? Object.keys(resources) : []);
    known.set(path, ids);
    return ids;
  };
}

export function measureSimilarity(a: ReadonlySet<string>, b: ReadonlySet<string>): number {
  return [...a].filter((id) => b.has(id)).length / Math.max(a.size, b.size, 1);
}
