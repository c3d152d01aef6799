// Finds the parts of a log that differ between two tasks of the same version.

import type { StartFailure } from '../../../../deploy/requests/starts.ts';

const WORD = /([\w+/.-]+)/;

/** Identifies each word of a line that the second task printed differently. */
export function listVaryingFields({
  output,
  repeatedOutput = [],
}: StartFailure): readonly string[] {
  const repeats = repeatedOutput
    .filter((line) => !output.includes(line))
    .map((line) => line.split(WORD));
  return output
    .filter((line) => !repeatedOutput.includes(line))
    .map((line) => line.split(WORD))
    .flatMap((parts) =>
      repeats.flatMap((other) => {
        const differing = [...parts.keys()].filter((at) => parts[at] !== other[at]);
        // Words are at the odd positions. The same message keeps its punctuation and most of its words.
        const isSameMessage =
          parts.length === other.length &&
          differing.length < parts.length / 4 &&
          differing.every((at) => at % 2 === 1);
        return isSameMessage ? differing.map((at) => identifyField(parts, at)) : [];
      }),
    );
}

export function omitFields(line: string, fields: ReadonlySet<string>): string {
  return line
    .split(WORD)
    .map((part, at, parts) => (fields.has(identifyField(parts, at)) ? '#' : part))
    .join('');
}

/** A field is a position in the lines that have the same punctuation. */
function identifyField(parts: readonly string[], position: number): string {
  return JSON.stringify([position, parts.filter((_, at) => at % 2 === 0)]);
}
