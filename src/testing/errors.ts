import { UserError } from '../base/common/index.ts';

/** Test runners print only the message of an error, so this adds locations and hints. */
export function addHints(error: unknown): unknown {
  if (!(error instanceof UserError)) return error;
  const lines = [error, ...error.others].flatMap(({ message, hint, span }) => [
    // A scenario object has no file that the user could open.
    span && span.file !== 'scenario'
      ? `${span.file}:${span.line}:${span.column}: ${message}`
      : message,
    hint,
  ]);
  return new UserError(error.code, lines.join('\n'), error);
}
