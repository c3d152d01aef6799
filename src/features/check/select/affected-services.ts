// Decides which services a change affects. In any doubt, a service is affected.

import { posix } from 'node:path';
import {
  type ContainerEntries,
  type ContainerEntry,
  listContainerKeys,
  memoize,
  mergeContainerEntries,
  PLACEHOLDER_REGISTRY,
  type SourceSpan,
} from '../../../base/common/index.ts';
import { resolve } from '../../../base/host/index.ts';
import {
  formatServiceId,
  type ResolvedDeploy,
  type ServiceId,
} from '../../../deploy/requests/index.ts';
import { locateInDefinition } from '../../../deploy/targets/pipeline-definition.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import {
  type BuildChange,
  type ImageBuild,
  isSidecarName,
  loadBuildComparison,
  type SourceVersions,
} from '../../../input/discovery/index.ts';
import { isDockerfile } from '../../../input/discovery/own-images.ts';
import { findContainerKey, isSampleImage, selectsContainer } from '../../../input/images/index.ts';
import { findImageBuild, mayBeApplication } from './changed-builds.ts';
import {
  applyDefinitionFile,
  type ContainerVersion,
  type ServiceVersion,
  type ServiceVersions,
} from './service-versions.ts';

export interface ChangedContainer extends ContainerVersion {
  readonly old: ContainerVersion | undefined;
  readonly build: ImageBuild | undefined;
  /** Undefined unless both versions have a build. */
  readonly change: BuildChange | undefined;
  /** Whether only one version has a build. */
  readonly switchesBuild: boolean;
  /** Whether the user has named its image. */
  readonly isGiven: boolean;
  /** Where the task definition has its variables. */
  readonly where: SourceSpan | undefined;
}

export interface AffectedService {
  readonly service: ServiceId;
  readonly isNew: boolean;
  /** A clause, such as `api/app.py changed`. */
  readonly reason: string;
  readonly failsAs: ServiceVersion['failsAs'];
  readonly containers: readonly ChangedContainer[];
  /** Whether anything but its images may have changed. */
  readonly changesSettings: boolean;
  /** The edited values that the configuration replaces in a start, such as `the image of xray`. */
  readonly hiddenEdits: readonly string[];
}

export interface AffectedServices {
  readonly affected: readonly AffectedService[];
  readonly unaffected: readonly ServiceId[];
}

interface StackVersions {
  readonly base: readonly StackTarget[];
  readonly head: readonly StackTarget[];
  readonly sources?: SourceVersions | undefined;
  /** The values of `--image`. */
  readonly images?: ResolvedDeploy['images'];
  /** Whether no revision shows what the images of the base were built from. */
  readonly isSourceUnknown?: boolean | undefined;
  /** The `containers` of each version's configuration. */
  readonly entries?: { readonly [version in 'base' | 'head']: ContainerEntries | undefined };
}

const PUBLIC_IMAGE =
  /^(public\.ecr\.aws|(docker\.io\/)?amazon|mcr\.microsoft\.com)\/|(^|\/)library\//;
const PRIVATE_REGISTRY = /\.dkr[.-]ecr[.-]/;

/** An official image, a sample or a known sidecar is not built by a project. Any other can be private. */
function mayBeOwnImage(name: string, image: string): boolean {
  return (
    image.includes('/') &&
    !PUBLIC_IMAGE.test(image) &&
    !isSampleImage(image) &&
    !isSidecarName(name)
  );
}

export async function listAffectedServices(
  { before, after, isComplete }: ServiceVersions,
  stacks: StackVersions,
): Promise<AffectedServices> {
  const { sources: project, images = {} } = stacks;
  const { compareBuilds, listChangedSources } = await loadBuildComparison();
  const earlier = new Map(
    before.map((one) => [formatServiceId(one.id), applyDefinitionFile(one, stacks.base)]),
  );
  const givenImages = stacks.head.flatMap((stack) => stack.givenImages ?? []);
  const isGiven = (one: ContainerVersion) =>
    Object.hasOwn(images, one.image) || givenImages.some((given) => selectsContainer(given, one));
  const compared = after
    .map((one) => applyDefinitionFile(one, stacks.head))
    .filter(({ id }) => stacks.head.some(({ stackName }) => stackName === id.stackName))
    .map((next) => {
      const old = earlier.get(formatServiceId(next.id));
      const containers = next.containers.map((container): ChangedContainer => {
        const previous = old?.containers.find(({ name }) => name === container.name);
        const build = findContainerBuild(stacks.head, next, container);
        const oldBuild = old && previous && findContainerBuild(stacks.base, old, previous);
        return {
          ...container,
          old: previous,
          isGiven: isGiven(container),
          build,
          change: build && oldBuild && compareBuilds(oldBuild, build, project),
          switchesBuild: !build !== !oldBuild,
          where: locateVariables(stacks.head, next, container),
        };
      });
      return { old, next, containers };
    });
  const listOthers = memoize((versions: SourceVersions) =>
    selectPossibleSources(listChangedSources(versions), versions, stacks),
  );
  const claimed = new Set(
    compared.flatMap(({ containers }) =>
      containers.flatMap(({ change }) => change?.files.map(({ file }) => file) ?? []),
    ),
  );
  const dockerfiles = new Set(
    compared.flatMap(({ containers }) =>
      containers.flatMap(({ build }) => (build ? resolve(build.dockerfile) : [])),
    ),
  );
  const isBesideSpareDockerfile = (path: string, { head }: SourceVersions): boolean =>
    head.paths.some(
      (file) =>
        isDockerfile(posix.basename(file)) &&
        !dockerfiles.has(resolve(head.directory, file)) &&
        path.startsWith(file.slice(0, -posix.basename(file).length)),
    );
  const explainDoubt = ({ name, image, build, change }: ChangedContainer): string | undefined => {
    if (change?.unread) return `${change.unread} may have changed`;
    const isUnknown =
      !build &&
      (PRIVATE_REGISTRY.test(image) ||
        image.includes(PLACEHOLDER_REGISTRY) ||
        (isSampleImage(image) && stacks.head.some((one) => one.unclearImages)));
    const mayBeOwn = !build && mayBeOwnImage(name, image);
    if (!project || !(isUnknown || mayBeOwn || change?.generated)) return undefined;
    const path = listOthers(project).find(
      (one) =>
        change?.generated ||
        (!claimed.has(resolve(project.head.directory, one)) &&
          (isUnknown || isBesideSpareDockerfile(one, project))),
    );
    return path && `${path} changed, and may be a source of the image of ${name}`;
  };
  const reasons = new Map<string, string>();
  const services = compared.map(({ old, next, containers }) => {
    const given = containers.find(isGiven);
    const setting =
      (old ? explainSettings(old, next) : 'it is new') ??
      (isComplete ? undefined : 'the simulated update did not complete');
    const reason =
      containers.map(explainBuild).find(Boolean) ??
      setting ??
      (given && `an image was given for ${given.name}`) ??
      explainEntries(next, stacks) ??
      containers.map(explainDoubt).find(Boolean) ??
      (stacks.isSourceUnknown ? 'its image may have changed' : undefined);
    if (reason) reasons.set(formatServiceId(next.id), reason);
    const changesSettings = !isComplete || !old || changesMoreThanImages(old, next);
    const hiddenEdits = containers.flatMap((one) =>
      listHiddenEdits(one, findEntry(next.id, one, stacks), !one.build && !isGiven(one)),
    );
    return { next, isNew: !old, containers, changesSettings, hiddenEdits };
  });
  addCallers(reasons, after);
  return {
    affected: services.flatMap(({ next, ...own }) => {
      const { id: service, calls, failsAs } = next;
      const reason = reasons.get(formatServiceId(service));
      const changesSettings =
        own.changesSettings || calls.some((other) => reasons.has(formatServiceId(other)));
      return reason ? { ...own, service, reason, failsAs, changesSettings } : [];
    }),
    unaffected: services
      .map(({ next }) => next.id)
      .filter((id) => !reasons.has(formatServiceId(id))),
  };
}

function explainBuild({ name, old, change, switchesBuild }: ChangedContainer): string | undefined {
  const [first, ...others] = change?.files ?? [];
  if (first)
    return `${first.shown}${others.length > 0 ? ` and ${others.length} more` : ''} changed`;
  return old && (switchesBuild || change?.changesOptions)
    ? `the build of ${name} changed`
    : undefined;
}

function explainSettings(old: ServiceVersion, next: ServiceVersion): string | undefined {
  if (old.definitionText !== next.definitionText) return 'its task definition changed';
  const [had, has] = [old, next].map(
    ({ uses }) => new Map(uses.map(({ path, text }) => [path, text])),
  );
  const changed = [...next.uses, ...old.uses].find(({ path }) => had?.get(path) !== has?.get(path));
  if (changed === undefined) return undefined;
  return changed === next.uses[0]
    ? 'its properties changed'
    : `it uses ${changed.logicalId}, which changed`;
}

/** The name of an image can change with each of its files, and the task definition's ARN with it. */
function changesMoreThanImages(...versions: readonly [ServiceVersion, ServiceVersion]): boolean {
  const [old, next] = versions.map(({ definitionText, containers, uses }) =>
    containers
      .reduce(
        (text, { image }) => text.replaceAll(image, ''),
        [definitionText, ...uses.map(({ text }) => text)].join(),
      )
      .replace(/:task-definition\/[\w-]+:\d+/g, ''),
  );
  return old !== next;
}

/** New test values can make a start checkable, or break it. */
function explainEntries(
  { id: { stackName, logicalId: service }, containers }: ServiceVersion,
  { entries }: StackVersions,
): string | undefined {
  const key = containers
    .flatMap(({ name: container }) => listContainerKeys({ stackName, service, container }))
    .find((one) => JSON.stringify(entries?.base?.[one]) !== JSON.stringify(entries?.head?.[one]));
  return key && `the configuration of the container ${key} changed`;
}

function findEntry(
  { stackName, logicalId: service }: ServiceId,
  { name: container }: ContainerVersion,
  { entries }: StackVersions,
): ContainerEntry {
  return listContainerKeys({ stackName, service, container })
    .map((key) => entries?.head?.[key])
    .reduce<ContainerEntry>(mergeContainerEntries, {});
}

/** @param takesImage - Whether the image of the entry would run */
function listHiddenEdits(
  { name, image, values, old }: ChangedContainer,
  entry: ContainerEntry,
  takesImage: boolean,
): readonly string[] {
  if (old === undefined) return [];
  const variables = Object.keys(entry.environment ?? {})
    .filter((key) => values.has(key) && values.get(key) !== old.values.get(key))
    .map((key) => `the variable ${key} of ${name}`);
  const hidesImage = takesImage && entry.image !== undefined && image !== old.image;
  return hidesImage ? [...variables, `the image of ${name}`] : variables;
}

function addCallers(reasons: Map<string, string>, services: readonly ServiceVersion[]): void {
  for (const called of reasons.keys())
    for (const { id, calls } of services) {
      const key = formatServiceId(id);
      if (!reasons.has(key) && calls.some((one) => formatServiceId(one) === called))
        reasons.set(key, `it calls ${called}, which is affected`);
    }
}

/** Omits documents, templates and the settings of tools, from which no image is built. */
function selectPossibleSources(
  paths: readonly string[],
  { head }: SourceVersions,
  stacks: StackVersions,
): readonly string[] {
  const templates = new Set(stacks.head.map(({ template }) => resolve(template.file)));
  return paths.filter(
    (path) => mayBeApplication(path) && !templates.has(resolve(head.directory, path)),
  );
}

export function findContainerBuild(
  stacks: readonly StackTarget[],
  { id, definedIn }: ServiceVersion,
  { name, image }: ContainerVersion,
): ImageBuild | undefined {
  const stack = [definedIn, id]
    .map(({ stackName }) => stacks.find((one) => one.stackName === stackName))
    .find(Boolean);
  const key = findContainerKey(stack?.profiles, name, image);
  return stack && key !== undefined ? findImageBuild(stack, key) : undefined;
}

function locateVariables(
  stacks: readonly StackTarget[],
  { definedIn: { logicalId, source }, containers, file }: ServiceVersion,
  container: ContainerVersion,
): SourceSpan | undefined {
  if (file)
    return locateInDefinition(file, [
      'containerDefinitions',
      containers.indexOf(container),
      'environment',
    ]);
  const template = stacks.find((one) => one.template.file === source?.file)?.template;
  const path = ['ContainerDefinitions', containers.indexOf(container), 'Environment'];
  return template?.locate(['Resources', logicalId, 'Properties', ...path]) ?? source;
}
