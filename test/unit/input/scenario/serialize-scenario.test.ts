import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseScenario, serializeScenario } from '../../../../src/input/scenario/index.ts';

const WHOLE = `
account: '000123456789'
region: eu-west-1
parameters: { Count: '02', Subnets: 'subnet-1,subnet-2' }
images:
  web:1:
    pull: [timeout, ok]
    platforms: [linux/arm64]
    executables: [sh]
    exits: { after: 1500ms, code: 3 }
    stops: { after: 5s, code: 0 }
    output: ['yes', 'a: b', '# no comment']
    memory: 64MiB
    memory_after: 2s
    listens: { port: 80, after: 1m }
    paths: { /: 404 }
    healthcheck: fail
    healthcheck_output: refused
    commands: { 'npm run migrate': { exits: { code: 0 } }, 'sh -c *': }
    containers: { migrate: { exits: { code: 0 } }, Worker/app: }
  '*/other:*': { exits: { code: 0 } }
  stays:1: { stops: { after: 1h } }
  runs:1:
world:
  subnets: { subnet-1: public }
  secrets: { plain: text, keyed: { user: a, password: b } }
`;

test('a scenario survives a round trip', async () => {
  const scenario = parseScenario(WHOLE, 'whole.yml');
  const text = await serializeScenario(scenario);
  assert.deepEqual(parseScenario(text, 'printed.yml'), scenario);
  assert.doesNotMatch(text, /password: b/);
});

test('an empty scenario has no sections', async () => {
  assert.equal(await serializeScenario(parseScenario('', 'empty.yml')), '{}\n');
});
