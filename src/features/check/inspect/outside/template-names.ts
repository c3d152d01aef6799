// Lists what a template needs and creates by name. The template need not be valid.

import {
  getAtPath,
  getMember,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  parseGoBool,
  toArray,
  toObject,
  UNKNOWN_PART,
} from '../../../../base/common/index.ts';
import {
  createPartialEvaluator,
  type PartialEvaluator,
  type PartialText,
} from '../../../../input/language/index.ts';
import { type Kind, type Named, parseName, VARIABLE } from './names.ts';

/** Stands for a reference to a resource of the project. */
export const OWN = '\uE000';

export type Values = ReadonlyMap<string, PartialText>;

export interface Mention extends Named {
  readonly path: Path;
  /** Like the path, but unchanged if list items move. */
  readonly slot: string;
  /** The exports and pseudo parameters that the name is built from. */
  readonly sources: readonly string[];
}

export interface TemplateNames {
  readonly needed: Mention[];
  readonly created: (Named & { readonly isRetained?: boolean })[];
  /** The texts that custom resources receive. Their functions can create anything. */
  readonly passed: string[];
  readonly nested: { readonly logicalId: string; readonly url: string; readonly values: Values }[];
}

interface Reader extends TemplateNames, PartialEvaluator {}

const CREATORS = new Map<unknown, readonly [Kind, string]>([
  ['AWS::SecretsManager::Secret', ['secret', 'Name']],
  ['AWS::SSM::Parameter', ['parameter', 'Name']],
  ['AWS::Logs::LogGroup', ['log group', 'LogGroupName']],
  ['AWS::ECR::Repository', ['repository', 'RepositoryName']],
]);
const CONTAINER_TYPE = /^AWS::(ECS|AppRunner)::/;
const OWNER_TYPE = /^AWS::(SecretsManager|SSM|Logs|ECR|RDS|CloudFormation::Stack$)/;
const NESTED_TYPE = /^AWS::(CloudFormation::Stack|Serverless::Application)$/;
const SLOTS: readonly (readonly [RegExp, Kind])[] = [
  [/ (ValueFrom|RuntimeEnvironmentSecrets \S+ Value)$/, 'parameter'],
  [/ CredentialsParameter$/, 'secret'],
  [/ Options awslogs-group$/, 'log group'],
  [/ (Image|ImageIdentifier)$/, 'repository'],
];
const DYNAMIC_REFERENCE = /\{\{resolve:(ssm|ssm-secure|secretsmanager):([^{}]*)\}\}/g;

export const toText = (text: string): PartialText => ({ text, sources: [] });
export const toVariable = (name: string): PartialText =>
  toText(`<${name.replace(/^AWS|\W/g, '')}>`);

export function readTemplateNames(body: JsonObject, values: Values): TemplateNames {
  const getDeclaration = (name: string) => toObject(getOwnMember(body['Parameters'], name));
  const isStored = (name: string) =>
    /^AWS::SSM::Parameter::V/.test(`${getDeclaration(name)['Type']}`);
  const getValue = (name: string): PartialText => {
    const { Default, NoEcho } = getDeclaration(name);
    if (parseGoBool(NoEcho)) return toVariable(name);
    return values.get(name) ?? (Default === undefined ? toVariable(name) : toText(`${Default}`));
  };
  const evaluator = createPartialEvaluator(body, {
    resolve(name) {
      const type = getAtPath(body, ['Resources', name.replace(/\..*/, ''), 'Type']);
      if (OWNER_TYPE.test(String(type))) return toText(OWN);
      return isStored(name) ? toVariable(name) : getValue(name);
    },
    toDecidingText: (text) => text.replace(VARIABLE, UNKNOWN_PART).replace(OWN, UNKNOWN_PART),
  });
  const reader: Reader = { ...evaluator, needed: [], created: [], passed: [], nested: [] };
  for (const name of Object.keys(toObject(body['Parameters'])).filter(isStored))
    reader.needed.push(toMention('parameter', getValue(name), ['Parameters', name], name));
  for (const section of ['Resources', 'Outputs']) readSection(reader, body[section], [section]);
  return reader;
}

function toMention(kind: Kind, { text, sources }: PartialText, path: Path, slot: string): Mention {
  return { ...parseName(kind, text.replace(DYNAMIC_REFERENCE, UNKNOWN_PART)), path, slot, sources };
}

function readSection(reader: Reader, section: JsonValue | undefined, path: Path): void {
  const { evaluate, created } = reader;
  for (const [logicalId, entry] of Object.entries(toObject(section))) {
    if (Array.isArray(entry)) readSection(reader, entry[2], [...path, logicalId, 2]); // Fn::ForEach
    const { Type, Properties, Condition, Export, DeletionPolicy, UpdateReplacePolicy } =
      toObject(entry);
    if (!isObject(entry) || reader.testCondition(Condition) === false) continue;
    const properties = toObject(Properties ?? Export);
    const [kind, key = 'Name'] = Export ? (['export'] as const) : (CREATORS.get(Type) ?? []);
    const isRetained = JSON.stringify([DeletionPolicy, UpdateReplacePolicy]).includes('Retain');
    if (kind)
      created.push({
        kind,
        name: parseName(kind, evaluate(properties[key]).text).name,
        isRetained,
      });
    if (properties['ServiceToken'])
      reader.passed.push(
        JSON.stringify(properties),
        ...Object.values(properties).map((one) => evaluate(one).text),
      );
    if (NESTED_TYPE.test(String(Type))) {
      const { TemplateURL, Location, Parameters } = properties;
      const passed = Object.entries(toObject(Parameters));
      const values = new Map(passed.map(([name, value]) => [name, evaluate(value)]));
      reader.nested.push({ logicalId, url: evaluate(TemplateURL ?? Location).text, values });
    }
    const slots = CONTAINER_TYPE.test(String(Type)) ? SLOTS : [];
    const member = Type ? 'Properties' : 'Value';
    readValue(reader, entry[member], {
      path: [...path, logicalId, member],
      slot: logicalId,
      slots,
    });
  }
}

interface Position extends Pick<Mention, 'path' | 'slot'> {
  readonly slots: typeof SLOTS;
  readonly parent?: JsonValue;
  /** Set inside a function, where a text is only a part of a value. */
  readonly isPart?: boolean;
}

function readValue(reader: Reader, value: JsonValue | undefined, at: Position): void {
  const { path, slot } = at;
  const [condition, ...branches] = toArray(getMember(value, 'Fn::If'));
  for (const [index, branch] of branches.entries())
    if (reader.testCondition(condition) !== (index === 1))
      readValue(reader, branch, { ...at, path: [...path, 'Fn::If', index + 1] });
  if (value === undefined || value === null || condition !== undefined) return;
  const members = typeof value === 'object' ? Object.entries(value) : [];
  const isText = typeof value === 'string' || /^(Ref$|Fn::)/.test(members[0]?.[0] ?? '');
  if (isText && !at.isPart) readText(reader, reader.evaluate(value), at);
  for (const [key, member] of members) {
    if (key === 'Fn::ImportValue')
      reader.needed.push(toMention('export', reader.evaluate(member), path, slot));
    const isPart = at.isPart || isText;
    const step = Array.isArray(value)
      ? `[${reader.evaluate(getMember(member, 'Name')).text}]`
      : key;
    readValue(reader, member, {
      slots: at.slots,
      path: [...path, Array.isArray(value) ? Number(key) : key],
      slot: isPart ? slot : `${slot} ${step}`,
      parent: value,
      isPart,
    });
  }
}

function readText(
  reader: Reader,
  value: PartialText,
  { path, slot, slots, parent }: Position,
): void {
  for (const [, service, text = ''] of value.text.matchAll(DYNAMIC_REFERENCE)) {
    const kind = service === 'secretsmanager' ? 'secret' : 'parameter';
    reader.needed.push(toMention(kind, { ...value, text }, path, slot));
  }
  const kind = slots.find(([pattern]) => pattern.test(slot))?.[1];
  if (kind === undefined) return;
  const mention = toMention(kind, value, path, slot);
  const getOption = (name: string) => reader.evaluate(getMember(parent, `awslogs-${name}`)).text;
  const region = mention.region ?? /^[a-z-]+-\d$/.exec(getOption('region'))?.[0];
  if (getMember(parent, 'awslogs-create-group') && !/^(f|0)/i.test(getOption('create-group')))
    reader.created.push({ ...mention, isRetained: true });
  else reader.needed.push({ ...mention, region });
}
