import {
  extractName,
  getAtPath,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import type { PreconditionFailure, TaskView } from '../../base/events/index.ts';
import type { ObservedService } from './views.ts';

/** A service and its task definition, with resolved template properties. */
export interface ServiceResources {
  readonly service: { readonly id: string; readonly properties: JsonObject };
  readonly definition: { readonly id: string; readonly properties: JsonObject } | undefined;
}

const DEFINITION = 'AWS::ECS::TaskDefinition';

type StartErrorKind = Exclude<PreconditionFailure['kind'], 'capacity'>;

/** AWS's wording for each kind of start error (ECS rules, section 6F). */
const START_ERROR_PATTERNS: readonly (readonly [RegExp, StartErrorKind])[] = [
  [/is not authorized to perform|Access to KMS is not allowed|unable to assume the /, 'permission'],
  [
    /i\/o timeout|connection issue|request canceled while waiting|deadline exceeded|connect: connection refused/,
    'network',
  ],
  [/log group|specified secret|invalid ssm parameters|did not contain json key/, 'missing'],
];

/** Start errors that need no more than a title, advice and the task definition's property. */
const OTHER_ERRORS: readonly (readonly [
  RegExp,
  StartErrorKind,
  text: string,
  hint: string,
  property: string,
])[] = [
  [
    /mount target timed out/,
    'network',
    'The task cannot reach its EFS file system',
    "Allow TCP 2049 from the tasks' security group in the mount targets' security group.",
    'Volumes',
  ],
  [
    /access denied by server/,
    'permission',
    'EFS denies the task access to its file system',
    'Allow elasticfilesystem:ClientMount in the file system policy or the task role, and enable TransitEncryption if the policy requires it.',
    'Volumes',
  ],
  [
    /EFS utils.*Failed to resolve/s,
    'missing',
    'The EFS file system has no mount target for the task',
    "Check the file system ID, and add a mount target in each of the tasks' Availability Zones.",
    'Volumes',
  ],
  [
    /EFS utils.*No such file or directory/s,
    'missing',
    "The volume's directory does not exist in the EFS file system",
    'Correct RootDirectory, or use an access point with CreationInfo.',
    'Volumes',
  ],
  [
    /NoSuchBucket|NoSuchKey/,
    'missing',
    'An S3 file that the task needs does not exist',
    'Upload the environment or FireLens file, or correct its ARN.',
    'ContainerDefinitions',
  ],
  [
    /KMS\.?(Disabled|InvalidState)Exception|DecryptionFailure/,
    'missing',
    'A KMS key that the task needs is disabled or unavailable',
    'Enable the key, or encrypt the value with another key.',
    'ContainerDefinitions',
  ],
  [
    /dial tcp (localhost|127\.)\S* connect: connection refused/,
    'missing',
    'The task cannot use a registry on localhost',
    'Push the image to a registry that tasks can reach, such as Amazon ECR.',
    'ContainerDefinitions',
  ],
  [
    /failed to normalize image reference/,
    'missing',
    'A container has an invalid image reference',
    'Specify Image as repository:tag, without a scheme or spaces.',
    'ContainerDefinitions',
  ],
  [
    /at 'logGroupName' failed to satisfy/,
    'missing',
    'The name of the log group is not valid',
    'Specify the log group name with !Ref. The Arn attribute is not accepted.',
    'ContainerDefinitions',
  ],
  [
    /value for staging label/,
    'missing',
    'A secret that the task needs has no value',
    'Store a value in the secret now, and ECS will use it on the next attempt.',
    'ContainerDefinitions',
  ],
];
const NOT_AUTHORIZED =
  /(?:assumed-role\/([^/\s]+)\S* )?is not authorized to perform: ([\w:]+)(?: on resource: "?([^\s"]+)"? because no identity-based)?/s;
const ROLE = /unable to assume the [\w ]*role '([^']+)'/i;
const SECRET = /failed to fetch secret (\S+)|invalid ssm parameters: (\S+)|json key (\S+)/;

/** Derives a precondition failure from the newest task that failed to start. */
export function inferPreconditionFailures(
  { view: { tasks }, events }: ObservedService,
  resources: ServiceResources,
): readonly PreconditionFailure[] {
  // A later task that started shows that the error has been resolved.
  const newest = tasks.find(
    ({ stopCode, startedAtMs }) => stopCode === 'TaskFailedToStart' || startedAtMs !== null,
  );
  const failed = newest?.startedAtMs === null ? newest : undefined;
  const reason = failed === undefined ? findLaunchError(events) : getStartError(failed);
  const other = OTHER_ERRORS.find(([pattern]) => pattern.test(reason?.text ?? ''));
  if (reason !== undefined && other !== undefined) {
    const [, kind, text, hint, property] = other;
    const { definition } = resources;
    const at = definition ? { type: DEFINITION, id: definition.id, path: [property] } : null;
    return [{ kind, container: reason.container, reason: reason.text, text, hint, at }];
  }
  const kind = START_ERROR_PATTERNS.find(([pattern]) => pattern.test(reason?.text ?? ''))?.[1];
  if (reason === undefined || kind === undefined) return [];
  const base = { kind, container: reason.container, reason: reason.text };
  return [{ ...base, ...PARSERS[kind](reason, resources) }];
}

interface StartErrorText {
  readonly text: string;
  readonly container: string | null;
}

/** On EC2, only the container has the error (ECS rule 6.50). */
function getStartError({ stoppedReason, containers }: TaskView): StartErrorText {
  const failed = containers.find(({ reason }) => reason !== null);
  const isOnTask = /Error|unable to/.test(stoppedReason ?? '');
  const text = isOnTask ? stoppedReason : failed?.reason;
  return { text: text ?? '', container: failed?.name ?? null };
}

/** If ECS cannot assume a role, it creates no task and reports a service event (ECS rule 5.21). */
function findLaunchError(events: ObservedService['events']): StartErrorText | undefined {
  const newest = events.findLast(({ kind }) => kind === 'cannot-launch');
  const [, text] = /\(error (.+)\)/s.exec(newest?.message ?? '') ?? [];
  return text === undefined ? undefined : { text, container: null };
}

type StartErrorParser = (
  reason: StartErrorText,
  resources: ServiceResources,
) => Pick<PreconditionFailure, 'text' | 'hint' | 'at' | 'grants'>;

const PARSERS: { readonly [Of in StartErrorKind]: StartErrorParser } = {
  permission({ text }, { definition }) {
    if (text.includes('Access to KMS')) return explainKmsDenial(text, definition);
    const [, name = extractName(ROLE.exec(text)?.[1] ?? ''), action, resource] =
      NOT_AUTHORIZED.exec(text) ?? [];
    return action === undefined
      ? {
          text: `ECS cannot assume role ${name}`,
          hint: "Allow sts:AssumeRole for ecs-tasks.amazonaws.com in the role's AssumeRolePolicyDocument.",
          at: { type: 'AWS::IAM::Role', id: name, path: ['AssumeRolePolicyDocument'] },
        }
      : {
          text: `Role ${name} is not allowed to call ${action}`,
          hint: `The task needs this permission to start. Grant ${action} to the role${definition === undefined ? '' : ' in ExecutionRoleArn'}${findManagedPolicy(action) === null ? '' : `, or attach ${extractName(EXECUTION_POLICY)}`}.`,
          at: { type: 'AWS::IAM::Role', id: name, path: ['Policies'] },
          grants:
            resource === undefined
              ? []
              : [{ action, resource, managedPolicy: findManagedPolicy(action) }],
        };
  },
  network: (_, { service }) => ({
    text: 'The task cannot reach its image registry, secrets or logs',
    hint: "Assign a public IP to tasks in a public subnet, route the subnet through a NAT gateway, or add VPC endpoints. Also allow outbound TCP 443 in the tasks' security group.",
    at: {
      type: 'AWS::ECS::Service',
      id: service.id,
      path: ['NetworkConfiguration', 'AwsvpcConfiguration'],
    },
  }),
  missing(reason, { definition }) {
    const secret = SECRET.exec(reason.text)
      ?.slice(1)
      .find((group) => group !== undefined);
    const isLogs = secret === undefined;
    const path = findPath(definition?.properties ?? {}, (value, key) =>
      isLogs ? key === 'awslogs-group' : String(value).includes(secret),
    );
    const name = path === undefined ? secret : getAtPath(definition?.properties, path);
    const at =
      definition === undefined || path === undefined
        ? null
        : { type: DEFINITION, id: definition.id, path };
    return isLogs
      ? {
          text: `${name === undefined ? "The task's log group" : `Log group ${name}`} does not exist`,
          hint: 'Add an AWS::Logs::LogGroup to the template and reference it in awslogs-group. Alternatively, create the log group now, and ECS will use it on the next attempt.',
          at,
        }
      : {
          text: `The task's secret ${secret} does not exist`,
          hint: "Create it now in the service's region, and ECS will use it on the next attempt.",
          at,
        };
  },
};

/** AWS does not say whether the role's policy or the key policy denied access. */
function explainKmsDenial(
  text: string,
  definition: ServiceResources['definition'],
): ReturnType<StartErrorParser> {
  const secret = SECRET.exec(text)?.[1] ?? 'a secret';
  return {
    text: `The execution role cannot use the KMS key that encrypts ${secret}`,
    hint: "Allow kms:Decrypt on the key in the role's policy, and allow kms:* for the account's root principal in the KeyPolicy.",
    at: definition ? { type: DEFINITION, id: definition.id, path: ['ExecutionRoleArn'] } : null,
  };
}

const EXECUTION_POLICY = 'service-role/AmazonECSTaskExecutionRolePolicy';

/** The managed execution role policy does not allow creating log groups or reading secrets. */
function findManagedPolicy(action: string): string | null {
  return /^(ecr:|logs:(CreateLogStream|PutLogEvents)$)/.test(action) ? EXECUTION_POLICY : null;
}

function findPath(
  value: JsonValue,
  matches: (text: JsonValue, key: string) => boolean,
  path: Path = [],
): Path | undefined {
  if (value === null || typeof value !== 'object') {
    return matches(value, String(path.at(-1))) ? path : undefined;
  }
  const members = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  for (const [key, member] of members) {
    const found = findPath(member, matches, [...path, key]);
    if (found !== undefined) return found;
  }
  return undefined;
}
