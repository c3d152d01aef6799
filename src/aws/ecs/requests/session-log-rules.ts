import type { JsonObject } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, getMember, isSpecified } from './request-values.ts';

/** Validates a cluster's ECS Exec log configuration (ECS rule 1.112). */
export function validateExecLogging({ configuration }: JsonObject): readonly EcsRequestError[] {
  const exec = getMember(configuration, 'executeCommandConfiguration');
  const logging = asResolvedString(getMember(exec, 'logging'));
  const target = getMember(exec, 'logConfiguration');
  const names = ['cloudWatchLogGroupName', 's3BucketName'];
  const hasDestination = names.some((name) => isSpecified(getMember(target, name)));
  const path = ['configuration', 'executeCommandConfiguration'];
  return [
    ...errorIf(
      logging === 'OVERRIDE' && !hasDestination,
      'A CloudWatch log group name or S3 bucket name must be specified when overriding the default log configuration.',
      [...path, 'logConfiguration'],
    ),
    ...errorIf(
      logging !== undefined && logging !== 'OVERRIDE' && isSpecified(target),
      "You must set logging to 'OVERRIDE' when you supply a log configuration.",
      [...path, 'logging'],
    ),
  ];
}
