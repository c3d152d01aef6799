import type { FailureDetail } from '../../base/common/index.ts';

type AppRunnerExceptionCode =
  'InvalidRequestException' | 'InvalidStateException' | 'ResourceNotFoundException';

/** An App Runner API error (HTTP status 400). */
export class AppRunnerException extends Error {
  override readonly name = 'AppRunnerException';
  readonly code: AppRunnerExceptionCode;
  readonly detail: FailureDetail | undefined;

  constructor(code: AppRunnerExceptionCode, message: string, detail?: FailureDetail) {
    super(message);
    this.code = code;
    this.detail = detail;
  }
}

export function invalidRequest(message: string, detail?: FailureDetail): AppRunnerException {
  return new AppRunnerException('InvalidRequestException', message, detail);
}

export function resourceNotFound(arn: string): AppRunnerException {
  return new AppRunnerException('ResourceNotFoundException', `Resource ${arn} was not found.`);
}
