import ts from 'typescript';

const NOTHING = '__nothing';

/**
 * Converts an ES module chunk to a script with `require` and `exports`. Imports become constants
 * instead of the usual getters, which are slow before optimization. No module reassigns an export.
 */
export function asScript(text) {
  const imports = [];
  const others = [`var ${NOTHING};`];
  const exported = [];
  const file = ts.createSourceFile('', text, ts.ScriptTarget.ES2022);
  for (const statement of file.statements) {
    if (ts.isImportDeclaration(statement)) imports.push(convertImport(statement));
    else if (ts.isExportDeclaration(statement))
      exported.push(...listBindings(statement.exportClause));
    else if (ts.isExportAssignment(statement)) {
      const { pos, end } = statement.expression;
      others.push(`const __default=${text.slice(pos, end)};`);
      exported.push(['__default', 'default']);
    } else others.push(avoidClones(statement, text));
  }
  const members = exported.map(([local, name]) => `${name}:${local}`);
  // Without a prototype, V8 creates a dictionary and not a hidden class for each member.
  const exports = `module.exports={__proto__:null,__esModule:true,${members}};`;
  return [...imports, ...others, exports].join('\n');
}

/**
 * Returns a statement in which `{ ...a, b }` starts with an empty spread. Otherwise, Node.js 20
 * clones `a`, and creates a hidden class for each result, which slows all code that reads it.
 */
function avoidClones(statement, text) {
  const cuts = [statement.pos];
  const visit = (node) => {
    const members = ts.isObjectLiteralExpression(node) ? node.properties : [];
    if (members.length > 1 && ts.isSpreadAssignment(members[0])) cuts.push(members.pos);
    ts.forEachChild(node, visit);
  };
  visit(statement);
  return cuts
    .map((cut, at) => text.slice(cut, cuts[at + 1] ?? statement.end))
    .join(`...${NOTHING},`);
}

function convertImport({ importClause, moduleSpecifier }) {
  const module = `require(${JSON.stringify(moduleSpecifier.text)})`;
  const { name, namedBindings } = importClause ?? {};
  const whole = name ?? namedBindings?.name; // only Node.js built-in modules
  if (whole !== undefined) return `const ${whole.text}=${module};`;
  if (namedBindings === undefined) return `${module};`;
  return `const {${listBindings(namedBindings).map((pair) => pair.join(':'))}}=${module};`;
}

/** Returns the names before and after `as`. */
function listBindings({ elements }) {
  return elements.map(({ name, propertyName = name }) => [propertyName.text, name.text]);
}
