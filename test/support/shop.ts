/** The faults of `templates/shop`, and what every container runtime must report for them. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { assertDefined } from '../../src/base/common/index.ts';
import type { Cli } from '../docker/docker-cli.ts';
import { getFindingText } from './finding-text.ts';
import { ROOT } from './root.ts';

const run = promisify(execFile);
const TEMPLATE = 'Shop.template.json';
const assembly = join(tmpdir(), `overcast-shop-${randomUUID()}`);

/** Deploys `cdk.out` with the options of a runtime. */
type Deploy = () => ReturnType<Cli['json']>;

export async function synthesizeShop(): Promise<void> {
  await run(process.execPath, [join(ROOT, 'templates/shop/shop.js')], {
    env: { ...process.env, CDK_OUTDIR: assembly },
  });
}

export function removeAssembly(): void {
  rmSync(assembly, { recursive: true, force: true });
}

/** Replaces text in the compact JSON of a resource. `in` is its logical ID without the hash. */
interface TemplateEdit {
  readonly in: string;
  readonly from: string | RegExp;
  readonly to: string;
}

interface Fault {
  readonly edit: TemplateEdit | { readonly dockerfileLine: string };
  readonly code: string;
  readonly cause: RegExp;
}

export const FAULTS: { readonly [name: string]: Fault } = {
  'a wrong secret key': {
    edit: { in: 'WorkerTask', from: ':password::', to: ':passwd::' },
    code: 'TASK-LACKS',
    cause: /passwd/,
  },
  'a wrong password': {
    edit: { in: 'WorkerTask', from: ':password::', to: ':username::' },
    code: 'CONTAINER-EXITED',
    cause: /password authentication failed/,
  },
  'a failing migration': {
    edit: {
      in: 'ApiTask',
      from: '"migrate.py"',
      to: `"-c","import database; database.connect().run('ALTER TABLE invoices ADD paid bool')"`,
    },
    code: 'CONTAINER-WAITS',
    cause: /relation "invoices" does not exist/,
  },
  'a wrong service name': {
    edit: { in: 'WebTask', from: 'http://api:', to: 'http://backend:' },
    code: 'CONTAINER-EXITED',
    cause: /backend/,
  },
  'a loopback bind': {
    edit: { in: 'WebTask', from: '"Environment":[', to: '$&{"Name":"HOST","Value":"127.0.0.1"},' },
    code: 'TARGET-UNHEALTHY',
    cause: /only on localhost.*0\.0\.0\.0/s,
  },
  'a wrong port': {
    edit: { in: 'WebTask', from: '"ContainerPort":8000', to: '"ContainerPort":3000' },
    code: 'ECS-LOAD-BALANCER',
    cause: /8000/,
  },
  'a missing health check program': {
    edit: {
      in: 'WorkerTask',
      from: /"HealthCheck":\{.*?\}/,
      to: '"HealthCheck":{"Command":["CMD","celery","status"],"Interval":5,"Retries":1}',
    },
    code: 'CHECK-FAILS',
    cause: /celery/,
  },
  'a missing program': {
    edit: { in: 'WorkerTask', from: '"python"', to: '"pyhton"' },
    code: 'PROGRAM-MISSING',
    cause: /pyhton/,
  },
  'a broken Dockerfile': {
    edit: { dockerfileLine: 'COPY settings.toml .' },
    code: 'IMAGE-BUILD-FAILED',
    cause: /settings\.toml/,
  },
};

/** Tested on a new stack, whose rollback deletes resources, or because an update starts no task. */
export const CREATE_FAULTS: { readonly [name: string]: Fault } = {
  'a crash on start': {
    edit: { in: 'ApiTask', from: 'REDIS_HOST', to: 'CACHE_HOST' },
    code: 'CONTAINER-EXITED',
    cause: /KeyError: 'REDIS_HOST'/,
  },
  'a closed security group': {
    edit: { in: 'CacheGroupfrom', from: /Port":6379/g, to: 'Port":6380' },
    code: 'CONNECTION-BLOCKED',
    cause: /6379/,
  },
  'a health check path that returns 404': {
    edit: { in: 'BalancerHttpWebGroup', from: '"/health"', to: '"/status"' },
    code: 'TARGET-UNHEALTHY',
    cause: /\/status on port 8000 returns 404/,
  },
};

/** A command waits for the first scheduled check, and a failing target gets its grace period. */
function shortenWaits(text: string, edit: Fault['edit'] | undefined): string {
  const checks =
    '"HealthCheckIntervalSeconds": 5, "HealthCheckTimeoutSeconds": 4, "HealthyThresholdCount": 2';
  const frequent = text.replace('"HealthCheckPath":', `${checks}, $&`);
  const failsChecks = edit !== undefined && 'from' in edit && edit.from === '"/health"';
  return failsChecks
    ? frequent.replace(/("HealthCheckGracePeriodSeconds": ?)60/, (_, key) => `${key}20`)
    : frequent;
}

/** Writes the sample's assembly to `cdk.out`, with at most one fault. */
export function writeAssembly(cli: Cli, edit?: Fault['edit']): void {
  const read = (name: string) => shortenWaits(readFileSync(join(assembly, name), 'utf8'), edit);
  const out = join(cli.folder, 'cdk.out');
  cpSync(assembly, out, { recursive: true });
  cli.write(`cdk.out/${TEMPLATE}`, read(TEMPLATE));
  if (edit === undefined) return;
  if ('dockerfileLine' in edit) {
    const [, hash = ''] = /"asset\.(\w+)"/.exec(read('Shop.assets.json')) ?? [];
    const changed = [...hash].reverse().join('');
    cpSync(join(out, `asset.${hash}`), join(out, `asset.${changed}`), { recursive: true });
    appendFileSync(join(out, `asset.${changed}/Dockerfile`), `${edit.dockerfileLine}\n`);
    for (const name of [TEMPLATE, 'Shop.assets.json'])
      cli.write(`cdk.out/${name}`, read(name).replaceAll(hash, changed));
    return;
  }
  const template = JSON.parse(read(TEMPLATE)) as { Resources: Record<string, unknown> };
  const id = Object.keys(template.Resources).find((key) =>
    new RegExp(`^${edit.in}(Shop|[0-9A-F]{8}$)`).test(key),
  );
  const text = JSON.stringify(template.Resources[assertDefined(id, `${edit.in} exists`)]);
  assert.notEqual(text.replace(edit.from, edit.to), text);
  template.Resources[id ?? ''] = JSON.parse(text.replace(edit.from, edit.to));
  cli.write(`cdk.out/${TEMPLATE}`, JSON.stringify(template, null, 1));
}

/** Returns everything that the command printed. */
export async function assertFault(
  cli: Cli,
  deploy: Deploy,
  { edit, code, cause }: Fault,
): Promise<string> {
  writeAssembly(cli, edit);
  const { result, stdout, stderr } = await deploy();
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  const summary = JSON.stringify(result.diagnosis, null, 1);
  assert.equal(result.verdict, 'failed', summary);
  assert.equal(errors[0]?.code, code, summary);
  assert.match(getFindingText(errors[0]), cause);
  if (result.stacks[0]?.operation === 'CREATE')
    assert.equal(result.stacks[0].onAws?.verdict, 'failed');
  return stdout + stderr;
}

/** Deploys the sample as it is. */
export async function assertStable(cli: Cli, deploy: Deploy) {
  writeAssembly(cli);
  const { result, code, stdout, stderr } = await deploy();
  const printed = [stdout, stderr];
  assert.equal(code, 0, JSON.stringify(result.diagnosis, null, 1));
  assert.deepEqual(
    result.diagnosis.filter(({ severity }) => severity !== 'note'),
    [],
  );
  const url = assertDefined(result.stacks[0]?.localOutputs?.['Url'], 'the URL is published');
  return { result, url, printed };
}

export async function assertHidesPassword(cli: Cli, printed: string[]): Promise<void> {
  const password = (await cli.run('exec worker -- printenv DB_PASSWORD')).stdout.trim();
  assert.equal(password.length, 30);
  for (const command of ['explain --verbose', 'tasks api --output json', 'logs api', 'events'])
    printed.push((await cli.run(command)).stdout);
  const saved = readdirSync(join(cli.folder, '.overcast-cfn'), {
    recursive: true,
    withFileTypes: true,
  })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
  assert.ok(![...printed, ...saved].some((text) => text.includes(password)));
}

export async function waitUntil(
  what: string,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  const deadline = Date.now() + 300_000;
  while (!(await isDone())) {
    assert.ok(Date.now() < deadline, `Timed out waiting until ${what}`);
    await sleep(250);
  }
}

export async function placeOrder(url: string, product: string): Promise<string> {
  const curl = async (...args: string[]) =>
    (await run('curl', ['-fsS', '--noproxy', '*', ...args, `${url}/orders`])).stdout;
  const { id } = JSON.parse(await curl('-d', `product=${product}`)) as { id: string };
  await waitUntil('the order is in the database', async () => (await curl()).includes(id));
  return id;
}
