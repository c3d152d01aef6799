// Decides when a log says what a command waits for. Unlike a terminal, it cannot replace a line.

import { REMINDER_MS, SECOND_MS } from '../base/common/index.ts';

/** A step that begins sooner after a line is not worth another. */
const SILENCE_MS = 5 * SECOND_MS;

export interface WaitLog {
  wait(text: string): void;
  /** Call this when another line has been printed. */
  touch(): void;
  end(): void;
}

/** @param showsLife - Whether a silent command prints a line every 30 s */
export function createWaitLog(
  print: (text: string) => void,
  nowMs: () => number,
  showsLife: boolean,
): WaitLog {
  const startMs = nowMs();
  let dueMs = 0;
  let timer: NodeJS.Timeout | undefined;
  let latest = { text: '', atMs: Number.NEGATIVE_INFINITY };
  const touch = (): void => {
    dueMs = Math.max(dueMs, nowMs() + SILENCE_MS);
    clearTimeout(timer);
    if (showsLife) timer = setTimeout(showLife, REMINDER_MS).unref();
  };
  const say = (text: string): void => {
    print(text);
    dueMs = nowMs() + REMINDER_MS;
    touch();
  };
  const showLife = (): void =>
    say(
      nowMs() - latest.atMs < REMINDER_MS
        ? latest.text
        : `Still running after ${Math.round((nowMs() - startMs) / SECOND_MS)} s`,
    );
  touch();
  return {
    wait(text) {
      latest = { text, atMs: nowMs() };
      if (nowMs() >= dueMs) say(text);
    },
    touch,
    end: () => clearTimeout(timer),
  };
}
