// Measures how the writes of `serve` depend on the size of its state.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RawResponse, sendCloudFormation, sendEcs } from '../../test/support/raw-requests.ts';
import { buildServiceTemplate } from '../../test/unit/features/serve/account-support.ts';
import { createDirectory, getCount, getRuns, measureInTurns, report } from './harness.ts';
import { readUrl, withServer } from './server.ts';

const STACKS = getCount(1000);
const SLOWEST_RATIO_MAX = 67;
const FIRST_STACKS = 20;
const SERVICES = { few: 10, many: 500 };
const RATIO_MAX = 3;
const WRITES_PER_ROUND = 40;

const WRITES: Record<string, (url: string, index: number) => Promise<RawResponse>> = {
  UpdateService: (url, index) =>
    sendEcs(url, 'UpdateService', {
      service: `web${index % SERVICES.few}`,
      desiredCount: 3 - (Math.floor(index / SERVICES.few) % 2),
    }),
  RegisterTaskDefinition: registerDefinition,
};

await withUrl((few) => withUrl((many) => compareWrites(few, many)));
await withUrl(createStacks);

function withUrl(measure: (url: string) => Promise<void>): Promise<void> {
  const args = ['serve', '--port', '0', '--output', 'json', '--state-dir', createDirectory()];
  return withServer(args, async (server) => measure(await readUrl(server)));
}

/** Times requests that are sent one after another. An error ends the benchmark. */
async function time(send: (index: number) => Promise<RawResponse>, count = 1) {
  const samples = [];
  for (let index = 0; index < count; index += 1) {
    const startMs = performance.now();
    const { status, body } = await send(index);
    assert.equal(status, 200, body);
    samples.push({ wallMs: performance.now() - startMs });
  }
  return samples;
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

async function compareWrites(fewUrl: string, manyUrl: string): Promise<void> {
  await createServices(fewUrl, SERVICES.few);
  await createServices(manyUrl, SERVICES.many);
  await sleep(3000); // The services reach a steady state.
  for (const [name, send] of Object.entries(WRITES)) {
    const [few, many] = [`${name}, ${SERVICES.few} services`, `${name}, ${SERVICES.many} services`];
    const { compare } = await measureInTurns(getRuns(10), {
      [few]: () => time((index) => send(fewUrl, index), WRITES_PER_ROUND),
      [many]: () => time((index) => send(manyUrl, index), WRITES_PER_ROUND),
    });
    compare(many, few, 'wallMs', RATIO_MAX);
  }
}

async function createStacks(url: string): Promise<void> {
  const TemplateBody = JSON.stringify(buildServiceTemplate('nginx:1.27'));
  const create = (index: number) =>
    sendCloudFormation(url, 'CreateStack', { StackName: `web${index}`, TemplateBody });
  const title = `CreateStack, ${STACKS} in a row`;
  const first = `CreateStack, the first ${FIRST_STACKS}`;
  const samples = await time(create, STACKS);
  const cases = {
    [first]: async () => samples.slice(0, FIRST_STACKS),
    [title]: async () => samples,
  };
  const { max, median } = await measureInTurns(1, cases);
  const ratio = max(title, 'wallMs') / median(first, 'wallMs');
  report(`the slowest CreateStack / the first ${FIRST_STACKS}`, ratio, '×', SLOWEST_RATIO_MAX);
}
