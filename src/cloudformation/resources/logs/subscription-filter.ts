import { authorizeAssumeRole, getIamSnapshot } from '../../../aws/iam/index.ts';
import { toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure } from '../../../base/common/index.ts';
import type { Precondition, ProviderDecorator, ResourceDefinition } from '../definition.ts';
import { toFailedEvent, withCheck } from '../generic/handlers.ts';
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
const STREAM_ROLE_UNTRUSTED = defineFailure(
  'subscription-role-untrusted',
  'Could not deliver test message to specified Kinesis stream. Check if the given Kinesis stream is in ACTIVE state.',
  {
    path: ['RoleArn'],
    hint: "Add logs.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument, and allow it kinesis:PutRecord on the stream.",
  },
);

/** CloudWatch Logs assumes the role to send a test message. This is verified on AWS for Kinesis. */
const withTrustCheck: ProviderDecorator = (base, { account, ecs }) =>
  withCheck(base, ['create', 'update'], ({ desired }) => {
    const role = toKnownString(desired['RoleArn']);
    const isStream = /^arn:[^:]+:kinesis:/.test(toKnownString(desired['DestinationArn']) ?? '');
    if (!role || !isStream) return undefined;
    const iam = getIamSnapshot(account, ecs.env);
    const { allowed } = authorizeAssumeRole(iam, role, 'logs.amazonaws.com');
    return allowed ? undefined : toFailedEvent(STREAM_ROLE_UNTRUSTED.create());
  });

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
  provider: withTrustCheck,
  failures: [INVOKE_DENIED, STREAM_ROLE_UNTRUSTED],
};
