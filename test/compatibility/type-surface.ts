import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../support/root.ts';

let program: ts.Program | undefined;

/** The build's declarations are much smaller than the source, and need no type inference. */
function findDeclarations(file: string): string {
  return join(ROOT, 'dist/declarations', file.replace(/\.ts$/, '.d.ts'));
}

function createProgram(): ts.Program {
  const options = {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es2023.d.ts'],
    types: [],
  };
  const host = ts.createCompilerHost(options);
  // The SDK's declarations are large, and no public type refers to them.
  host.fileExists = (file) => !file.includes('/@aws-sdk/') && ts.sys.fileExists(file);
  const entries = [
    'src/index.ts',
    'src/cdk/index.ts',
    'src/testing/index.ts',
    'src/runtime/world/index.ts',
  ].map(findDeclarations);
  return ts.createProgram(entries, options, host);
}

/**
 * Describes the exports of a source file as one line per path and possible value. Internal type
 * names do not appear, so only a structural change alters the lines.
 */
export function describeExports(file: string, only?: string): string[] {
  program ??= createProgram();
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(
    program.getSourceFile(findDeclarations(file)) as ts.Node,
  );
  const roots = checker
    .getExportsOfModule(module as ts.Symbol)
    .filter(({ name }) => only === undefined || name === only)
    .flatMap((alias): [ts.Type, string][] => {
      const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
      const isValue = symbol.flags & ts.SymbolFlags.Value;
      const type = isValue
        ? checker.getTypeOfSymbol(symbol)
        : checker.getDeclaredTypeOfSymbol(symbol);
      return [[type, alias.name]];
    });
  const names = new Map(roots);
  const lines: string[] = [];

  function visit(type: ts.Type, path: string, parents: readonly ts.Type[]): void {
    const add = (text: string) => void lines.push(`${path}: ${text}`);
    const enter = (child: ts.Type, step: string) => visit(child, path + step, [...parents, type]);
    const name = names.get(type);
    if (name !== undefined && parents.length > 0) return add(name);
    const owner = type.getSymbol()?.valueDeclaration?.parent;
    if (
      owner &&
      ts.isInterfaceDeclaration(owner) &&
      owner.name.text === 'Progress' &&
      !path.startsWith('Progress')
    ) {
      return add('as in Progress');
    }
    if (parents.includes(type)) return add('recursive');
    if (type.isUnion()) {
      if (type.types.some((member) => isJsonObject(member)) && type.types.length > 5)
        return add('JSON');
      for (const member of type.types) enter(member, '');
      return;
    }
    const parts = type.isIntersection() ? type.types : [type];
    const primitive = parts.find((part) => !(part.flags & ts.TypeFlags.Object));
    if (primitive !== undefined) return add(checker.typeToString(primitive));
    if (checker.isArrayLikeType(type)) return enter(type.getNumberIndexType() as ts.Type, '[]');
    const awaited = checker.getAwaitedType(type) ?? type;
    if (awaited !== type) return enter(awaited, '.then');
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      signature.parameters.forEach((parameter, index) => {
        enter(checker.getTypeOfSymbol(parameter), `(${index})`);
      });
      enter(signature.getReturnType(), '()');
    }
    for (const index of checker.getIndexInfosOfType(type)) enter(index.type, '.*');
    const properties = type.getProperties().filter(isOwnProperty);
    for (const property of properties) {
      enter(
        checker.getTypeOfSymbol(property),
        `.${property.name}${isOptional(property) ? '?' : ''}`,
      );
    }
    // A new required field breaks existing callers, although nothing was removed.
    if (/^\w+(Request|Options)$/.test(path)) {
      add(`requires ${properties.filter((property) => !isOptional(property)).length}`);
    }
  }

  for (const [type, name] of roots) visit(type, name, []);
  return lines.filter((line) => !line.endsWith('?: undefined'));
}

function isJsonObject(type: ts.Type): boolean {
  return (type.aliasSymbol ?? type.getSymbol())?.name === 'JsonObject';
}

function isOptional(property: ts.Symbol): boolean {
  return (property.flags & ts.SymbolFlags.Optional) !== 0;
}

function isOwnProperty({ declarations = [] }: ts.Symbol): boolean {
  return declarations.every((node) =>
    node.getSourceFile().fileName.includes('/dist/declarations/'),
  );
}
