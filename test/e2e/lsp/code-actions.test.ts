import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseTemplate } from '../../../src/input/template/index.ts';
import { describeWithServer, listCodes, readMarked, WEB, WORKER } from './support.ts';

const toJson = (text: string, indent?: number) =>
  JSON.stringify({ ...parseTemplate(text, '').body, Description: '🚀' }, null, indent);
const toWindows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
const FORMATS: { readonly [name: string]: (text: string) => string } = {
  YAML: (text) => text,
  'YAML with a byte order mark and CRLF': toWindows,
  'JSON with a byte order mark and CRLF': (text) => toWindows(toJson(text, 2)),
  'JSON on one line with an emoji': (text) => `\uFEFF${toJson(text)}`,
};
const MISNAMED = WEB.replace('ContainerName: web', 'ContainerName: wbe');
/** The container names a queue that its role cannot use, which is a warning. */
const UNGRANTED = WORKER.replace('Value: !Ref Jobs }', 'Value: !Ref DeadLetters }');

describeWithServer('quick fixes', (open) => {
  for (const [name, format] of Object.entries(FORMATS)) {
    test(`the verified fix changes only its value, and clears the diagnostic, in ${name}`, async (t) => {
      const { client, at } = open(t, {});
      const [file, text] = [at('web.template'), format(MISNAMED)];
      client.type(file, text);
      const [diagnostic] = await client.readDiagnostics(file);
      assert.match(`${readMarked(text, diagnostic)}`, /^"?ContainerName"?: ?"?wbe"?$/);
      const [action, ...others] = await client.readActions(file, diagnostic?.range);
      assert.match(`${action?.title}`, /^Verified fix: /);
      assert.deepEqual(
        [action?.isPreferred, action?.diagnostics, others],
        [true, [diagnostic], []],
      );
      assert.equal(client.apply(action), format(WEB));
      assert.deepEqual(await client.readDiagnostics(file), []);
    });

    test(`a suppression clears the warning in ${name}`, async (t) => {
      const { client, at } = open(t, {});
      const file = at('worker.template');
      client.type(file, format(UNGRANTED));
      const [code] = listCodes(await client.readDiagnostics(file));
      const action = (await client.readActions(file)).at(-1);
      assert.deepEqual(
        [action?.title, action?.isPreferred],
        [`Suppress ${code} for TaskDefinition`, undefined],
      );
      const text = client.apply(action);
      assert.deepEqual(await client.readDiagnostics(file), []);
      if (name.includes('CRLF')) assert.doesNotMatch(text, /[^\r]\n/);
    });
  }

  test('a request that an edit overtakes gets no fix, and a later one fits the new text', async (t) => {
    const { client, at } = open(t, { 'web.yml': WEB });
    client.child.stdin.cork();
    client.type(at('web.yml'), MISNAMED);
    const overtaken = client.readActions(at('web.yml'));
    client.type(at('web.yml'), `# A new line\n${MISNAMED}`);
    client.child.stdin.uncork();
    const [action] = await client.readActions(at('web.yml'));
    assert.deepEqual(await overtaken, []);
    assert.equal(client.apply(action), `# A new line\n${WEB}`);
    client.type(at('web.yml'), `${MISNAMED}  Next: {`);
    assert.deepEqual(await client.readActions(at('web.yml')), []);
  });

  const withParameter = MISNAMED.replace('wbe', '!Ref Target').replace(
    'Parameters:\n',
    'Parameters:\n  Target: { Type: String }\n',
  );

  test('a fix that needs a parameter value is described, and is not offered', async (t) => {
    const config = 'parameters: { Target: wbe }';
    const { client, at } = open(t, { 'web.yml': withParameter, 'overcast-cfn.yml': config });
    client.type(at('web.yml'), withParameter);
    const [diagnostic] = await client.readDiagnostics(at('web.yml'));
    assert.match(`${diagnostic?.message}`, /--parameter-overrides Target=web/);
    assert.deepEqual(await client.readActions(at('web.yml')), []);
  });

  test('a fix in the parent template edits that file, whether it is open or not', async (t) => {
    const parent = `Resources:
  Child:
    Type: AWS::CloudFormation::Stack
    Properties: { TemplateURL: child.yml, Parameters: { Target: wbe } }
`;
    const { client, at } = open(t, { 'parent.yml': parent, 'child.yml': withParameter });
    client.type(at('child.yml'), withParameter);
    const [closed] = await client.readActions(at('child.yml'));
    assert.match(JSON.stringify(closed?.edit), /parent\.yml","version":null.*Target: web/);
    client.type(at('parent.yml'), `# Unsaved\n${parent}`);
    const [action] = await client.readActions(at('child.yml'));
    assert.match(`${action?.title}`, /\(in parent\.yml\)$/);
    assert.equal(client.apply(action), `# Unsaved\n${parent.replace('wbe', 'web')}`);
    assert.deepEqual(await client.readDiagnostics(at('child.yml')), []);
    assert.equal(readFileSync(at('parent.yml'), 'utf8'), parent);
  });

  test('a suggested fix is marked as not verified, and is not offered', async (t) => {
    // The trial succeeds, but another resource reads the parameter too.
    const shared = withParameter
      .replace('Target: { Type: String }', 'Target: { Type: String, Default: wbe }')
      .replace('GroupDescription: The balancer, from everywhere', 'GroupDescription: !Ref Target');
    const { client, at } = open(t, { 'web.yml': shared });
    client.type(at('web.yml'), shared);
    const diagnostics = await client.readDiagnostics(at('web.yml'));
    assert.match(diagnostics.map(({ message }) => message).join(), /Suggested fix: .*Not verified/);
    assert.deepEqual(await client.readActions(at('web.yml')), []);
  });
});
