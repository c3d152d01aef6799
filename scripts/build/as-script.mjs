import { parseModule } from 'meriyah';

/** The text at which an expression of `editExpression` can start. It can also be part of a string. */
const EXPRESSION_START = /\bimport[(.]/g;

/**
 * Converts a minified ES module chunk to a script with `require`, `module` and `moduleUrl`. Imports become
 * constants instead of the usual getters, which are slow before optimization. No module reassigns an export.
 */
export function asScript(text) {
  const imports = [];
  const exported = [];
  const edits = [];
  const program = parseModule(text, { ranges: { start: true, end: true }, validateRegex: false });
  for (const statement of program.body) {
    const { type, start, end } = statement;
    if (type === 'ImportDeclaration') {
      imports.push(convertImport(statement));
      edits.push([start, end, '']);
    } else if (type === 'ExportNamedDeclaration') {
      exported.push(...statement.specifiers.map((one) => formatPair(one.exported, one.local)));
      edits.push([start, end, '']);
    } else if (type === 'ExportDefaultDeclaration') {
      exported.push('default:__default');
      edits.push([start, start + 'export default'.length, 'const __default=']);
    }
  }
  for (const { index } of text.matchAll(EXPRESSION_START))
    edits.push(...editExpression(findNode(program, index), index, text));
  // Without a prototype, V8 creates a dictionary and not a hidden class for each member.
  const exports = `module.exports={__proto__:null,__esModule:true,${exported}};`;
  return `${imports.join('')}${applyEdits(text, edits)}\n${exports}\n`;
}

/** Returns the edits of a node that starts at the index, each as its start, its end and its new text. */
function editExpression({ type, start, end, source }, index, text) {
  if (start !== index) return [];
  if (type === 'ImportExpression') {
    const specifier = text.slice(source.start, source.end);
    return [[start, end, `Promise.resolve(${specifier}).then(require)`]];
  }
  if (type !== 'MetaProperty') return [];
  if (!text.startsWith('.url', end)) throw new Error('A chunk can use only import.meta.url');
  return [[start, end + '.url'.length, 'moduleUrl']];
}

/** Returns the innermost expression or statement that contains the index. */
function findNode(node, index) {
  if (node.type === 'MetaProperty') return node;
  const contains = (child) => child?.start <= index && index < child.end;
  for (const member of Object.values(node)) {
    const child = Array.isArray(member) ? member.find(contains) : member;
    if (contains(child)) return findNode(child, index);
  }
  return node;
}

function applyEdits(text, edits) {
  const parts = [];
  let position = 0;
  for (const [start, end, replacement] of edits.toSorted(([a], [b]) => a - b)) {
    parts.push(text.slice(position, start), replacement);
    position = end;
  }
  return parts.join('') + text.slice(position);
}

function convertImport({ specifiers, source }) {
  const module = `require(${JSON.stringify(source.value)})`;
  if (specifiers.length === 0) return `${module};`;
  const named = specifiers.filter(({ imported }) => imported);
  // Only a built-in module of Node.js is imported as a whole.
  const targets = specifiers.flatMap(({ imported, local }) => (imported ? [] : local.name));
  if (named.length > 0)
    targets.push(`{${named.map((one) => formatPair(one.imported, one.local))}}`);
  return `const ${targets.map((target) => `${target}=${module}`)};`;
}

function formatPair(key, value) {
  return key.name === value.name ? key.name : `${key.name}:${value.name}`;
}
