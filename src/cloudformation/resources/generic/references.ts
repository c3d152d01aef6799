import type { ReferenceFormat } from '../definition.ts';

export const defineIdFormat = (
  prefix: string,
  message: ReferenceFormat['message'],
): ReferenceFormat => ({
  prefix,
  message,
  hint: `Use an ID that starts with ${prefix}.`,
});

// Messages are verified for EC2 ("Error codes"), ELB, SNS, Lambda and EventBridge only.
export const VPC_ID = defineIdFormat('vpc-', (text) => `The vpc ID '${text}' does not exist`);
export const SUBNET_ID = defineIdFormat(
  'subnet-',
  (text) => `The subnet ID '${text}' does not exist`,
);
export const SECURITY_GROUP_ID = defineIdFormat(
  'sg-',
  (text) => `Invalid id: "${text}" (expecting "sg-...")`,
);

export const defineArnFormat = (message: ReferenceFormat['message']): ReferenceFormat => ({
  prefix: 'arn:',
  message,
  hint: 'This property takes an ARN. Use !GetAtt <resource>.Arn, or !Ref for topics and load balancing resources.',
});

export const ANY_ARN = defineArnFormat((text) => `'${text}' is not a valid ARN`);
export const LISTENER_ARN = defineArnFormat((text) => `'${text}' is not a valid listener ARN`);
export const TARGET_GROUP_ARN = defineArnFormat(
  (text) => `'${text}' is not a valid target group ARN`,
);
