import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** Gets a verdict from the installed MCP server, whose SDK is bundled and not installed. */
export async function checkMcp(directory, node, cli, template) {
  cpSync(join(directory, template), join(directory, 'infra/web.yml'));
  const args = [cli, 'mcp', 'infra'];
  const child = spawn(node, args, { cwd: directory, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const request = async (method, params) => {
    child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', id: method, method, params })}\n`);
    return JSON.parse((await lines.next()).value).result;
  };
  try {
    const clientInfo = { name: 'check-package', version: '1.0.0' };
    await request('initialize', { protocolVersion: '2025-06-18', capabilities: {}, clientInfo });
    const { content } = await request('tools/call', { name: 'check' });
    assert.match(content[0].text, /^STABLE /);
  } finally {
    child.stdin.end();
  }
}
