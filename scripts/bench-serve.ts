// Compares the read throughput of `serve` with moto's server, and checks its memory. After a build:
//
//   scripts/with-clients.sh node dist/lib/scripts/bench-serve.js [reads, default 100000]
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertDefined } from '../src/base/common/index.ts';
import { createClients, startMoto } from '../test/clients/support.ts';
import { ROOT } from '../test/support/root.ts';
import { getMedian, report } from './bench-report.ts';

interface Call {
  readonly name: string;
  readonly service: string;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
  /** Text that a correct response contains. */
  readonly expected: string;
}

const READS = Number(process.argv[2] ?? 100_000);
const ROUNDS = 5;
const CLIENTS = { throughput: 8, memory: 100 };
const MIN_RATIO = 5;
const MAX_GROWTH = 1.05;
/** Runs in the server. Its resident size would mostly show when garbage was last collected. */
const MEMORY_PROBE = `
  process.on('message', () => { gc(); process.send(process.memoryUsage()); });
  process.channel.unref();`;

const TEMPLATE = {
  Resources: {
    Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: 'bench' } },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [{ Name: 'web', Image: 'nginx:1.27', Memory: 512 }],
      },
    },
    Service: {
      Type: 'AWS::ECS::Service',
      Properties: {
        ServiceName: 'web',
        Cluster: { Ref: 'Cluster' },
        TaskDefinition: { Ref: 'Task' },
        DesiredCount: 2,
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0123456789abcdef0'] } },
      },
    },
  },
};

const DESCRIBE_STACKS = createStackCall('DescribeStacks', {}, 'CREATE_COMPLETE');
const DESCRIBE_SERVICES: Call = {
  name: 'DescribeServices',
  service: 'ecs',
  headers: {
    'content-type': 'application/x-amz-json-1.1',
    'x-amz-target': 'AmazonEC2ContainerServiceV20141113.DescribeServices',
  },
  body: JSON.stringify({ cluster: 'bench', services: ['web'] }),
  expected: '"ACTIVE"',
};

// Plain HTTP, because an SDK client takes longer per request than the server does.
const agent = new Agent({ keepAlive: true });
const { home, env, close } = createClients('');
const server = fork(join(ROOT, 'bin/overcast-cfn.js'), ['serve', '--port', '0'], {
  cwd: home,
  env,
  execArgv: ['--expose-gc', `--import=data:text/javascript,${encodeURIComponent(MEMORY_PROBE)}`],
  stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
});
const exited = once(server, 'close');
try {
  const url = await readUrl();
  await createStack(url);
  await compareThroughput(url);
  await checkMemory(url);
} finally {
  agent.destroy();
  server.kill();
  await exited;
  close();
}

async function readUrl(): Promise<string> {
  for await (const line of createInterface(
    assertDefined(server.stdout ?? undefined, 'it is a pipe'),
  )) {
    const url = /http:\/\/127\.0\.0\.1:\d+/.exec(line)?.[0];
    if (url !== undefined) return url;
  }
  throw new Error('serve exited without printing its URL');
}

function createStackCall(name: string, members: object, expected: string): Call {
  const form = { Action: name, Version: '2010-05-15', StackName: 'bench', ...members };
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  return {
    name,
    service: 'cloudformation',
    headers,
    body: `${new URLSearchParams(form)}`,
    expected,
  };
}

async function send(url: string, { service, headers, body }: Call): Promise<string> {
  const authorization = `AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/${service}/aws4_request, SignedHeaders=host, Signature=0`;
  const sent = request(url, { method: 'POST', agent, headers: { ...headers, authorization } });
  const [response] = await once(sent.end(body), 'response');
  const answer = await text(response);
  assert.equal(response.statusCode, 200, answer);
  return answer;
}

async function createStack(url: string): Promise<void> {
  await send(url, createStackCall('CreateStack', { TemplateBody: JSON.stringify(TEMPLATE) }, ''));
  while ((await send(url, DESCRIBE_STACKS)).includes('CREATE_IN_PROGRESS')) await sleep(200);
}

/** Returns requests per second. Any error or wrong response ends the benchmark. */
async function measure(url: string, call: Call, count: number, clients: number): Promise<number> {
  let remaining = count;
  const runClient = async () => {
    while (remaining-- > 0) assert((await send(url, call)).includes(call.expected));
  };
  const startMs = performance.now();
  await Promise.all(Array.from({ length: clients }, runClient));
  return (count / (performance.now() - startMs)) * 1000;
}

async function compareThroughput(url: string): Promise<void> {
  const moto = await startMoto();
  try {
    await createStack(moto.url);
    for (const call of [DESCRIBE_STACKS, DESCRIBE_SERVICES]) {
      const ours: number[] = [];
      const theirs: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        ours.push(await measure(url, call, READS / 25, CLIENTS.throughput));
        theirs.push(await measure(moto.url, call, READS / 250, CLIENTS.throughput));
      }
      const [own, other] = [getMedian(ours), getMedian(theirs)];
      const figures = `${own.toFixed(0)}/s, moto ${other.toFixed(0)}/s, ratio ${(own / other).toFixed(1)}`;
      report(`${call.name}: ${figures}`, own >= other * MIN_RATIO);
    }
  } finally {
    await moto.close();
  }
}

async function checkMemory(url: string): Promise<void> {
  const samples: number[] = [];
  for (let part = 0; part < 10; part += 1) {
    for (const call of [DESCRIBE_STACKS, DESCRIBE_SERVICES]) {
      await measure(url, call, READS / 20, CLIENTS.memory);
    }
    server.send('measure');
    const [{ heapUsed, external }] = await once(server, 'message');
    samples.push((heapUsed + external) / 2 ** 20);
  }
  console.log(`${READS} reads by ${CLIENTS.memory} concurrent clients: no errors`);
  const isFlat = getMedian(samples.slice(-3)) <= getMedian(samples.slice(1, 4)) * MAX_GROWTH;
  report(
    `Retained MiB after each tenth: ${samples.map((mib) => mib.toFixed(1)).join(' ')}`,
    isFlat,
  );
}
