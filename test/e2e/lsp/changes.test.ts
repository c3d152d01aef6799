import assert from 'node:assert/strict';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { commitProject, git } from '../../integration/check/sample-repository.ts';
import { toUri } from '../../support/language-client.ts';
import {
  CLUSTER,
  configure,
  describeWithServer,
  IMPORTER,
  listCodes,
  listMessages,
  PARENT,
  readMarked,
  SIZED,
  WORKER,
  waitForCodes,
} from './support.ts';

const SIZE = ['ECS-TASK-SIZE'];
const OVERSIZED = WORKER.replace('Memory: "512"', 'Memory: "4096"');
const DEPLOY =
  'aws cloudformation deploy --capabilities CAPABILITY_IAM --stack-name web --template-file web.yml';
const VALUES = '[{ "ParameterKey": "Size", "ParameterValue": "512" }]';
const SOURCES = [
  ['web.parameters.json', `\uFEFF${VALUES.replace(', ', ',\r\n')}`],
  ['web.parameters.yml', '# Size: 4096\nSize: 512\n'],
  ['deploy.sh', `${DEPLOY} --parameter-overrides Size=512\n`],
  ['overcast-cfn.yml', 'parameters: { Size: 512 }'],
] as const;

describeWithServer('changes in the editor', (open) => {
  test('without events, diagnostics follow an atomic save, a branch switch and a directory', async (t) => {
    const { client, at, root } = open(t, { 'web.yml': OVERSIZED });
    commitProject(root);
    await waitForCodes(client, at('web.yml'), SIZE);
    git(root, 'checkout', '-b', 'repair');
    writeFileSync(at('next'), WORKER);
    renameSync(at('next'), at('web.yml'));
    await waitForCodes(client, at('web.yml'), []);
    git(root, 'commit', '-am', 'Repair');
    git(root, 'checkout', '-');
    await waitForCodes(client, at('web.yml'), SIZE);
    writeFiles(root, { 'a/b/jobs.yml': OVERSIZED });
    await waitForCodes(client, at('a/b/jobs.yml'), SIZE);
    rmSync(at('a'), { recursive: true });
    await waitForCodes(client, at('a/b/jobs.yml'), []);
  });

  test('a file that the check does not read starts no run', async (t) => {
    const { client, at } = open(t, { 'web.yml': WORKER, '.gitignore': 'dist', 'dist/a.js': '' });
    const countRuns = async () => {
      await client.readLenses(at('web.yml'));
      return client.received.filter(({ method }) => method?.endsWith('/refresh')).length;
    };
    client.type(at('dist/a.js'), '');
    const before = await countRuns();
    writeFileSync(at('dist/a.js'), 'built');
    client.type(at('dist/a.js'), 'built');
    client.notify('workspace/didChangeWatchedFiles', {
      changes: [{ uri: toUri(at('dist/a.js')), type: 2 }],
    });
    assert.equal(await countRuns(), before);
  });

  for (const [name, sound] of SOURCES) {
    test(`a faulty value in ${name} has the finding and its fix`, async (t) => {
      const text = sound.replace('512', '4096');
      const { client, at } = open(t, { 'web.yml': SIZED, [name]: text });
      client.type(at(name), text);
      const [diagnostic] = await client.readDiagnostics(at(name));
      assert.equal(readMarked(text, diagnostic), '4096');
      const [action] = await client.readActions(at(name));
      assert.match(`${action?.title}`, /^Suggested fix: Set Size to 2048 \(not verified: /);
      assert.equal(client.apply(action), sound.replace('512', '2048'));
      assert.deepEqual(await client.readDiagnostics(at('web.yml')), []);
    });
  }

  test('a value that a script assigns twice is not edited', async (t) => {
    const script = `echo Size=4096\n${DEPLOY} --parameter-overrides Size=4096`;
    const { client, at } = open(t, { 'web.yml': SIZED, 'deploy.sh': script });
    assert.deepEqual(listCodes(await client.readDiagnostics(at('web.yml'))), SIZE);
    assert.deepEqual(await client.readActions(at('deploy.sh')), []);
  });

  const exporter = `${CLUSTER.replace('shared', 'shop-cluster')}  Wait: { Value: "120", Export: { Name: shop-wait } }`;
  const importer = IMPORTER.replace('Value shared', 'Value shop-cluster').replace(
    ': 120',
    ': !ImportValue shop-wait',
  );
  const passed = { 'web.yml': SIZED, 'deploy.sh': `${DEPLOY} --parameter-overrides file://p.json` };
  for (const [code, others, name, text, word] of [
    [
      'ECS-TASK-SIZE',
      passed,
      'deploy.sh',
      `MB=512\n${DEPLOY} --parameter-overrides Size=$MB`,
      '512',
    ],
    ['PARAMETER-NOT-PASSED', passed, 'p.json', '["Subnets=subnet-0aa1", "Size=512"]', 'Size'],
    ['IMPORT-UNMATCHED', { 'web.yml': importer }, 'cluster.yml', exporter, 'shop-cluster'],
  ] as const) {
    test(`${code} also appears on the edited line of ${name}, with an undo`, async (t) => {
      const { client, at } = open(t, { ...others, [name]: text });
      client.type(at('web.yml'), others['web.yml']);
      for (const suffix of ['', 'd', 'e']) {
        client.type(at(name), text.replace(word, word + suffix));
        for (const file of [name, 'web.yml'])
          assert.deepEqual(listCodes(await client.readDiagnostics(at(file))), suffix ? [code] : []);
      }
      assert.equal(client.apply((await client.readActions(at(name)))[0]), text);
    });
  }

  test('a repair that reveals another error is not its cause', async (t) => {
    const config = 'parameters: { Size: 4096 }\nregoin: eu-west-1';
    const { client, at } = open(t, { 'web.yml': SIZED, 'overcast-cfn.yml': config });
    await client.readLenses(at('web.yml'));
    client.type(at('overcast-cfn.yml'), config.replace('regoin', 'region'));
    const diagnostics = await client.readDiagnostics(at('overcast-cfn.yml'));
    assert.deepEqual(
      diagnostics.map((one) => readMarked(config, one)),
      ['4096'],
    );
  });

  const invalid = CLUSTER.replace('!Ref Cluster', '!Ref Absent');
  const listed =
    'stacks: { cluster: { template: cluster.yml }, web: { template: child.yml, dependsOn: [cluster] } }';
  for (const [kind, files] of Object.entries({
    'is invalid': {},
    'is malformed on disk': { 'cluster.yml': `${CLUSTER}  Next: {` },
    'is configured and invalid': { 'overcast-cfn.yml': listed },
    'of the parent is invalid': { 'parent.yml': PARENT },
  })) {
    test(`only the dependent service is blocked if a dependency ${kind}`, async (t) => {
      const { client, at } = open(t, { 'cluster.yml': invalid, 'child.yml': IMPORTER, ...files });
      client.type(at('child.yml'), IMPORTER);
      client.type(at('jobs.yml'), WORKER);
      assert.match(
        `${await client.readTitles(at('child.yml'))}`,
        /^BLOCKED: stack cluster is invalid/,
      );
      assert.doesNotMatch(`${await client.readTitles(at('jobs.yml'))}`, /BLOCKED/);
    });
  }

  test('a deployed template without a Resources section is invalid', async (t) => {
    const { client, at } = open(t, { 'deploy.sh': DEPLOY });
    for (const key of ['Resource:', '  Resources:']) {
      client.type(at('web.yml'), WORKER.replace(/^Resources:/m, key));
      assert.match(`${await client.readTitles(at('web.yml'))}`, /^INVALID/);
      assert.equal((await client.readDiagnostics(at('web.yml')))[0]?.code, 'TEMPLATE-REFUSED');
    }
  });

  test('an unsaved value is a change against the base, and unchanged stacks keep their lenses', async (t) => {
    const name = 'web.parameters.json';
    const { client, at, root } = open(t, {
      'web.yml': SIZED,
      [name]: VALUES,
      'parent.yml': PARENT,
      'child.yml': WORKER,
    });
    commitProject(root);
    configure(client, { base: 'HEAD', onlyNew: true });
    client.type(at('web.yml'), SIZED);
    client.type(at('child.yml'), WORKER);
    client.type(at(name), VALUES.replace('512', '4096'));
    assert.deepEqual(listCodes(await client.readDiagnostics(at(name))), SIZE);
    const [action] = await client.readActions(at(name));
    assert.match(`${action?.title}`, /^Verified fix: Undo.* This drops your change$/);
    assert.equal(action?.isPreferred, false);
    assert.equal(client.apply(action), VALUES);
    for (const file of ['web.yml', 'child.yml'])
      assert.match(`${await client.readTitles(at(file))}`, /^STABLE/);
  });

  test('the loss of a removed resource appears in its template, until the base moves', async (t) => {
    const stored = WORKER.replace(/^Resources:\n/m, '$&  Files: { Type: AWS::EFS::FileSystem }\n');
    const { client, at, root } = open(t, { 'web.yml': stored });
    git(commitProject(root), 'branch', 'release/live');
    git(root, 'pack-refs', '--all');
    writeFileSync(at('web.yml'), WORKER);
    git(root, 'commit', '-am', 'Remove the file system');
    configure(client, { base: 'release/live...' });
    assert.deepEqual(listCodes(await client.readDiagnostics(at('web.yml'))), ['DATA-LOSS']);
    git(root, 'branch', '--force', 'release/live');
    await waitForCodes(client, at('web.yml'), []);
  });

  test('a base clears a withdrawn version, and onlyNew hides an old error', async (t) => {
    const properties =
      'Engine: aurora-postgresql, EngineVersion: "15.4", MasterUsername: shop, ManageMasterUserPassword: true';
    const text = WORKER.replace(
      /^Resources:\n/m,
      `$&  Db: { Type: AWS::RDS::DBCluster, Properties: { ${properties} } }\n`,
    );
    const { client, at, root } = open(t, { 'web.yml': text, 'jobs.yml': OVERSIZED });
    commitProject(root);
    client.type(at('web.yml'), text);
    assert.match(JSON.stringify(await client.readDiagnostics(at('web.yml'))), /overcast-cfn\.base/);
    configure(client, { base: 'HEAD', onlyNew: true });
    assert.match(`${await client.readTitles(at('web.yml'))}`, /^STABLE/);
    assert(!listCodes(await client.readDiagnostics(at('jobs.yml'))).includes(SIZE[0]));
  });

  test('each environment gets a lens, and an invalid setting gets a message', async (t) => {
    const config =
      'environments: { dev: { parameters: { Size: 512 } }, prod: { parameters: { Size: 4096 } } }';
    const { client, at, root } = open(t, { 'web.yml': SIZED, 'overcast-cfn.yml': config });
    commitProject(root);
    client.type(at('web.yml'), SIZED);
    configure(client, { allEnvironments: true, base: '' });
    const titles = (await client.readTitles(at('web.yml'))).join('\n');
    for (const title of [/^STABLE.*dev/m, /^FAILED.*prod/m]) assert.match(titles, title);
    for (const [settings, message] of [
      [{ base: 'absent' }, /"absent" is not a revision/],
      [{ onlyNew: 'yes' }, /onlyNew is not a boolean/],
      [{ allEnvironments: true, environment: 'dev' }, /Cannot use --all-environments with/],
    ] as const) {
      configure(client, settings);
      assert.match(`${await client.readTitles(at('web.yml'))}`, /^NOT CHECKED/);
      assert.match(`${listMessages(client).at(-1)}`, message);
    }
  });
});
