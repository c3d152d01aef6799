import type { CompileReport } from '../compile-types.ts';

/** Whether AWS publishes the SSM parameter in every account, such as the ID of an AMI. */
export function isPublicParameter(name: string): boolean {
  return name.startsWith('/aws/service/');
}

/** Reports an assumption about an SSM parameter that no stack creates. */
export function assumeSsmParameter(report: CompileReport, name: string, text: string): void {
  report.assumptions.push(text);
  if (!isPublicParameter(name)) report.storedValueAssumptions.push(text);
}
