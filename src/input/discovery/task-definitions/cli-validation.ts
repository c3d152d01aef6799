// Finds what the AWS CLI refuses in a task definition file, before it sends the request.

import { isMisspelling, isObject, type JsonValue, type Path } from '../../../base/common/index.ts';
import { readDataFile } from '../../../base/data/index.ts';

/** The name of a scalar type, a list of one type, or members. The member `*` stands for any key. */
type MemberType = string | readonly [MemberType] | { readonly [member: string]: MemberType };

export interface Refusal {
  readonly message: string;
  readonly hint: string;
  readonly path: Path;
}

/** DescribeTaskDefinition returns these fields, and the deploy action removes them. */
export const READ_ONLY =
  /^(compatibilities|taskDefinitionArn|requiresAttributes|revision|status|(de)?registered(At|By))$/;

const TYPE_HINTS: { readonly [type: string]: string } = {
  string: 'Use a string, in quotation marks.',
  number: 'Use a number, without quotation marks.',
  boolean: 'Use true or false, without quotation marks.',
  list: 'Use a list.',
  object: 'Use an object.',
};

/** @param isFilled - Whether the pipeline replaces a part of a text, so that its type is unknown */
export function findCliRefusal(
  body: JsonValue,
  isFilled: (text: string) => boolean,
): Refusal | undefined {
  const visit = (value: JsonValue, type: MemberType, path: Path): readonly Refusal[] => {
    if (typeof value !== 'object' && isFilled(String(value))) return [];
    const expected = typeof type === 'string' ? type : toTypeName(type);
    if (value === null || toTypeName(value) !== expected) {
      const message = `The AWS CLI refuses the file: Invalid type for parameter ${formatPath(path)}`;
      return [
        {
          message,
          hint: value === null ? 'Remove the null value.' : (TYPE_HINTS[expected] ?? ''),
          path,
        },
      ];
    }
    const members = new Map<string, MemberType>(Object.entries(type));
    if (Array.isArray(value))
      return value.flatMap((item, at) => visit(item, members.get('0') ?? '', [...path, at]));
    return Object.entries(isObject(value) ? value : {}).flatMap(([key, member]) => {
      const known = members.get(key) ?? members.get('*');
      return known
        ? visit(member, known, [...path, key])
        : refuseKey([...path, key], [...members.keys()]);
    });
  };
  return visit(
    body,
    readDataFile<{ entries: MemberType }>('task-definition-types.json').entries,
    [],
  )[0];
}

/** Any other unknown key may be newer than the model. */
function refuseKey(path: Path, known: readonly string[]): readonly Refusal[] {
  const key = String(path.at(-1));
  const meant = known.find((name) => isMisspelling(key, name));
  if (meant === undefined && !(path.length === 1 && READ_ONLY.test(key))) return [];
  const hint = meant
    ? `Change it to ${meant}.`
    : 'Remove it. Only describe-task-definition has this field.';
  return [
    { message: `The AWS CLI refuses the file: Unknown parameter ${formatPath(path)}`, hint, path },
  ];
}

function toTypeName(value: unknown): string {
  return Array.isArray(value) ? 'list' : typeof value;
}

function formatPath(path: Path): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);
}
