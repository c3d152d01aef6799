export const STACK_TYPE = 'AWS::CloudFormation::Stack';
