import type { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { isError, UserError } from '../../../base/common/index.ts';

const PACKAGE = '@kubernetes/client-node';
const INSTALL = `npm install --save-dev ${PACKAGE}@2.0.3`;

/** The part of the `ws` package that is used. */
export interface WebSocket extends EventEmitter {
  readonly protocol: string;
  send(data: Buffer, onSent?: () => void): void;
  pause(): void;
  resume(): void;
  close(): void;
  terminate(): void;
}

export type WebSocketClass = new (url: string, protocols: string[], options: object) => WebSocket;

export interface ClientPackage {
  readonly KubeConfig: typeof KubeConfig;
  readonly WebSocket: WebSocketClass;
}

/**
 * Loads the optional peer dependency, which no bundle contains. The working directory is searched
 * too, because a global or npx installation of this tool is outside the user's project.
 */
export function loadClientPackage(
  origins: readonly string[] = [import.meta.url, join(process.cwd(), 'package.json')],
): ClientPackage {
  // Jest replaces the imported `node:module` with a loader that cannot require an ES module.
  const { createRequire } = process.getBuiltinModule('node:module');
  let file: string | undefined;
  try {
    for (const origin of origins) file ??= resolvePackage(createRequire(origin));
    if (file !== undefined) {
      const load = createRequire(file);
      return { KubeConfig: load(file).KubeConfig, WebSocket: load('ws') };
    }
  } catch (cause) {
    const reason = (isError(cause) ? cause.message : String(cause)).split('\n')[0];
    throw new UserError(
      'EngineUnavailable',
      `The installed ${PACKAGE} cannot be loaded in Node.js ${process.versions.node}: ${reason}`,
      { hint: `Run "${INSTALL}".`, cause },
    );
  }
  throw new UserError(
    'EngineUnavailable',
    `The Kubernetes runtime needs the package ${PACKAGE}, which is not installed`,
    { hint: `Run "${INSTALL}" in this directory.` },
  );
}

function resolvePackage({ resolve }: NodeJS.Require): string | undefined {
  try {
    return resolve(PACKAGE);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return undefined;
    throw error;
  }
}
