// Says which resources add to another one.

import { getAtPath, type JsonObject, type JsonValue } from '../../../base/common/index.ts';

/** The properties that name what a type attaches to. A type without any completes another of the list. */
const PARENTS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    'AutoScaling::AutoScalingGroup': [],
    'AutoScaling::LaunchConfiguration': ['UserData'],
    'EC2::EgressOnlyInternetGateway': ['VpcId'],
    'EC2::Instance': ['UserData'],
    'EC2::LaunchTemplate': ['LaunchTemplateData.UserData'],
    'EC2::NetworkAclEntry': ['NetworkAclId'],
    'EC2::Route': ['RouteTableId'],
    'EC2::SecurityGroupEgress': ['GroupId'],
    'EC2::SecurityGroupIngress': ['GroupId'],
    'EC2::SubnetCidrBlock': ['SubnetId'],
    'EC2::SubnetNetworkAclAssociation': ['SubnetId'],
    'EC2::SubnetRouteTableAssociation': ['SubnetId'],
    'EC2::VPCCidrBlock': ['VpcId'],
    'EC2::VPCEndpoint': ['VpcId', 'RouteTableIds', 'SubnetIds'],
    'EC2::VPCGatewayAttachment': ['VpcId'],
    'ECS::ClusterCapacityProviderAssociations': ['Cluster'],
    'EFS::MountTarget': ['FileSystemId'],
    'ElasticLoadBalancingV2::Listener': ['LoadBalancerArn', 'DefaultActions'],
    'ElasticLoadBalancingV2::ListenerRule': ['ListenerArn', 'Actions'],
    'IAM::ManagedPolicy': ['Roles'],
    'IAM::Policy': ['Roles'],
    'IAM::RolePolicy': ['RoleName'],
    'RDS::DBInstance': ['DBClusterIdentifier'],
    'S3::BucketPolicy': ['Bucket'],
    'SNS::TopicPolicy': ['Topics'],
    'SQS::QueuePolicy': ['Queues'],
    'SecretsManager::ResourcePolicy': ['SecretId'],
    'SecretsManager::SecretTargetAttachment': ['SecretId'],
  }).map(([type, paths]) => [`AWS::${type}`, paths]),
);

export function isAttachingType(type: string): boolean {
  return PARENTS.has(type);
}

/** Lists the values that name what a resource attaches to. User data counts if it joins a cluster. */
export function listParents(type: string, properties: JsonObject): readonly JsonValue[] {
  return (PARENTS.get(type) ?? []).flatMap((path) => {
    const value = getAtPath(properties, path.split('.')) ?? [];
    return path.endsWith('UserData') && !JSON.stringify(value).includes('ECS_CLUSTER') ? [] : value;
  });
}
