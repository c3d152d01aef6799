import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import type { TargetCheck } from '../../../../src/aws/elbv2/index.ts';
import { findHealthyPath } from '../../../../src/runtime/containers/healthy-path.ts';
import { sendHealthCheck } from '../../../../src/runtime/docker/health-check-request.ts';

const rows: readonly {
  when: string;
  pages: readonly string[];
  asked?: number;
  isGrpc?: true;
  finds: string | undefined;
}[] = [
  { when: 'the page is not there', pages: ['/healthz', '/ping'], finds: '/healthz' },
  { when: 'the page leads to a login', pages: ['/ping'], asked: 302, finds: '/ping' },
  { when: 'no usual page is there', pages: ['/shop'], finds: undefined },
  { when: 'the page is there', pages: ['/healthz'], asked: 200, finds: undefined },
  { when: 'a call is asked for, and no page', pages: ['/healthz'], isGrpc: true, finds: undefined },
];

for (const { when, pages, asked = 404, isGrpc, finds } of rows) {
  test(`another page is ${finds === undefined ? 'not ' : ''}found when ${when}`, async (t) => {
    const server = createServer(({ url = '' }, response) => {
      response.writeHead(pages.includes(url) ? 200 : 404).end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.after(() => server.close());
    const { port } = server.address() as AddressInfo;
    const request = { protocol: 'HTTP', path: '/', ...(isGrpc && { isGrpc }) };
    const check = { request, timeoutMs: 2_000 } as unknown as TargetCheck;
    const at = { host: '127.0.0.1', port };
    const answer = { type: 'code', code: asked } as const;
    assert.equal(
      await findHealthyPath(sendHealthCheck, check, at, answer, new AbortController().signal),
      finds,
    );
  });
}
