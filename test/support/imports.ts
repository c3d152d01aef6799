import { readFileSync } from 'node:fs';
import ts from 'typescript';

/** An import or re-export. */
export interface ImportLine {
  readonly specifier: string; // './step.ts', 'node:fs', 'yaml'
  readonly kind: 'static' | 'dynamic' | 'type';
  readonly line: number; // 1-based
}

const importsByFile = new Map<string, readonly ImportLine[]>();

/** Lists the imports of a file, which is parsed once for all the tests of a process. */
export function readImports(path: string): readonly ImportLine[] {
  const imports = importsByFile.get(path) ?? listImports(readFileSync(path, 'utf8'));
  importsByFile.set(path, imports);
  return imports;
}

/** Lists all imports, including those in types and expressions. */
export function listImports(text: string): readonly ImportLine[] {
  const file = ts.createSourceFile('file.ts', text, {
    languageVersion: ts.ScriptTarget.Latest,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  });
  const hasNestedImports = /\bimport\s*\(/.test(text);
  const found: ImportLine[] = [];
  const visit = (node: ts.Node): void => {
    const entry = readImport(node);
    if (entry !== undefined) {
      const line = file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1;
      found.push({ ...entry, line });
    }
    if (hasNestedImports) ts.forEachChild(node, visit);
  };
  file.statements.forEach(visit);
  return found;
}

function readImport(node: ts.Node): Omit<ImportLine, 'line'> | undefined {
  if (ts.isImportDeclaration(node)) {
    return toImport(node.moduleSpecifier, isTypeImport(node.importClause) ? 'type' : 'static');
  }
  if (ts.isExportDeclaration(node)) {
    return toImport(node.moduleSpecifier, isTypeExport(node) ? 'type' : 'static');
  }
  if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
    return toImport(node.argument.literal, 'type');
  }
  const isCall = ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword;
  return isCall ? toImport(node.arguments[0], 'dynamic') : undefined;
}

function toImport(specifier: ts.Node | undefined, kind: ImportLine['kind']) {
  const text =
    specifier !== undefined && ts.isStringLiteral(specifier) ? specifier.text : undefined;
  return text === undefined ? undefined : { specifier: text, kind };
}

/** `import type …`, or braces in which every name has the modifier `type`. */
function isTypeImport(clause: ts.ImportClause | undefined): boolean {
  if (clause === undefined) return false; // side-effect import
  if (clause.phaseModifier === ts.SyntaxKind.TypeKeyword) return true;
  const bindings = clause.namedBindings;
  if (clause.name !== undefined || bindings === undefined) return false;
  return ts.isNamedImports(bindings) && bindings.elements.every(({ isTypeOnly }) => isTypeOnly);
}

function isTypeExport({ isTypeOnly, exportClause }: ts.ExportDeclaration): boolean {
  if (isTypeOnly) return true;
  if (exportClause === undefined || !ts.isNamedExports(exportClause)) return false;
  return exportClause.elements.every((element) => element.isTypeOnly);
}
