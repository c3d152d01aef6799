// Node.js connects the output of a child to sockets, which Linux cannot open as `/dev/stderr`.

import { spawnSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from '../../../base/host/index.ts';
import type { OutputPipes } from '../../../deploy/targets/cdk/process.ts';

/** Returns undefined if the system needs no real pipes, or cannot create them. */
export function openOutputPipes(): OutputPipes | undefined {
  if (process.platform !== 'linux') return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'overcast-cfn-pipes-'));
  try {
    const paths = ['stdout', 'stderr'].map((name) => join(folder, name));
    if (spawnSync('mkfifo', paths, { stdio: 'ignore' }).status !== 0) return undefined;
    // Opening a pipe for writing blocks until it has a reader.
    const readers = paths.map((path) => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
    const ends = paths.map((path) => openSync(path, constants.O_WRONLY));
    return {
      ends,
      read() {
        for (const end of ends) closeSync(end);
        return readers.map((fd) => new Socket({ fd, writable: false }));
      },
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
