// Joins what a finding read with the origins of those values.

import {
  isAppInput,
  isGuess,
  type Origin,
  toInputKey,
  toValuePath,
} from '../../base/common/index.ts';
import { isFailureKind } from '../../base/events/index.ts';
import {
  type Finding,
  fromDockerfile,
  getPolicy,
  hasTrait,
  identifyProblem,
  listAwsWords,
  omitSuffixes,
  remoteResources,
} from '../../base/findings/index.ts';
import { DUMMY_VALUES } from '../../input/assembly/index.ts';
import { findContainerKey, fitsPattern } from '../../input/images/index.ts';
import {
  getModelValue,
  type StackModels,
  startsWithPath,
  type TracedInput,
  traceInput,
  traceValue,
} from '../../input/language/index.ts';
import type { PlaceholderImage } from '../documents/proof.ts';
import type { StackTarget } from '../targets/targets.ts';
import { omitBlamelessGuesses } from './literal-faults.ts';
import { listReads, type ReadContext } from './reads.ts';
import {
  findImages,
  findSurroundings,
  findValues,
  isPlainValue,
  listResources,
  type StackResource,
  type Surroundings,
  type ValueLocation,
} from './related-values.ts';
import { locateStandIn } from './stand-ins.ts';

/** What is known about the images of a finding's stack. */
export interface ImageSources
  extends Pick<StackTarget, 'profiles' | 'projectBuilds' | 'givenImages'> {
  /** All stacks of the command, because another one can have the task definition. */
  readonly targets?: readonly StackTarget[];
  readonly hasRun?: boolean;
  readonly placeholderImages?: readonly PlaceholderImage[];
}

/** Lists the inputs on which a finding depends, each once. */
export function traceFinding(
  finding: Finding,
  models: StackModels,
  images: ImageSources = {},
): readonly TracedInput[] {
  const { stackName, restsOn = [], message = '' } = finding;
  const rejected = models.get(stackName)?.origins?.rejections?.[message] ?? [];
  const hasInputs =
    images.projectBuilds !== undefined || [...models.values()].some(({ origins }) => origins);
  const isTraceable = hasInputs && !isRetainedConflict(finding);
  const all = [
    ...restsOn.flatMap((origin) =>
      traceInput(models, origin.stackName ?? stackName, toInputKey(origin), new Set(), origin),
    ),
    ...rejected.flatMap((input) => traceInput(models, stackName, input)),
    ...(isTraceable ? traceReads(createContext(finding, models), images) : []),
    ...findRejectedStandIns(finding, models, images),
  ].filter((one) => !isAppInput(one.origin) || !isNameConflict(finding) || hasTwin(one, images));
  // An input that is read directly is more than a condition.
  const sorted = all.toSorted((a, b) => Number(a.isCondition ?? 0) - Number(b.isCondition ?? 0));
  const distinct = sorted.filter((one) => one === sorted.find((other) => isSameInput(one, other)));
  const path = toValuePath(finding.where?.path ?? []);
  return omitBlamelessGuesses(distinct, models, {
    stackName: finding.locatedIn ?? stackName,
    path,
  });
}

/** Whether an earlier stack retained the resource, which no placeholder explains. */
export function isRetainedConflict({ cause }: Finding): boolean {
  return cause?.detail?.values?.['retainedBy'] !== undefined;
}

/** Identifies an error together with one of its inputs. */
export function toDependenceKey(error: Finding, { stackName, input }: TracedInput): string {
  return `${identifyProblem(error)} ${omitSuffixes(stackName)} ${input}`;
}

function isSameInput(a: TracedInput, b: TracedInput): boolean {
  return a.input === b.input && (a.stackName === b.stackName || isAppInput(a.origin));
}

/** Both resources have their name from the same stand-in, so they conflict with any value. */
function isNameConflict({ code, cause }: Finding): boolean {
  return (
    hasTrait(code, 'name-conflict') ||
    isFailureKind(cause?.detail, 'name-conflict') ||
    cause?.detail?.outgoing !== undefined
  );
}

/** Two inputs can have equal stand-ins, but different real values. */
function hasTwin({ input }: TracedInput, { targets }: ImageSources): boolean {
  const all = targets?.[0]?.standIns ?? [];
  const own = all.find(({ origin }) => toInputKey(origin) === input);
  return own !== undefined && all.some((one) => one !== own && one.text === own.text);
}

/** A rejection can name a value other than the one that it points to, and a rejected template has no model. */
function findRejectedStandIns(
  finding: Finding,
  models: StackModels,
  { targets }: ImageSources,
): readonly TracedInput[] {
  const { stackName, code, cause } = finding;
  if (models.has(stackName) && !hasTrait(code, 'rejects-value')) return [];
  const reported = [...listAwsWords(finding), cause?.reason].join('\n');
  return (targets?.[0]?.standIns ?? [])
    .filter((one) => locateStandIn(one, reported).length > 0)
    .map(({ origin }) => ({ stackName, input: toInputKey(origin), origin }));
}

/** Unlike a placeholder, a stand-in for something that a task needs is not assumed to work. */
function findNeededStandIns(
  context: ReadContext,
  references: readonly ValueLocation[],
): readonly TracedInput[] {
  const { finding, models, path } = context;
  const trace = (at: ValueLocation) =>
    traceValue(models, at.stackName, at.path).filter(({ origin }) => isAppInput(origin));
  const isPull = finding.networkPath?.at(-1)?.kind === 'destination';
  const images = isPull || isAboutImage(finding) ? findImages(models, context, path) : [];
  return [
    ...(finding.code.startsWith('TASK-') ? references.flatMap(trace) : []),
    // A stand-in for the tag leaves the app's own registry and repository.
    ...images.flatMap((at) => {
      const model = models.get(at.stackName);
      const image = model && getModelValue(model, at.path);
      return trace(at).filter(
        ({ origin }) => typeof image === 'string' && image.startsWith(origin?.value ?? ''),
      );
    }),
  ];
}

function createContext(finding: Finding, models: StackModels): ReadContext {
  const { where, locatedIn: stackName = finding.stackName } = finding;
  const path = toValuePath(where?.path ?? []);
  const model = models.get(stackName);
  const isValue = path.length > (path[0] === 'Resources' && path[2] === 'Properties' ? 3 : 2);
  const isPlain = isValue && model !== undefined && isPlainValue(getModelValue(model, path));
  const located = isPlain ? [{ stackName, path }] : [];
  const ids = [
    finding.logicalId,
    stackName === finding.stackName && path[0] === 'Resources' && path[1],
  ];
  // Most kinds of finding read only their own value, and the search visits the whole stack.
  let found: Surroundings | undefined;
  const search = (): Surroundings =>
    (found ??= findSurroundings(models, finding.stackName, ids, remoteResources.read(finding)));
  return {
    finding: { ...finding, stackName },
    models,
    path,
    located,
    get services() {
      return search().services;
    },
    get tasks() {
      return search().tasks;
    },
    get targetGroups() {
      return search().targetGroups;
    },
  };
}

function traceReads(context: ReadContext, sources: ImageSources): readonly TracedInput[] {
  const { models, finding, path } = context;
  const trace = (locations: readonly ValueLocation[]): readonly TracedInput[] =>
    locations.flatMap((at) => [
      ...traceValue(models, at.stackName, at.path),
      ...findLiteralInputs(models, at),
    ]);
  const { values = [], references = [], mismatch = [[], []] } = listReads(context);
  const [left = [], right = []] = mismatch.map(trace);
  const isShared = (one: TracedInput): boolean =>
    !hasTwin(one, sources) &&
    [left, right].every((side) => side.some((other) => isSameInput(one, other)));
  const images = isAboutImage(finding) ? findImages(models, context, path) : [];
  return [
    ...trace(values),
    ...findEmptySelection(context),
    ...findNeededStandIns(context, references),
    ...[...left, ...right].filter((one) => !isGuess(one.origin) || !isShared(one)),
    ...trace([...references, ...images, ...listRemoteReferences(context, images)]).filter(
      ({ origin }) => !isGuess(origin) || origin?.input === 'link',
    ),
    ...(sources.hasRun || fromDockerfile.read(finding)
      ? images.flatMap((image) => findDockerfile(context, image, image.name, sources))
      : []),
    // What a placeholder did in a container says nothing about the real image.
    ...(sources.placeholderImages ?? [])
      .filter((one) =>
        images.some((at) => at.stackName === one.stackName && startsWithPath(at.path, one.path)),
      )
      .flatMap(({ inputs }) => inputs),
    // A problem with the declaration exists with any value. A rejected value has its own origins.
    ...(path[0] === 'Parameters' &&
    path[1] &&
    path[2] !== 'Type' &&
    finding.code !== 'TEMPLATE-REFUSED'
      ? traceInput(models, finding.stackName, `parameter ${path[1]}`)
      : []),
  ];
}

/** A finding about a part in another stack also depends on the reference to that part. */
function listRemoteReferences(
  context: ReadContext,
  images: readonly ValueLocation[],
): readonly ValueLocation[] {
  const {
    finding: { data, stackName },
    path,
  } = context;
  if (remoteResources.read({ data }) === undefined) return [];
  const read = [{ stackName, path }, ...images];
  const isRead = (part: StackResource) =>
    read.some((at) => at.stackName === part.stackName && at.path[1] === part.logicalId);
  const { services, tasks, targetGroups } = context;
  return [
    ...(tasks.some(isRead) ? findValues(services, /\.TaskDefinition(Arn)?$/) : []),
    ...(targetGroups.some(isRead) ? findValues(services, /\.TargetGroupArn$/) : []),
  ];
}

function isAboutImage(finding: Finding): boolean {
  const { code } = finding;
  if (finding.networkPath !== undefined) return false;
  return (
    hasTrait(code, 'build-fails') ||
    fromDockerfile.read(finding) === true ||
    getPolicy(finding).scenario.includes('images')
  );
}

function findDockerfile(
  { models, finding }: ReadContext,
  { stackName, path }: ValueLocation,
  name: string,
  sources: ImageSources,
): readonly TracedInput[] {
  const {
    profiles,
    projectBuilds,
    givenImages = [],
  } = sources.targets?.find((one) => one.stackName === stackName) ?? sources;
  const isGiven = givenImages.some(
    ({ local, logicalId, container }) =>
      local && logicalId === path[1] && fitsPattern(container, name),
  );
  // The given image ran, and no build.
  if (isGiven && !fromDockerfile.read(finding)) return [];
  const model = models.get(stackName);
  const key = findContainerKey(profiles, name, String(model && getModelValue(model, path))) ?? '';
  const [match, source] = [profiles?.[key]?.match, projectBuilds?.[key]?.name];
  if (match === undefined || source === undefined) return [];
  const kind = ({ configured: 'given', stated: 'discovered', guessed: 'assumed' } as const)[match];
  const origin: Origin = {
    kind,
    input: 'dockerfile',
    name,
    source,
    ...(profiles?.[key]?.isInferred && { inferred: true }),
  };
  return [{ stackName, input: toInputKey(origin), origin }];
}

/** A CDK app writes the dummy values of its lookups and its variables into the template as text. */
function findLiteralInputs(
  models: StackModels,
  { stackName, path }: ValueLocation,
): readonly TracedInput[] {
  const model = models.get(stackName);
  const value = model && getModelValue(model, path);
  if (value === undefined) return [];
  const text = JSON.stringify(value);
  return Object.entries(model?.origins?.inputs ?? {}).flatMap(([input, origin]) => {
    const isUsed =
      origin.input === 'lookup'
        ? DUMMY_VALUES.some((dummy) => text.includes(dummy))
        : origin.input === 'token' &&
          origin.value?.startsWith('arn:') &&
          text.includes(origin.value);
    return isUsed ? { stackName, input, origin } : [];
  });
}

/** The dummy VPC has other subnet groups, IDs and zones than the real one, so a filter finds none. */
function findEmptySelection({ finding, models, path }: ReadContext): readonly TracedInput[] {
  const { stackName, logicalId } = finding;
  const model = models.get(stackName);
  const [input, origin] =
    Object.entries(model?.origins?.inputs ?? {}).find(
      ([, one]) => one.input === 'lookup' && one.name.includes('vpc-provider'),
    ) ?? [];
  if (model === undefined || input === undefined) return [];
  const own = listResources(models, stackName).filter((one) => one.logicalId === logicalId);
  const isEmpty = findValues(own, /\.(Subnets|SubnetIds|VPCZoneIdentifier)$/).some(
    (at) => startsWithPath(at.path, path) && `${getModelValue(model, at.path)}` === '',
  );
  return isEmpty ? [{ stackName, input, origin }] : [];
}
