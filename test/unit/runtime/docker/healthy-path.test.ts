import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import type { TargetCheck } from '../../../../src/aws/elbv2/index.ts';
import { findHealthyPath } from '../../../../src/runtime/containers/healthy-path.ts';
import { sendHealthCheck } from '../../../../src/runtime/docker/health-check-request.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';

const rows: readonly {
  when: string;
  paths: readonly string[];
  status?: number;
  isGrpc?: true;
  expected: string | undefined;
}[] = [
  { when: 'the checked path returns 404', paths: ['/healthz', '/ping'], expected: '/healthz' },
  { when: 'the checked path redirects', paths: ['/ping'], status: 302, expected: '/ping' },
  { when: 'no common health path exists', paths: ['/shop'], expected: undefined },
  { when: 'the checked path returns 200', paths: ['/healthz'], status: 200, expected: undefined },
  { when: 'the check uses gRPC', paths: ['/healthz'], isGrpc: true, expected: undefined },
];

for (const { when, paths, status = 404, isGrpc, expected } of rows) {
  test(`${expected === undefined ? 'no other' : 'another'} health check path is suggested when ${when}`, async (t) => {
    const server = createServer(({ url = '' }, response) => {
      response.writeHead(paths.includes(url) ? 200 : 404).end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.after(() => server.close());
    const { port } = server.address() as AddressInfo;
    const request = { protocol: 'HTTP', path: '/', ...(isGrpc && { isGrpc }) };
    const check = {
      targetGroup: 'arn:web',
      request,
      timeoutMs: HANG_LIMIT_MS,
    } as unknown as TargetCheck;
    const at = { host: '127.0.0.1', port };
    const answer = { type: 'code', code: status } as const;
    assert.equal(
      await findHealthyPath(sendHealthCheck, check, at, answer, new AbortController().signal),
      expected,
    );
  });
}
