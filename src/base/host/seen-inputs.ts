// Remembers the inputs of a call, so that its output can be searched for their secrets.

import { getContext, runInContext, type SeenInputs } from './context.ts';

/** Programs and prose assign no parameters. */
const IRRELEVANT_FILE = /\.([cm]?[jt]sx?|py|java|kt|cs|go|rb|rs|php|md|html|css|lock|map)$/i;

/** Runs an action with a list of inputs that grows while it reads. */
export function collectInputs<T>(action: (seen: SeenInputs) => Promise<T>): Promise<T> {
  const seen: SeenInputs = { texts: new Map(), values: new Set() };
  return runInContext({ seen }, () => action(seen));
}

export function getSeenInputs(): SeenInputs | undefined {
  return getContext().seen;
}

/**
 * Adds a text to the inputs of the call, and returns it.
 *
 * @param template - The text as a parsed template
 */
export function noteText(text: string, file: string, template?: object): string {
  const texts = getContext().seen?.texts;
  if (template ? !texts?.get(text)?.template : !texts?.has(text) && !IRRELEVANT_FILE.test(file))
    texts?.set(text, { file, template });
  return text;
}

/** Adds values that are masked wherever they appear. */
export function noteSecrets(values: readonly string[]): void {
  for (const value of values) getContext().seen?.values.add(value);
}
