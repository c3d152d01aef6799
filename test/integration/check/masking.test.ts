import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { findSecrets } from '../../../src/deploy/masking/find-secrets.ts';
import { applyFix, check } from '../../../src/features/index.ts';
import { overcast, overcastJson } from '../../support/command.ts';
import { startLanguageServer } from '../../support/language-client.ts';
import { connectClient } from '../../support/mcp.ts';
import { buildTemplate, MARK, SOURCES } from '../../support/secret-sources.ts';
import { createRepository } from './sample-repository.ts';

const CHECK = ['check', '--base', 'HEAD'];

const list = (value: string, comma: string) => `[
  { "ParameterKey": "Licence", "ParameterValue": "${value}" }${comma}
  { "ParameterKey": "Memory", "ParameterValue": "512" }
]
`;

/** The change removes the comma after the secret. */
function createProject(t: TestContext, value = `${MARK}-7`) {
  const { files } = SOURCES['a list of parameters']?.(value) ?? assert.fail();
  const base = { ...files, 'web.yml': buildTemplate(), 'parameters.json': list(value, ',') };
  const directory = createRepository(t, base, { 'parameters.json': list(value, '') });
  const file = join(directory, 'parameters.json');
  return { directory, file, read: () => readFileSync(file, 'utf8'), sound: list(value, ',') };
}

describe('a fix of a line with a secret', () => {
  for (const value of [`${MARK}-7`, 'true', '1', 'web']) {
    it(`is withheld from the result, and --apply writes it, with the value ${value}`, (t) => {
      const { directory, read, sound } = createProject(t, value);
      const { result } = overcastJson(CHECK, directory);
      const { code, fix, stackName } = result.diagnosis.find((one) => one.fix) ?? assert.fail();
      assert.deepEqual([fix?.withheld, fix?.patch, fix?.textEdits], [true, [], undefined]);
      assert.doesNotMatch(fix?.diff ?? '', /Licence/);
      assert.equal(stackName, 'web');
      assert.doesNotMatch(JSON.stringify(result.diagnosis.map(({ title }) => title)), /\*{4}/);
      const { stdout, stderr } = overcast([...CHECK, '--apply', code], directory);
      assert.equal(read(), sound, stderr);
      assert.doesNotMatch(stdout + stderr, /Licence/);
    });
  }

  it('cannot be applied from a copy of the result', async (t) => {
    const { directory, read } = createProject(t);
    const before = read();
    const { result } = await check({ directory, base: 'HEAD' });
    const { code } = result.diagnosis.find((one) => one.fix) ?? assert.fail();
    await assert.rejects(applyFix(structuredClone(result), code), /omits the edits/);
    assert.equal(read(), before);
  });

  it('is a quick fix that writes the true text', async (t) => {
    const { directory, file, read, sound } = createProject(t);
    const client = startLanguageServer();
    t.after(() => client.stop());
    await client.initialize([directory], { base: 'HEAD' });
    client.type(file, read());
    const diagnostics = await client.readDiagnostics(file);
    assert.notDeepEqual(diagnostics, []);
    assert.doesNotMatch(JSON.stringify(client.received), new RegExp(MARK));
    const actions = await client.readActions(file);
    assert.equal(client.apply(actions.find((one) => /^Verified fix/.test(one.title))), sound);
  });

  it('is masked by the MCP server, also when it reuses its cache', async (t) => {
    const { call } = await connectClient(t, [createProject(t).directory]);
    for (const verbose of [false, true]) {
      const { text } = await call('check', { base: 'HEAD', verbose });
      assert.match(text, /^\s*\+\*{4}$/m);
      assert.doesNotMatch(text, new RegExp(MARK));
    }
  });
});

it('masks a NoEcho value in the command that --apply prints', (t) => {
  const template = buildTemplate();
  const directory = createRepository(
    t,
    { 'web.yml': template },
    { 'web.yml': template.replace('512', '513') },
  );
  const values = ['--parameter-overrides', 'Licence=4711'];
  const { stdout, stderr } = overcast([...CHECK, '--apply', 'ECS-TASK-SIZE', ...values], directory);
  assert.match(stdout, /Licence=\*{4}/, stderr);
});

it('masks a value that a new parent passes to a NoEcho parameter, in the changes of diff', (t) => {
  const { files } = SOURCES['a parent template']?.(`${MARK}-7`) ?? assert.fail();
  const { stdout } = overcast(['diff', 'web.yml', '--output', 'json'], createRepository(t, files));
  assert.match(stdout, /Licence\\":\\"\*{4}/);
  assert.doesNotMatch(stdout, new RegExp(MARK));
});

describe('a text that cannot be parsed', () => {
  const listValues = (file: string, text: string) => {
    const texts = new Map([[text, { file, template: undefined }]]);
    return findSecrets({ texts, values: new Set() }, [['Image', 'example.com']]).values;
  };
  const declare = (line: string) => `  Image:\n    Type: String\n    ${line}\n  [`;

  for (const file of ['notes.txt', 'deploy.sh', 'NOTES']) {
    it(`makes a value secret only by a declaration, in ${file}`, () => {
      assert.deepEqual(listValues(file, declare('This value needs no NoEcho.')), []);
      assert.deepEqual(listValues(file, declare('NoEcho: true')), ['example.com']);
    });
  }

  it('makes a value secret by a misspelled declaration, if it can be a template', () => {
    const slip = declare('noecho true');
    assert.deepEqual(listValues('web.yml', slip), ['example.com']);
    assert.deepEqual(listValues('web.txt', `Parameters:\n${slip}`), ['example.com']);
    assert.deepEqual(listValues('web.txt', `${slip}\nResources:`), ['example.com']);
    assert.deepEqual(listValues('web.txt', `{\n${slip}`), ['example.com']);
  });
});
