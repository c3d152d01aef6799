import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
  type Path,
  type SourceSpan,
} from '../../base/common/index.ts';
import { findPasswordPaths, mayHoldPassword } from './passwords.ts';

type Locate = (path: Path) => SourceSpan;
type Source = { readonly text: string; readonly locate: Locate };

/** Redacts source lines that contain a password or a NoEcho value (CloudFormation rule P17). */
export function redactSecretLines(locate: Locate, body: JsonObject): Locate {
  const secretPaths = findSecretPaths(body);
  let lines: ReadonlySet<number> | undefined;
  return (path) => {
    const span = locate(path);
    if (secretPaths.length === 0 && !mayHoldPassword(span.lineText)) return span;
    lines ??= new Set([...secretPaths, ...findPasswordPaths(body)].map((one) => locate(one).line));
    const { file, line, column } = span; // The end would reveal the length of the value.
    return lines.has(line) ? { file, line, column, lineText: MASK } : span;
  };
}

/** Returns the numbers of the lines that hold a password or a NoEcho value, including those that continue one. */
export function findSecretLines(source: Source & { body: JsonObject }): ReadonlySet<number> {
  const paths = [...findSecretPaths(source.body), ...findPasswordPaths(source.body)];
  return new Set(listValueLines(source, paths));
}

/** Returns the numbers of the lines that hold or continue the values at some paths. */
export function listValueLines(
  { text, locate }: Source,
  paths: readonly Path[],
): readonly number[] {
  const lines = text.split('\n');
  return paths.flatMap((path) => {
    const { line } = locate(path);
    const indent = lines[line - 1]?.search(/\S/) ?? 0;
    const rest = lines.slice(line);
    const end = rest.findIndex((next) => next.slice(0, indent + 1).trim() !== '');
    const count = rest.slice(0, end < 0 ? undefined : end).findLastIndex((next) => next.trim()) + 2;
    return Array.from({ length: count }, (_, index) => line + index);
  });
}

/** Whether a value that was written to `body` has a password or a NoEcho value. */
export function holdsSecret(body: JsonObject, path: Path, value: JsonValue): boolean {
  return [...findSecretPaths(body), ...findPasswordPaths(body)].some(
    (secret) =>
      path.every((step, at) => step === '-' || String(step) === String(secret[at])) &&
      JSON.stringify(value).includes(JSON.stringify(getAtPath(body, secret))),
  );
}

/** Removes the declared values of NoEcho parameters. Returns `body` itself if there are none. */
export function omitSecrets(body: JsonObject): JsonObject {
  const names = new Set(findSecretPaths(body).map(([, name]) => name));
  if (names.size === 0) return body;
  const declarations = Object.entries(body['Parameters'] as JsonObject).map(([name, value]) => {
    if (!names.has(name)) return [name, value];
    const { Default, AllowedValues, ...rest } = value as JsonObject;
    return [name, rest];
  });
  return { ...body, Parameters: Object.fromEntries(declarations) };
}

/** Both the Default and the AllowedValues of a NoEcho parameter can reveal its value. */
function findSecretPaths({ Parameters }: JsonObject): readonly Path[] {
  const declarations = isObject(Parameters) ? Object.entries(Parameters) : [];
  return declarations.flatMap(([name, declaration]): Path[] => {
    if (!isObject(declaration)) return [];
    if (String(declaration['NoEcho'] ?? false).toLowerCase() !== 'true') return [];
    const { AllowedValues: allowed } = declaration;
    const items = Array.isArray(allowed) ? allowed.map((_, index) => ['AllowedValues', index]) : [];
    const paths = Object.hasOwn(declaration, 'Default') ? [['Default'], ...items] : items;
    return paths.map((secretPath) => ['Parameters', name, ...secretPath]);
  });
}
