import {
  appendChoices,
  askAboutName,
  type Hint,
  type Path,
  type SourceSpan,
  suggestName,
  toHelp,
  UserError,
} from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import type { CompileReport } from './compile-types.ts';
import { flattenPath, type LinkedPath } from './linked-path.ts';
import { maskNoEcho } from './parameters/no-echo.ts';

/** Creates a validation error for a template node. Use CloudFormation's message if it is known. */
export function toTemplateError(
  template: Template,
  message: string,
  at: LinkedPath,
  hint: Hint,
): UserError {
  const path = flattenPath(at);
  return toErrorAtSpan(template.locate(path), message, hint, path);
}

/**
 * Creates a validation error at a location in any file, masking NoEcho tokens.
 *
 * @param path - the part of the template whose inputs can cause the error
 */
export function toErrorAtSpan(
  span: SourceSpan | undefined,
  message: string,
  advice: Hint,
  path?: Path,
): UserError {
  const detail: UserError['detail'] = path && { kind: 'rejected-value', path, origins: [] };
  const { hint, meant } = toHelp(advice);
  const details = { hint: maskNoEcho(hint), meant, ...(span && { span }), detail };
  return new UserError('ValidationError', maskNoEcho(message), details);
}

/** Creates an error for a CloudFormation feature that is not supported here. */
export function toUnsupportedError(
  template: Template,
  message: string,
  at: LinkedPath,
  hint: Hint,
): UserError {
  const span = template.locate(flattenPath(at));
  return new UserError('NotAvailable', message, { ...toHelp(hint), span });
}

/** Returns a spelling suggestion, or else the instruction and the declared names, closest first. */
export function suggestDeclared(
  name: string,
  declared: Iterable<string>,
  label: string,
  instruction: string,
): Hint {
  const names = [...declared];
  return didYouMean(name, names, appendChoices(instruction, `Declared ${label}`, name, names));
}

/** Returns a spelling suggestion, or `fallback` if no candidate is close. */
export function didYouMean(name: string, candidates: Iterable<string>, fallback: Hint): Hint {
  const suggestion = suggestName(name, [...candidates]);
  return suggestion === undefined ? fallback : askAboutName(suggestion);
}

/** Fails the stack after AWS accepts the request. The first such failure wins. */
export function reportPreflightFailure(
  { template, report }: { readonly template: Template; readonly report: CompileReport },
  message: string,
  at: LinkedPath,
  hint: Hint,
): void {
  if (report.preflightFailure !== undefined) return;
  report.preflightFailure = message;
  report.preflightHint = hint;
  report.preflightSpan = template.locate(flattenPath(at));
}
