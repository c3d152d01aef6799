/** Writes an app in TypeScript or Python, and pastes printed changes into it as a user would. */
import assert from 'node:assert/strict';
import {
  convertExpression,
  convertProperty,
  convertStatement,
  convertVariable,
} from '../../src/analysis/cdk-advice/convert-code.ts';
import { toCamelCase } from '../../src/analysis/cdk-advice/source-code.ts';

export type Language = 'typescript' | 'python';

/** A call whose last argument has the props of a construct. */
export interface Creation {
  readonly variable: string;
  readonly path: string;
  readonly className: string;
  /** The call without its props, such as `new ecs.Cluster(stack, 'Cluster')`. */
  readonly call: string;
  readonly props: string;
}

/** A string is a statement. Both use the TypeScript that the product can convert to Python. */
export type Step = Creation | string;

/** The code of a change, as it is printed. */
export interface PastedChange {
  readonly kind: string;
  readonly constructPath: string;
  readonly code: string;
}

const COMMENT = /^(\/\/|#).*\n/gm;

/** Creates a construct in the stack `Shop`, unless another stack is given. */
export function create(type: string, id: string, props = '', stack = 'Shop'): Creation {
  const className = String(type.split('.').at(-1));
  return {
    variable: toCamelCase(id),
    path: `${stack}/${id}`,
    className: className.startsWith('Cfn') ? '' : className,
    call: `new ${type}(${toCamelCase(stack)}, '${id}')`,
    props,
  };
}

/** Returns the statements of an app that has the changes. */
export function writeStatements(
  language: Language,
  steps: readonly Step[],
  changes: readonly PastedChange[],
): readonly string[] {
  const paths = steps.flatMap((step) => (typeof step === 'string' ? [] : step.path));
  for (const { kind, constructPath } of changes) {
    assert.ok(
      kind === 'statement' || paths.includes(constructPath),
      `The app has ${constructPath}`,
    );
  }
  return [
    ...steps.map((step) => writeStep(language, step, changes)),
    ...changes.filter(({ kind }) => kind === 'statement').map(({ code }) => code),
  ];
}

function writeStep(language: Language, step: Step, changes: readonly PastedChange[]): string {
  const isPython = language === 'python';
  if (typeof step === 'string') return convertStatement(language, step);
  const own = splitMembers(step.props).map((member) => {
    const { key, value } = parseMember(member);
    return isPython ? convertProperty(language, key, value, step.className).slice(0, -1) : member;
  });
  const props = changes
    .filter(({ kind, constructPath }) => kind === 'properties' && constructPath === step.path)
    .reduce((all, { code }) => pasteChange(all, code), own.join(', '));
  const start = convertExpression(language, step.call).slice(0, -1);
  const call = `${start}${start.endsWith('(') ? '' : ', '}`;
  return isPython
    ? `${convertVariable(language, step.variable)} = ${call}${props})`
    : `const ${step.variable} = ${call}{ ${props} });`;
}

/** An object literal, a dictionary, or a Python struct. */
const NESTED = /^(\{|[\w.]+\.[A-Z]\w+\()(.*)([})])$/s;

/** Pastes the printed code where its comment says. */
function pasteChange(props: string, printed: string): string {
  const code = printed.replace(COMMENT, '');
  const parent = /only this member of (\w+):/.exec(printed)?.[1];
  if (parent === undefined) return mergeMembers(props, code);
  const paste = (member: string): string => {
    const { key, value } = parseMember(member);
    if (key !== parent) return member;
    const [, open, members = '', close] = NESTED.exec(value) ?? assert.fail(member);
    return member.slice(0, -value.length) + open + mergeMembers(members, code) + close;
  };
  return splitMembers(props).map(paste).join(', ');
}

/** Keeps the members that a change does not mention, also in nested options. */
function mergeMembers(old: string, changed: string): string {
  const members = new Map(splitMembers(old).map((member) => [parseMember(member).key, member]));
  for (const member of splitMembers(changed)) {
    const { key, value } = parseMember(member);
    const before = NESTED.exec(parseMember(members.get(key) ?? `${key}:`).value);
    const after = NESTED.exec(value);
    const merged =
      before && after
        ? after[1] + mergeMembers(String(before[2]), String(after[2])) + after[3]
        : value;
    members.set(key, member.slice(0, -value.length) + merged);
  }
  return [...members.values()].join(', ');
}

function parseMember(member: string): { readonly key: string; readonly value: string } {
  const [, key = '', value = ''] = /^([^:=]+)[:=]\s*(.*)$/s.exec(member) ?? assert.fail(member);
  return { key, value };
}

function splitMembers(list: string): readonly string[] {
  const members = [''];
  let depth = 0;
  for (const token of list.match(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|./gs) ?? []) {
    if (/^[([{]$/.test(token)) depth += 1;
    if (/^[)\]}]$/.test(token)) depth -= 1;
    if (token === ',' && depth === 0) members.push('');
    else members[members.length - 1] += token;
  }
  return members.map((member) => member.trim()).filter((member) => member !== '');
}
