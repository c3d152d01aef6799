import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../src/features/index.ts';
import { createDockerCli, listObjects } from './docker-cli.ts';
import { buildPublicStack } from './public-stack.ts';
import { buildStandIn } from './stand-ins.ts';

const IMAGE = 'registry.invalid/mirror:1';
const TEXT = `it's "$(touch ran)"\n\`touch ran\``;
const [KEY, SECRET] = ['AKIAOFTHEUSER0123456', 'correct-horse-7'];
const TEMPLATE = buildPublicStack(IMAGE).replace(
  /^Outputs:\n/m,
  () => `Outputs:
  Text: { Value: ${JSON.stringify(TEXT)} }
  Host: { Value: !GetAtt Balancer.DNSName }
  Live: { Value: 'https://notes.example.com https://live.example.org' }\n`,
);
/** A tab separates the words of the command, which is one argument. */
const COMMAND = 'deploy web.yml --runtime docker --test sh\ttest.sh';
await buildStandIn('mirror', IMAGE);

test('a smoke test', async (t) => {
  const cli = createDockerCli(t);
  const read = (name: string) => readFileSync(join(cli.folder, name), 'utf8');
  cli.write('web.yml', TEMPLATE);

  await t.test('gets local outputs as text, and nothing that leads to AWS', async () => {
    cli.write(
      'test.sh',
      'set -e; cp "$OVERCAST_CFN_OUTPUTS" stacks.json; test -s out.json; node -p "JSON.stringify(process.env)" >env.json; curl -fs "$OUTPUT_Url" "http://$OUTPUT_Host"',
    );
    const own = {
      AWS_ACCESS_KEY_ID: KEY,
      COPY: KEY,
      AWS_PROFILE: 'live',
      AWS_ENDPOINT_URL_S3: 'live',
      OUTPUT_Live: 'live',
    };
    const { code, result, stderr } = await cli.json(`${COMMAND} -O out.json`, own);
    assert.deepEqual(
      [code, result.test.status, result.test.withheldOutputs],
      [0, 'passed', ['Live']],
      stderr,
    );
    const env = JSON.parse(read('env.json'));
    assert.deepEqual([env.OUTPUT_Text, existsSync(join(cli.folder, 'ran'))], [TEXT, false]);
    for (const [name, value] of Object.entries(own)) assert.notEqual(env[name], value, name);
    assert.deepEqual(
      JSON.parse(read('stacks.json')).stacks[0].outputs,
      JSON.parse(read('out.json')).web,
    );
  });

  await t.test('works as a callback', async () => {
    const { result } = await deploy({
      target: join(cli.folder, 'web.yml'),
      stateDir: join(cli.folder, '.overcast-cfn'),
      predict: false,
      test: async ({ outputs }) => assert.equal((await fetch(outputs.Url)).status, 201),
    });
    assert.deepEqual([result.verdict, result.test.status], ['stable', 'failed']);
    assert.match(result.test.output.join(), /200 !== 201/);
  });

  await t.test('ends at its timeout, with all that it started', async () => {
    cli.write('test.sh', '(sleep 2; touch late) & sleep 600');
    const { code, result } = await cli.json(`${COMMAND} --test-timeout 1s`);
    cli.write('test.sh', 'sleep 2; test ! -e late');
    assert.deepEqual(
      [code, result.test.status, (await cli.run(COMMAND)).code],
      [7, 'timed-out', 0],
    );
  });

  await t.test("fails with the container's error, and without secrets", async () => {
    cli.write('secrets.json', JSON.stringify({ token: SECRET }));
    cli.write('test.sh', `echo sent ${SECRET}; curl -fs -d '{' $OVERCAST_CFN_URL/respond`);
    const { code, stdout, stderr } = await cli.run(
      `${COMMAND} --secrets-file secrets.json --report junit=r.xml`,
    );
    assert.match(stderr, /^test \| sent \*{4}$/m);
    assert.equal(code, 7, stdout);
    assert.match(stdout, /app \| SyntaxError.*TEST FAILED/s);
    assert.match(read('r.xml'), /<failure .*exit code 22/);
    assert.ok(![stdout, stderr, read('r.xml')].join().includes(SECRET));
  });
});

test('a test starts during the watch, and Ctrl-C leaves nothing', async (t) => {
  const cli = createDockerCli(t, { predict: true });
  cli.write('web.yml', TEMPLATE);
  cli.write('test.sh', 'echo begun; sleep 600');
  const before = await listObjects();
  const running = cli.begin(`${COMMAND} --ephemeral --start-watch 30m`);
  await running.waitFor(/test \| begun/);
  running.child.kill('SIGINT');
  assert.equal((await running.ended).code, 130);
  assert.deepEqual(
    (await listObjects()).filter((one) => !before.includes(one)),
    [],
  );
});
