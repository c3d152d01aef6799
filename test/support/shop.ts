/** The faults of `templates/shop`, and what a container runtime must report for them. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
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
  readonly edit: TemplateEdit;
  readonly code: string;
  readonly cause: RegExp;
}

/**
 * Faults that need the sample's data stores, or whose evidence differs between runtimes. Each costs
 * a deployment of the whole sample, so other faults are tested on a single service.
 */
export const FAULTS: { readonly [name: string]: Fault } = {
  'a wrong secret key': {
    edit: { in: 'WorkerTask', from: ':password::', to: ':passwd::' },
    code: 'TASK-LACKS',
    cause: /passwd/,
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
  'a wrong service name': {
    edit: { in: 'WebTask', from: 'http://api:', to: 'http://backend:' },
    code: 'CONTAINER-EXITED',
    cause: /backend/,
  },
};

/** Needs a new stack, because an update of a security group starts no task. */
export const CLOSED_SECURITY_GROUP: Fault = {
  edit: { in: 'CacheGroupfrom', from: /Port":6379/g, to: 'Port":6380' },
  code: 'CONNECTION-BLOCKED',
  cause: /6379/,
};

/** A command waits for the first scheduled check of a target. */
function shortenWaits(text: string): string {
  const checks =
    '"HealthCheckIntervalSeconds": 5, "HealthCheckTimeoutSeconds": 4, "HealthyThresholdCount": 2';
  return text.replace('"HealthCheckPath":', `${checks}, $&`);
}

/** Writes the sample's assembly to `cdk.out`, with at most one fault. */
export function writeAssembly(cli: Cli, edit?: TemplateEdit): void {
  const original = shortenWaits(readFileSync(join(assembly, TEMPLATE), 'utf8'));
  cpSync(assembly, join(cli.folder, 'cdk.out'), { recursive: true });
  cli.write(`cdk.out/${TEMPLATE}`, original);
  if (edit === undefined) return;
  const template = JSON.parse(original) as { Resources: Record<string, unknown> };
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
