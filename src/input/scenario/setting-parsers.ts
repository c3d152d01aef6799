// Values that scenario files and project configurations have in common.

import {
  createScenarioError,
  defineParser,
  getItemNodes,
  type ScenarioNode,
  stringMatching,
} from './parsers.ts';

const accountText = stringMatching(/^\d{12}$/, 'an account ID with 12 digits', "'111122223333'");
export const account = defineParser(accountText.schema, (node) => {
  if (typeof node.value === 'number') {
    const quoted = `'${String(node.value).padStart(12, '0')}'`;
    throw createScenarioError(
      node,
      'must be a string, but is a number',
      `Put the value in quotes: ${quoted}.`,
    );
  }
  return accountText(node);
});

export const region = stringMatching(/^[a-z]{2,}(-[a-z]+)+-\d+$/, 'a region', 'eu-west-1');

/** Parameter values become strings. Lists are joined with commas. */
const SCALAR = { type: ['string', 'number', 'boolean'] };
export const parameterValue = defineParser(
  { anyOf: [SCALAR, { type: 'array', items: SCALAR }] },
  (node) =>
    Array.isArray(node.value) ? getItemNodes(node).map(parseScalar).join(',') : parseScalar(node),
);

function parseScalar(node: ScenarioNode): string {
  const { value } = node;
  if (typeof value === 'string') return value;
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'number') return readNumberLiteral(node, value);
  throw createScenarioError(
    node,
    'must be a string',
    "Specify a single value, a list of values, or '' for an empty string.",
  );
}

/** Preserves literals such as `1.10` and `0123`, which would become 1.1 and 123. */
function readNumberLiteral({ path, locate }: ScenarioNode, value: number): string {
  const { lineText, column } = locate(path); // points at a list item, or at a member's key
  const from = lineText.slice(column - 1);
  const text = typeof path.at(-1) === 'number' ? from : from.replace(/^.*?:\s+/, '');
  const written = /^[-+.\w]+(?=[\s,\]}]|$)/.exec(text)?.[0];
  return written !== undefined && Number(written) === value ? written : String(value);
}
