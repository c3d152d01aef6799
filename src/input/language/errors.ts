import { appendChoices, type SourceSpan, suggestName, UserError } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import type { CompileReport } from './compile-types.ts';
import { flattenPath, type LinkedPath } from './linked-path.ts';
import { maskNoEcho } from './parameters/no-echo.ts';

/** Creates a validation error for a template node. Use CloudFormation's message if it is known. */
export function toTemplateError(
  template: Template,
  message: string,
  at: LinkedPath,
  hint: string,
): UserError {
  return toErrorAtSpan(template.locate(flattenPath(at)), message, hint);
}

/** Creates a validation error at a location in any file, masking NoEcho tokens. */
export function toErrorAtSpan(
  span: SourceSpan | undefined,
  message: string,
  hint: string,
): UserError {
  const details = { hint: maskNoEcho(hint), ...(span && { span }) };
  return new UserError('ValidationError', maskNoEcho(message), details);
}

/** Creates an error for a CloudFormation feature that is not supported here. */
export function toUnsupportedError(
  template: Template,
  message: string,
  at: LinkedPath,
  hint: string,
): UserError {
  return new UserError('NotAvailable', message, { hint, span: template.locate(flattenPath(at)) });
}

/** Returns a spelling suggestion, or else the instruction and the declared names, closest first. */
export function suggestDeclared(
  name: string,
  declared: Iterable<string>,
  label: string,
  instruction: string,
): string {
  const names = [...declared];
  return didYouMean(name, names, appendChoices(instruction, `Declared ${label}`, name, names));
}

/** Returns a spelling suggestion, or `fallback` if no candidate is close. */
export function didYouMean(name: string, candidates: Iterable<string>, fallback: string): string {
  const suggestion = suggestName(name, [...candidates]);
  return suggestion === undefined ? fallback : `Did you mean "${suggestion}"?`;
}

/** Fails the stack after AWS accepts the request. The first such failure wins. */
export function reportPreflightFailure(
  { template, report }: { readonly template: Template; readonly report: CompileReport },
  message: string,
  at: LinkedPath,
  hint: string,
): void {
  if (report.preflightFailure !== undefined) return;
  report.preflightFailure = message;
  report.preflightHint = hint;
  report.preflightSpan = template.locate(flattenPath(at));
}
