import {
  isObject,
  type JsonValue,
  type Path,
  type SourceSpan,
  UserError,
} from '../../../base/common/index.ts';
import type { Blocker } from '../report.ts';
import type { Source } from './source.ts';

/** A `value` may be deferred. `ignored` fields are known and do not affect the translation. */
type Field =
  | 'text'
  | 'value'
  | 'values'
  | 'number'
  | 'boolean'
  | 'ignored'
  | RegExp
  | readonly [Field]
  | { readonly [name: string]: Field };

const ignore = (names: string): { [name: string]: Field } =>
  Object.fromEntries(names.split(' ').map((name) => [name, 'ignored']));

const CONTAINER = {
  Port: 'number',
  StartCommand: 'value',
  RuntimeEnvironmentVariables: 'values',
  RuntimeEnvironmentSecrets: 'values',
} as const;

const SOURCE: Field = {
  Service: {
    ...ignore('ServiceId CreatedAt UpdatedAt DeletedAt Status'),
    ServiceName: /^[\w-]+$/,
    ServiceArn: 'text',
    ServiceUrl: 'text',
    SourceConfiguration: {
      AuthenticationConfiguration: ignore('AccessRoleArn ConnectionArn'),
      AutoDeploymentsEnabled: 'boolean',
      CodeRepository: {
        ...ignore('RepositoryUrl SourceCodeVersion SourceDirectory'),
        CodeConfiguration: {
          ConfigurationSource: 'text',
          CodeConfigurationValues: { ...ignore('Runtime BuildCommand'), ...CONTAINER },
        },
      },
      ImageRepository: {
        ImageIdentifier: 'value',
        ImageRepositoryType: /^(ECR|ECR_PUBLIC)$/,
        ImageConfiguration: CONTAINER,
      },
    },
    InstanceConfiguration: { Cpu: 'text', Memory: 'text', InstanceRoleArn: 'value' },
    EncryptionConfiguration: { KmsKey: 'value' },
    HealthCheckConfiguration: {
      Protocol: /^(TCP|HTTP)$/,
      Path: 'text',
      Interval: 'number',
      Timeout: 'number',
      HealthyThreshold: 'number',
      UnhealthyThreshold: 'number',
    },
    AutoScalingConfigurationSummary: {
      ...ignore('AutoScalingConfigurationName AutoScalingConfigurationRevision'),
      ...ignore('Status CreatedAt HasAssociatedService IsDefault'),
      AutoScalingConfigurationArn: 'value',
    },
    NetworkConfiguration: {
      EgressConfiguration: { EgressType: /^(DEFAULT|VPC)$/, VpcConnectorArn: 'value' },
      IngressConfiguration: { IsPubliclyAccessible: 'boolean' },
      IpAddressType: /^(IPV4|DUAL_STACK)$/,
    },
    ObservabilityConfiguration: {
      ObservabilityEnabled: 'boolean',
      ObservabilityConfigurationArn: 'ignored',
    },
  },
  VpcConnector: { Subnets: ['value'], SecurityGroups: ['value'] },
  AutoScalingConfiguration: { MinSize: 'number', MaxSize: 'number', MaxConcurrency: 'number' },
  CustomDomains: [{ DomainName: 'text', EnableWWWSubdomain: 'boolean' }],
  WebACL: { ARN: 'value' },
  Tags: [{ Key: 'text', Value: 'text' }],
  Role: {
    PermissionsBoundary: { PermissionsBoundaryType: 'ignored', PermissionsBoundaryArn: 'text' },
  },
};

const REQUIRED = new Set(
  'Service ServiceName SourceConfiguration ImageIdentifier ImageRepositoryType Subnets DomainName ARN Key'.split(
    ' ',
  ),
);

export interface FieldContext {
  locate(path: Path): SourceSpan;
  /** Whether an object is a `DeferredValue`. */
  isDeferred(value: JsonValue): boolean;
}

/**
 * Validates API responses and converts their numbers and booleans. Unknown fields become blockers.
 *
 * @throws UserError `InvalidTarget` if a field is missing or has the wrong type
 */
export function parseSource(responses: JsonValue, context: FieldContext): Source {
  const blockers: Blocker[] = [];
  const fail = (path: Path, problem: string): never => {
    const span = context.locate(path);
    throw new UserError('InvalidTarget', `${path.join('.')} ${problem}`, {
      hint: 'Specify a template that App Runner accepts, or unmodified output of the AWS CLI.',
      span: { ...span, lineText: '' }, // The line may contain environment values.
    });
  };
  const block = (path: Path, message: string, hint: string): undefined => {
    blockers.push({ key: path.join('.'), message, hint });
  };
  const parseMembers = (value: JsonValue, fields: { readonly [name: string]: Field }, at: Path) => {
    if (!isObject(value)) return fail(at, 'must be an object');
    for (const name of Object.keys(fields)) {
      if (REQUIRED.has(name) && (value[name] ?? null) === null) fail([...at, name], 'is missing');
    }
    const members = Object.entries(value).map(([name, member]) => {
      const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
      if (field !== undefined) return [name, parse(member, field, [...at, name])];
      const message = 'This version does not know the field, so its effect would be lost.';
      return [name, block([...at, name], message, 'Remove it if ECS does not need it.')];
    });
    return Object.fromEntries(members.filter(([, member]) => member !== undefined));
  };
  const parse = (value: JsonValue, field: Field, at: Path): unknown => {
    if (value === null) return undefined;
    if (field === 'ignored') return value;
    if (context.isDeferred(value)) {
      if (field === 'value') return value;
      const hint = 'Translate the output of "aws apprunner describe-service" instead.';
      return block(at, 'The value is known only once the stack is deployed.', hint);
    }
    if (field === 'values') {
      if (!isObject(value)) return fail(at, 'must be an object');
      const entries = Object.entries(value);
      return Object.fromEntries(
        entries.map(([name, item]) => [name, parse(item ?? '', 'value', [...at, name])]),
      );
    }
    if (typeof field === 'string' || field instanceof RegExp) {
      return parseScalar(value, field, (problem) => fail(at, problem));
    }
    if (!isList(field)) return parseMembers(value, field, at);
    if (!Array.isArray(value)) return fail(at, 'must be a list');
    return value.flatMap((item, index) => parse(item, field[0], [...at, index]) ?? []);
  };
  return { ...(parse(responses, SOURCE, []) as Source), blockers };
}

function isList(field: Field): field is readonly [Field] {
  return Array.isArray(field);
}

function parseScalar(value: JsonValue, field: string | RegExp, fail: (problem: string) => never) {
  if (typeof value === 'object') return fail('must be a single value');
  const text = String(value);
  if (field === 'number')
    return /^[1-9]\d*$/.test(text) ? Number(text) : fail('must be a positive integer');
  if (field === 'boolean') {
    return /^(true|false)$/.test(text) ? text === 'true' : fail('must be true or false');
  }
  return typeof field === 'string' || field.test(text) ? text : fail(`must match ${field.source}`);
}
