// Reads the version of a project that `check --base` updates.

import { mkdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import {
  getAtPath,
  getMember,
  isObject,
  parseObject,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import { existsSync, readdirSync, readFileSync, relative, resolve } from '../../base/host/index.ts';
import type { InvalidBase } from '../../deploy/pipeline/base-failure.ts';
import type { LinkedTarget } from '../../deploy/planning/parameter-sources.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import {
  isSameStack,
  keepDeclaredParameters,
  omitChangedAssetNames,
  selectRelated,
} from '../../deploy/targets/base-targets.ts';
import { toDockerfilePath } from '../../deploy/targets/image-profiles.ts';
import { getDeclarations } from '../../deploy/workspace/stored-parameters.ts';
import {
  type BaseInstallation,
  countCommitsBehind,
  findBaseApp,
  findRenamedEnvironment,
  formatDownloadCommand,
  installBase,
  listsStacks,
  loadBaseProject,
  type Project,
  type ProjectApp,
  type ProjectChoice,
  type ProjectStack,
  pairStacks,
  type Revision,
  readProjectConfig,
  resolveRevision,
  type SourceVersions,
  selectBaseStage,
} from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { moveSupplied } from './app-inputs/supplied.ts';
import { applyImages } from './apply-images.ts';
import type { LoadedProject } from './load-project.ts';
import { type OpenedPart, openProjectApp } from './open-app.ts';
import { openTemplates, resolveProjectPath } from './open-project.ts';
import { prepareGroups } from './prepare-groups.ts';
import type { StackGroup } from './stack-groups.ts';
import type { PartialResult } from './unchecked.ts';

export interface BaseRevision extends LoadedProject {
  /** Set if `root` is an assembly that the user gave. There is then no commit and no copy. */
  readonly isGiven?: true;
  readonly revision: Revision;
  /** The files of both versions. All environments share this object, and so its searches. */
  readonly sources: SourceVersions;
  /** The copy of the repository. */
  readonly root: string;
  /** The work tree's project, with the choices of the pairing and the stacks that it added. */
  readonly head: Project;
  /** The names of the environments that the revision has. */
  readonly environments: readonly string[];
  /** Returns the base of another deployment, from the same copy. */
  select(head: LoadedProject, request: CheckRequest): BaseRevision;
  /** Returns the base of the first deployment for an edited work tree. A given assembly has none. */
  pairFirst?(head: LoadedProject): BaseRevision;
  /** Copies the installed packages on the first call, because only an app needs them. */
  install(): Promise<BaseInstallation>;
  /** Says which of the parts that were needed so far could not be reproduced. */
  listUnreproduced(): Promise<readonly string[]>;
}

type BaseProject = ReturnType<typeof loadBaseProject>;

/** The stacks to deploy before a group, and those that cannot be read. */
export interface GroupBase {
  readonly stacks: readonly LinkedTarget[];
  readonly unreadable: readonly InvalidBase[];
}

export interface OpenedBase {
  readonly groups: ReadonlyMap<StackGroup, GroupBase>;
  /** The results of all templates that cannot be read. */
  readonly unchecked: readonly PartialResult[];
}

/** An app that does not run needs no packages, and the work tree's assembly is not the base's. */
export const NO_INSTALLATION: BaseInstallation = {
  variables: {},
  unreproduced: [],
  completeAssets: () => Promise.resolve(),
  repair: () => Promise.resolve(undefined),
};

/** @throws UserError if the revision cannot be read */
export function readBaseRevision(
  name: string,
  head: LoadedProject,
  request: CheckRequest,
  outdir: string,
): BaseRevision {
  const { project } = head;
  const { config: file, note, synthesize } = request;
  const revision = resolveRevision(project.directory, name);
  const behind = describeLaterCommits(revision);
  for (const { subject, reason } of behind) note?.(`${subject}: ${reason}`);
  const root = join(outdir, 'base');
  mkdirSync(root);
  const load = (environment: string | undefined, copy?: BaseProject) => {
    const config = readProjectConfig(project.directory, { file, environment });
    const version = loadBaseProject(revision, root, config, { file, environment }, copy);
    return { ...version, listsStacks: config !== undefined && listsStacks(config) };
  };
  const base = load(request.environment);
  const { environments } = base;
  let installation: Promise<BaseInstallation> | undefined;
  const pair = (next: LoadedProject, old: typeof base, isNew: boolean): BaseRevision => {
    const pairs = isNew ? pairNewEnvironment(next.project, old.project) : pairStacks(next, old);
    const apps = isNew ? listSharedApps(next.project, old.project) : old.project.apps;
    return {
      ...shared,
      listsImages: old.listsImages,
      project: { ...old.project, apps, stacks: sortStacks(pairs.base) },
      head: {
        ...next.project,
        stacks: sortStacks([...next.project.stacks, ...(old.listsStacks ? [] : pairs.emptied)]),
        choices: [...behind, ...next.project.choices, ...old.choices, ...pairs.choices],
      },
    };
  };
  const isListed = (name: string) => project.deployments.some((one) => one.environment === name);
  const removed = environments.filter((name) => !isListed(name));
  const pairAdded = (next: LoadedProject, isNew: boolean): BaseRevision => {
    const versions = removed.flatMap((environment) => {
      // The work tree's configuration would give the base the new values.
      const old = loadBaseProject(revision, root, undefined, { file, environment }, base);
      const isRejected = old.choices.some(({ kind }) => kind === 'configuration');
      return isRejected ? [] : [[environment, { ...old, listsStacks: base.listsStacks }] as const];
    });
    const renamed = findRenamedEnvironment(next, new Map(versions));
    return renamed ? pair(next, renamed, false) : pair(next, base, isNew);
  };
  const pairFirst = (next: LoadedProject): BaseRevision => {
    const { environment } = project;
    if (environment === undefined || project.isStage || !isListed(environment))
      return pair(next, base, false);
    // If an environment is gone, this one can be its new name.
    if (!environments.includes(environment))
      return pairAdded(next, environments.length > 0 && removed.length === 0);
    const isSame = request.environment === environment || base.project.environment === environment;
    return pair(next, isSame ? base : load(environment, base), false);
  };
  const shared: Omit<BaseRevision, 'project' | 'head' | 'listsImages'> = {
    revision,
    root,
    environments,
    pairFirst,
    select: (next, { environment = '' }) =>
      environments.includes(environment) || next.project.isStage
        ? pair(next, load(environment, base), false)
        : pairAdded(next, true),
    install() {
      if (synthesize === false) return Promise.resolve(NO_INSTALLATION);
      if (installation === undefined) note?.('base: Copying the installed packages');
      installation ??= installBase(revision, root, base);
      return installation;
    },
    listUnreproduced: async () => [
      ...base.exported.unavailable.map(
        (path) =>
          `The base's commit of the submodule ${relative(revision.root, path)} is not in this clone`,
      ),
      ...base.exported.missing
        .slice(0, 1)
        .map(
          (path) =>
            `This partial clone lacks files of the base, such as ${path}. Run "${formatDownloadCommand(revision)}" to download them`,
        ),
      ...((await installation)?.unreproduced ?? []),
    ],
    files: base.files,
    sources: { base: base.files, head: head.files, revision },
  };
  return pairFirst(head);
}

/** A new environment creates its stacks, except those that it shares with an existing one. */
function pairNewEnvironment(head: Project, base: Project): ReturnType<typeof pairStacks> {
  const identify = ({ name, template, parametersFile, parameters }: ProjectStack) =>
    JSON.stringify([name, template, parametersFile, parameters]);
  const isSamePlace = head.account === base.account && head.region === base.region;
  const shared = new Set(isSamePlace ? head.stacks.map(identify) : []);
  return { base: base.stacks.filter((one) => shared.has(identify(one))), emptied: [], choices: [] };
}

/** An app that the base configures in another way is another stage, and not an earlier version. */
function listSharedApps(head: Project, base: Project): readonly ProjectApp[] {
  const identify = ({ directory, context = {}, variables = {}, parameters = {} }: ProjectApp) =>
    JSON.stringify([directory, context, variables, parameters]);
  const isSamePlace = head.account === base.account && head.region === base.region;
  const shared = new Set(head.apps.filter(({ stage }) => stage || isSamePlace).map(identify));
  return base.apps.filter((app) => shared.has(identify(app)));
}

/** What was added to the base since the branch left it looks as if the branch removed it. */
function describeLaterCommits(revision: Revision): readonly ProjectChoice[] {
  const count = countCommitsBehind(revision);
  if (count === 0) return [];
  const subject = `--base ${revision.name}`;
  const commits = count === 1 ? '1 commit' : `${count} commits`;
  const reason = `HEAD is ${commits} behind, so the update also undoes later changes. Use "${subject}..." to compare with the merge base`;
  return [{ kind: 'configuration', subject, chosen: subject, reason }];
}

/** Puts dependencies first, and forgets those that are not among the stacks. */
function sortStacks(stacks: Project['stacks']): Project['stacks'] {
  const byName = new Map(stacks.map((stack) => [stack.name, stack]));
  return listNeeded([...byName.keys()], byName).map((stack) => ({
    ...stack,
    dependsOn: stack.dependsOn?.filter((name) => byName.has(name)) ?? [],
    parameterSources: Object.fromEntries(
      Object.entries(stack.parameterSources ?? {}).filter(([, source]) => byName.has(source.stack)),
    ),
  }));
}

/** Lists the named stacks, each after those that it depends on. */
export function listNeeded<Stack extends { readonly dependsOn?: readonly string[] }>(
  names: readonly string[],
  byName: ReadonlyMap<string, Stack>,
): readonly Stack[] {
  const seen = new Set<string>();
  const visit = (name: string): readonly Stack[] => {
    const stack = byName.get(name);
    if (stack === undefined || seen.has(name)) return [];
    seen.add(name);
    return [...(stack.dependsOn ?? []).flatMap(visit), stack];
  };
  return names.flatMap(visit);
}

/** Reads the templates of the base and synthesizes its apps, as far as the groups update them. */
export async function openBaseStacks(
  base: BaseRevision,
  groups: readonly StackGroup[],
  input: CheckRequest,
  scenario: Scenario | undefined,
): Promise<OpenedBase> {
  const dockerfiles = toBaseDockerfiles(input.dockerfiles, base);
  const request = { ...input, dockerfiles, note: createBaseNote(base, input) };
  const { project, head } = base;
  const templates = await openTemplates(project, request, scenario);
  const parts = new Map<ProjectApp | undefined, OpenedPart>([[undefined, templates]]);
  for (const app of head.apps) {
    const own = groups.filter((group) => group.app === app);
    const old = own.length === 0 ? undefined : await prepareBaseApp(base, app);
    if (old === undefined) continue;
    const supplied = moveSupplied(
      own[0]?.supplied,
      resolveProjectPath(head, app.directory),
      old.directory,
    );
    const located = { ...old, supplied, includesAll: () => Promise.resolve(true) };
    const place = findOnlyPlace(own.flatMap(({ stacks }) => stacks));
    if (!old.isAssembly) await (await base.install()).completeAssets(listAssetDirectories(own));
    parts.set(app, await openBaseApp(base, located, { ...project, ...place }, request, scenario));
  }
  const all = [...parts].flatMap(([app, part]) =>
    part.groups.map((group) => (app ? { ...group, app } : group)),
  );
  const version = await omitUnusableImages(base, all, request);
  const prepared = await prepareGroups(all, version, request, scenario);
  const bases = new Map<StackGroup, GroupBase>();
  for (const group of groups) {
    const { app, stacks } = group;
    const part = parts.get(app);
    if (part === undefined) continue;
    const own = { ...part, groups: prepared.groups.filter((one) => one.app === app) };
    bases.set(group, app ? selectAppStacks(own, stacks, app) : selectTemplates(own, stacks));
  }
  return { groups: bases, unchecked: templates.unchecked };
}

/** The change can be the one that repairs a configured Dockerfile, or that adds its stage. */
async function omitUnusableImages(
  base: LoadedProject,
  groups: readonly StackGroup[],
  { note }: CheckRequest,
): Promise<LoadedProject> {
  const { project } = base;
  const sample = groups[0]?.stacks.slice(0, 1) ?? [];
  const usable = new Set(project.images);
  for (const image of project.images) {
    const { stack, ...build } = image;
    try {
      await applyImages(sample, [build], project.directory, []);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      note?.(error.message);
      usable.delete(image);
    }
  }
  return { ...base, project: { ...project, images: [...usable] } };
}

/**
 * Runs the base's version of an app that gave no stacks in the work tree.
 *
 * @param retries - Supplies missing inputs, as in the work tree
 */
export async function probeBaseApp(
  base: BaseRevision,
  app: ProjectApp,
  input: CheckRequest,
  scenario: Scenario | undefined,
  retries = false,
): Promise<OpenedPart | undefined> {
  const old = await prepareBaseApp(base, app);
  if (old === undefined) return undefined;
  const request = { ...input, note: createBaseNote(base, input) };
  const located = { ...old, outdir: `${old.outdir}.probe`, isBase: !retries };
  return openBaseApp(base, located, base.project, request, scenario);
}

/** Only an app that fails gets the work tree's build output, which could hide the base's sources. */
async function openBaseApp(
  base: BaseRevision,
  ...args: Parameters<typeof openProjectApp>
): Promise<OpenedPart> {
  const [app, , { note }] = args;
  const opened = await openProjectApp(...args);
  // An app that ran has an assembly. After a failure, a choice names a committed one.
  const hasRun = opened.assemblies.length > 0;
  if (app.isAssembly || hasRun || opened.unchecked.length + opened.choices.length === 0)
    return opened;
  const findings = opened.unchecked.flatMap(({ result }) => result.diagnosis);
  const announcement = await (await base.install()).repair(JSON.stringify(findings));
  if (announcement === undefined) return opened;
  note?.(`It failed. ${announcement}`);
  return openBaseApp(base, ...args);
}

/** Reads the asset manifests of the work tree's app. They name the source of what is not staged. */
function listAssetDirectories(groups: readonly StackGroup[]): readonly string[] {
  const folders = new Set(groups.flatMap(({ stacks }) => stacks.map(({ files }) => files.folder)));
  return [...folders].flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => name.endsWith('.assets.json'))
      .map((name) => parseObject(readFileSync(join(folder, name), 'utf8')))
      .flatMap((manifest) => [getMember(manifest, 'files'), getMember(manifest, 'dockerImages')])
      .flatMap((assets) => (isObject(assets) ? Object.values(assets) : []))
      .flatMap((asset) => ['path', 'directory'].map((key) => getAtPath(asset, ['source', key])))
      .flatMap((path) => (typeof path === 'string' ? resolve(folder, path) : [])),
  );
}

/** Names the revision instead of its temporary copy. */
function createBaseNote({ root, revision, isGiven }: BaseRevision, { note }: CheckRequest) {
  const copy = relative('.', root);
  const shorten = (text: string) =>
    text.replaceAll(`${copy}${sep}`, `${revision.name}:`).replaceAll(copy, revision.name);
  return (text: string) => note?.(`base: ${isGiven ? text : shorten(text)}`);
}

async function prepareBaseApp(
  { project, head, root, files, install }: BaseRevision,
  app: ProjectApp,
) {
  const found = findBaseApp(app, head, project);
  const old = found && selectBaseStage(found, app, files);
  return (
    old && {
      ...old,
      ...(app.account && app.region && { account: app.account, region: app.region }),
      variables: { ...app.variables, ...old.variables },
      overrides: old.isAssembly ? {} : (await install()).variables,
      stacks: [],
      directory: resolveProjectPath(project, old.directory),
      outdir: `${root}-${head.apps.indexOf(app)}.out`,
      isBase: true,
    }
  );
}

/** Otherwise each version would take the default environment from its own cached lookups. */
function findOnlyPlace(stacks: readonly LinkedTarget[]): Pick<Project, 'account' | 'region'> {
  const [place, other] = new Map(
    stacks.map((one) => [toEnvironmentKey(one.place), one.place]),
  ).values();
  return place && !other ? { account: place.accountId, region: place.region } : {};
}

function selectTemplates(
  { groups, unchecked }: OpenedPart,
  head: readonly LinkedTarget[],
): GroupBase {
  const all = new Map(groups.flatMap(({ stacks }) => stacks.map((one) => [one.stackName, one])));
  const names = head.map(({ stackName }) => stackName);
  const stacks = listNeeded(names, all).map((old) => {
    const next = head.find(({ stackName }) => stackName === old.stackName);
    const { place, unsetEnvFields = [] } = next ?? head[0] ?? old;
    const identity = next && { invented: next.invented ?? [], inventions: next.inventions ?? [] };
    return shareValues({ ...old, place, unsetEnvFields, ...identity }, next);
  });
  const unreadable = unchecked.map(({ result }) => ({
    result,
    stackNames: result.stacks.map(({ stackName }) => stackName),
  }));
  return { stacks, unreadable };
}

function selectAppStacks(
  { groups, unchecked }: OpenedPart,
  head: readonly LinkedTarget[],
  app: ProjectApp,
): GroupBase {
  const findNext = (old: LinkedTarget) => head.find((next) => isSameStack(old, next));
  const all = groups.flatMap(({ stacks }) =>
    groups.length === 1 || stacks.some(findNext) ? stacks : [],
  );
  const needed = app.stacks?.length ? selectRelated(all, head) : all;
  const stacks = needed.map((old) => {
    const lookedUp = { ...head[0]?.lookedUp, ...old.lookedUp };
    return shareValues(omitChangedAssetNames({ ...old, lookedUp }, head), findNext(old));
  });
  const stackNames = head.map(({ stackName }) => stackName);
  return { stacks, unreadable: unchecked.map(({ result }) => ({ result, stackNames })) };
}

/** A placeholder in the base would make a value that only the work tree knows look like a change. */
function shareValues(old: LinkedTarget, next: LinkedTarget | undefined): LinkedTarget {
  const declared = getDeclarations(old);
  const isMissing = ([name]: readonly [string, unknown]) =>
    Object.hasOwn(declared, name) &&
    getMember(declared[name], 'Default') === undefined &&
    old.parameterSources?.[name] === undefined;
  const shared = Object.entries(next?.parameters ?? {}).filter(isMissing);
  const keys = shared.flatMap(([name]) =>
    Object.hasOwn(old.parameters, name) ? [] : `parameter ${name}`,
  );
  const origins = Object.entries(next?.origins ?? {}).filter(([key]) => keys.includes(key));
  return keepDeclaredParameters({
    ...old,
    origins: { ...old.origins, ...Object.fromEntries(origins) },
    parameters: { ...Object.fromEntries(shared), ...old.parameters },
  });
}

/** Returns the base's version of each given Dockerfile. One outside the repository has no other. */
export function toBaseDockerfiles(
  given: CheckRequest['dockerfiles'] = {},
  { project, head, root }: BaseRevision,
) {
  const entries = Object.entries(given).map(([image, path]) => {
    const own = toDockerfilePath(path);
    const file = join(project.directory, relative(head.directory, own));
    return [image, file.startsWith(`${root}${sep}`) ? file : own] as const;
  });
  const isUsable = (file: string) =>
    existsSync(file) && /^\s*FROM\s/im.test(readFileSync(file, 'utf8'));
  return Object.fromEntries(entries.filter(([, file]) => isUsable(file)));
}

/** Lists the directories by which the paths of the two versions differ. */
export function listVersionDirectories({
  project,
  head,
  root,
  revision,
}: BaseRevision): readonly string[] {
  return [project.directory, head.directory, root, revision.root];
}
