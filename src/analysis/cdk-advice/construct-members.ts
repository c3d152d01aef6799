/** How an app reaches the constructs that the CDK creates for it. */
import { type ConstructTree, getId, getParent } from './construct-tree.ts';

/** A public member that returns a construct. */
export interface ConstructMember {
  readonly owner: string;
  /** TypeScript, such as `secret!`. */
  readonly member: string;
}

/** The members of an `aws-ecs-patterns` construct, by the path from the pattern. */
const PATTERN_MEMBERS: readonly (readonly [path: RegExp, member: string])[] = [
  [/^(QueueProcessing(Fargate)?)?Service$/, 'service'],
  [/^(QueueProcessing)?TaskDef$/, 'taskDefinition'],
  [/^LB$/, 'loadBalancer'],
  [/^LB\/PublicListener$/, 'listener'],
  [/^LB\/PublicListener\/ECSGroup$/, 'targetGroup'],
  [/^EcsProcessingQueue$/, 'sqsQueue'],
];

/** The members of other constructs, by the construct's class and the child's ID. */
const CHILD_MEMBERS: readonly (readonly [child: RegExp, member: string])[] = [
  [/TaskDefinition\/ExecutionRole$/, 'obtainExecutionRole()'],
  [/TaskDefinition\/TaskRole$/, 'taskRole'],
  [/^AutoScalingGroup\/InstanceRole$/, 'role'],
  [/^Service\/InstanceRole$/, 'grantPrincipal'], // App Runner
  [/^(Database(Instance|Cluster)|ServerlessCluster)\w*\/Secret$/, 'secret!'],
  [/^Cluster\/Vpc$/, 'vpc'],
];

/** The classes that create a security group, and expose it as `connections`. */
export const CONNECTABLE_CLASSES: readonly string[] = [
  'aws_autoscaling.AutoScalingGroup',
  'aws_ec2.Instance',
  'aws_ec2.InterfaceVpcEndpoint',
  'aws_ecs.Ec2Service',
  'aws_ecs.FargateService',
  'aws_efs.FileSystem',
  'aws_elasticloadbalancing.LoadBalancer',
  'aws_elasticloadbalancingv2.ApplicationLoadBalancer',
  'aws_elasticloadbalancingv2.NetworkLoadBalancer',
  'aws_lambda.Function',
  'aws_opensearchservice.Domain',
  'aws_rds.DatabaseCluster',
  'aws_rds.DatabaseClusterFromSnapshot',
  'aws_rds.DatabaseInstance',
  'aws_rds.DatabaseInstanceFromSnapshot',
  'aws_rds.DatabaseInstanceReadReplica',
  'aws_rds.DatabaseProxy',
  'aws_rds.ServerlessCluster',
];

/** A pattern without a cluster creates this one in its stack. The ID of a given VPC follows. */
const DEFAULT_CLUSTER = /^EcsDefaultClusterMnL3mNNYN/;

/** The CDK adds these to a stack once, for custom resources. */
const SINGLETON = /(^|\/)(Custom::|[^/]*[\da-f]{32})/i;

export function isSingleton(path: string): boolean {
  return SINGLETON.test(path);
}

/** @param preferred - The constructs that the code already uses */
export function findMember(
  tree: ConstructTree,
  path: string,
  preferred: readonly string[],
): ConstructMember | undefined {
  const [parent, id] = [getParent(path), getId(path)];
  if (DEFAULT_CLUSTER.test(id)) {
    const patterns = tree.resources
      .filter(({ owner }) => owner === path)
      .flatMap((cluster) => tree.listUsers('ECS::Service', cluster))
      .flatMap((service) => tree.findPattern(service.owner) ?? []);
    const owner = patterns.find((pattern) => preferred.includes(pattern)) ?? patterns[0];
    return owner === undefined ? undefined : { owner, member: 'cluster' };
  }
  const pattern = tree.findPattern(parent);
  const exposed = PATTERN_MEMBERS.find(([start]) =>
    start.test(path.slice(`${pattern}/`.length)),
  )?.[1];
  if (pattern !== undefined && exposed !== undefined) return { owner: pattern, member: exposed };
  const member = CHILD_MEMBERS.find(([child]) => child.test(`${tree.getClass(parent)}/${id}`))?.[1];
  return member === undefined ? undefined : { owner: parent, member };
}

/** Whether the app creates a construct with `new`, or with a method such as `addListener`. */
export function isCreatedByApp(tree: ConstructTree, path: string): boolean {
  const [parent, id] = [getParent(path), getId(path)];
  if (DEFAULT_CLUSTER.test(id) || isSingleton(path)) return false;
  if (tree.getClass(parent) === '') return true;
  const isReturned = /Listener|TargetGroup|AutoScalingGroup|Container|Router|Endpoint|AccessPoint/;
  if (!isReturned.test(tree.getClass(path))) return false;
  // A pattern creates its own listeners and target groups, and the first container.
  const isGenerated =
    /^(Public(Redirect)?Listener|ECS(Target)?Group)/.test(id) ||
    tree.listChildren(parent, /^ContainerDefinition$/)[0] === path;
  return !isGenerated || tree.findPattern(path) === undefined;
}

/** By service, the member that returns the ARN of a construct, and that of its `Cfn` construct. */
export const ARN_MEMBERS: { readonly [service: string]: readonly [string, string] } = {
  'cognito-idp': ['userPoolArn', 'attrArn'],
  dynamodb: ['tableArn', 'attrArn'],
  elasticfilesystem: ['fileSystemArn', 'attrArn'],
  kms: ['keyArn', 'attrArn'],
  s3: ['bucketArn', 'attrArn'],
  secretsmanager: ['secretArn', 'ref'],
  sns: ['topicArn', 'ref'],
  sqs: ['queueArn', 'attrArn'],
  ssm: ['parameterArn', 'attrArn'],
};
