import { isObject, type JsonValue } from '../../base/common/index.ts';

/** Formats a value as a TypeScript literal. */
export function toLiteral(value: JsonValue | undefined): string {
  if (Array.isArray(value)) return `[${value.map(toLiteral).join(', ')}]`;
  if (isObject(value)) {
    const members = Object.entries(value).map(([key, item]) => [key, toLiteral(item)]);
    return toObject(Object.fromEntries(members));
  }
  if (typeof value !== 'string') return String(value);
  return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** Formats an object literal from source code, omitting undefined members. */
export function toObject(members: { readonly [key: string]: string | undefined }): string {
  const items = Object.entries(members).flatMap(([key, code]) =>
    code === undefined ? [] : `${/^[A-Za-z_]\w*$/.test(key) ? key : toLiteral(key)}: ${code}`,
  );
  return items.length === 0 ? '{}' : `{ ${items.join(', ')} }`;
}

/** Converts `EFSVolumeConfiguration` to `efsVolumeConfiguration`, as the CDK does. */
export function toCamelCase(name: string): string {
  return name
    .replace(/[^A-Za-z\d]+(.?)/g, (_, letter: string) => letter.toUpperCase())
    .replace(/^[A-Z]+?(?=[A-Z][a-z]|[^A-Z]|$)/, (start) => start.toLowerCase());
}

/** Restates a TypeScript value without the syntax of that language. */
export function describeValue(code: string): string {
  const strings: string[] = [];
  return code
    .replace(/'((?:[^'\\]|\\.)*)'/g, (_, text: string) => {
      const quoted = `"${text.replaceAll("\\'", "'").replaceAll('"', '\\"')}"`;
      return `'${strings.push(quoted) - 1}'`;
    })
    .replace(/cdk\.Duration\.seconds\((\d+)\)/g, '$1 seconds')
    .replace(/\bnew |\b(cdk\.aws_\w+|apprunner|cdk|ec2|ecs|iam)\.|!/g, '')
    .replace(/\(\{ (.*) \}\)/g, '($1)')
    .replace(/^\{ (.*) \}$/s, '$1')
    .replace(/[{[]\s*/g, '(')
    .replace(/,?\s*[}\]]/g, ')')
    .replace(/:\s/g, ' ')
    .replace(/\s+/g, ' ')
    .replace(/'(\d+)'/g, (_, index: string) => String(strings[Number(index)]));
}
