/** Returns the text as one word of a POSIX shell. */
export function quoteShellWord(word: string): string {
  return /^[\w./:,=@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
