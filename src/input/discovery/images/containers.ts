import { posix } from 'node:path';
import {
  filterObjects,
  getAtPath,
  getMember,
  getMemberInAnyCase,
  type JsonObject,
  type JsonValue,
  memoize,
  memoizeWeakly,
  replacePipelineTokens,
  toArray,
  toObject,
  UserError,
} from '../../../base/common/index.ts';
import { existsSync, readFileSync, relative, resolve } from '../../../base/host/index.ts';
import { APP_RUNNER_PATHS, fitsPattern, UNKNOWN } from '../../images/index.ts';
import type { PartialEvaluator, PartialText } from '../../language/index.ts';
import { parseTemplate, type Template } from '../../template/index.ts';
import type { NamedValues, ProjectFiles } from '../model.ts';
import { findOwnWords } from '../path-words.ts';
import { markInventedName, revealInventedNames } from './invented-names.ts';
import { createTextEvaluator, type TemplateScope } from './template-text.ts';

export interface ImageStack {
  readonly name: string;
  /** Whether no file states the name. The texts of its containers then have it with a mark. */
  readonly isNameInvented?: boolean;
  /** The directory of its CDK app in the project. */
  readonly appDirectory?: string | undefined;
  readonly template: Template;
  readonly parameters: NamedValues;
  /** The files that a cloud assembly uploads, by object key. They include nested templates. */
  readonly assets?: { readonly [key: string]: { readonly path?: string } };
  readonly pipelineDefinitions?: readonly DeployedFile[] | undefined;
  /** Parameters that take an output of another stack. */
  readonly parameterSources?:
    | {
        readonly [name: string]: {
          readonly stack: string;
          readonly output: string;
          readonly isGuess?: true;
        };
      }
    | undefined;
}

/** A task definition file that a pipeline deploys to a service of a stack. */
interface DeployedFile {
  readonly service: { readonly nestedPath: readonly string[]; readonly logicalId: string };
  readonly file: string;
  /** Its images are filled in. */
  readonly request: JsonObject;
  /** The images as they are written. */
  readonly images: readonly string[];
  /** The logical ID of the service's own task definition. */
  readonly replaces?: string | undefined;
}

/** A container before deployment. Its texts can contain `UNKNOWN`. */
export interface StackContainer {
  readonly name: string;
  readonly image: PartialText;
  /** The image as it is written. It distinguishes unknown images that have no sources. */
  readonly expression?: JsonValue | undefined;
  /** The logical ID of the task definition or service. */
  readonly logicalId: string;
  /** What else is named after it, such as the task family and the nested stack. */
  readonly owners: readonly string[];
  /** The path of its template in the project. */
  readonly template: string;
  /** The directory of the CDK app that writes its template. */
  readonly appDirectory?: string | undefined;
  /** The container ports that are known before deployment. */
  readonly ports?: readonly string[];
  /** Reads the entry point and command on one line. Set for a task definition of a template. */
  readonly readCommand?: () => string;
  /** Whether App Runner takes its image from a private repository of Amazon ECR. */
  readonly needsEcr?: boolean;
  /** Set for a container of a task definition file: its image as written, and as simulated. */
  readonly inFile?: { readonly written: string; readonly filled: string };
  /** Whether a task definition file replaces its task definition. */
  readonly isReplaced?: true;
  /** Set if it stands for any number of containers that a loop or a transform defines. */
  readonly isUnread?: true;
}

export interface StackContainers {
  readonly containers: readonly StackContainer[];
  /** False if there may be more, such as in a nested template that was not found. */
  readonly isComplete: boolean;
}

interface Visit extends PartialEvaluator, TemplateScope {
  /** The templates from the root stack to this one. */
  readonly paths: readonly string[];
  readonly owners: readonly string[];
}

/** An output that names a repository of its stack. */
interface RepositoryOutput {
  readonly stack: string;
  readonly key: string;
  readonly exportName: string;
  readonly text: string;
}

const TASK_DEFINITION = 'AWS::ECS::TaskDefinition';
const NESTED_TYPES = ['AWS::CloudFormation::Stack', 'AWS::Serverless::Application'];
/** Limits the work for templates that nest each other many times. */
const NESTED_STACKS_MAX = 500;

/**
 * Lists the containers of a stack and of the stacks nested in it.
 *
 * @param all - The stacks that may create its repositories
 */
export function listStackContainers(
  files: ProjectFiles,
  stack: ImageStack,
  all: readonly ImageStack[] = [],
): StackContainers {
  const containers: StackContainer[] = [];
  let isComplete = true;
  const visits = [openRoot(files, stack, all)];
  for (const visit of visits) {
    for (const [logicalId, resource] of Object.entries(toObject(visit.body['Resources']))) {
      const { Type: type, Condition, Properties } = toObject(resource);
      if (logicalId.startsWith('Fn::')) {
        isComplete = false;
        if (JSON.stringify(resource).includes(`"${TASK_DEFINITION}"`))
          containers.push(...listContainers(logicalId, TASK_DEFINITION, {}, visit));
      }
      if (visit.testCondition(Condition) === false) continue;
      const properties = toObject(Properties);
      containers.push(...listContainers(logicalId, String(type), properties, visit));
      if (!NESTED_TYPES.includes(String(type))) continue;
      const nested =
        visits.length < NESTED_STACKS_MAX && openNested(files, stack, properties, visit);
      if (nested) visits.push({ ...nested, owners: [logicalId, ...visit.owners] });
      else isComplete = false;
    }
  }
  const { pipelineDefinitions: deployed = [] } = stack;
  const own = containers.map(
    (one): StackContainer => ({
      ...one,
      appDirectory: stack.appDirectory,
      ...(deployed.some(({ replaces }) => replaces === one.logicalId) && { isReplaced: true }),
    }),
  );
  return {
    containers: [...own, ...deployed.flatMap((one) => listFileContainers(files, one))],
    isComplete: isComplete && !own.some(({ isUnread }) => isUnread),
  };
}

/** Whether another container of the stack may turn out to have the name of this one. */
export function mayShareName(own: StackContainer, other: StackContainer): boolean {
  const isSameTask = own.logicalId === other.logicalId && own.template === other.template;
  if (isSameTask && !own.name.includes(UNKNOWN)) return false;
  return other.isUnread === true || fitsPattern(own.name, other.name);
}

function listFileContainers(
  files: ProjectFiles,
  { service: { logicalId }, file, request, images }: DeployedFile,
): readonly StackContainer[] {
  return filterObjects(request['containerDefinitions']).map(({ name, image }, index) => {
    const [written = '', filled] = [images[index], String(image)];
    const marked = replacePipelineTokens(written, () => UNKNOWN);
    const text = written === filled || marked.includes(UNKNOWN) ? marked : UNKNOWN;
    return {
      name: String(name),
      image: { text, sources: [] },
      inFile: { written, filled },
      logicalId,
      owners: [String(request['family']), logicalId],
      template: relative(files.directory, resolve(file)),
    };
  });
}

const listRepositoryStacks = memoizeWeakly((all: readonly ImageStack[]) =>
  all.filter(({ template }) =>
    Object.values(toObject(template.body['Resources'])).some(isRepository),
  ),
);

function isRepository(resource: JsonValue | undefined): boolean {
  return toObject(resource)['Type'] === 'AWS::ECR::Repository';
}

function openRoot(files: ProjectFiles, stack: ImageStack, all: readonly ImageStack[]): Visit {
  let outputs: readonly RepositoryOutput[] | undefined;
  const find = (isWanted: (output: RepositoryOutput) => boolean) => {
    outputs ??= listRepositoryStacks(all).flatMap((one) =>
      listRepositoryOutputs(openRoot(files, one, []), one.name),
    );
    const [only, other] = new Set(outputs.filter(isWanted).map(({ text }) => text));
    return other === undefined ? only : undefined;
  };
  const linked = Object.entries(stack.parameterSources ?? {}).flatMap(([name, source]) => {
    const text =
      !source.isGuess && find((one) => one.stack === source.stack && one.key === source.output);
    return text ? [[name, text]] : [];
  });
  const stackName = stack.isNameInvented ? markInventedName(stack.name) : stack.name;
  const given = [
    ...linked,
    ...Object.entries({ ...stack.parameters, 'AWS::StackName': stackName }),
  ];
  const scope = {
    body: stack.template.body,
    parameters: Object.fromEntries(given.map(([name, text]) => [name, { text, sources: [] }])),
    resolveImport: (name: string) =>
      name.includes(UNKNOWN)
        ? undefined
        : find(({ exportName }) => exportName === revealInventedNames(name)),
  };
  const root = relative(files.directory, resolve(stack.template.file));
  return createVisit(files, stack, scope, [root]);
}

function createVisit(
  files: ProjectFiles,
  stack: ImageStack,
  scope: TemplateScope,
  paths: readonly string[],
): Visit {
  // Only the root's children are opened for their outputs, which limits the work.
  const listOutputs = memoize((logicalId: string) => {
    const properties = toObject(getAtPath(scope.body, ['Resources', logicalId, 'Properties']));
    const nested = paths.length === 1 && openNested(files, stack, properties, visit);
    return nested ? listRepositoryOutputs(nested, stack.name) : [];
  });
  const resolveOutput = (logicalId: string, output: string): string | undefined =>
    /ecr|repo|registry|image/i.test(`${logicalId} ${output}`)
      ? listOutputs(logicalId).find(({ key }) => key === output)?.text
      : undefined;
  const visit: Visit = {
    ...scope,
    ...createTextEvaluator({ ...scope, resolveOutput }),
    paths,
    owners: [stack.isNameInvented ? findOwnWords(paths[0] ?? '').join('-') : stack.name],
  };
  return visit;
}

function listRepositoryOutputs(
  { body, evaluate }: Visit,
  stack: string,
): readonly RepositoryOutput[] {
  return Object.entries(toObject(body['Outputs'])).flatMap(([key, output]) => {
    const { text, sources } = evaluate(toObject(output)['Value']);
    const exportName = revealInventedNames(evaluate(getAtPath(output, ['Export', 'Name'])).text);
    const isOwn = sources.some((name) => isRepository(getAtPath(body, ['Resources', name])));
    return isOwn ? { stack, key, exportName, text } : [];
  });
}

function listContainers(
  logicalId: string,
  type: string,
  properties: JsonObject,
  visit: Visit,
): readonly StackContainer[] {
  const toContainer = (name: JsonValue | undefined, image: JsonValue | undefined) => ({
    name: visit.evaluate(name).text,
    image: visit.evaluate(image),
    expression: image,
    logicalId,
    owners: [
      visit.evaluate(getMemberInAnyCase(properties, 'Family') ?? properties['ServiceName']).text,
      logicalId,
      ...visit.owners,
    ],
    template: visit.paths.at(-1) ?? '',
  });
  if (type === 'AWS::ECS::ExpressGatewayService')
    return [toContainer('Main', getAtPath(properties, ['PrimaryContainer', 'Image']))];
  if (type === 'AWS::AppRunner::Service') {
    const image = getAtPath(properties, APP_RUNNER_PATHS.image);
    const kind = getAtPath(properties, [
      'SourceConfiguration',
      'ImageRepository',
      'ImageRepositoryType',
    ]);
    const needsEcr = visit.evaluate(kind).text === 'ECR';
    return image === undefined ? [] : [{ ...toContainer(UNKNOWN, image), needsEcr }];
  }
  if (type !== TASK_DEFINITION) return [];
  const definitions = listBranches(getMemberInAnyCase(properties, 'ContainerDefinitions'), visit)
    .flat()
    .flatMap((item) => listBranches(item, visit));
  // Both branches of a condition can have the same container.
  const distinct = new Map(definitions.map((one) => [JSON.stringify(one), one]));
  return [...distinct.values()].map((definition): StackContainer => {
    const read = (key: string) => getMemberInAnyCase(definition, key);
    const container = toContainer(read('Name'), read('Image'));
    if ((read('Name') ?? read('Image')) === undefined) return { ...container, isUnread: true };
    const ports = [visit.selectBranch(read('PortMappings')) ?? []]
      .flat()
      .map((mapping) => visit.evaluate(getMemberInAnyCase(mapping, 'ContainerPort')).text)
      .filter((port) => /^\d+$/.test(port));
    return { ...container, ports, readCommand: () => readCommandLine(definition, visit) };
  });
}

/** Follows `Fn::If`, into both branches if its condition is unknown. */
function listBranches(
  value: JsonValue | undefined,
  visit: Visit,
): readonly (JsonValue | undefined)[] {
  if (getMember(value, 'Ref') === 'AWS::NoValue') return [];
  const [condition, whenTrue, whenFalse] = toArray(getMember(value, 'Fn::If'));
  if (condition === undefined) return [value];
  const isTrue = visit.testCondition(condition);
  const branches = isTrue === undefined ? [whenTrue, whenFalse] : [isTrue ? whenTrue : whenFalse];
  return branches.flatMap((branch) => listBranches(branch, visit));
}

/** A list with a function in it is unknown as a whole, because an item can be absent. */
function readCommandLine(definition: JsonValue | undefined, visit: Visit): string {
  const words = ['EntryPoint', 'Command'].flatMap(
    (key) => visit.selectBranch(getMemberInAnyCase(definition, key) ?? []) ?? [null],
  );
  return words.every((word) => typeof word !== 'object') ? words.join(' ') : UNKNOWN;
}

function openNested(
  files: ProjectFiles,
  stack: ImageStack,
  properties: JsonObject,
  parent: Visit,
): Visit | undefined {
  const location = parent.evaluate(properties['TemplateURL'] ?? properties['Location']);
  const url = revealInventedNames(location.text);
  const asset = Object.entries(stack.assets ?? {}).find(([key]) => url.endsWith(`/${key}`))?.[1]
    .path;
  const path = asset ?? findTemplatePath(files, url, parent.paths);
  if (path === undefined || parent.paths.includes(path)) return undefined;
  const text = asset && existsSync(asset) ? readFileSync(asset, 'utf8') : files.read(path);
  const body = readTemplateBody(text ?? '', path);
  const parameters = Object.entries(toObject(properties['Parameters'])).map(([name, value]) => [
    name,
    parent.evaluate(value),
  ]);
  const place = Object.entries(parent.parameters).filter(([name]) =>
    /^AWS::(AccountId|Region)$/.test(name),
  );
  const scope = body && {
    body,
    parameters: Object.fromEntries([...place, ...parameters]),
    resolveImport: parent.resolveImport,
  };
  return scope && createVisit(files, stack, scope, [...parent.paths, path]);
}

/** Resolves a relative path, or finds the only file that shares the most segments with a URL. */
function findTemplatePath(
  { paths }: ProjectFiles,
  url: string,
  enclosing: readonly string[],
): string | undefined {
  const local = posix.join(posix.dirname(enclosing.at(-1) ?? ''), url);
  if (paths.includes(local)) return local;
  const segments = url.split(new RegExp(`[/${UNKNOWN}]`));
  let found = paths;
  for (let count = 1; count <= segments.length; count += 1) {
    const suffix = segments.slice(-count).join('/');
    found = found.filter(
      (path) => (path === suffix || path.endsWith(`/${suffix}`)) && !enclosing.includes(path),
    );
    if (found.length <= 1) break;
  }
  return found.length === 1 ? found[0] : undefined;
}

/** Returns undefined for a malformed template, which is reported if it is deployed. */
export function readTemplateBody(text: string, path: string): JsonObject | undefined {
  try {
    return parseTemplate(text, path).body;
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
