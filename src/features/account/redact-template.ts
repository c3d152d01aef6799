import { isTrue } from '../../analysis/evidence/index.ts';
import {
  filterObjects,
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  MASK,
  type Path,
  setMember,
  toObject,
  UserError,
} from '../../base/common/index.ts';
import {
  editTemplate,
  parseTemplate,
  type Template,
  type TemplateEdit,
} from '../../input/template/index.ts';

const ENVIRONMENT = /^(runtime)?environment(variables)?$/i;
/** What these resources do with a value decides the diagnosis, and AWS displays it anyway. */
export const STRUCTURAL_TYPE =
  /^AWS::(ECS|ECR|EC2|ElasticLoadBalancingV2|IAM|Logs|CloudFormation)::/;
/** It names a secret, and does not hold it. */
const SECRET_REFERENCE = /^\{\{resolve:secretsmanager:[\w/+=.@:-]+\}\}$/;
/** Each edit parses the template again. */
const MAX_YAML_EDITS = 100;

const RELAXED_DECLARATION: JsonObject = {
  Default: MASK,
  AllowedValues: [MASK],
  AllowedPattern: '.*',
  MinLength: 0,
  MaxLength: 4096,
};

export interface RedactedTemplate {
  readonly text: string;
  /** The parameters whose values must be redacted too. */
  readonly parameters: ReadonlySet<string>;
}

/** Redacts the environment values in a response or in resource properties. */
export function redactEnvironment(
  value: JsonObject,
  onValue?: (name: string, value: JsonValue) => void,
): JsonObject {
  const copy = structuredClone(value);
  for (const { name, path, value: found } of findEnvironmentValues(value, [])) {
    onValue?.(name, found);
    setAtPath(copy, path, redactExpression(found));
  }
  return copy;
}

/**
 * Redacts environment values, and the parameters and mappings that only they use. References stay,
 * because they create dependencies.
 *
 * @param nested - The redacted parameters of each nested stack, by logical ID.
 * @returns undefined if the template cannot be parsed
 */
export async function redactTemplate(
  text: string,
  nested: ReadonlyMap<string, ReadonlySet<string>>,
): Promise<RedactedTemplate | undefined> {
  const template = tryParse(text);
  if (template === undefined) return undefined;
  const { body } = template;
  const passed = [...nested].flatMap(([logicalId, names]) =>
    Object.entries(toObject(getAtPath(body, ['Resources', logicalId, 'Properties', 'Parameters'])))
      .filter(([name]) => names.has(name))
      .map(([name, value]) => ({
        path: ['Resources', logicalId, 'Properties', 'Parameters', name],
        value,
      })),
  );
  const values = [
    ...['Resources', 'Globals'].flatMap((section) =>
      findEnvironmentValues(body[section], [section]),
    ),
    ...passed,
  ];
  const rest = structuredClone(body);
  for (const { path } of values) setAtPath(rest, path, null);
  const structural = listInputs([
    rest['Conditions'] ?? null,
    ...filterObjects(
      Object.entries(toObject(rest['Resources'])).map(([, resource]) => resource),
    ).filter((resource) => STRUCTURAL_TYPE.test(String(resource['Type']))),
  ]);
  const inputs = listInputs(values.map(({ value }) => value)).filter(
    (name) => !structural.includes(name),
  );
  const declarations = Object.entries(toObject(body['Parameters'])).filter(
    ([name, declaration]) =>
      /^String$|^CommaDelimitedList$|Value<String>$/.test(String(getMember(declaration, 'Type'))) &&
      (isTrue(getMember(declaration, 'NoEcho')) ||
        (inputs.includes(name) && getMember(declaration, 'AllowedValues') === undefined)),
  );
  const edits = [
    ...values.flatMap(({ path, value }) => {
      const redacted = redactExpression(value);
      return jsonEquals(value, redacted) ? [] : { path, value: redacted };
    }),
    ...declarations.flatMap(([name, declaration]) => redactDeclaration(name, declaration)),
    ...redactMappings(body['Mappings'], inputs),
  ];
  return {
    text: await applyEdits(template, edits),
    parameters: new Set(declarations.map(([name]) => name)),
  };
}

/** Whether a value is the same as another, apart from what `redactTemplate` has replaced in it. */
export function matchesRedacted(redacted: JsonValue, own: JsonValue, path: Path = []): boolean {
  if (redacted === MASK || jsonEquals(redacted, own)) return true;
  if (path.length === 3 && path[0] === 'Parameters')
    return jsonEquals(redacted, getMember(RELAXED_DECLARATION, String(path[2])) ?? null);
  if (typeof redacted !== 'object' || typeof own !== 'object' || !redacted || !own) return false;
  if ('Fn::Sub' in own) return jsonEquals(redacted, redactExpression(own));
  const members = new Map<string, JsonValue>(Object.entries(own));
  const others: readonly (readonly [string, JsonValue])[] = Object.entries(redacted);
  return (
    others.length === members.size &&
    others.every(
      ([key, one]) =>
        members.has(key) && matchesRedacted(one, members.get(key) ?? null, [...path, key]),
    )
  );
}

function tryParse(text: string): Template | undefined {
  try {
    return parseTemplate(text, '');
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

function setAtPath(root: JsonObject, path: Path, value: JsonValue): void {
  const parent = getAtPath(root, path.slice(0, -1));
  if (typeof parent === 'object' && parent !== null)
    setMember(parent as JsonObject, String(path.at(-1)), value);
}

interface EnvironmentValue extends TemplateEdit {
  readonly name: string;
}

/** Finds both forms, a list of names and values and a map of `Variables`, also inside `Fn::If`. */
function findEnvironmentValues(
  value: JsonValue | undefined,
  path: Path,
  isInside = false,
): readonly EnvironmentValue[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => findEnvironmentValues(item, [...path, index], isInside));
  }
  const name = String(getMember(value, 'Name') ?? getMember(value, 'name'));
  return Object.entries(toObject(value)).flatMap(([key, member]) => {
    const at = [...path, key];
    if (isInside && /^value$/i.test(key)) {
      const isPort = /(^|_)PORT$/i.test(name) && /^\d{1,5}$/.test(String(member));
      return isPort ? [] : { name, path: at, value: member };
    }
    if (isInside && key === 'Variables') return { name: key, path: at, value: member };
    // The second step of a path in a template is a logical ID.
    const isEnvironment = ENVIRONMENT.test(key) && !(path.length === 1 && path[0] === 'Resources');
    return findEnvironmentValues(member, at, isInside || isEnvironment);
  });
}

function redactExpression(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(redactExpression);
  if (!isObject(value)) return value === '' || SECRET_REFERENCE.test(`${value}`) ? value : MASK;
  const [[key, argument] = ['', null]] = Object.entries(toObject(value));
  if (/^(Ref|Fn::(GetAtt|ImportValue))$/.test(key)) return value;
  const [first = '', ...rest] = Array.isArray(argument) ? argument : [argument];
  if (key === 'Fn::FindInMap')
    return { [key]: [first, ...rest.slice(0, 2), ...rest.slice(2).map(redactExpression)] };
  if (key === 'Fn::If' || key === 'Fn::Join') {
    const hasList = key === 'Fn::If' || Array.isArray(rest[0]);
    return hasList ? { [key]: [first, ...rest.map(redactExpression)] } : MASK;
  }
  if (key === 'Fn::Sub') {
    const parts = String(first).split(/(\$\{[^!}][^}]*\})/);
    const text = parts
      .map((part, index) => (index % 2 === 1 || part === '' ? part : MASK))
      .join('');
    return { [key]: rest.length === 0 ? text : [text, ...rest.map(redactExpression)] };
  }
  if (key.startsWith('Fn::')) return MASK;
  return Object.fromEntries(
    Object.entries(toObject(value)).map(([name, member]) => [name, redactExpression(member)]),
  );
}

/** Lists referenced names, and mapping entries as `Map/key`, or `Map/*` if the key is computed. */
function listInputs(value: JsonValue): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listInputs);
  return Object.entries(toObject(value)).flatMap(([key, member]) => {
    const [first, , third] = Array.isArray(member) ? member : [member];
    const own: { readonly [key: string]: () => readonly string[] } = {
      Ref: () => [String(first)],
      'Fn::Sub': () => String(first).match(/(?<=\$\{)[^}]+/g) ?? [],
      'Fn::FindInMap': () => [`${first}/${typeof third === 'string' ? third : '*'}`],
    };
    return [...(Object.hasOwn(own, key) ? (own[key]?.() ?? []) : []), ...listInputs(member)];
  });
}

/** Also relaxes the constraints, which the redacted value must meet. */
function redactDeclaration(name: string, declaration: JsonValue): readonly TemplateEdit[] {
  const isName = String(getMember(declaration, 'Type')).startsWith('AWS::SSM::');
  return Object.entries(isName ? {} : RELAXED_DECLARATION)
    .filter(([key]) => (getMember(declaration, key) ?? '') !== '')
    .map(([key, value]) => ({ path: ['Parameters', name, key], value }));
}

function redactMappings(
  mappings: JsonValue | undefined,
  inputs: readonly string[],
): readonly TemplateEdit[] {
  return Object.entries(toObject(mappings)).flatMap(([map, rows]) =>
    Object.entries(toObject(rows)).flatMap(([row, entries]) =>
      Object.entries(toObject(entries))
        .filter(([key]) => inputs.includes(`${map}/${key}`) || inputs.includes(`${map}/*`))
        .map(([key, value]) => ({
          path: ['Mappings', map, row, key],
          value: redactExpression(value),
        })),
    ),
  );
}

/** Keeps the layout if possible, so that findings have the line numbers of the user's file. */
async function applyEdits(template: Template, edits: readonly TemplateEdit[]): Promise<string> {
  const { text, format, body } = template;
  if (edits.length === 0) return text;
  const canEdit = format === 'yaml' && edits.length <= MAX_YAML_EDITS;
  const edited = canEdit ? await editTemplate(template, edits) : undefined;
  if (edited !== undefined) return edited;
  // Unlike structuredClone, this separates the values that YAML aliases share.
  const copy: JsonObject = JSON.parse(JSON.stringify(body));
  for (const { path, value } of edits) setAtPath(copy, path, value);
  return JSON.stringify(copy, null, /^\{\r?\n([ \t]+)/.exec(text)?.[1] ?? 2);
}

/** A template that cannot be parsed is reported as a gap when it is redacted. */
export function readDeclaration(template: string | undefined, logicalId: string): JsonObject {
  return toObject(getAtPath(tryParse(template ?? '')?.body, ['Resources', logicalId]));
}
