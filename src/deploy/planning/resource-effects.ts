// Describes how a resource can matter to other stacks. Its properties are symbolic text.

import { isActor } from '../../aws/actors/index.ts';
import {
  isObject,
  type JsonObject,
  type JsonValue,
  UNKNOWN_PART,
} from '../../base/common/index.ts';
import { getResourceDefinition } from '../../cloudformation/resources/index.ts';
import type { TypeFacts } from '../../cloudformation/schemas/index.ts';
import { listTokens, PLACEHOLDER } from './symbolic-text.ts';

export interface ResourceEffects {
  /** Set if its mentions can conflict with those of this type, as overlapping ranges do. */
  readonly rivalType?: string;
  /** The names and IDs of what it creates or changes. One that is unknown concerns every stack. */
  readonly subjects: readonly string[];
  /** What it competes for, each as a kind and the parts of a key. */
  readonly claims: readonly (readonly string[])[];
  /** The values that can refer to another resource. */
  readonly mentions: readonly string[];
}

/**
 * The keys of the references whose targets a type changes. It only uses its other references. A type
 * that is not listed can change whatever it refers to.
 */
const CHANGED_KEYS: readonly (readonly [type: RegExp, keys: readonly string[]])[] = [
  [
    /ECS::Service$/,
    [
      'TargetGroupArn',
      'AlternateTargetGroupArn',
      'LoadBalancerName',
      'RegistryArn',
      'ProductionListenerRule',
      'TestListenerRule',
    ],
  ],
  [/ElasticLoadBalancingV2::ListenerRule$/, ['TargetGroupArn']],
  [/ElasticLoadBalancingV2::Listener$/, ['TargetGroupArn', 'LoadBalancerArn']],
  [/EC2::SecurityGroup(In|E)gress$/, ['GroupId', 'GroupName']],
  [/EC2::Subnet$/, ['VpcId']],
  [/EFS::MountTarget$/, ['FileSystemId']],
  [/IAM::(Managed|Role)?Policy$/, ['Roles', 'RoleName', 'Users', 'Groups']],
  [/ApplicationAutoScaling::/, ['ResourceId', 'ScalingTargetId']],
  [/RDS::DBInstance$/, ['DBClusterIdentifier', 'SourceDBInstanceIdentifier']],
  [/ElasticLoadBalancingV2::(TargetGroup|LoadBalancer)$|Route53::RecordSet(Group)?$/, []],
  [/(ECS::TaskDefinition|AppRunner::Service|ServiceDiscovery::Service|Lambda::Function)$/, []],
  [/(EC2::SecurityGroup|IAM::Role|Logs::LogGroup|CloudWatch::(Alarm|Dashboard))$/, []],
  [/(SSM::Parameter|SecretsManager::Secret|ECR::Repository|SQS::Queue|DynamoDB::Table)$/, []],
  [/(RDS::DBCluster|SubnetGroup|EFS::(FileSystem|AccessPoint))$/, []],
];

const ACCOUNT_WIDE =
  /::(ServiceLinkedRole|Account\w*|RotationSchedule)$|::(CloudFormation::\w*(Macro|Version|Activation)|Logs::ResourcePolicy)$/;
const REFERENCE_KEY =
  /(Id|Arn|ARN|Name|Identifier|Role|Bucket|Queue|Topic|Cluster|User|Group|Provider|Service|Namespace)s?$/;
const LABEL_KEY = /^(Tags|\w*Description|ContainerName|Analytics|awslogs-stream-prefix)$/;

type Leaf = readonly [key: string, text: string];

/** @param isOwn - Whether a value is the ID of a resource in the same template */
export function describeEffects(
  facts: TypeFacts,
  properties: JsonObject,
  isOwn: (text: string) => boolean,
): ResourceEffects {
  const { typeName: type } = facts;
  const leaves = listLeaves(properties, '', []);
  const names = listNames(facts, properties, leaves);
  const keys = CHANGED_KEYS.find(([pattern]) => pattern.test(type))?.[1];
  // Such a rule admits only the members of its source, which depend on this stack.
  const isPrivate = isOwn(String(properties['SourceSecurityGroupId']));
  const changed = leaves.filter(
    ([key, text]) =>
      keys?.includes(key) ?? (REFERENCE_KEY.test(key) || listTokens(text).length > 0),
  );
  const usesDefault =
    type.startsWith('AWS::ECS::') && /Service|Daemon$/.test(type) && !properties['Cluster'];
  const isCompared = typeof getResourceDefinition(type).unique === 'function';
  const rivalType = isCompared ? type : /^.*V2::Listener(?=(Rule)?$)/.exec(type)?.[0];
  return {
    ...(rivalType && { rivalType }),
    subjects: [
      ...names,
      ...(isPrivate ? [] : changed.flatMap(listTargets)),
      ...(ACCOUNT_WIDE.test(type) || isActor({ type, properties }) ? [UNKNOWN_PART] : []),
    ],
    claims: [
      ...[...names.map((name) => [name]), ...listUniqueKeys(facts, properties)].map((key) => [
        type,
        ...key.map((part) => (part === PLACEHOLDER ? UNKNOWN_PART : String(part).toLowerCase())),
      ]),
      ...(usesInstances(type, leaves) ? [['instances']] : []),
      // These services share load balancers that no template declares.
      ...(type === 'AWS::ECS::ExpressGatewayService' ? [['gateways']] : []),
    ],
    mentions: [...leaves.map(([, text]) => text), ...(usesDefault ? ['default'] : [])],
  };
}

function listLeaves(value: JsonValue, key: string, found: Leaf[]): readonly Leaf[] {
  if (Array.isArray(value)) for (const item of value) listLeaves(item, key, found);
  else if (isObject(value)) {
    for (const [name, item] of Object.entries(value))
      if (!LABEL_KEY.test(name)) listLeaves(item, name, found);
  } else if (value !== null && value !== '') found.push([key, String(value)]);
  return found;
}

function select(leaves: readonly Leaf[], ...keys: readonly string[]): readonly string[] {
  return leaves.filter(([key]) => keys.includes(key)).map(([, text]) => text);
}

/** Includes the names of what AWS creates for the resource. */
function listNames(
  { typeName: type, primaryIdentifier }: TypeFacts,
  properties: JsonObject,
  leaves: readonly Leaf[],
): readonly string[] {
  if (type === 'AWS::IAM::Policy') return []; // Its name is unique only within a role.
  if (type === 'AWS::Route53::RecordSetGroup') return select(leaves, 'Name');
  const identifier = primaryIdentifier.length === 1 ? primaryIdentifier : [];
  const keys = new Set([
    'Name',
    'Family',
    'GroupName',
    `${type.split('::').at(-1)}Name`,
    ...identifier,
  ]);
  const [ports, aliases] = [select(leaves, 'PortName'), select(leaves, 'DiscoveryName')];
  const createsGroup = select(leaves, 'awslogs-create-group', 'auto_create_group').length > 0;
  return [
    ...[...keys].flatMap((key) => select(listLeaves(properties[key] ?? null, key, []), key)),
    ...select(leaves, 'DnsName'),
    ...aliases,
    ...(ports.length > aliases.length ? ports : []),
    ...(createsGroup ? select(leaves, 'awslogs-group', 'log_group_name') : []),
  ];
}

function listUniqueKeys({ typeName, primaryIdentifier }: TypeFacts, properties: JsonObject) {
  const { unique } = getResourceDefinition(typeName);
  const identifier = primaryIdentifier.map((key) => properties[key]);
  // A function compares resources with the same parent, which is among the subjects.
  const keys =
    typeof unique === 'object' ? (unique.items?.(properties) ?? [properties]).map(unique.key) : [];
  return [...keys, identifier.every(Boolean) ? identifier : []].filter((key) => key.at(-1));
}

/** Reduces a list of ARNs or paths to the names or IDs at their ends. */
function listTargets([key, text]: Leaf): readonly string[] {
  if (text.includes(UNKNOWN_PART) && key !== 'ResourceId') {
    const tokens = listTokens(text);
    return tokens.length > 0 ? tokens : [text];
  }
  return text.split(',').flatMap((item) => {
    const end = item.split(/[/:]/).findLast((part) => /[^*\d]/.test(part)) ?? item;
    const tokens = listTokens(key === 'ResourceId' ? end : item);
    return tokens.length > 0 ? tokens : end;
  });
}

/** Tasks on instances compete for CPU, memory, host ports and network interfaces. */
function usesInstances(type: string, leaves: readonly Leaf[]): boolean {
  if (!/^AWS::ECS::(Service|TaskSet|Daemon)$/.test(type)) return false;
  const capacity = select(leaves, 'LaunchType', 'CapacityProvider');
  return capacity.length === 0 || !capacity.every((one) => /^FARGATE(_SPOT)?$/.test(one));
}
