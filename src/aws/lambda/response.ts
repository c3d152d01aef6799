import { isObject, parseObject } from '../../base/common/index.ts';
import type { CustomResourceResponse, InvocationResult } from './function-runtime.ts';

/** Maximum response size in bytes (CloudFormation rule C23). */
const BODY_MAX = 4_096;

/** Parses the body that a function sent to its ResponseURL, `afterMs` after the request. */
export function parseCustomResourceResponse(body: string, afterMs: number): InvocationResult {
  if (Buffer.byteLength(body) > BODY_MAX) return rejectResponse('Response object is too long.');
  const document = parseObject(body);
  if (document === undefined) return rejectResponse('Response is not valid JSON');
  const { Status, Reason, PhysicalResourceId: id, Data } = document;
  const response: CustomResourceResponse = {
    Status: Status === 'SUCCESS' ? 'SUCCESS' : 'FAILED',
    ...(typeof Reason === 'string' && { Reason }),
    ...(typeof id === 'string' && { PhysicalResourceId: id }),
    Data: isObject(Data) ? Data : {}, // Missing attributes are errors (CloudFormation rule C27).
  };
  const hasValidId = typeof id === 'string' && id !== '' && Buffer.byteLength(id) <= 1_024;
  if (response.Status === 'SUCCESS' && !hasValidId)
    return rejectResponse('Invalid PhysicalResourceId');
  return { type: 'responds', response, afterMs };
}

function rejectResponse(message: string): InvocationResult {
  return { type: 'refused', message };
}
