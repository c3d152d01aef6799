import ts from 'typescript';

const LISTS = ['diagnosis', 'suppressed'];
const MUTATIONS = ['push', 'unshift', 'splice', 'pop', 'shift', 'sort', 'reverse', 'fill'];
/** These judge, suppress or compare with the base. */
const CONCLUSIONS = [
  'applyFailurePolicy',
  'judgeEnvironment',
  'judgeResult',
  'markFindings',
  'markInterrupted',
  'markResult',
  'readIgnoredCodes',
  'isSuppressed',
  'suppressWarnings',
];

/** Lists the lists of findings that the source writes, and the concluding functions that it names. */
export function listConclusions(text: string): readonly string[] {
  const names = new Set<string>();
  const visit = (node: ts.Node): void => {
    const written = findWrittenName(node);
    if (written !== undefined && LISTS.includes(written)) names.add(written);
    if (ts.isIdentifier(node) && CONCLUSIONS.includes(node.text)) names.add(node.text);
    ts.forEachChild(node, visit);
  };
  if ([...LISTS, ...CONCLUSIONS].some((name) => text.includes(name)))
    visit(ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest));
  return [...names];
}

function findWrittenName(node: ts.Node): string | undefined {
  if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node))
    return readName(node.name);
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken)
    return ts.isIdentifier(node.left) ? undefined : readName(node.left);
  const isMutation =
    ts.isPropertyAccessExpression(node) &&
    MUTATIONS.includes(node.name.text) &&
    !ts.isIdentifier(node.expression);
  return isMutation ? readName(node.expression) : undefined;
}

function readName(node: ts.Node): string | undefined {
  if (ts.isIdentifier(node) || ts.isStringLiteralLike(node)) return node.text;
  if (ts.isComputedPropertyName(node)) return readName(node.expression);
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  if (!ts.isElementAccessExpression(node)) return undefined;
  return readName(
    ts.isStringLiteralLike(node.argumentExpression) ? node.argumentExpression : node.expression,
  );
}
