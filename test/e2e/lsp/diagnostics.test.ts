import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Hover } from 'vscode-languageserver';
import { toUri } from '../../support/language-client.ts';
import { linkDirectory } from '../../support/links.ts';
import {
  CLUSTER,
  describeWithServer,
  IMPORTER,
  listCodes,
  listMessages,
  PARENT,
  readMarked,
  SIZED,
  UNREACHABLE,
  WEB,
  WORKER,
} from './support.ts';

const STABLE = /^STABLE · On AWS: completes in \d+ to \d+ min · stack \w+; containers not run$/;

describeWithServer('the language server', (open) => {
  test('an unsaved mistake gets a diagnostic, a verdict and a hover, until the file is closed', async (t) => {
    const { client, at } = open(t, { 'web.yml': WEB });
    const file = at('web.yml');
    client.type(file, WEB);
    assert.match(`${await client.readTitles(file)}`, STABLE);
    client.type(file, UNREACHABLE);
    const [diagnostic, ...others] = await client.readDiagnostics(file);
    assert.deepEqual(
      [diagnostic?.code, diagnostic?.severity, others],
      ['TASK-CANNOT-REACH', 1, []],
    );
    assert.equal(readMarked(UNREACHABLE, diagnostic), 'AssignPublicIp: DISABLED');
    assert.match(`${diagnostic?.message}`, /\nHint: .*set AssignPublicIp to ENABLED/);
    const [lens] = await client.readLenses(file);
    assert.match(`${lens?.command?.title}`, /^FAILED · On AWS: fails after \d+ to \d+ min/);
    assert.equal(readMarked(UNREACHABLE, lens), 'Service');
    const hover = (line = 0) =>
      client.request<Hover | null>('textDocument/hover', {
        textDocument: { uri: toUri(file) },
        position: { line, character: 3 },
      });
    const { contents } = (await hover(lens?.range.start.line)) ?? {};
    assert.match(JSON.stringify(contents), /FAILED · On AWS.*\(TASK-CANNOT-REACH\)/);
    assert.equal(await hover(), null);
    client.close(file);
    assert.deepEqual(await client.readDiagnostics(file), []);
  });

  test('a withdrawn database version does not hide a service that hangs', async (t) => {
    const database = `  Database:
    Type: AWS::RDS::DBCluster
    Properties:
      Engine: aurora-postgresql
      EngineVersion: "15.4"
      MasterUsername: shop
      ManageMasterUserPassword: true
`;
    const text = UNREACHABLE.replace(/^ {2}Service:$/m, `${database}$&`).replace(
      'DependsOn: Listener',
      'DependsOn: [Listener, Database]',
    );
    const { client, at } = open(t, { 'web.yml': WEB });
    client.type(at('web.yml'), text);
    const errors = (await client.readDiagnostics(at('web.yml'))).filter(
      (one) => one.severity === 1,
    );
    assert.deepEqual(errors.map((one) => readMarked(text, one)).sort(), [
      'AssignPublicIp: DISABLED',
      'EngineVersion: "15.4"',
    ]);
  });

  test('of several quick edits, only the last is published', async (t) => {
    const { client, at } = open(t, { 'web.yml': WEB });
    client.child.stdin.cork();
    for (const text of [UNREACHABLE, 'Resources: [', UNREACHABLE, WEB])
      client.type(at('web.yml'), text);
    client.child.stdin.uncork();
    await client.readDiagnostics(at('web.yml'));
    const published = client.listPublished(at('web.yml'));
    assert.deepEqual(published, [{ uri: toUri(at('web.yml')), version: 4, diagnostics: [] }]);
  });

  test('a file that is reloaded gets its diagnostics again', async (t) => {
    const { client, at } = open(t, { 'web.yml': UNREACHABLE });
    client.type(at('web.yml'), UNREACHABLE);
    await client.readDiagnostics(at('web.yml'));
    const before = client.listPublished(at('web.yml'));
    client.child.stdin.cork();
    client.close(at('web.yml'));
    client.type(at('web.yml'), UNREACHABLE);
    client.child.stdin.uncork();
    await client.readDiagnostics(at('web.yml'));
    assert.deepEqual(client.listPublished(at('web.yml')), [...before, before.at(-1)]);
  });

  test('files that are not open get diagnostics, which follow the disk and end with the folder', async (t) => {
    const { client, at, root } = open(t, { 'a.yml': UNREACHABLE, 'b.yml': WEB });
    const other = open(t, { 'a.yml': UNREACHABLE });
    const readCodes = async (path: string) => listCodes(await client.readDiagnostics(path));
    assert.deepEqual(await readCodes(at('a.yml')), ['TASK-CANNOT-REACH']);
    writeFileSync(at('a.yml'), WEB);
    writeFileSync(at('b.yml'), UNREACHABLE);
    const changes = [{ uri: toUri(at('a.yml')), type: 2 }];
    client.notify('workspace/didChangeWatchedFiles', { changes });
    assert.deepEqual(await readCodes(at('a.yml')), []);
    assert.deepEqual(await readCodes(at('b.yml')), ['TASK-CANNOT-REACH']);
    client.changeFolders([], [root]);
    assert.deepEqual(await readCodes(at('b.yml')), []);
    assert.deepEqual(await readCodes(other.at('a.yml')), ['TASK-CANNOT-REACH']);
  });

  test('an unsaved parameter file changes the finding of its template, and is a related location', async (t) => {
    const toFile = (size: string) => `[{ "ParameterKey": "Size", "ParameterValue": "${size}" }]`;
    const { client, at } = open(t, { 'web.yml': SIZED, 'web.parameters.json': toFile('512') });
    assert.deepEqual(await client.readDiagnostics(at('web.yml')), []);
    client.type(at('web.parameters.json'), toFile('4096'));
    const [diagnostic] = await client.readDiagnostics(at('web.yml'));
    assert.equal(diagnostic?.code, 'ECS-TASK-SIZE');
    assert.doesNotMatch(`${diagnostic?.message}`, /rests on a guess/);
    const uris = diagnostic?.relatedInformation?.map(({ location }) => location.uri);
    assert.deepEqual(uris, [toUri(at('web.parameters.json'))]);
  });

  test('a finding about a placeholder says that it rests on a guess', async (t) => {
    const template = SIZED.replace('!Ref Size', '!Join ["", [!Ref Size, "1"]]').replace(
      'Type: String',
      'Type: Number',
    );
    const { client, at } = open(t, { 'web.yml': template });
    const [diagnostic] = await client.readDiagnostics(at('web.yml'));
    assert.match(`${diagnostic?.message}`, /^.* \(rests on a guess\)$/m);
  });

  test('a file outside every folder is checked with the configuration of its project', async (t) => {
    const config = 'stacks: { shop: { template: infra/web.yml } }';
    const files = { 'overcast-cfn.yml': config, 'infra/web.yml': WEB };
    const { client, at } = open(t, files, { isFolder: false });
    client.type(at('infra/web.yml'), UNREACHABLE);
    assert.match(`${await client.readTitles(at('infra/web.yml'))}`, /^FAILED .* stack shop/);
    client.close(at('infra/web.yml'));
    assert.deepEqual(await client.readDiagnostics(at('infra/web.yml')), []);
  });

  test('a new file in a linked folder is published under the URI that the client uses', async (t) => {
    const { client, at } = open(t, { 'real/README.md': '' }, { isFolder: false });
    linkDirectory(at('real'), at('é @#%'));
    client.changeFolders([at('é @#%')]);
    const file = at('é @#%/web.yml');
    const uri = toUri(file).replace('@', '%40');
    client.type(file, UNREACHABLE, uri);
    assert.deepEqual(listCodes(await client.readDiagnostics(file)), ['TASK-CANNOT-REACH']);
    assert.equal(client.listPublished(file).at(-1)?.uri, uri);
    client.close(file);
    client.changeFolders([], [at('é @#%')]);
  });

  test('other YAML and JSON files get nothing, even if they are malformed', async (t) => {
    const { client, at } = open(t, { 'compose.yml': 'services: {}', 'web.yml': WEB });
    const texts = { 'compose.yml': 'services: [', 'a.json': '{ "Resources": ', 'b.yml': 'a: 1' };
    for (const [name, text] of Object.entries(texts)) {
      client.type(at(name), text);
      assert.deepEqual(await client.readLenses(at(name)), []);
      assert.deepEqual(await client.readActions(at(name)), []);
      assert.deepEqual(client.listPublished(at(name)), []);
    }
  });

  test('a service that is not deployed is marked as not checked', async (t) => {
    const conditional = `${WORKER.replace('  Service:\n', '  Service:\n    Condition: Never\n')}Conditions: { Never: !Equals [a, b] }\n`;
    const { client, at } = open(t, { 'web.yml': WEB, 'old/web.yml': WEB, 'off.yml': conditional });
    client.type(at('old/web.yml'), UNREACHABLE);
    client.type(at('off.yml'), conditional);
    assert.match(`${await client.readTitles(at('old/web.yml'))}`, /^NOT CHECKED: an old/);
    const [note] = await client.readDiagnostics(at('old/web.yml'));
    assert.match(`${note?.severity} ${note?.message}`, /^3 Not checked: an old/);
    assert.match(`${await client.readTitles(at('off.yml'))}`, /^NOT CHECKED: .* does not create/);
  });

  for (const [kind, name, text, other, otherText] of [
    ['an exporter', 'cluster.yml', CLUSTER, 'web.yml', IMPORTER],
    ['a nested template', 'child.yml', WORKER, 'parent.yml', PARENT],
  ] as const) {
    test(`a syntax error in ${kind} is one diagnostic, and no lens stays stable`, async (t) => {
      const { client, at } = open(t, { [name]: text, [other]: otherText });
      client.type(at(other), otherText);
      const readTitles = async () =>
        `${await client.readTitles(at(name))}${await client.readTitles(at(other))}`;
      for (const typed of [`${text}  Next: { Value`, `${text}  Next: { Value: "a`]) {
        client.type(at(name), typed);
        assert.deepEqual(listCodes(await client.readDiagnostics(at(name))), ['TEMPLATE-REFUSED']);
        assert.deepEqual(await client.readDiagnostics(at(other)), []);
        assert.doesNotMatch(await readTitles(), /STABLE/);
      }
      client.type(at(name), text);
      assert.deepEqual(await client.readDiagnostics(at(name)), []);
      assert.match(await readTitles(), /^STABLE/);
    });
  }

  test('a syntax error after a version that was rejected is still reported', async (t) => {
    const { client, at } = open(t, { 'child.yml': WORKER, 'parent.yml': PARENT });
    client.type(at('child.yml'), `${WORKER}  Next:`);
    assert.match(`${await client.readTitles(at('child.yml'))}`, /^FAILED .* stack parent/);
    client.type(at('child.yml'), `${WORKER}  Next: {`);
    const diagnostics = await client.readDiagnostics(at('child.yml'));
    assert.match(diagnostics.map(({ message }) => message).join(), /^.*not well-formed.*\nHint.*$/);
  });

  test('an oversize template gets an error, and is checked again when it is smaller', async (t) => {
    const { client, at } = open(t, { 'web.yml': WEB });
    client.type(at('web.yml'), `${WEB}#${'x'.repeat(5_000_000)}`);
    const [diagnostic] = await client.readDiagnostics(at('web.yml'));
    assert.match(
      `${diagnostic?.severity} ${diagnostic?.message}`,
      /^1 The file is larger than 5 MB/,
    );
    assert.deepEqual(await client.readLenses(at('web.yml')), []);
    client.type(at('web.yml'), WEB);
    assert.match(`${await client.readTitles(at('web.yml'))}`, STABLE);
  });

  test('a half-typed parameter file is one error, and its template says that it was not checked', async (t) => {
    const parameters = '[{ "ParameterKey": "Size", "ParameterValue": "512" }]';
    const { client, at } = open(t, { 'web.yml': SIZED, 'web.parameters.json': parameters });
    client.type(at('web.yml'), SIZED);
    client.type(at('web.parameters.json'), parameters.slice(0, -4));
    const diagnostics = await client.readDiagnostics(at('web.parameters.json'));
    assert.deepEqual(listCodes(diagnostics), ['INPUT-UNUSABLE']);
    assert.match(
      `${await client.readTitles(at('web.yml'))}`,
      /^NOT CHECKED: .*web\.parameters\.json/,
    );
  });

  test('a problem without a location is shown once', async (t) => {
    const { client, at } = open(t, { 'overcast-cfn.yml': `#${'x'.repeat(1_000_000)}` });
    for (const text of [WEB, UNREACHABLE]) {
      client.type(at('web.yml'), text);
      assert.match(`${await client.readTitles(at('web.yml'))}`, /^NOT CHECKED/);
    }
    assert.equal(
      listMessages(client).filter((text) => text.includes('overcast-cfn.yml')).length,
      1,
    );
  });

  test('an invalid configuration gets a diagnostic, and the environment is a setting', async (t) => {
    const config =
      'parameters: { DesiredCount: 1 }\nenvironments: { prod: { parameters: { DesiredCount: -1 } } }';
    const { client, at } = open(t, { 'web.yml': WEB, 'overcast-cfn.yml': config });
    const select = async (environment: string) => {
      const settings = { 'overcast-cfn': { environment } };
      client.notify('workspace/didChangeConfiguration', { settings });
      return `${await client.readTitles(at('web.yml'))}`;
    };
    client.type(at('web.yml'), WEB);
    assert.match(await select('prod'), /^INVALID/);
    assert.match(await select('absent'), /^NOT CHECKED: .*absent/);
    assert.match(await select(''), /^STABLE .*default settings, 1 environment not checked/);
    client.type(at('overcast-cfn.yml'), 'regoin: eu-west-1');
    assert.deepEqual(listCodes(await client.readDiagnostics(at('overcast-cfn.yml'))), [
      'INPUT-UNUSABLE',
    ]);
    assert.match(`${await client.readTitles(at('web.yml'))}`, /^NOT CHECKED/);
  });
});
