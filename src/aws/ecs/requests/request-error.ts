import type {
  DetailedFailure,
  FailureDetail,
  JsonValue,
  Path,
} from '../../../base/common/index.ts';
import type { EcsExceptionCode } from '../exception.ts';

/** A validation error in the API's wording. Rules return these; operations throw them. */
export interface EcsRequestError {
  readonly message: string;
  readonly detail?: FailureDetail;
  /** Relative to the root of the request. */
  readonly path: Path;
  readonly hint?: string;
  /** Suggested fixes, most likely first. */
  readonly fixes?: readonly EcsRequestFix[];
  /** Overrides the operation's default exception. */
  readonly code?: EcsExceptionCode;
}

/** The values to set to correct a request. */
export type EcsRequestFix = readonly {
  readonly path: Path;
  readonly value: JsonValue;
  /** Set if the change is to another resource: the request's reference, or its logical ID. */
  readonly of?: JsonValue;
}[];

export function errorIf(
  condition: boolean,
  failure: string | DetailedFailure,
  path: Path,
  hint?: string,
  fixes?: readonly EcsRequestFix[],
): readonly EcsRequestError[] {
  if (!condition) return [];
  const cause = typeof failure === 'string' ? { message: failure } : failure;
  return [{ ...cause, path, ...(hint && { hint }), ...(fixes && { fixes }) }];
}
