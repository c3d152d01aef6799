/** The parts of the translated service that every output format has in common. */
import type { JsonObject, JsonValue } from '../../../base/common/index.ts';
import type { Container, Secret, TranslatedService, Value } from './model.ts';

/** How an output format writes the values that depend on the deployment. */
export interface TaskFormat {
  readonly containerName: string;
  readonly region: JsonValue;
  readonly logGroup: JsonValue;
  readonly logGroupArn: JsonValue;
  /** The value of the variable that switches background work. */
  readonly workValue: JsonValue;
  toValue(value: Value, suffix?: string): JsonValue;
  /** `rest` follows the partition. */
  toArn(rest: string): JsonValue;
  toParameterArn(name: string): JsonValue;
}

export const METRICS = {
  cpu: 'ECSServiceAverageCPUUtilization',
  memory: 'ECSServiceAverageMemoryUtilization',
  requests: 'ALBRequestCountPerTarget',
};

export const TLS_POLICY = 'ELBSecurityPolicy-TLS13-1-2-2021-06';

export const TASK_TRUST = {
  Effect: 'Allow',
  Principal: { Service: 'ecs-tasks.amazonaws.com' },
  Action: 'sts:AssumeRole',
};

const allow = (Action: JsonValue, Resource: JsonValue) => ({ Effect: 'Allow', Action, Resource });

export function declareExecutionPolicy(
  { container, secretKeys }: TranslatedService,
  format: TaskFormat,
): JsonObject {
  const Statement = [
    allow(['logs:CreateLogStream', 'logs:PutLogEvents'], format.logGroupArn),
    ...(container.isPrivateImage ? allowPull(container.image, format) : []),
    ...container.secrets.map((secret) => allowSecret(secret, format)),
    ...(secretKeys.length > 0 ? [allow('kms:Decrypt', [...secretKeys])] : []),
  ];
  return { Version: '2012-10-17', Statement };
}

function allowPull(image: Value, { toArn }: TaskFormat): readonly JsonObject[] {
  const match =
    typeof image === 'string' ? /^(\d{12})\.dkr\.ecr\.([\w-]+)\.[^/]+\/([^:@]+)/.exec(image) : null;
  const [, account = '*', region = '*', repository = '*'] = match ?? [];
  return [
    allow('ecr:GetAuthorizationToken', '*'),
    allow(
      ['ecr:BatchCheckLayerAvailability', 'ecr:BatchGetImage', 'ecr:GetDownloadUrlForLayer'],
      toArn(`:ecr:${region}:${account}:repository/${repository}`),
    ),
  ];
}

function allowSecret({ source }: Secret, { toValue, toParameterArn }: TaskFormat): JsonObject {
  const [secret, parameter] = ['secretsmanager:GetSecretValue', 'ssm:GetParameters'];
  // Only one of the actions can match the ARN that the operator supplies.
  if (typeof source !== 'string') return allow([secret, parameter], toValue(source));
  // A partial ARN lacks the six characters that Secrets Manager appends to the name.
  if (/^arn:[^:]+:secretsmanager:/.test(source)) return allow(secret, [source, `${source}-??????`]);
  if (source.startsWith('arn:')) return allow(parameter, source);
  return allow(parameter, toParameterArn(source.replace(/^\//, '')));
}

/** Returns the container definition with CloudFormation's property names. */
export function declareContainer(container: Container, format: TaskFormat): JsonObject {
  const { command, entryPoint, imageDigest, workSwitch: work } = container;
  const { containerName, toValue } = format;
  const Environment = [
    ...container.environment.map(({ name, value }) => ({ Name: name, Value: toValue(value) })),
    ...(work ? [{ Name: work.variable, Value: format.workValue }] : []),
  ];
  const Secrets = container.secrets.map(({ name, source, selector }) => ({
    Name: name,
    ValueFrom: toValue(source, selector),
  }));
  return {
    Name: containerName,
    Image: toValue(container.image, imageDigest && `@${imageDigest}`),
    ...(entryPoint && { EntryPoint: [...entryPoint] }),
    ...(command && { Command: [...command] }),
    PortMappings: [{ ContainerPort: container.port }],
    ...(Environment.length > 0 && { Environment }),
    ...(Secrets.length > 0 && { Secrets }),
    LogConfiguration: {
      LogDriver: 'awslogs',
      Options: {
        'awslogs-group': format.logGroup,
        'awslogs-region': format.region,
        'awslogs-stream-prefix': containerName,
      },
    },
  };
}
