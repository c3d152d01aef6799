import type { LintRule } from '../../../analysis/lint/rule.ts';
import type { Path } from '../../../base/common/index.ts';
import { joinHelp, toHelp } from '../../../base/common/index.ts';

/** Some errors fail the stack after AWS accepts the request, but before any resource is created. */
export const preflightRule: LintRule = {
  id: 'cloudformation/preflight',
  code: 'STACK-FAILED',
  severity: 'error',
  resourceTypes: 'any',
  appliesOn: ['preflight'],
  source: 'CloudFormation rule 0.4',
  check({
    preflightError: error,
    preflightFailure: reason,
    preflightHint,
    preflightPath,
    preflightSpan,
  }) {
    if (error !== undefined) {
      return [error, ...error.others].map(({ message, span, ...help }) => ({
        message,
        title: message,
        ...toHelp(help),
        span,
      }));
    }
    if (reason === undefined) return [];
    const advice = preflightHint ?? 'Correct the name, or create the missing dependency first.';
    const help = joinHelp(
      'AWS accepts the request, then fails the stack before creating any resource.',
      advice,
    );
    const place = preflightSpan
      ? { span: preflightSpan }
      : { path: parsePath(reason) ?? preflightPath };
    return [{ ...place, message: reason, title: reason, ...help }];
  },
};

/** Some of AWS's status reasons contain a JSON pointer or a parameter name. */
function parsePath(reason: string): Path | undefined {
  const parameter = /for parameter name (\w+) does not exist/.exec(reason)?.[1];
  const pointer =
    /^\[Error\] \/(\S+?): /.exec(reason)?.[1] ?? (parameter && `Parameters/${parameter}`);
  return pointer
    ?.split('/')
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'))
    .map((token) => (/^\d+$/.test(token) ? Number(token) : token));
}
