import ts from 'typescript';

const FIELD = /\b(verdict|localVerdict|failsLikeBase|failedOnWarnings|failedOnUnchecked)\b/;

/** Lists the fields of a judgment that the source puts in an object or assigns. */
export function listJudgmentWrites(text: string): readonly string[] {
  if (!FIELD.test(text)) return [];
  const names = new Set<string>();
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node))
      names.add(node.name.getText());
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken)
      names.add(node.left.getText());
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest, true));
  return [...names].flatMap((name) => FIELD.exec(name)?.[1] ?? []);
}
