import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readBuildOptions } from '../../../../src/input/assembly/build-options.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

function read(source: object) {
  const document = parseTemplate(JSON.stringify(source), 'assets.json');
  return readBuildOptions(document, [], 'dockerBuild').buildOptions;
}

test("converts an asset's settings to options of docker build", () => {
  const source = {
    dockerBuildContexts: { lib: '../lib' },
    dockerBuildSecrets: { npm: 'src=.npmrc' },
    dockerBuildSsh: 'default',
    networkMode: 'host',
    cacheFrom: [{ type: 'registry', params: { ref: 'cache:1' } }],
    cacheTo: { type: 'inline' },
    cacheDisabled: true,
  };
  assert.deepEqual(read(source), [
    '--build-context=lib=../lib',
    '--secret=id=npm,src=.npmrc',
    '--ssh=default',
    '--network=host',
    '--cache-from=type=registry,ref=cache:1',
    '--cache-to=type=inline',
    '--no-cache',
  ]);
});

test('omits settings that write to a registry', () => {
  assert.equal(
    read({ cacheTo: { type: 'registry' }, dockerOutputs: ['type=registry'] }),
    undefined,
  );
});
