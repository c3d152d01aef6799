import type { IncomingMessage } from 'node:http';

/** Ends when the response does. If the connection breaks, an incomplete line is dropped. */
export async function* readLines(response: IncomingMessage): AsyncGenerator<string> {
  let rest = '';
  try {
    for await (const chunk of response.setEncoding('utf8')) {
      const lines = `${rest}${chunk}`.split(/\r?\n/);
      rest = lines.pop() ?? '';
      yield* lines;
    }
  } catch (error) {
    if (response.complete) throw error;
    return;
  }
  if (rest !== '') yield rest;
}

export function splitLines(text: string): readonly string[] {
  return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
}
