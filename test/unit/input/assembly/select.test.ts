import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/common/index.ts';
import { openAssembly, selectStacks } from '../../../../src/input/assembly/index.ts';
import { createFolder, manifest, stack } from './support.ts';

const named = (stackName: string, displayName: string) => ({
  displayName,
  properties: { templateFile: 't.json', stackName },
});
const FILES = {
  't.json': {},
  'manifest.json': manifest({
    WebA1: stack(['DbB2'], named('prod-web', 'Prod/Web')),
    DbB2: stack(['NetC3'], named('prod-db', 'Prod/Db')),
    NetC3: stack([], named('net', 'Net')),
    'Jobs.x': stack([], named('jobs', 'Test/Jobs')),
  }),
};

const rows = [
  { names: [], ids: 'NetC3 DbB2 WebA1 Jobs.x' },
  { names: ['net'], ids: 'NetC3' },
  { names: ['prod-web'], ids: 'NetC3 DbB2 WebA1' }, // Includes dependencies.
  { names: ['DbB2'], ids: 'NetC3 DbB2' },
  { names: ['Prod/Db'], ids: 'NetC3 DbB2' },
  { names: ['Test/*'], ids: 'Jobs.x' },
  { names: ['Prod/*'], ids: 'NetC3 DbB2 WebA1' },
  { names: ['*'], ids: 'NetC3 DbB2 WebA1 Jobs.x' },
  { names: ['**'], ids: 'NetC3 DbB2 WebA1 Jobs.x' },
  { names: ['*/J*s'], ids: 'Jobs.x' }, // The wildcard also matches slashes.
  { names: ['jobs', 'net', 'jobs'], ids: 'NetC3 Jobs.x' },
] as const;

for (const { names, ids } of rows) {
  test(`[${names.join(' ')}] selects ${ids}`, (t) => {
    const selected = selectStacks(openAssembly(createFolder(t, FILES)), names);
    assert.equal(selected.map(({ id }) => id).join(' '), ids);
  });
}

const unknown = [
  { name: 'prod-wep', hint: 'Did you mean "prod-web"?' },
  { name: 'Nett', hint: 'Did you mean "net"?' },
  { name: 'Prod', hint: 'Did you mean "Prod/*"?' }, // a stage
  { name: 'billing', hint: 'Specify one of these stacks: Net, Prod/Db, Prod/Web, Test/Jobs.' },
  { name: 'Stage/*', hint: 'Specify one of these stacks: Net, Prod/Db, Prod/Web, Test/Jobs.' },
  { name: 'Jobs?x', hint: 'Did you mean "Jobs.x"?' }, // only the star is special
] as const;

for (const { name, hint } of unknown) {
  test(`"${name}" is unknown: ${hint}`, (t) => {
    const assembly = openAssembly(createFolder(t, FILES));
    assert.throws(
      () => selectStacks(assembly, ['net', name]),
      (error) => {
        assert(error instanceof UserError);
        assert.deepEqual([error.code, error.hint], ['UnknownStack', hint]);
        assert.equal(error.message, `No stack in the assembly matches "${name}"`);
        return true;
      },
    );
  });
}

test('the hint lists at most ten stacks', (t) => {
  const ids = Array.from({ length: 12 }, (_, index) => `stack-number-${index}`);
  const artifacts = Object.fromEntries(ids.map((id) => [id, stack()]));
  const assembly = openAssembly(
    createFolder(t, { ...FILES, 'manifest.json': manifest(artifacts) }),
  );
  assert.throws(() => selectStacks(assembly, ['web']), { hint: /stack-number-9 and 2 more\.$/ });
});
