import {
  extractName,
  getAtPath,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import {
  type PreconditionFailure,
  parseMissingSecretKey,
  type TaskView,
} from '../../base/events/index.ts';
import {
  adviseOnAccessError,
  DENIED,
  findMessage,
  NOT_AUTHORIZED,
  OTHER_POLICY,
  parseAccessError,
  parseStartStep,
  START_ERROR_PATTERNS,
  START_ERRORS,
  START_TRAPS,
  type StartErrorKind,
} from '../../base/messages/index.ts';
import type { ObservedService } from './views.ts';

/** A service and its task definition, with resolved template properties. */
export interface ServiceResources {
  readonly service: { readonly id: string; readonly properties: JsonObject };
  readonly definition: { readonly id: string; readonly properties: JsonObject } | undefined;
}

const DEFINITION = 'AWS::ECS::TaskDefinition';

/** A name may be cut short unless its session or the denial follows it. */
const CALLER = /assumed-role\/([\w+=,.@-]+)(?:\/|(?<!\.{3}) is not authorized)/;
const ROLE = /unable to assume the [\w ]*role '([^']+)'/i;
const SECRET = /failed to fetch secret (\S+)|invalid (?:ssm )?parameters: (\S+)|json key (\S+)/;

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
  const other = findMessage(START_ERRORS, reason?.text ?? '');
  if (reason !== undefined && other !== undefined) {
    const { kind, title: text, hint, property } = other;
    const { definition } = resources;
    const at = definition ? { type: DEFINITION, id: definition.id, path: [property] } : null;
    return [{ kind, container: reason.container, reason: reason.text, text, hint, at }];
  }
  const kind = classifyStartError(reason?.text ?? '');
  if (reason === undefined || kind === undefined) return [];
  const base = { kind, container: reason.container, reason: reason.text };
  const parsed = PARSERS[kind](reason, resources);
  // A timeout, a Deny statement and an unusable key are not about the name.
  const isAboutName =
    kind !== 'network' && !OTHER_POLICY.test(reason.text) && !reason.text.includes('KMS');
  const trap = isAboutName ? findMessage(START_TRAPS, reason.text) : undefined;
  return [{ ...base, ...parsed, ...(trap && { hint: `${trap.hint} Otherwise: ${parsed.hint}` }) }];
}

function classifyStartError(text: string): StartErrorKind | undefined {
  const step = parseStartStep(text);
  if (DENIED.test(text) && step?.call) return 'permission';
  const kind = START_ERROR_PATTERNS.find(([pattern]) => pattern.test(text))?.[1];
  // Steps on the host time out too, and a request can fail although the network works.
  const isLocal = step === undefined || /x509: |CredentialsEndpointError/.test(text);
  return kind === 'network' && isLocal ? undefined : kind;
}

interface StartErrorText {
  readonly text: string;
  readonly container: string | null;
}

/** On EC2, only the container has the error (ECS rule 6.50). */
function getStartError({ stoppedReason, containers }: TaskView): StartErrorText {
  const failed = containers.find(({ reason }) => reason !== null);
  const isOnTask = /Error|unable to/.test(stoppedReason ?? '');
  const text = isOnTask ? stoppedReason : (failed?.reason ?? stoppedReason);
  return { text: text ?? '', container: failed?.name ?? null };
}

/** If ECS cannot assume a role, it creates no task and reports a service event (ECS rule 5.21). */
function findLaunchError(events: ObservedService['events']): StartErrorText | undefined {
  const newest = events.findLast(({ kind }) => kind === 'cannot-launch');
  const [, text] = /\(error (.+?)(?:\)\.?)?$/s.exec(newest?.message ?? '') ?? [];
  return text === undefined ? undefined : { text, container: null };
}

type StartErrorParser = (
  reason: StartErrorText,
  resources: ServiceResources,
) => Pick<PreconditionFailure, 'text' | 'hint' | 'at' | 'grants' | 'distrusts' | 'action'>;

const PARSERS: { readonly [Of in StartErrorKind]: StartErrorParser } = {
  permission({ text }, { definition }) {
    if (text.includes('Access to KMS')) return explainKmsDenial(text, definition);
    return text.includes('unable to assume the ')
      ? explainUnusableRole(text)
      : explainDenial(text, definition);
  },
  network: ({ text }, { service }) => ({
    ...explainUnreachable(text),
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
    const isLogs = /log (group|stream)/i.test(reason.text);
    const path = findPath(definition?.properties ?? {}, (value, key) =>
      isLogs ? key === 'awslogs-group' : secret !== undefined && String(value).includes(secret),
    );
    const name = path === undefined ? secret : getAtPath(definition?.properties, path);
    const at =
      definition === undefined || path === undefined
        ? null
        : { type: DEFINITION, id: definition.id, path };
    const key = parseMissingSecretKey(reason.text);
    if (key !== undefined) {
      const hint = "Add the key to the secret's value, or correct the key in ValueFrom.";
      return { text: `The task's secret has no JSON key ${secret}`, hint, at };
    }
    return isLogs
      ? {
          text: `${name === undefined ? "The task's log group" : `Log group ${name}`} does not exist`,
          hint: 'Add an AWS::Logs::LogGroup to the template and reference it in awslogs-group. Alternatively, create the log group now, and ECS will use it on the next attempt.',
          at,
        }
      : {
          text: `The task's secret ${secret === undefined ? '' : `${secret} `}does not exist`,
          hint: "Create it now in the service's region, and ECS will use it on the next attempt.",
          at,
        };
  },
};

function explainUnusableRole(text: string): ReturnType<StartErrorParser> {
  const name = extractName(ROLE.exec(text)?.[1] ?? '');
  const error = parseAccessError(text);
  const distrusts = error?.kind === 'distrust' ? error.service : 'ecs-tasks.amazonaws.com';
  return {
    text: `ECS cannot assume ${name === '' ? 'a role of the task' : `role ${name}`}`,
    hint: `Allow sts:AssumeRole for ${distrusts} in the role's AssumeRolePolicyDocument. ECS reports the same error unless the role exists.`,
    distrusts,
    at: { type: 'AWS::IAM::Role', id: name, path: ['AssumeRolePolicyDocument'] },
  };
}

function explainDenial(
  text: string,
  definition: ServiceResources['definition'],
): ReturnType<StartErrorParser> {
  const [, name = ''] = CALLER.exec(text) ?? [];
  const [, stated, cut, resource] = NOT_AUTHORIZED.exec(text) ?? [];
  const call = parseStartStep(text)?.call;
  // On EC2, an instance pulls images and writes logs with its own role if the task has none.
  const mayBeInstance = /^Cannot\w+Error: (?!ResourceInitializationError)/.test(text);
  const unnamed = `The task's execution role${mayBeInstance ? ' or instance role' : ''}`;
  const role = name === '' ? unnamed : `Role ${name}`;
  const at = { type: 'AWS::IAM::Role', id: name, path: ['Policies'] };
  const error = parseAccessError(text);
  if (error?.kind === 'denial' && !isExecutionRole(error.role, text, definition)) {
    const { title, hint } = adviseOnAccessError(error);
    const grants = resource ? [{ action: error.action, resource, managedPolicy: null }] : [];
    return { text: title, hint, at, grants };
  }
  if (call !== undefined && (stated === undefined || cut !== undefined)) {
    return {
      text: `${role} is not allowed to ${call.purpose}`,
      hint: `ECS does this before the task starts, and does not use the task role. The execution role needs ${call.action}${call.also ? `, and ${call.also}` : ''}. The full stop reason may name the resource.`,
      at,
    };
  }
  const action = `${stated}${cut ?? ''}`;
  const denial = `${role} is not allowed to call ${action}`;
  const other = OTHER_POLICY.exec(text);
  if (other !== null) {
    const [, denying = 'policy', lacking] = other;
    const change = lacking
      ? `Allow ${action} in the ${lacking}`
      : `Exempt the role from the Deny statement in the ${denying}`;
    return {
      text: denial,
      hint: `${change}. Another Allow on the role has no effect.`,
      at,
      action,
    };
  }
  const managedPolicy = findManagedPolicy(action);
  return {
    action,
    text: denial,
    hint: `The task needs this permission to start. Grant ${action} to the role${definition === undefined ? '' : ' in ExecutionRoleArn'}${managedPolicy === null ? '' : `, or attach ${extractName(EXECUTION_POLICY)}`}.`,
    at,
    grants: resource === undefined ? [] : [{ action, resource, managedPolicy }],
  };
}

/** Without the task definition, only a call of a task's start is taken to be the execution role's. */
function isExecutionRole(
  name: string,
  text: string,
  definition: ServiceResources['definition'],
): boolean {
  const declared = definition?.properties['ExecutionRoleArn'];
  if (typeof declared === 'string') return extractName(declared) === name;
  return parseStartStep(text) !== undefined && !text.includes(`/${name}/i-`);
}

function explainUnreachable(text: string): Pick<PreconditionFailure, 'text' | 'hint'> {
  const host = /lookup ([\w.-]+)(?: on \S+|:) no such host/.exec(text)?.[1];
  if (host !== undefined) {
    return {
      text: `The task cannot resolve ${host}`,
      hint: "Check the host name in the task definition, and the VPC's DNS settings and private hosted zones.",
    };
  }
  return {
    text: `The task cannot reach ${parseStartStep(text)?.destination ?? 'a service that it needs to start'}`,
    hint: "Route the subnet through a NAT gateway, add VPC endpoints, or assign a public IP to Fargate tasks in a public subnet. Also allow outbound TCP 443 in the tasks' security group.",
  };
}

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
