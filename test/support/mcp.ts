import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { Client, type ClientOptions } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { ROOT } from './root.ts';

export const BIN = join(ROOT, 'bin/overcast-cfn.js');

/** Connects the official client to the built CLI, which runs outside the project. */
export async function connectClient(
  t: TestContext,
  args: readonly string[],
  options?: ClientOptions,
) {
  const client = new Client({ name: 'test', version: '1.0.0' }, options);
  /** Receives each line of standard output that is not a valid message. */
  const errors: Error[] = [];
  client.onerror = (error) => errors.push(error);
  t.after(() => client.close());
  await client.connect(
    new StdioClientTransport({
      command: process.execPath,
      args: [BIN, 'mcp', ...args],
      cwd: ROOT,
      stderr: 'ignore',
    }),
  );
  const call = async (
    name: string,
    input?: { [name: string]: unknown },
    settings?: Parameters<Client['callTool']>[1],
  ) => {
    const { content, isError = false } = await client.callTool(
      { name, arguments: input },
      settings,
    );
    const [block] = content;
    assert.equal(block?.type, 'text');
    return { text: block.text, isError };
  };
  return { client, call, errors };
}

/** Starts the server for a test that writes and reads the lines itself. */
export function startServer(t: TestContext, cwd: string, variables: NodeJS.ProcessEnv = {}) {
  const env = { ...process.env, ...variables };
  const child = spawn(process.execPath, [BIN, 'mcp'], {
    cwd,
    env,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const exit = once(child, 'exit');
  t.after(() => child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const send = (line: string) => child.stdin.write(`${line}\n`);
  const exchange = async (line: string) => {
    send(line);
    return JSON.parse((await lines.next()).value);
  };
  const initialize = (protocolVersion: string) => {
    const clientInfo = { name: 'test', version: '1.0.0' };
    return exchange(
      formatRequest(0, 'initialize', { protocolVersion, capabilities: {}, clientInfo }),
    );
  };
  return { child, exit, send, exchange, initialize };
}

export function formatRequest(id: number | string, method: string, params: object = {}): string {
  return JSON.stringify({ jsonrpc: '2.0', id, method, params });
}
