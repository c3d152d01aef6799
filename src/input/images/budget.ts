/** Longer scripts, instructions and values are unknown. */
export const MAX_TEXT_LENGTH = 16_384;
const TOTAL_CHARACTERS = 100_000;

/**
 * Limits the text that one analysis parses and expands. Variables and scripts can refer to each
 * other, so a short input could otherwise take exponential time and memory.
 */
export interface TextBudget {
  /** Returns false if the text must be treated as unknown. */
  spend(text: string): boolean;
}

export function createTextBudget(): TextBudget {
  let remaining = TOTAL_CHARACTERS;
  return {
    spend({ length }) {
      if (length > Math.min(remaining, MAX_TEXT_LENGTH)) return false;
      remaining -= length;
      return true;
    },
  };
}
