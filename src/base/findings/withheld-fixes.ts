// Keeps the true edits of a fix whose printed form omits them. They never leave the process.

import { UserError } from '../common/index.ts';
import type { Fix } from './fix.ts';

const originals = new WeakMap<Fix, Fix>();

/** Returns the masked fix without anything that a program could write to a file. */
export function withholdEdits(original: Fix, masked: Fix): Fix {
  const { textEdits, textDigest, parameters, ...rest } = masked;
  const shown: Fix = { ...rest, patch: [], withheld: true };
  originals.set(shown, originals.get(original) ?? original);
  return shown;
}

/**
 * Returns a fix with its true edits, and with the summary and the diff that may be shown.
 *
 * @throws UserError `InvalidOption` if the fix is withheld, and comes from a saved or copied result
 */
export function restoreEdits(fix: Fix): Fix {
  if (!fix.withheld) return fix;
  const original = originals.get(fix);
  if (original) return { ...original, summary: fix.summary, diff: fix.diff };
  throw new UserError(
    'InvalidOption',
    'Cannot use --apply: the result omits the edits of the fix',
    {
      hint: 'They are not saved, because they can show a secret. Use --apply with "check", or make the change manually.',
    },
  );
}
