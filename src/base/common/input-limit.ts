import { UserError } from './user-error.ts';

/** The limit for standard input, and for the evidence files of one command together. */
export const MAX_INPUT_BYTES = 32_000_000;

/** @param subject - Starts the message, as in `Standard input`. */
export function createInputSizeError(subject: string): UserError {
  const limit = `${MAX_INPUT_BYTES / 1e6} MB`;
  return new UserError('InvalidTarget', `${subject} exceeds the input limit of ${limit}`, {
    hint: 'Provide less input. For evidence, limit stack events with --max-items and log events with --since or --start-time.',
  });
}
