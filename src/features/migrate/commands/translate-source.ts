import {
  type Environment,
  filterObjects,
  formatArn,
  isObject,
  type JsonObject,
  quoteShellWord,
  toEnvironmentKey,
  toHelp,
  UserError,
} from '../../../base/common/index.ts';
import { join, readdirSync, readFileSync } from '../../../base/host/index.ts';
import {
  type CompiledTemplate,
  compile,
  createPendingToken,
  viewStack,
  walkStack,
} from '../../../input/language/index.ts';
import { parseTemplate } from '../../../input/template/index.ts';
import {
  createLookups,
  DEFAULTS,
  expandTarget,
  findOrCreateSimulation,
  getRegistry,
  isFolder,
  openSelectedTargets,
  readScenario,
  readText,
  resolveStackName,
  type StackTarget,
  seedWorld,
  type ValidateRequest,
} from '../../internal/index.ts';
import {
  type Blocker,
  checkAge,
  type Response,
  readResponses,
  readTemplateService,
  type Source,
  toSource,
} from '../index.ts';
import { readDocument } from './documents.ts';
import { invertConditions, listUnknownConditions } from './unknown-conditions.ts';
import { addLinkedStacks } from './url-users.ts';

export interface SourceRequest extends ValidateRequest {
  /** Files with the output of related describe calls. */
  readonly related: readonly string[];
  /** The logical ID of the service, if the template has several. */
  readonly service?: string | undefined;
}

export interface SourceWithStacks extends Source {
  /** The stack of the service, if the source is a template or a cloud assembly. */
  readonly target?: StackTarget;
  /** The other stacks of the cloud assembly. */
  readonly neighbors?: readonly StackTarget[];
}

/** Pseudo parameters whose defaults must not reach the output, with a value to compare against. */
const PSEUDO_PARAMETERS = [
  { option: 'region', name: 'AWS::Region', other: { region: 'eu-west-3' } },
  { option: 'account', name: 'AWS::AccountId', other: { accountId: '999999999999' } },
  { option: 'stackName', name: 'AWS::StackName', other: { stackName: 'other' } },
] as const;

/** Reads the App Runner service of a template, a cloud assembly or describe-service output. */
export function readSource(request: SourceRequest): SourceWithStacks {
  const related = request.related.map(readResponse);
  const first = isFolder(request.target) ? undefined : readResponse(request.target);
  if (first && 'Service' in first.body) return readResponses(first, related);
  if (String(first?.body['kind']).endsWith('inventory'))
    return readInventorySource(request.target, related);
  const scenario = readScenario(request.scenario);
  const { stackName: name, ...options } = { ...DEFAULTS.validate, ...request };
  const selection = name === undefined ? {} : first ? { stackName: name } : { stacks: [name] };
  const stacks = openSelectedTargets({ ...options, ...selection }, scenario);
  const candidates = stacks.filter(({ template }) =>
    template.text.includes('AWS::AppRunner::Service'),
  );
  const [target, ...others] = candidates;
  if (target === undefined) {
    const nested = stacks
      .flatMap(listNestedFiles)
      .filter((file) => readFileSync(file, 'utf8').includes('AWS::AppRunner::Service'));
    if (nested.length > 0)
      throw new UserError(
        'InvalidTarget',
        `The App Runner service of ${request.target} is in a nested stack`,
        {
          hint: `Pass its template instead: ${[...new Set(nested)].join(' or ')}. Add --stack-name with the name that the nested stack has on AWS, and its parameter values.`,
        },
      );
    throw new UserError('InvalidTarget', `${request.target} has no App Runner service`, {
      hint: 'Specify the template that declares the AWS::AppRunner::Service, even if it is nested, or the output of "aws apprunner describe-service".',
    });
  }
  if (others.length > 0) {
    const message = `${request.target} has App Runner services in several stacks`;
    throw new UserError('InvalidTarget', message, {
      hint: `Select one with --stack-name: ${candidates.map(({ stackName }) => stackName).join(', ')}.`,
    });
  }
  const read = (
    change: Partial<Environment> & { stackName?: string },
    body = target.template.body,
  ) => {
    const { stackName = target.stackName, ...place } = change;
    const template = { ...target.template, body };
    const changed = { ...target, template, stackName, place: { ...target.place, ...place } };
    return readTemplateService(compileSource(changed, scenario), request.service, related);
  };
  const compiled = compileSource(target, scenario);
  const source = readTemplateService(compiled, request.service, related);
  const blockers = PSEUDO_PARAMETERS.flatMap(({ option, name, other }): Blocker[] => {
    const isKnown =
      option === 'stackName'
        ? request.stackName !== undefined || target.fromAssembly
        : !target.unsetEnvFields?.some((field) => field in other);
    if (isKnown || !target.template.text.includes(name)) return [];
    if (isSame(source, () => read(other))) return [];
    const flag = option === 'stackName' ? 'stack-name' : option;
    const hint = `Specify the deployed value with --${flag}.`;
    return [{ key: flag.replace('-', '_'), message: `The service depends on ${name}.`, hint }];
  });
  const unknown = listUnknownConditions(compiled);
  // Nested conditions may have an effect only together.
  const deciding = [
    ...unknown.map((name) => [name]),
    ...(unknown.length > 1 ? [unknown] : []),
  ].find((names) => !isSame(source, () => read({}, invertConditions(compiled, names))));
  if (deciding !== undefined) {
    blockers.push({
      key: 'Conditions',
      message: `The service depends on ${deciding.join(', ')}, which reads an SSM parameter whose value is unknown.`,
      hint: 'Define the parameter in a scenario, or translate the output of describe-service.',
    });
  }
  const isNamed = name !== undefined && !target.fromAssembly;
  const defaultName =
    isNamed && findName(() => read({ stackName: resolveStackName({ target: request.target }) }));
  const assembly = target.fromAssembly ? openSelectedTargets(options, scenario) : [];
  const neighbors = assembly.filter(({ stackName }) => stackName !== target.stackName);
  const stack = source.stack && addLinkedStacks(source.stack, target, neighbors);
  return {
    ...source,
    ...(stack && { stack }),
    ...(defaultName && { defaultName }),
    target,
    neighbors,
    blockers: [...source.blockers, ...blockers],
  };
}

function findName(read: () => Source): string | undefined {
  try {
    return read().Service.ServiceName;
  } catch (error) {
    if (error instanceof UserError) return undefined; // For example, a mapping lacks that stack.
    throw error;
  }
}

/** Only the inventory of a rebuild has a role. */
function readInventorySource(target: string, related: readonly Response[]): Source {
  const needless = related.flatMap(({ file, body }) => ('Role' in body ? [] : file));
  if (needless.length > 0) {
    throw new UserError('InvalidOption', `${target} is an inventory, which needs no other files`, {
      hint: `Omit ${needless.join(', ')}.`,
    });
  }
  const inventory = readDocument(target, 'inventory');
  const source = toSource(inventory, related);
  return { ...source, blockers: [...checkAge(inventory, Date.now()), ...source.blockers] };
}

function readResponse(file: string): Response {
  const hint =
    'Specify a template, or a file with the output of an "aws apprunner describe" command.';
  const { body, locate } = parseTemplate(readText(file, hint), file);
  return { file, body, locate };
}

/** Compares what reaches the output. The name only labels it. */
function isSame(source: Source, readOther: () => Source): boolean {
  const ignored =
    /^(ServiceName|AutoScalingConfigurationArn|ObservabilityConfigurationArn|AccessRoleArn|VpcConnectorArn|dependsOn)$/;
  const format = ({ stack, ...value }: Source) =>
    JSON.stringify(value, (key, member) =>
      ignored.test(key) && !isObject(member) ? undefined : member,
    );
  try {
    return format(source) === format(readOther());
  } catch (error) {
    if (error instanceof UserError) return false; // For example, a mapping lacks the other Region.
    throw error;
  }
}

/** Exports and SSM parameters that the scenario does not define stay unknown. */
function compileSource(
  target: StackTarget,
  scenario: ReturnType<typeof readScenario>,
): CompiledTemplate {
  const { template, place, stackName, parameters, files } = target;
  const world = findOrCreateSimulation([]);
  seedWorld(world, toEnvironmentKey(place), scenario, target.lookedUp);
  const scope = { world, worlds: [world], place, registry: getRegistry(), files };
  const lookups = createLookups(scope, { texts: [] });
  const stackId = formatArn(
    'cloudformation',
    place,
    `stack/${stackName}/${createPendingToken('AWS::StackId')}`,
  );
  try {
    const compiled = compile(
      { ...template, body: deferBlankValues(template.body) },
      { ...place, stackName, stackId, parameters, invent: false },
      {
        ...lookups,
        exportValue: (name) => lookups.exportValue(name) ?? createPendingToken(name),
        stackOutput: (output) => ({
          value: createPendingToken(`${output.stackName}.${output.outputName}`),
        }),
        ssmParameter(name) {
          const found = lookups.ssmParameter(name);
          return typeof found === 'object'
            ? found
            : { type: 'String', value: createPendingToken(name) };
        },
      },
    );
    if (compiled.preflightFailure === undefined) return compiled;
    const hint =
      compiled.preflightHint ??
      `Run "overcast-cfn validate ${quoteShellWord(template.file)}" for details.`;
    throw (
      compiled.preflightError ??
      new UserError('ValidationError', compiled.preflightFailure, toHelp(hint))
    );
  } catch (error) {
    if (!(error instanceof UserError) || error.detail?.kind !== 'missing-parameters') throw error;
    throw new UserError(error.code, error.message, {
      hint: 'Pass the deployed values with --parameter-overrides, or the output of describe-stacks with --parameters-file.',
      span: error.span,
      others: error.others,
    });
  }
}

/** A template that was rendered without its environment can leave a variable blank. Its value is unknown. */
function deferBlankValues(body: JsonObject): JsonObject {
  return JSON.parse(JSON.stringify(body), (key, value) => {
    for (const item of key === 'RuntimeEnvironmentVariables' ? filterObjects(value) : []) {
      if (item['Value'] === null)
        item['Value'] = createPendingToken('a blank value in the template');
    }
    return value;
  });
}

/** An assembly has its nested templates beside the others, also if it lacks a manifest of assets. */
function listNestedFiles(target: StackTarget): readonly string[] {
  const { folder } = target.files;
  if (target.fromAssembly)
    return readdirSync(folder)
      .filter((name) => name.endsWith('.nested.template.json'))
      .map((name) => join(folder, name));
  const [, ...nested] = walkStack(viewStack(expandTarget(target)), 'all');
  return nested.map(({ written }) => written.file);
}
