// Measures how the writes of `serve` depend on the size of its state. After `npm run build`:
//
//   node dist/lib/scripts/bench-serve-writes.js [stacks, default 1000]
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RawResponse, sendCloudFormation, sendEcs } from '../test/support/raw-requests.ts';
import { ROOT } from '../test/support/root.ts';
import { buildServiceTemplate } from '../test/unit/features/serve/account-support.ts';
import { getMedian, report } from './bench-report.ts';

const STACKS = Number(process.argv[2] ?? 1000);
const CALL_MAX_MS = 1000;
const SERVICES = { few: 10, many: 500 };
const RATIO_MAX = 3;
const ROUNDS = 10;
const WRITES_PER_ROUND = 40;

const WRITES: Record<string, (url: string, index: number) => Promise<RawResponse>> = {
  UpdateService: (url, index) =>
    sendEcs(url, 'UpdateService', {
      service: `web${index % SERVICES.few}`,
      desiredCount: 3 - (Math.floor(index / SERVICES.few) % 2),
    }),
  RegisterTaskDefinition: registerDefinition,
};

await withServer((few) => withServer((many) => compareWrites(few, many)));
await withServer(createStacks);

async function withServer(measure: (url: string) => Promise<void>): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'overcast-cfn-bench-'));
  const args = ['serve', '--port', '0', '--output', 'json', '--state-dir', dir];
  const server = spawn(process.execPath, [join(ROOT, 'bin/overcast-cfn.js'), ...args]);
  const exited = once(server, 'close');
  createInterface(server.stderr).on('line', (line) => {
    if (!line.endsWith('(stable)')) console.error(line);
  });
  try {
    const [line] = await once(createInterface(server.stdout), 'line');
    await measure(JSON.parse(line).url);
  } finally {
    server.kill();
    await exited;
    rmSync(dir, { recursive: true });
  }
}

/** Returns the duration in milliseconds. An error ends the benchmark. */
async function time(send: () => Promise<RawResponse>): Promise<number> {
  const startMs = performance.now();
  const { status, body } = await send();
  assert.equal(status, 200, body);
  return performance.now() - startMs;
}

function registerDefinition(url: string): Promise<RawResponse> {
  return sendEcs(url, 'RegisterTaskDefinition', {
    family: 'web',
    networkMode: 'awsvpc',
    requiresCompatibilities: ['FARGATE'],
    cpu: '256',
    memory: '512',
    containerDefinitions: [{ name: 'web', image: 'nginx:1.27' }],
  });
}

async function createServices(url: string, count: number): Promise<void> {
  await time(() => sendEcs(url, 'CreateCluster', {}));
  await time(() => registerDefinition(url));
  for (let index = 0; index < count; index += 1) {
    await time(() =>
      sendEcs(url, 'CreateService', {
        serviceName: `web${index}`,
        taskDefinition: 'web',
        desiredCount: 2,
        launchType: 'FARGATE',
        networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0123456789abcdef0'] } },
      }),
    );
  }
}

/** The servers take turns, so that other load on the machine affects both. */
async function compareWrites(fewUrl: string, manyUrl: string): Promise<void> {
  await createServices(fewUrl, SERVICES.few);
  await createServices(manyUrl, SERVICES.many);
  await sleep(3000); // The services reach a steady state.
  for (const [name, write] of Object.entries(WRITES)) {
    const sides = [fewUrl, manyUrl].map((url) => ({ url, times: [] as number[] }));
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const { url, times } of sides) {
        for (let index = 0; index < WRITES_PER_ROUND; index += 1)
          times.push(await time(() => write(url, index)));
      }
    }
    const [few = 0, many = 0] = sides.map(({ times }) => getMedian(times));
    const figures = `${few.toFixed(1)} ms among ${SERVICES.few} services, ${many.toFixed(1)} ms among ${SERVICES.many}`;
    report(`${name}: ${figures}, ratio ${(many / few).toFixed(1)}`, many <= few * RATIO_MAX);
  }
}

async function createStacks(url: string): Promise<void> {
  const TemplateBody = JSON.stringify(buildServiceTemplate('nginx:1.27'));
  const times: number[] = [];
  for (let index = 0; index < STACKS; index += 1) {
    const members = { StackName: `web${index}`, TemplateBody };
    times.push(await time(() => sendCloudFormation(url, 'CreateStack', members)));
  }
  const slowest = Math.max(...times);
  const figures = `median ${getMedian(times).toFixed(0)} ms, slowest ${slowest.toFixed(0)} ms`;
  report(`CreateStack, ${STACKS} in a row: ${figures}`, slowest <= CALL_MAX_MS);
}
