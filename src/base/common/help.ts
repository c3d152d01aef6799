// Advice for the user, with the spelling that it proposes.

export interface Help {
  /** How to fix the problem. */
  readonly hint: string;
  /** The name that the hint asks about. It becomes a fix candidate. */
  readonly meant?: string | undefined;
}

/** Most advice proposes no spelling, and is only text. */
export type Hint = string | Help;

export function toHelp(hint: Hint): Help {
  if (typeof hint === 'string') return { hint };
  return { hint: hint.hint, ...(hint.meant !== undefined && { meant: hint.meant }) };
}

/** Only a name of these characters can be found and replaced as one word. */
const WORD = /^[\w:./-]+$/;

export function askAboutName(name: string): Help {
  return { hint: `Did you mean "${name}"?`, ...(WORD.test(name) && { meant: name }) };
}

/** Joins advice. The first spelling counts. */
export function joinHelp(...parts: readonly (Hint | undefined)[]): Help {
  const all = parts.flatMap((part) => (part ? toHelp(part) : []));
  const hint = all
    .map((one, at) => (at === all.length - 1 ? one.hint : one.hint + selectSeparator(one)))
    .join('');
  return toHelp({ hint, meant: all.find(({ meant }) => meant)?.meant });
}

/** Advice of several lines can end with a line that the user pastes. */
function selectSeparator({ hint }: Help): string {
  return hint.includes('\n') ? '\n' : ' ';
}
