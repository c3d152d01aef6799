import { addMainResource, markUnchecked, type SamNode } from './expansion.ts';
import { addRole, toManagedPolicyArn } from './roles.ts';
import { getAtt, pick, toTagList } from './values.ts';

export function expandCapacityProvider(node: SamNode): void {
  const { id, properties } = node;
  const role = `${id}OperatorRole`;
  if (!properties['OperatorRole']) {
    const ManagedPolicyArns = [toManagedPolicyArn(node, 'AWSLambdaManagedEC2ResourceOperator')];
    addRole(node, role, 'lambda', { ManagedPolicyArns });
  }
  markUnchecked(node, 'instance and scaling settings of Lambda capacity providers');
  addMainResource(node, 'AWS::Lambda::CapacityProvider', {
    ...pick(properties, 'CapacityProviderName VpcConfig KmsKeyArn'),
    PermissionsConfig: {
      CapacityProviderOperatorRoleArn: properties['OperatorRole'] ?? getAtt(role),
    },
    Tags: toTagList(properties['Tags'], { 'lambda:createdBy': 'SAM' }),
  });
}
