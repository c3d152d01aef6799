import type { Finding } from '../../base/findings/index.ts';

const CODES: readonly string[] = [
  'RESOURCE-FAILED',
  'SERVICE-REQUEST',
  'NAME-TAKEN',
  'STACK-FAILED',
  'ECS-REQUEST',
] satisfies Finding['code'][];

/** Whether an error is the refusal of a request, which can depend on the version that the stack had. */
export function isUpdateRefusal({
  code,
  severity,
}: Readonly<Record<'code' | 'severity', string>>): boolean {
  return severity === 'error' && CODES.includes(code);
}
