import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assertDefined } from '../../src/base/common/index.ts';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { ROOT } from '../support/root.ts';
import { buildStandIn } from './stand-ins.ts';

/** Builds stand-ins for the images that `templates/shop` would pull. */
export async function buildShopImages(): Promise<void> {
  const context = mkdtempSync(join(tmpdir(), 'overcast-python-'));
  try {
    const wheels = assertDefined(process.env['OVERCAST_TEST_WHEELS'], 'with-docker.sh is running');
    cpSync(wheels, context, { recursive: true });
    cpSync(join(ROOT, 'test/docker/stand-ins/python'), context, { recursive: true });
    await Promise.all([
      buildStandIn(context, 'python:3.15-slim'),
      buildStandIn('postgres', 'postgres:16'),
      buildStandIn('redis', 'redis:7.0'),
      buildStandIn('moto', MOTO_IMAGE),
      buildStandIn('haproxy', HAPROXY_IMAGE),
    ]);
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}
