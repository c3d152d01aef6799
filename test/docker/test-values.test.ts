import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';

const CHECK = 'check --runtime docker --no-predict';
const PROGRAM = `case $WORKERS in *[!0-9]*) echo "ValueError: not a number: $WORKERS"; exit 1;; esac; test -f /data/schema || exit 9; ${KEEP_RUNNING}`;

describe('check with the entries of containers', { concurrency: true }, () => {
  const createProject = async (t: Parameters<typeof createDockerCli>[0]) => {
    const cli = createDockerCli(t);
    const container = `{ Name: api, Image: ${await image(t, PROGRAM)}, Environment: [{ Name: WORKERS, Value: !Ref Workers }], MountPoints: [{ SourceVolume: data, ContainerPath: /data }] }`;
    const template = buildTemplate('unused').replace(
      /( *)ContainerDefinitions: .*/,
      `$1Volumes: [{ Name: data }]\n$1ContainerDefinitions: [${container}]`,
    );
    cli.write('web.yml', `Parameters: { Workers: { Type: String } }${template}`);
    return cli;
  };

  test('the entry that a crash prints lets the container start', async (t) => {
    const cli = await createProject(t);
    const { code, stdout } = await cli.run(CHECK);
    assert.equal(code, 5, stdout);
    assert.match(stdout, /ValueError: not a number/);
    const [entry = '', indent = ''] =
      /^( *)containers:\n(\1 .*\n)+/m.exec(stdout.replaceAll('# ', '')) ?? [];
    const preStart = `${indent}    preStart: { command: 'test $WORKERS = 4711 && touch /data/schema' }\n`;
    cli.write('overcast-cfn.yml', entry.replace('<test value>', '4711') + preStart);

    const given = await cli.json(CHECK);
    assert.equal(given.result.verdict, 'stable', given.stdout);
    assert.match(given.result.assumptions.join('\n'), /test values for WORKERS/);
    assert.doesNotMatch(given.result.assumptions.join('\n'), /4711/);
  });

  test('a preStart command that fails is quoted, and gets no variable that AWS would not set', async (t) => {
    const cli = await createProject(t);
    const command = `set -u; echo $DB_URL`;
    cli.write(
      'overcast-cfn.yml',
      `containers: { api: { environment: { WORKERS: 2, DB_URL: x }, preStart: { command: ${command} } } }`,
    );
    const { result, stdout } = await cli.json('check --runtime docker --start-watch 1s');
    assert.equal(result.stacks[0]?.onAws?.verdict, 'undetermined', stdout);
    const [finding] = result.diagnosis;
    assert.deepEqual([finding?.severity, finding?.code], ['error', 'CONTAINER-EXITED'], stdout);
    assert.match(JSON.stringify(finding?.evidence), /DB_URL: parameter not set/);
    assert.match(finding?.title ?? '', /preStart of container api/);
    assert.match(result.assumptions.join('\n'), /no test value for DB_URL/);
  });
});
