import { getMember, type JsonObject } from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { createValidationError } from './input.ts';

export const EXPRESS_ASSUMPTION =
  'The operation waits for its resources to stabilize (in express mode, AWS completes it without waiting)';

export function isExpressMode(input: JsonObject): boolean {
  return getMember(input['DeploymentConfig'], 'Mode') === 'EXPRESS';
}

/** Reads both members that disable the rollback. Express mode disables it by default. */
export function isRollbackDisabled(input: JsonObject): boolean {
  const own = input['DisableRollback'];
  const configured = getMember(input['DeploymentConfig'], 'DisableRollback');
  if (own !== undefined && configured !== undefined && own !== configured) {
    throw createValidationError(
      'Conflicting values for DisableRollback: the top-level DisableRollback and DeploymentConfig.DisableRollback must not be set to different values.',
    );
  }
  return (own ?? configured ?? isExpressMode(input)) === true;
}

/** Returns the members of a stack's description that say whether its operation rolls back. */
export function describeRollback(input: JsonObject, DisableRollback: boolean): JsonObject {
  const Mode = getMember(input['DeploymentConfig'], 'Mode');
  return {
    DisableRollback,
    DeploymentConfig: Mode === undefined ? null : { Mode, DisableRollback },
  };
}

export function toExpressReason({ status, statusReason }: Stack): string | null {
  if (statusReason !== null) {
    return statusReason.replace(
      /failed to create: (\[.*\])\. ?$/,
      'failed to create via Express Mode: $1. ',
    );
  }
  return status.endsWith('_COMPLETE')
    ? 'Stack operation completed using Express Mode. Resources may continue becoming available in the background.'
    : null;
}
