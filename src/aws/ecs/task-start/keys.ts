import type { KmsEncryption } from '../../iam/index.ts';
import { findKey, isAwsManagedKey, resolveKeyArn } from '../../kms/index.ts';
import {
  createMissingFailure,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';

/** Returns undefined for AWS managed keys, which need no extra permission. */
export function resolveEncryption(
  { account, env }: TaskStartContext,
  keyId: string | undefined,
  context: KmsEncryption['context'] = {},
): KmsEncryption | undefined {
  if (keyId === undefined || isAwsManagedKey(keyId)) return undefined;
  return { key: resolveKeyArn(account.other, env, keyId), context };
}

export function checkKeyEnabled(
  { account, caller }: TaskStartContext,
  keyId: string | undefined,
  step: StartStep,
  formatError: (keyArn: string) => string,
): readonly TaskStartFailure[] {
  const key = keyId === undefined ? undefined : findKey(account.other, keyId);
  if (key === undefined || key.isEnabled) return [];
  return [
    createMissingFailure(step, {
      reason: step.formatReason(formatError(key.arn)),
      title: `KMS key ${key.id} is disabled`,
      text: `The ${caller ? 'instance' : 'task'} needs key ${key.id} ${step.purpose}`,
      sharedCause: `Key ${key.id}`,
      ...(step.use !== undefined && { use: step.use }),
      hint: 'Set Enabled to true on the key, or encrypt with a different key.',
      at: { type: key.type, id: key.id, path: ['Enabled'] },
    }),
  ];
}
