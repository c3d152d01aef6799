import {
  filterObjects,
  getAtPath,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { createFakeArn } from './ids.ts';
import { GAP, generateImagePart, isImageProperty } from './images.ts';
import { type FittingContext, type PropertyUse, toPropertyUse } from './property-use.ts';
import { findNameLength, listPropertyValues } from './property-values.ts';

export interface FittingValues {
  /** Values that the rest of the template requires, best first. */
  readonly required: readonly string[];
  /** Values of the property's type, for when its name suggests none. */
  readonly typed: readonly string[];
  /** The values that the property's schema lists. */
  readonly allowed: readonly string[];
  /** The maximum length, if the value is all or part of a resource name. */
  readonly nameLength?: number;
}

/**
 * Finds values for a placeholder that agree with the properties that use it.
 *
 * @param seed - Keeps the IDs of two values apart if a nested template gives them the same name
 */
export function findFittingValues(
  name: string,
  paths: readonly Path[],
  { template, inputs, lookups }: FittingContext,
  seed: string,
): FittingValues {
  const uses = paths.flatMap((path) => toPropertyUse(template, path) ?? []);
  const arnKinds = uses.flatMap(
    (use) => findSecretKind(use, name, template) ?? findArnKind(use, name) ?? [],
  );
  const schemas = uses.map((use) => lookups.findPropertySchemas(use.type, use.property));
  const typed = schemas.map(listTypedValues);
  // A service that uses the same placeholder as its container already agrees with it.
  const isInContainer = uses.some(({ property }) =>
    /^ContainerDefinitions,\d+,(Name|PortMappings,\d+,ContainerPort)$/.test(property.join()),
  );
  const independent = uses.filter(({ type }) => !isInContainer || type !== 'AWS::ECS::Service');
  const isPartOfNumber = uses.some(({ joined }, index) => joined && typed[index]?.[0] === '1');
  const lengths = uses.flatMap((use) => findNameLength(use) ?? []);
  return {
    ...(lengths.length > 0 && { nameLength: Math.min(...lengths) }),
    required: [
      ...independent.flatMap((use) => listCounterparts(use, template)),
      ...uses.flatMap((use) => [...listImageParts(use, name), ...listTaskSizes(use, template)]),
      ...uses.flatMap((use) => listReadableSecrets(use, name, seed, { template, inputs })),
      ...arnKinds.map((kind) => createFakeArn([kind], seed, inputs)),
      ...uses.flatMap((use) => listPropertyValues(use, seed, { template, inputs, lookups })),
      ...(isPartOfNumber || uses.some((use) => isRevision(use, name)) ? ['1'] : []),
    ],
    typed: uses.flatMap(({ joined }, index) => (joined ? [] : (typed[index] ?? []))),
    allowed: uses
      .flatMap(({ joined }, index) => (joined ? [] : (schemas[index] ?? [])))
      .flatMap(({ enum: values }) => (Array.isArray(values) ? values.map(String) : [])),
  };
}

/** Returns a registry, a repository, a tag or a digest, if the position calls for one. */
function listImageParts(use: PropertyUse, name: string): readonly string[] {
  if (!isImageProperty(use.type, use.property)) return [];
  const [before = '', after] = splitAtPlaceholder(use, name);
  if (after === undefined) return [];
  const isPart = before === '' ? /^[/:@]/.test(after) : /[:@]$/.test(before) && after === '';
  return isPart ? [generateImagePart(before, after, name)] : [];
}

/** Whether the placeholder is the number in `family:revision`. */
function isRevision(use: PropertyUse, name: string): boolean {
  if (!/^TaskDefinition(Arn)?$/.test(String(use.property.at(-1)))) return false;
  const [before = '', after] = splitAtPlaceholder(use, name);
  return before.endsWith(':') && after === '';
}

/** Returns the texts around a placeholder in a joined string. */
function splitAtPlaceholder({ joined }: PropertyUse, name: string): readonly string[] {
  if (joined === undefined) return [];
  const [first, items] = [joined.argument].flat();
  const toText = (item: JsonValue) => {
    if (typeof item === 'string') return item;
    return getAtPath(item, ['Ref']) === name ? GAP : 'x';
  };
  const text =
    joined.name === 'Fn::Join' && Array.isArray(items)
      ? items.map(toText).join(String(first))
      : String(first)
          .replaceAll(`\${${name}}`, GAP)
          .replace(/\$\{[^}]*\}/g, 'x');
  return text.split(GAP);
}

/** Returns the half of a Fargate task size that goes with the other half, if that is known. */
function listTaskSizes(
  { type, property, owner }: PropertyUse,
  { body }: Template,
): readonly string[] {
  if (type !== 'AWS::ECS::TaskDefinition') return [];
  const readSize = (key: string): number => {
    const parameter = getAtPath(owner, [key, 'Ref']);
    return Number(
      typeof parameter === 'string'
        ? getAtPath(body, ['Parameters', parameter, 'Default'])
        : getAtPath(owner, [key]),
    );
  };
  if (property.join() === 'Memory' && readSize('Cpu') > 256) return [String(readSize('Cpu') * 2)];
  if (property.join() !== 'Cpu' || !(readSize('Memory') > 2048)) return [];
  return [String(2 ** Math.ceil(Math.log2(readSize('Memory') / 8)))];
}

function listTypedValues(schemas: readonly JsonObject[]): readonly string[] {
  const types = schemas.flatMap(({ type }) => type ?? []);
  if (types.length === 0 || types.includes('string')) return [];
  if (types.includes('boolean')) return ['false'];
  if (!types.includes('integer') && !types.includes('number')) return [];
  return ['1', ...schemas.flatMap(({ minimum }) => (minimum === undefined ? [] : String(minimum)))];
}

/** If its name does not say whether an ARN is a secret or a parameter, the template's grants do. */
function findSecretKind(use: PropertyUse, name: string, { text }: Template): string | undefined {
  const isOpen = /arn$|^\w+\.\w+$/i.test(name) && !/secret|ssm|param/i.test(name);
  if (!isOpen || use.joined || use.property.at(-1) !== 'ValueFrom') return undefined;
  const readsOnlyParameters = /ssm:(Get|\*)/.test(text) && !/secretsmanager:(Get|\*)/.test(text);
  return readsOnlyParameters ? 'ssm-parameter' : 'secret';
}

/** ECS accepts a secret's name too, but only an ARN can select a JSON key or match a policy. */
function findArnKind(use: PropertyUse, name: string): string | undefined {
  const key = use.property.findLast((step) => typeof step === 'string');
  if (!startsWithPlaceholder(use, name)) return undefined;
  if (key === 'CredentialsParameter') return 'secret';
  if (key === 'ValueFrom')
    return /["}]:[^:"]*:/.test(JSON.stringify(use.joined?.argument ?? '')) ? 'secret' : undefined;
  if (key !== 'Resource' || !isObject(use.owner)) return undefined;
  const actions = JSON.stringify(use.owner['Action'] ?? '');
  const isSecret = actions.includes('"secretsmanager:');
  const isParameter = actions.includes('"ssm:');
  if (/kms|key/i.test(name) && actions.includes('"kms:')) return undefined;
  if (isParameter && (!isSecret || /ssm|param/i.test(name))) return 'ssm-parameter';
  if (isSecret) return 'secret';
  const [service = '', other] = new Set(actions.match(/(?<=")[\w-]+(?=:)/g));
  // The ARN of a log group covers its streams, unless the policy adds them.
  if (service === 'logs' && !other) return use.joined ? 'loggroup' : 'log-streams';
  return other || use.joined || !Object.hasOwn(ARN_KINDS, service) ? undefined : ARN_KINDS[service];
}

/** What the ARN of a statement names, if all of its actions belong to one service. */
const ARN_KINDS: { readonly [service: string]: string } = {
  dynamodb: 'table',
  ecr: 'repository',
  s3: 'bucket',
  sns: 'topic',
  sqs: 'queue',
};

/** Returns an ARN for each pattern under which a policy of the template lets secrets or parameters be read. */
function listReadableSecrets(
  use: PropertyUse,
  name: string,
  seed: string,
  { template: { body }, inputs }: Pick<FittingContext, 'template' | 'inputs'>,
): readonly string[] {
  const key = use.property.findLast((step) => typeof step === 'string');
  if (!/^(ValueFrom|CredentialsParameter)$/.test(`${key}`) || !startsWithPlaceholder(use, name))
    return [];
  const isSecret = use.joined !== undefined || key !== 'ValueFrom' || !/ssm|param/i.test(name);
  const text = JSON.stringify(body['Resources'] ?? '');
  const readVariable = (reference: string, variable: string): string =>
    String(
      variable === 'AWS::StackName'
        ? inputs.stackName
        : (getOwnMember(inputs.parameters, variable) ??
            getAtPath(body, ['Parameters', variable, 'Default']) ??
            reference),
    );
  return [...text.matchAll(isSecret ? /:secret:([^"]*\*)"/g : /:parameter\/([^"]*\*)"/g)]
    .map(([, pattern = '']) => pattern.replace(/\$\{([\w:]+)\}/g, readVariable))
    .filter((pattern) => /^[\w/+=.@-]+\*$/.test(pattern))
    .map((pattern) =>
      createFakeArn([isSecret ? 'secret' : 'ssm-parameter'], seed, inputs).replace(
        /(?<=:secret:|:parameter\/)/,
        pattern.slice(0, -1),
      ),
    );
}

function startsWithPlaceholder({ joined }: PropertyUse, name: string): boolean {
  if (joined === undefined) return true;
  const { argument } = joined;
  if (joined.name === 'Fn::Join')
    return ['Ref', 'Fn::ImportValue'].some((key) => getAtPath(argument, [1, 0, key]) === name);
  return String([argument].flat()[0]).startsWith(`\${${name}}`);
}

/** Returns what the other side of a reference between a service and its task definition says. */
export function listCounterparts(
  { type, property, joined }: PropertyUse,
  template: Template,
): readonly string[] {
  if (joined !== undefined || !type.startsWith('AWS::ECS::')) return [];
  const containers = listItems(template, 'AWS::ECS::TaskDefinition', 'ContainerDefinitions');
  const targets = ['LoadBalancers', 'ServiceRegistries'].flatMap((key) =>
    listItems(template, 'AWS::ECS::Service', key),
  );
  const dependencies = containers.flatMap(({ DependsOn: others }) => filterObjects(others));
  const mapped = containers.filter(({ PortMappings: ports }) => ports !== undefined);
  const mappings = mapped.flatMap(({ PortMappings: ports }) => filterObjects(ports));
  switch (property.filter((step) => typeof step === 'string').join('.')) {
    case 'ContainerDefinitions.Name':
      return listUnmatched(
        listLiterals([...targets, ...dependencies], 'ContainerName'),
        listLiterals(containers, 'Name'),
      );
    case 'ContainerDefinitions.PortMappings.ContainerPort':
      return listUnmatched(
        listLiterals(targets, 'ContainerPort'),
        listLiterals(mappings, 'ContainerPort'),
      );
    case 'LoadBalancers.ContainerName':
    case 'ServiceRegistries.ContainerName':
      return listLiterals(mapped, 'Name');
    case 'LoadBalancers.ContainerPort':
    case 'ServiceRegistries.ContainerPort':
      return listLiterals(mappings, 'ContainerPort');
    default:
      return [];
  }
}

function listItems({ body }: Template, type: string, key: string): readonly JsonObject[] {
  const resources = isObject(body['Resources']) ? Object.values(body['Resources']) : [];
  return filterObjects(resources)
    .filter(({ Type }) => Type === type)
    .flatMap((resource) => filterObjects(getAtPath(resource, ['Properties', key])));
}

function listLiterals(items: readonly JsonObject[], key: string): readonly string[] {
  return items.flatMap(({ [key]: value }) =>
    typeof value === 'string' || typeof value === 'number' ? [String(value)] : [],
  );
}

function listUnmatched(wanted: readonly string[], offered: readonly string[]): readonly string[] {
  return wanted.filter((value) => !offered.includes(value));
}
