import { toKnownString } from '../../aws/resources/index.ts';
import { defineFailure } from '../../base/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { ANY_ARN, defineArnFormat } from '../generic/references.ts';
import { canServiceInvoke } from '../lambda/function.ts';

const INVOKE_DENIED = defineFailure(
  'dependency-not-ready',
  'Could not execute the lambda function. Make sure you have given CloudWatch Logs permission to execute your function.',
  {
    variants: /^Could not execute the lambda function/,
    path: ['DestinationArn'],
    hint: 'Create an AWS::Lambda::Permission for logs.amazonaws.com, and add it to DependsOn.',
  },
);

/** Source: CloudWatch Logs user guide, "Log group-level subscription filters": Lambda. */
const checkInvokePermission: Precondition = (filter, store) => {
  const isDenied = !canServiceInvoke(store, toKnownString(filter['DestinationArn']) ?? '', 'logs');
  return isDenied ? { ...INVOKE_DENIED.create(), retry: true } : undefined;
};

export const logsSubscriptionFilter: ResourceDefinition = {
  type: 'AWS::Logs::SubscriptionFilter',
  references: {
    DestinationArn: defineArnFormat(
      (text) => `1 validation error detected: Unable to parse destinationArn ${text}`,
    ),
    RoleArn: ANY_ARN,
  },
  preconditions: [checkInvokePermission],
  failures: [INVOKE_DENIED],
};
