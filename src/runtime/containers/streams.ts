import type { Readable, Writable } from 'node:stream';

export interface CommandStreams {
  readonly stdin: Readable & { setRawMode?(isRaw: boolean): unknown };
  readonly stdout: Writable & { readonly columns?: number; readonly rows?: number };
  readonly stderr: Writable;
  /** Allocates a pseudo-terminal, which merges standard error into standard output. */
  readonly tty: boolean;
}
