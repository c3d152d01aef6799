import type { Hint, UserError } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { toTemplateError } from '../errors.ts';
import type { LinkedPath } from '../linked-path.ts';

/** Uses AWS's message format for failed transforms (CloudFormation rules F38, F42). */
export function createTransformError(
  name: string,
  { template, at }: { readonly template: Template; readonly at: LinkedPath },
  message: string,
  hint: Hint,
): UserError {
  return toTemplateError(template, `Transform ${name} failed with: ${message}`, at, hint);
}
