import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { renderResult } from '../../src/output/render/result-text.ts';
import { assertGuideCommands } from '../support/guides.ts';
import { ROOT } from '../support/root.ts';
import {
  assertFault,
  assertHidesPassword,
  assertStable,
  CLOSED_SECURITY_GROUP,
  FAULTS,
  placeOrder,
  removeAssembly,
  synthesizeShop,
  waitUntil,
  writeAssembly,
} from '../support/shop.ts';
import { createDockerCli, type DockerCli, listContainers } from './docker-cli.ts';
import { buildShopImages } from './shop-images.ts';
import { DOCKER_CLI } from './stand-ins.ts';

const run = promisify(execFile);
const BUILDKIT = { CDK_DOCKER: DOCKER_CLI };
const GUIDES = [
  'docker',
  'build-images',
  'load-balancers',
  'databases',
  'aws-calls',
  'service-discovery',
  'one-off-tasks',
  'smoke-tests',
] as const;

const deploy = (cli: DockerCli) => cli.json('deploy cdk.out', BUILDKIT);

function toStateLabel({ folder }: DockerCli): string {
  return `overcast-cfn.state-folder=${join(folder, '.overcast-cfn')}`;
}

async function assertDeletesEverything(cli: DockerCli): Promise<void> {
  const deleted = await cli.run('delete Shop');
  assert.equal(deleted.code, 0, deleted.stdout + deleted.stderr);
  const filter = `label=${toStateLabel(cli)}`;
  for (const list of ['ps --all', 'network ls', 'volume ls']) {
    const { stdout } = await run(DOCKER_CLI, [...list.split(' '), '--quiet', '--filter', filter]);
    assert.equal(stdout, '', list);
  }
}

describe('templates/shop', () => {
  before(() => Promise.all([buildShopImages(), synthesizeShop()]));
  after(removeAssembly);

  test('the deployed sample', async (t) => {
    const cli = createDockerCli(t, { predict: true });
    const {
      url,
      printed,
      result: deployed,
    } = await assertStable(cli, async () => {
      const output = await cli.run('deploy cdk.out --report json=result.json', BUILDKIT);
      const result = JSON.parse(readFileSync(join(cli.folder, 'result.json'), 'utf8'));
      return { ...output, result };
    });

    await t.test('shows its URL once, and fits 16 rows of 80 columns without a hashed ID', () => {
      const text = renderResult(deployed, { color: 0, verbose: false, width: 80 });
      const rows = text.trimEnd().split('\n');
      assert.ok(rows.length <= 16 && rows.every(({ length }) => length <= 80), text);
      assert.deepEqual([text.includes(`\nOpen  ${url} `), text.split(url).length], [true, 2], text);
      assert.doesNotMatch(text, /[a-z][\dA-F]{8}\b/);
    });

    for (const guide of GUIDES) {
      await t.test(`prints what ${guide}.md shows`, () =>
        assertGuideCommands(guide, async (args) => {
          const [stdout, stderr] = printed;
          if (args.join(' ') === 'deploy cdk.out') return `${stderr}${stdout}`;
          const argv = [join(ROOT, 'bin/overcast-cfn.js'), ...args];
          if (args[0] === 'deploy') {
            const line = args.map((word) => word.replaceAll(' ', '\t')).join(' ');
            return (await cli.run(line, BUILDKIT)).stdout;
          }
          return (await run(process.execPath, argv, { cwd: cli.folder })).stdout;
        }),
      );
    }

    await t.test('stores an order through the worker, whose log can be followed', async () => {
      const logs = cli.begin('logs --follow worker');
      let followed = '';
      logs.child.stdout?.on('data', (chunk: Buffer) => {
        followed += chunk.toString();
      });
      try {
        for (const product of ['tea', 'mug']) {
          const id = await placeOrder(url, product);
          await waitUntil('it is logged', () => followed.includes(`worker | Stored order ${id}\n`));
        }
      } finally {
        logs.child.kill('SIGINT');
      }
      assert.equal((await logs.ended).code, 0);
      assert.equal(followed.match(/Stored order/g)?.length, 2);
    });

    await t.test('runs commands with their input, output, exit code and terminal', async () => {
      const shell = cli.begin('exec api -- sh -s');
      shell.child.stdin?.end('echo $DB_NAME; test -t 1 || echo piped >&2; exit 7\n');
      assert.deepEqual(await shell.ended, { code: 7, stdout: 'shop\n', stderr: 'piped\n' });
      const line = `"${process.execPath}" "${join(ROOT, 'bin/overcast-cfn.js')}" exec web -- tty`;
      const terminal = await run('script', ['-qec', line, '/dev/null'], { cwd: cli.folder });
      assert.match(terminal.stdout, /\/dev\/pts\/\d/);
      const stopped = await cli.run('exec api --container migrate -- true');
      assert.match(stopped.stderr, /No container named migrate is running in api/);
    });

    await t.test('passes a smoke test, unless AWS would deny its order', async () => {
      const order = 'curl -fsS -d product=mug $OUTPUT_Url/orders';
      cli.write(
        'smoke.sh',
        `id=$(${order} | grep -oE '[0-9a-f-]{36}') && until curl -fsS $OUTPUT_Url/orders | grep -q $id; do sleep 1; done`,
      );
      const smoke = () => cli.json('deploy cdk.out --no-predict --test sh\tsmoke.sh', BUILDKIT);
      writeAssembly(cli, {
        in: 'WebTaskTaskRoleDefaultPolicy',
        from: '"sqs:SendMessage",',
        to: '',
      });
      const { code, result } = await smoke();
      const [error] = result.diagnosis.filter(({ severity }) => severity === 'error');
      assert.deepEqual(
        [code, result.verdict, result.test.exitCode, error?.code],
        [7, 'stable', 0, 'AWS-CALL-DENIED'],
      );
      writeAssembly(cli);
      assert.equal((await smoke()).result.test.status, 'passed');
    });

    for (const [name, fault] of Object.entries(FAULTS)) {
      await t.test(`reports ${name}`, async () => {
        printed.push(await assertFault(cli, () => deploy(cli), fault));
      });
    }

    await t.test('still takes orders, and has printed and saved no password', async () => {
      await placeOrder(url, 'tea');
      printed.push(readFileSync(join(cli.folder, 'result.json'), 'utf8'));
      await assertHidesPassword(cli, printed);
    });

    await assertDeletesEverything(cli);
  });

  test('a new shop reports a closed security group', async (t) => {
    const cli = createDockerCli(t, { predict: true });
    await assertFault(cli, () => deploy(cli), CLOSED_SECURITY_GROUP);
    await assertDeletesEverything(cli);
  });

  for (const label of ['overcast-cfn.backing', 'overcast-cfn.task']) {
    test(`delete leaves nothing after kill -9 at the first container with ${label}`, async (t) => {
      const cli = createDockerCli(t);
      writeAssembly(cli);
      const { child, ended } = cli.begin('deploy cdk.out', BUILDKIT);
      await waitUntil('the container exists', async () => {
        assert.equal(child.exitCode, null);
        return (await listContainers(toStateLabel(cli))).some(({ Labels }) => label in Labels);
      });
      child.kill('SIGKILL');
      await ended;
      await assertDeletesEverything(cli);
    });
  }
});
