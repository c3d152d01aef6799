import {
  getPartition,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import { didYouMean } from '../../errors.ts';
import { getSamData, lookUp } from './data.ts';
import { addResource, append, reject, type SamNode } from './expansion.ts';
import {
  compact,
  isIntrinsic,
  isOmitted,
  type Members,
  mapBranches,
  type Optional,
  parseIf,
  pick,
  replaceDeep,
} from './values.ts';

const ACTIONS: Readonly<Record<string, JsonValue>> = {
  SQS: 'sqs:SendMessage',
  SNS: 'sns:Publish',
  EventBridge: 'events:PutEvents',
  Lambda: 'lambda:InvokeFunction',
  StartExecution: 'states:StartExecution',
};

export function allow(Action: Optional, Resource: Optional, others: Members = {}): JsonObject {
  return compact({ Effect: 'Allow', Action, Resource, ...others });
}

export function toPolicyDocument(Statement: JsonValue[]): JsonObject {
  return { Version: '2012-10-17', Statement };
}

export function toInlinePolicy(PolicyName: string, ...statements: JsonValue[]): JsonObject {
  return { PolicyName, PolicyDocument: toPolicyDocument(statements) };
}

/** Allows delivery to a destination of the given type. */
export function toDeliveryPolicy(prefix: string, type: string, arn: Optional): JsonObject {
  if (!type.startsWith('S3'))
    return toInlinePolicy(`${prefix}${type}Policy`, allow(ACTIONS[type], arn));
  const objects = { 'Fn::Join': ['/', [arn ?? '', '*']] };
  return toInlinePolicy(
    `${prefix}S3Policy`,
    allow('s3:PutObject', objects),
    allow('s3:ListBucket', arn),
  );
}

export function toManagedPolicyArn({ expansion }: SamNode, name: JsonValue): JsonValue {
  if (typeof name !== 'string' || !/^[\w+=,.@-]+$/.test(name)) return name;
  const path = lookUp(getSamData().managedPolicyPaths, name) ?? '';
  return `arn:${getPartition(expansion.context.inputs.region)}:iam::aws:policy/${path}${name}`;
}

export function addRole(
  node: SamNode,
  id: string,
  service: string,
  members: Members,
  attributes?: Members,
): JsonObject {
  const Principal = { Service: [`${service}.amazonaws.com`] };
  const trust = toPolicyDocument([allow(['sts:AssumeRole'], undefined, { Principal })]);
  const properties = { AssumeRolePolicyDocument: trust, ...compact(members) };
  return addResource(node, id, 'AWS::IAM::Role', properties, attributes);
}

/** Returns the properties of a function's or state machine's role, with its `Policies` added. */
export function buildExecutionRole(
  node: SamNode,
  managed: readonly string[],
  inline: readonly JsonValue[],
): JsonObject {
  const role = pick(node.properties, 'AssumeRolePolicyDocument Path=RolePath PermissionsBoundary');
  append(role, 'ManagedPolicyArns', ...managed.map((name) => toManagedPolicyArn(node, name)));
  append(role, 'Policies', ...inline);
  wrapInArray(node.properties['Policies']).forEach((entry, index) => {
    const list = isManagedPolicy(entry) ? 'ManagedPolicyArns' : 'Policies';
    const converted = mapBranches(entry, (policy) =>
      list === 'Policies'
        ? {
            PolicyName: `${node.id}RolePolicy${index}`,
            PolicyDocument: toDocument(node, policy, index),
          }
        : toManagedPolicyArn(node, policy),
    );
    append(role, list, converted);
  });
  return role;
}

function isManagedPolicy(entry: JsonValue): boolean {
  const call = parseIf(entry);
  if (call === undefined) return typeof entry === 'string' || isIntrinsic(entry);
  return isManagedPolicy(isOmitted(call[1]) ? call[2] : call[1]);
}

/** Expands a policy template, such as `SQSPollerPolicy`. */
function toDocument(node: SamNode, policy: JsonValue, index: number): JsonValue {
  if (isObject(policy) && 'Statement' in policy) return policy;
  const { policyTemplates } = getSamData();
  const [[name, values] = ['', null], ...others] = Object.entries(toObject(policy));
  const template = lookUp(policyTemplates, name);
  if (template === undefined || others.length > 0) {
    const fallback = 'Specify a managed policy, a policy template or a document with Statement.';
    const message = `Policy at index ${index} in the 'Policies' property is not valid`;
    reject(node, 'Policies', message, didYouMean(name, Object.keys(policyTemplates), fallback));
  }
  const missing = template.parameters.filter((key) => !(key in toObject(values)));
  if (missing.length > 0) {
    const message = `Following required parameters of template '${name}' don't have values: ['${missing.join("', '")}']`;
    reject(node, 'Policies', message, `Add ${missing.join(' and ')} under ${name}.`);
  }
  return replaceDeep(template.document, (value) =>
    lookUp(toObject(values), toObject(value)['Ref']),
  );
}
