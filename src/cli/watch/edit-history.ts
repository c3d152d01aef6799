// Numbers the edits of `deploy --watch --in-place`, and says which one each service runs.

export interface EditHistory {
  /** Returns the number of the edit that is deployed next. The first run has 0. */
  begin(): number;
  onVersions(versions: ReadonlyMap<string, string>): void;
  /** Returns a sentence about what serves, unless the run was canceled or is the first. */
  end(outcome: 'passed' | 'failed' | 'canceled'): string | undefined;
}

export function createEditHistory(): EditHistory {
  /** The edit of each version, by service and version. */
  const edits = new Map<string, number>();
  let latest: ReadonlyMap<string, string> = new Map();
  let canceled: number[] = [];
  let edit = -1;
  const toName = (number: number): string =>
    number === 0 ? 'the first version' : `edit ${number}`;
  return {
    begin: () => ++edit,
    onVersions(versions) {
      latest = versions;
    },
    end(outcome) {
      for (const key of [...latest].map(String))
        if (outcome === 'passed' || !edits.has(key)) edits.set(key, edit);
      if (outcome === 'canceled') return void canceled.push(edit);
      const serving = [...latest].map((one) => ({
        name: one[0],
        number: edits.get(String(one)) ?? 0,
      }));
      const numbers = [...new Set(serving.map(({ number }) => number))];
      const skipped = canceled.filter((number) => number > Math.max(...numbers));
      canceled = outcome === 'passed' ? [] : canceled;
      if (edit === 0 || serving.length === 0) return undefined;
      const parts =
        numbers[1] === undefined
          ? numbers.map(toName)
          : serving.map(({ name, number }) => `${toName(number)} (${name})`);
      const rest =
        skipped.length > 0
          ? `. Canceled before it could serve: ${skipped.map(toName).join(', ')}`
          : '';
      return `Serving ${parts.join(', ')}${rest}.`;
    },
  };
}
