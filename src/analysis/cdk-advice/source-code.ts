import { isObject, type JsonValue } from '../../base/common/index.ts';
import type { CdkChange } from '../../output/result/index.ts';
import { type CdkResource, type ConstructTree, getId, getParent } from './construct-tree.ts';
import { toPythonArgument, toPythonExpression, toPythonVariable, toSnakeCase } from './python.ts';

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

const RESERVED =
  /^(\d.*|apprunner|cdk|ec2|ecs|iam|default|function|import|export|package|public|private|static|interface|class|new|delete|switch|case|in|this|)$/;

/** The properties that expose a construct's children, by the child's class. */
const PATTERN_MEMBERS: readonly (readonly [RegExp, string])[] = [
  [/^(Fargate|Ec2)Service$/, 'service'],
  [/TaskDefinition$/, 'taskDefinition'],
  [/TargetGroup$/, 'targetGroup'],
  [/LoadBalancer$/, 'loadBalancer'],
];

/** The expressions that return a construct's children, by the child's ID. */
const CHILD_MEMBERS: { readonly [id: string]: string } = {
  ExecutionRole: 'obtainExecutionRole()',
  TaskRole: 'taskRole',
  InstanceRole: 'role',
  Secret: 'secret!',
};

/**
 * Writes one change, and names a variable after each construct that it uses. It takes TypeScript,
 * and converts it for a Python app.
 */
export class ChangeWriter {
  private readonly tree: ConstructTree;
  private readonly isPython: boolean;
  private readonly variables = new Map<string, string>();

  constructor(tree: ConstructTree) {
    this.tree = tree;
    this.isPython = tree.language === 'python';
  }

  /** Returns an expression for a construct, starting from one that the app creates. */
  refer(path: string): string {
    const { tree } = this;
    const [parent, id] = [getParent(path), getId(path)];
    const pattern = tree.findPattern(parent);
    const member = PATTERN_MEMBERS.find(([name]) => name.test(tree.getClass(path)))?.[1];
    const isOtherGroup = member === 'targetGroup' && id !== 'ECSGroup';
    if (pattern && member && !isOtherGroup) return `${this.refer(pattern)}.${member}`;
    if (tree.getClass(parent) === '') return this.declare(path);
    if (id === 'InstanceRole' && tree.getClass(parent) === 'Service') {
      return `${this.refer(parent)}.grantPrincipal`; // App Runner
    }
    if (Object.hasOwn(CHILD_MEMBERS, id)) return `${this.refer(parent)}.${CHILD_MEMBERS[id]}`;
    // Methods such as addListener return these constructs.
    if (/Listener|TargetGroup|AutoScalingGroup/.test(tree.getClass(path))) {
      return this.declare(path);
    }
    return `${this.refer(parent)}.node.findChild(${toLiteral(id)})`;
  }

  /** Returns an expression for the `Cfn` construct of a resource. */
  referToResource(resource: CdkResource): string {
    const construct = this.refer(resource.owner);
    if (this.tree.isLowLevel(resource)) return construct;
    const child = resource.owner === resource.path ? '' : '.node.defaultChild';
    return `(${construct}${child} as cdk.CfnResource)`;
  }

  toStatement(summary: string, code: string): CdkChange {
    const [constructPath = ''] = this.variables.values();
    const source = this.isPython ? toPythonExpression(code) : `${code};`;
    return { kind: 'statement', constructPath, summary, code: source, ...this.listVariables() };
  }

  toId(constructPath: string, summary: string, id: string): CdkChange {
    const literal = toLiteral(id);
    const code = this.isPython ? toPythonExpression(literal) : literal;
    return { kind: 'id', constructPath, summary, code };
  }

  /** @param property - A dotted path into the construct's props. */
  toProperty(constructPath: string, property: string, value?: string, note = ''): CdkChange {
    const className = this.tree.getClass(constructPath);
    const subject = className === '' ? constructPath : `${constructPath} (${className})`;
    const [name, remark] = [property, note].map((text) =>
      this.isPython ? text.replace(/\b[a-z]+[A-Z]\w*/g, toSnakeCase) : text,
    );
    const summary = `${value === undefined ? 'Change' : 'Set'} ${name} on ${subject}${remark}`;
    if (value === undefined) return { kind: 'properties', constructPath, summary };
    const [first = '', ...rest] = property.split('.');
    const nested = rest.reduceRight((inner, key) => toObject({ [key]: inner }), value);
    const code = `${this.isPython ? toPythonArgument(first, nested, className) : `${first}: ${nested}`},`;
    return { kind: 'properties', constructPath, summary, code, ...this.listVariables() };
  }

  private listVariables(): Pick<CdkChange, 'variables'> {
    const entries = [...this.variables].map(([name, path]) => [
      this.isPython ? toPythonVariable(name) : name,
      path,
    ]);
    return entries.length === 0 ? {} : { variables: Object.fromEntries(entries) };
  }

  private declare(path: string): string {
    const id = toCamelCase(getId(path));
    let name = RESERVED.test(id) ? toCamelCase(`my-${id}`) : id;
    while ((this.variables.get(name) ?? path) !== path) name = toCamelCase(`other-${name}`);
    this.variables.set(name, path);
    return name;
  }
}
