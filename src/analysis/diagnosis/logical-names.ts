/** Replaces physical IDs and ARNs in a message with the logical IDs that the user knows. */
export function replacePhysicalIds(names: ReadonlyMap<string, string>, text: string): string {
  return text.replaceAll(/[^\s(),;]*[^\s(),;:.]/g, (word, index: number) => {
    const name = names.get(word) ?? (word.startsWith('arn:') ? nameArn(names, word) : undefined);
    if (name === undefined) return word;
    // A container often has the name of its cluster, service or repository.
    return /container $/i.test(text.slice(Math.max(0, index - 10), index)) ? word : name;
  });
}

function nameArn(names: ReadonlyMap<string, string>, arn: string): string | undefined {
  const file = /^arn:[^:]*:s3:::([^/]+)(\/.+)$/.exec(arn);
  const bucket = names.get(file?.[1] ?? '');
  return names.get(getArnResourceId(arn)) ?? (bucket && `${bucket}${file?.[2]}`);
}

/** Returns `0a1b` for `arn:aws:kms:eu-west-1:111122223333:key/0a1b`. */
function getArnResourceId(word: string): string {
  return /^arn:(?:[^:]*:){4}[a-z-]+[/:](.+)$/.exec(word)?.[1] ?? '';
}
