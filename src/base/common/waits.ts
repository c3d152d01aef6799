// No command waits in silence.

import { SECOND_MS } from './time.ts';

/** A wait says what it is for after this time, and then again after each `REMINDER_MS`. */
export const SILENT_WAIT_MS = 8 * SECOND_MS;
export const REMINDER_MS = 30 * SECOND_MS;

/**
 * A note without a kind reports a change.
 *
 * - `wait`: what the command is doing now. The next one replaces it.
 * - `status`: a wait that only a terminal shows.
 * - `setting`: a fact that holds for later deployments too.
 * - `detail`: shown only on request.
 * - `fallback`: the command does less than it was asked to. It is shown even with `--quiet`.
 */
export type NoteKind = 'wait' | 'status' | 'setting' | 'detail' | 'fallback';
export type Note = (text: string, kind?: NoteKind) => void;

const waitsByNote = new WeakMap<Note, object[]>();

/**
 * Says what a slow step waits for. It stays silent during a later wait, which is more specific.
 *
 * @param subject - Completes "Waiting for"
 */
export async function reportWait<T>(
  { note }: { readonly note?: Note | undefined },
  subject: string,
  work: Promise<T>,
): Promise<T> {
  if (note === undefined) return work;
  const waits = waitsByNote.get(note) ?? [];
  waitsByNote.set(note, waits);
  waits.push(work);
  const schedule = (delayMs: number): NodeJS.Timeout =>
    setTimeout(() => {
      const isLatest = waits.at(-1) === work;
      if (isLatest) note(`Waiting for ${subject}`, 'wait');
      timer = schedule(isLatest ? REMINDER_MS : SILENT_WAIT_MS);
    }, delayMs).unref();
  let timer = schedule(SILENT_WAIT_MS);
  try {
    return await work;
  } finally {
    clearTimeout(timer);
    waits.splice(waits.indexOf(work), 1);
  }
}
