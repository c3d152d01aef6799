// Converts the TypeScript that this module generates to Python. It handles only that subset: literals,
// member accesses, calls, `new`, casts and non-null assertions.

const TOKEN = /'(?:[^'\\]|\\.)*'|-?\d[\d.]*|\w+|\S/gs;

const CONSTANTS: { readonly [name: string]: string } = {
  true: 'True',
  false: 'False',
  null: 'None',
  undefined: 'None',
};

const KEYWORDS =
  /^(and|as|assert|async|await|break|continue|def|del|elif|else|except|finally|for|from|global|if|is|lambda|nonlocal|not|or|pass|raise|return|self|try|while|with|yield|efs|ecs_patterns)$/;

/** These methods take template data. Any other takes its last struct as keyword arguments. */
const DATA_METHODS = /^(add(Property)?Override|asString)$/;

/** The struct that a construct property takes, alone or in a list. */
const STRUCTS: { readonly [property: string]: string } = {
  authorizationConfig: 'ecs.AuthorizationConfig',
  circuitBreaker: 'ecs.DeploymentCircuitBreaker',
  createAcl: 'efs.Acl',
  efsVolumeConfiguration: 'ecs.EfsVolumeConfiguration',
  healthCheck: 'ecs.HealthCheck',
  imageConfiguration: 'apprunner.ImageConfiguration',
  portMappings: 'ecs.PortMapping',
  runtimePlatform: 'ecs.RuntimePlatform',
  subnetConfiguration: 'ec2.SubnetConfiguration',
  taskSubnets: 'ec2.SubnetSelection',
  vpcSubnets: 'ec2.SubnetSelection',
};

/** Converts `memoryLimitMiB` to `memory_limit_mib`, as jsii does. */
export function toSnakeCase(name: string): string {
  return name
    .replace(/([KMG])iB/g, '$1ib')
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .toLowerCase();
}

export function toPythonVariable(name: string): string {
  const snake = toSnakeCase(name);
  return KEYWORDS.test(snake) ? `my_${snake}` : snake;
}

/** Renames the methods that a hint calls, such as `.allowToDefaultPort(`. */
export function toPythonCalls(text: string): string {
  return text.replace(/(?<=\w\.)[a-z]+[A-Z]\w*(?=\()/g, toSnakeCase);
}

export function toPythonExpression(code: string): string {
  return new PythonConverter(code, '').convertExpression();
}

/**
 * Returns a keyword argument of a construct.
 *
 * @param className - Empty for a `Cfn` construct, which takes dictionaries with TypeScript's keys
 */
export function toPythonArgument(property: string, code: string, className: string): string {
  const converter = new PythonConverter(code, className);
  return `${toSnakeCase(property)}=${converter.convertExpression(property)}`;
}

class PythonConverter {
  private readonly tokens: string[];
  private readonly className: string;

  constructor(code: string, className: string) {
    this.tokens = code.match(TOKEN) ?? [];
    this.className = className;
  }

  /** @param property - The construct property that takes the value */
  convertExpression(property = ''): string {
    let code = this.convertPrimary(property);
    let member = '';
    for (;;) {
      if (this.accept('.')) {
        member = this.take();
        code += `.${/^[a-z]/.test(member) ? toSnakeCase(member) : member}`;
      } else if (this.accept('(')) {
        code += `(${this.convertList(')', () => this.convertCallArgument(member))})`;
      } else if (this.accept('as')) {
        this.convertExpression();
      } else if (!this.accept('!')) return code;
    }
  }

  private convertPrimary(property: string): string {
    const token = this.take();
    if (token === 'new') return this.convertPrimary('');
    if (token === '(') return this.convertList(')', () => this.convertExpression());
    if (token === '[') return `[${this.convertList(']', () => this.convertExpression(property))}]`;
    if (token === '{') {
      const struct = this.findStruct(property);
      return struct === undefined
        ? this.convertDictionary()
        : `${struct}(${this.convertMembers()})`;
    }
    if (token.startsWith("'")) return toPythonString(token);
    if (Object.hasOwn(CONSTANTS, token)) return String(CONSTANTS[token]);
    return /^[a-z]/.test(token) ? toPythonVariable(token) : token;
  }

  private convertCallArgument(method: string): string {
    // A method with a variable number of structs takes each as an object.
    if (method === 'addMountPoints' && this.accept('{')) {
      return `ecs.MountPoint(${this.convertMembers()})`;
    }
    return !DATA_METHODS.test(method) && this.accept('{')
      ? this.convertMembers()
      : this.convertExpression();
  }

  private convertMembers(): string {
    return this.convertList('}', () => {
      const key = this.takeKey();
      return `${toSnakeCase(key)}=${this.convertExpression(key)}`;
    });
  }

  private convertDictionary(): string {
    const items = this.convertList('}', () => {
      const key = this.takeKey();
      return `${key.startsWith("'") ? toPythonString(key) : `"${key}"`}: ${this.convertExpression()}`;
    });
    return `{${items}}`;
  }

  private convertList(end: string, convertItem: () => string): string {
    const items: string[] = [];
    while (this.tokens.length > 0 && !this.accept(end)) {
      items.push(convertItem());
      this.accept(',');
    }
    return items.join(', ');
  }

  private findStruct(property: string): string | undefined {
    const { className } = this;
    if (className === '') return undefined;
    const balancer = className.startsWith('Network') ? 'Network' : 'Application';
    if (property === 'targetGroups') return `ecs_patterns.${balancer}TargetProps`;
    if (property !== 'taskImageOptions') return STRUCTS[property];
    const suffix = className.includes('MultipleTargetGroups') ? 'Props' : 'Options';
    return `ecs_patterns.${balancer}LoadBalancedTaskImage${suffix}`;
  }

  private takeKey(): string {
    const key = this.take();
    this.accept(':');
    return key;
  }

  private take(): string {
    return this.tokens.shift() ?? '';
  }

  private accept(token: string): boolean {
    return this.tokens[0] === token && this.take() === token;
  }
}

/** Python has every escape sequence of JSON. */
function toPythonString(literal: string): string {
  const text = literal
    .slice(1, -1)
    .replace(/\\.|"/g, (match) => (match === "\\'" ? "'" : match === '"' ? '\\"' : match));
  return `"${text}"`;
}
