import type { JsonObject, LogicalId, StackId } from '../../base/common/index.ts';

/** The request without its `ResponseURL` (CloudFormation rule C22). */
export interface CustomResourceRequest {
  readonly RequestType: 'Create' | 'Update' | 'Delete';
  readonly RequestId: string;
  readonly StackId: StackId;
  readonly ResourceType: string;
  readonly LogicalResourceId: LogicalId;
  readonly PhysicalResourceId?: string; // Update and Delete only
  readonly ResourceProperties: JsonObject; // includes `ServiceToken`; scalars are strings
  readonly OldResourceProperties?: JsonObject; // Update only
}

/** The response without the fields that echo the request (CloudFormation rule C23). */
export interface CustomResourceResponse {
  readonly Status: 'SUCCESS' | 'FAILED';
  readonly Reason?: string;
  readonly PhysicalResourceId?: string;
  /** Attributes for Fn::GetAtt. If absent, every attribute resolves to a placeholder. */
  readonly Data?: JsonObject;
}

export type InvocationResult =
  | {
      readonly type: 'responds';
      readonly response: CustomResourceResponse;
      /** Time since the request was sent. Defaults to the typical duration. */
      readonly afterMs?: number;
      /** The instruction for a failure, if the handler is modeled. */
      readonly hint?: string;
    }
  | { readonly type: 'refused'; readonly message: string } // invalid response
  | { readonly type: 'running'; readonly modeled?: ModeledProgress }
  | { readonly type: 'never'; readonly because: string };

/** A modeled handler keeps its state in the stack operation, so that it survives a restart. */
interface ModeledProgress {
  readonly physicalId: string;
  readonly state: JsonObject;
  readonly pollSeconds: number;
}

/** Invokes custom resource providers, either simulated from a scenario or run locally. */
export interface FunctionRuntime {
  /** Returns immediately. Repeating a `RequestId` polls for the result without invoking again. */
  invoke(
    request: CustomResourceRequest,
    progress?: { readonly state: JsonObject; readonly waitedMs: number },
  ): InvocationResult;
}
