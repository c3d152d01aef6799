/** DescribeTargetHealth reason codes. */
export type TargetReason =
  'Target.FailedHealthChecks' | 'Target.ResponseCodeMismatch' | 'Target.Timeout';

/** Returns the description that ECS quotes in service events (ECS rules 5.50 to 5.52). */
export function describeTargetReason(reason: TargetReason, code: number | null): string {
  switch (reason) {
    case 'Target.FailedHealthChecks':
      return 'Health checks failed';
    case 'Target.ResponseCodeMismatch':
      return `Health checks failed with these codes: [${code}]`;
    case 'Target.Timeout':
      return 'Request timed out';
  }
}
