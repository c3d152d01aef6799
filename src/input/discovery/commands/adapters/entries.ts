// What the adapters for other tools share.

import { isScalar, parseDocument, type Scalar, visit } from 'yaml';
import { type JsonObject, type JsonValue, toObject } from '../../../../base/common/index.ts';
import { addCommand, type Shell } from '../shell-state.ts';
import { toBody } from '../sources.ts';
import { OTHER } from '../values.ts';

const MATRIX_JOBS_MAX = 16;
/** Stands for commands that cannot be read and can assign any variable. */
export const UNREAD_SCRIPT = 'eval "$(unread)"';

/** The name of an entry point, and the function that reads its commands. */
export type Entry = readonly [name: string, read: (shell: Shell) => void];
export type Pairs = readonly (readonly [name: string, value: string])[];

interface DeclaredStack {
  readonly template: string;
  readonly name: string;
  readonly region: string;
  readonly parametersFile?: string | undefined;
  /** Undefined if even the names are unknown. */
  readonly values: Pairs | undefined;
}

/** Records a stack that a file declares as the equivalent command. */
export function declareStack(shell: Shell, stack: DeclaredStack): void {
  const words = [
    ['cloudformation', 'update-stack', '--template-body', stack.template],
    ['--stack-name', stack.name, '--region', stack.region, '--parameters'],
    stack.parametersFile ? `file://${stack.parametersFile}` : [],
    stack.values?.map(([name, value]) => `${name}=${value}`) ?? OTHER,
  ];
  addCommand(shell, words.flat(), 0);
}

/** Returns the unknown text that stands for an output of a stack. */
export function markOutput(shell: Shell, stack: string, output: string): string {
  const words = ['describe-stacks', '--stack-name', stack, '--query', `OutputKey==${output}`];
  return shell.run.reader.origins.mark({ kind: 'output', commands: [addCommand(shell, words, 0)] });
}

/**
 * Reads `!tag value` as `{ "!tag": value }`. A scalar on which YAML versions disagree, such as `yes`
 * or `010`, is unknown. Returns undefined if the text is malformed.
 */
export function parseTaggedYaml(text: string): JsonObject | undefined {
  const document = parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'silent' });
  if (document.errors.length > 0) return undefined;
  visit(document, {
    // An alias within its own anchor would give an endless value.
    Alias: (_, { source }, path) =>
      path.some((one) => 'anchor' in one && one.anchor === source)
        ? document.createNode(OTHER)
        : undefined,
    Value(key, node) {
      const { tag } = node;
      if (key !== 'key' && isScalar(node) && node.type === 'PLAIN' && isAmbiguous(node))
        node.value = OTHER;
      if (!tag?.startsWith('!')) return undefined;
      delete node.tag;
      const { anchor } = node;
      delete node.anchor;
      return Object.assign(document.createNode({ [tag]: node }), anchor && { anchor });
    },
  });
  return toBody(document);
}

function isAmbiguous({ value, source = '' }: Scalar): boolean {
  return typeof value === 'number' ? String(value) !== source : /^(yes|no|on|off)$/i.test(source);
}

/** Lists each combination of the values. Too many give one with unknown values. */
export function expandMatrix(axes: JsonValue | undefined): readonly JsonObject[] {
  const lists = Object.entries(toObject(axes)).map(([name, one]) => [name, [one].flat()] as const);
  if (lists.reduce((count, [, { length }]) => count * (length || Infinity), 1) > MATRIX_JOBS_MAX)
    return [Object.fromEntries(lists.map(([name]) => [name, OTHER]))];
  return lists.reduce<JsonObject[]>(
    (all, [name, list]) => all.flatMap((one) => list.map((value) => ({ ...one, [name]: value }))),
    [{}],
  );
}
