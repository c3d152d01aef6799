import type { ResourceModel } from './model.ts';

/** IAM resource types and their custom name property, if any. */
const IAM_TYPES: Readonly<Record<string, string | undefined>> = {
  'AWS::IAM::AccessKey': undefined,
  'AWS::IAM::Group': 'GroupName',
  'AWS::IAM::GroupPolicy': undefined,
  'AWS::IAM::InstanceProfile': 'InstanceProfileName',
  'AWS::IAM::ManagedPolicy': 'ManagedPolicyName',
  'AWS::IAM::Policy': undefined,
  'AWS::IAM::Role': 'RoleName',
  'AWS::IAM::RolePolicy': undefined,
  'AWS::IAM::User': 'UserName',
  'AWS::IAM::UserPolicy': undefined,
  'AWS::IAM::UserToGroupAddition': undefined,
};

/**
 * IAM resources and transforms require capabilities, including AWS-hosted transforms such as
 * `AWS::LanguageExtensions` and `AWS::Include` (CloudFormation rule T44).
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_CreateStack.html
 */
export function getRequiredCapabilities(
  resources: readonly Pick<ResourceModel, 'type' | 'properties'>[],
  hasTransform: boolean,
): readonly string[] {
  const iam = resources.filter(({ type }) => Object.hasOwn(IAM_TYPES, type));
  const isNamed = iam.some(({ type, properties }) => {
    const property = IAM_TYPES[type];
    return property !== undefined && Object.hasOwn(properties, property);
  });
  const capabilities: string[] = [];
  if (isNamed) capabilities.push('CAPABILITY_NAMED_IAM');
  else if (iam.length > 0) capabilities.push('CAPABILITY_IAM');
  if (hasTransform) capabilities.push('CAPABILITY_AUTO_EXPAND');
  return capabilities;
}

/** Returns CloudFormation's message if a required capability was not acknowledged. */
export function describeMissingCapabilities(
  required: readonly string[],
  acknowledged: readonly string[],
): string | undefined {
  const granted = new Set(acknowledged);
  if (granted.has('CAPABILITY_NAMED_IAM')) granted.add('CAPABILITY_IAM');
  const missing = [...new Set(required)].filter((capability) => !granted.has(capability));
  return missing.length === 0 ? undefined : `Requires capabilities : [${missing.join(', ')}]`;
}
