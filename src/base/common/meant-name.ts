// Writes and reads the one sentence with which a help names the right spelling.

interface Advice {
  readonly hint?: string;
  readonly constructPath?: string;
  readonly severity: string;
}

const QUESTION = 'Did you mean';
const MEANT_NAME = new RegExp(`${QUESTION} "([\\w:./-]+)"\\?`);

/** A finding whose help has this sentence gets the spelling as a fix candidate. */
export function formatMeantName(name: string): string {
  return `${QUESTION} "${name}"?`;
}

/** Returns the spelling that a finding's help asks about. A generated template is never corrected. */
export function readMeantName({ hint = '', constructPath, severity }: Advice): string | undefined {
  return constructPath !== undefined || severity === 'note'
    ? undefined
    : MEANT_NAME.exec(hint)?.[1];
}
