import type { Path } from '../../../base/common/index.ts';
import { type ApiCall, listS3ReadCalls } from '../../iam/index.ts';
import { findBucketKmsKey, hasBucket } from '../../s3/index.ts';
import { asResolvedString, getMember, list } from '../requests/request-values.ts';
import {
  assumeActorEffect,
  createMissingFailure,
  listTaskContainers,
  locateInDefinition,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkKeyEnabled, resolveEncryption } from './keys.ts';
import { checkTaskEgress } from './network.ts';
import { checkExecutionRole } from './permissions.ts';

const ON_FARGATE =
  'failed to download env files: file download command: non empty error stream: failed to write to a temporary file:';

/** Checks the environment files and FireLens configurations in S3 (ECS rule 6.137). */
export function checkS3Files(task: TaskStartContext): readonly TaskStartFailure[] {
  return listTaskContainers(task).flatMap(({ container, name, path }) => {
    const environment = list(container['environmentFiles']).map(({ value }, index) => ({
      file: asResolvedString(value),
      container: name,
      label: 'the environment file',
      at: [...path, 'EnvironmentFiles', index, 'Value'],
      errorPrefix: task.onFargate ? ON_FARGATE : 'unable to download env file, error:',
    }));
    const options = getMember(container['firelensConfiguration'], 'options');
    const isInS3 = getMember(options, 'config-file-type') === 's3';
    const router = {
      file: isInS3 ? asResolvedString(getMember(options, 'config-file-value')) : undefined,
      container: name,
      label: 'the log router configuration',
      at: [...path, 'FirelensConfiguration', 'Options', 'config-file-value'],
      errorPrefix: 'unable to download firelens s3 config file:',
    };
    return [...environment, router].flatMap(({ file, ...request }) =>
      file === undefined ? [] : checkFile(task, { ...request, file }),
    );
  });
}

interface S3File {
  readonly file: string; // arn:aws:s3:::bucket/path/web.env
  readonly container: string;
  readonly label: string;
  readonly at: Path;
  readonly errorPrefix: string;
}

/** Returns the first failure. Bucket contents are unknown, so the object is assumed to exist. */
function checkFile(task: TaskStartContext, request: S3File): readonly TaskStartFailure[] {
  const { account, env, assume } = task;
  const { file, container, label, at, errorPrefix } = request;
  const bucket = /:::([^/]+)/.exec(file)?.[1] ?? file;
  const key = findBucketKmsKey(account.other, bucket);
  const step: StartStep = {
    container,
    before: 'create',
    purpose: `to read ${label} ${file}`,
    formatReason: (error) => `ResourceInitializationError: ${errorPrefix} ${error}`,
    deniedCode: 'AccessDenied',
  };
  const calls = listS3ReadCalls(env, file, resolveEncryption(task, key));
  const reads = calls.filter(({ action }) => action === 's3:GetObject');
  const failures = [
    ...checkTaskEgress(task, 's3', step, reads),
    ...checkReadPermissions(task, calls, step),
    ...checkKeyEnabled(task, key, step, (arn) => `KMS.DisabledException: ${arn} is disabled.`),
  ];
  if (failures.length > 0) return failures.slice(0, 1);
  const claim = `S3 object ${file} exists`;
  if (assumeActorEffect(task, { kind: 'bucket', names: [bucket] }, claim)) return [];
  if (hasBucket(account.s3, account.other, bucket)) {
    assume(claim);
    return [];
  }
  return [
    createMissingFailure(step, {
      reason: step.formatReason('NoSuchBucket: The specified bucket does not exist'),
      text: `Bucket ${bucket} does not exist (needed for ${label} of container ${container})`,
      sharedCause: `Bucket ${bucket}`,
      use: `${label} of container ${container}`,
      hint: 'Create the bucket and upload the file before you deploy.',
      at: locateInDefinition(task, at),
    }),
  ];
}

/**
 * AWS documents that GetBucketLocation is required, but the agent does not call it, and no task is
 * known to fail for it alone. It is reported only with other denials.
 *
 * @see https://github.com/aws/amazon-ecs-agent/blob/master/agent/s3/factory/factory.go
 */
function checkReadPermissions(
  task: TaskStartContext,
  calls: readonly ApiCall[],
  step: StartStep,
): readonly TaskStartFailure[] {
  const [locate, ...reads] = calls;
  const isDenied = checkExecutionRole(task, reads, step).length > 0;
  return isDenied && locate ? checkExecutionRole(task, [...reads, locate], step) : [];
}
