import { EcsException, NOT_IDEMPOTENT } from '../../../aws/ecs/index.ts';
import type { FailureDetail } from '../../../base/common/index.ts';
import type { HandlerErrorCode, ProgressEvent } from '../../schemas/index.ts';
import { toEcsTemplatePath } from './property-names.ts';

const HANDLER_ERROR_CODES: { readonly [code: string]: HandlerErrorCode } = {
  ClientException: 'InvalidRequest',
  InvalidParameterException: 'InvalidRequest',
  PlatformUnknownException: 'InvalidRequest',
  PlatformTaskDefinitionIncompatibilityException: 'InvalidRequest',
  ClusterNotFoundException: 'NotFound',
  ServiceNotFoundException: 'NotFound',
  ServiceNotActiveException: 'NotFound',
  TaskSetNotFoundException: 'NotFound',
  ClusterContainsServicesException: 'ResourceConflict',
  ClusterContainsTasksException: 'ResourceConflict',
  ClusterContainsContainerInstancesException: 'ResourceConflict',
};

/**
 * Converts an `EcsException` to a FAILED event in CloudFormation's wording, such as `Invalid
 * request provided: Create TaskDefinition: …` (ECS rules 8.24, 8.25).
 * @param operation - null for a handler that reports ECS's message without a prefix
 * @param nameConflict - returned if the service name is in use (CloudFormation rule L33)
 */
export function catchEcsException(
  operation: string | null,
  call: () => ProgressEvent,
  nameConflict?: ProgressEvent,
): ProgressEvent {
  try {
    return call();
  } catch (error) {
    if (!(error instanceof EcsException)) throw error;
    if (nameConflict !== undefined && error.message === NOT_IDEMPOTENT) return nameConflict;
    const errorCode = HANDLER_ERROR_CODES[error.code] ?? 'GeneralServiceException';
    const message =
      errorCode === 'InvalidRequest' && operation !== null
        ? `Invalid request provided: ${operation}: ${error.message}`
        : error.message;
    const detail = error.detail && toTemplateDetail(error.detail);
    return { status: 'FAILED', errorCode, message, ...(detail && { detail }) };
  }
}

function toTemplateDetail(detail: FailureDetail): FailureDetail {
  return detail.path === undefined ? detail : { ...detail, path: toEcsTemplatePath(detail.path) };
}
