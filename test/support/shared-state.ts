import ts from 'typescript';

const HOOK = /^((test|it|describe|suite)\.)?(before|after)(Each)?$/;
const SUITE = /^(test\.)?(describe|suite)(\.\w+)?$/;
const SHARED_OBJECT = /^(process\.env|globalThis|global)\b/;
const MUTATOR = /^(Object\.(assign|defineProperty)|Reflect\.(set|deleteProperty))$/;
const PROCESS_SETTER = /^(process\.(chdir|umask)|mock\.(method|getter|setter|timers\.enable))$/;
/** A file without any of these cannot leak, and parsing is slow. */
const CANDIDATE =
  /(?<!\bt\.)\b(before|after)(Each)?\s*\(|process\.(env|chdir|umask)|\bglobal|\bmock\./;

/**
 * Finds code that affects other test files in the same process: hooks outside `describe`, and
 * changes to the process while the file loads. Does not follow calls. Returns 1-based line numbers.
 */
export function findLeaks(text: string): readonly number[] {
  if (!CANDIDATE.test(text)) return [];
  const file = ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest, true);
  const lines: number[] = [];
  const visit = (node: ts.Node, isInSuite: boolean, runsOnLoad: boolean): void => {
    if ((!isInSuite && isHook(node)) || (runsOnLoad && changesProcess(node))) {
      lines.push(file.getLineAndCharacterOfPosition(node.getStart()).line + 1);
    }
    const isFunction = ts.isFunctionLike(node);
    const isSuite = isFunction && isCallTo(SUITE, node.parent);
    ts.forEachChild(node, (child) =>
      visit(child, isInSuite || isSuite, isFunction ? isSuite : runsOnLoad),
    );
  };
  visit(file, false, true);
  return lines;
}

function isCallTo(callee: RegExp, node: ts.Node): boolean {
  return ts.isCallExpression(node) && callee.test(node.expression.getText());
}

/** A local function may have a hook's name, so the callee must come from `node:test`. */
function isHook(node: ts.Node): boolean {
  if (!isCallTo(HOOK, node)) return false;
  const name = node.getFirstToken()?.getText();
  return node
    .getSourceFile()
    .statements.filter(ts.isImportDeclaration)
    .filter(({ moduleSpecifier }) => moduleSpecifier.getText() === "'node:test'")
    .some(({ importClause }) =>
      importClause
        ?.getText()
        .split(/\W+/)
        .includes(name ?? ''),
    );
}

function changesProcess(node: ts.Node): boolean {
  return isCallTo(PROCESS_SETTER, node) || SHARED_OBJECT.test(findTarget(node)?.getText() ?? '');
}

/** The expression that a node assigns to, deletes or mutates. */
function findTarget(node: ts.Node): ts.Node | undefined {
  if (ts.isDeleteExpression(node)) return node.expression;
  if (ts.isCallExpression(node)) return isCallTo(MUTATOR, node) ? node.arguments[0] : undefined;
  if (!ts.isBinaryExpression(node)) return undefined;
  const { kind } = node.operatorToken;
  const assigns = kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
  return assigns ? node.left : undefined;
}
