import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDocument } from 'yaml';
import { UserError } from '../../../../src/base/common/index.ts';
import { parseScenario } from '../../../../src/input/scenario/index.ts';
import { matchesScenarioSchema } from '../../../support/scenario-schema.ts';

test('parses a complete scenario', () => {
  const scenario = parseScenario(
    `
action: delete
account: '111122223333'
region: eu-west-1
parameters:
  Subnets: [subnet-0aa1, subnet-0bb2]
  Count: 2
images:
  registry.example.com/shop/api:1:
    pull: [timeout, ok]
    platforms: [linux/amd64, linux/arm/v7]
    executables: []
    exits: {after: 1.5s, code: 1}
    output: |
      starting
      quotes: no database
    memory: 1.5GiB
    memory_after: 1m30s
  '*/nginx:*': {pull: denied, exits: {code: 0}, output: [one, two], memory: 512KiB}
  web:1:
world:
  ssm: {/shop/url: 'http://x', /shop/key: {type: SecureString, value: c, versions: [a, b, c]}}
  create_times: {Db: 90s}
fixed: {images: {anything: [goes, here]}}
`,
    'scenario.yml',
  );
  assert.deepEqual(scenario, {
    account: '111122223333',
    region: 'eu-west-1',
    parameters: { Subnets: 'subnet-0aa1,subnet-0bb2', Count: '2' },
    images: {
      'registry.example.com/shop/api:1': {
        pull: ['timeout', 'ok'],
        platforms: ['linux/amd64', 'linux/arm/v7'],
        executables: [],
        exits: { afterMs: 1_500, code: 1 },
        output: ['starting', 'quotes: no database'],
        memory: { mebibytes: 1_536, afterMs: 90_000 },
      },
      '*/nginx:*': {
        pull: ['denied'],
        exits: { afterMs: 0, code: 0 },
        output: ['one', 'two'],
        memory: { mebibytes: 0.5, afterMs: 0 },
      },
      'web:1': { output: [] },
    },
    world: {
      ssm: {
        '/shop/url': 'http://x',
        '/shop/key': { type: 'SecureString', value: '', versions: ['', '', ''] }, // Secrets are redacted.
      },
      create_times: { Db: '90s' },
    },
    notFollowed: [],
  });
});

for (const text of ['', '# nothing yet\n', '{}', 'images:\nworld:\nparameters:\n']) {
  test(`${JSON.stringify(text)} is an empty scenario`, () => {
    const nothing = { parameters: {}, images: {}, world: {}, notFollowed: [] };
    assert.deepEqual(parseScenario(text, 's.yml'), nothing);
  });
}

const parameters = [
  { written: 'web', is: 'web' },
  { written: "''", is: '' },
  { written: '3', is: '3' },
  { written: '1.10', is: '1.10' },
  { written: '012345678901', is: '012345678901' },
  { written: '1e3', is: '1e3' },
  { written: 'true', is: 'true' },
  { written: 'no', is: 'no' }, // Not a boolean in YAML 1.2.
  { written: '[a, 1.50, false]', is: 'a,1.50,false' },
  { written: '[]', is: '' },
  { written: '\n    - 0123\n    - b', is: '0123,b' },
  { written: '{x: &n 1.10, y: *n}', is: undefined },
] as const;

for (const { written, is } of parameters) {
  test(`the parameter ${JSON.stringify(written)} is ${is ?? 'rejected'}`, () => {
    const read = () => parseScenario(`parameters:\n  P: ${written}\n`, 's.yml').parameters;
    if (is === undefined) assert.throws(read, { code: 'InvalidScenario' });
    else assert.deepEqual(read(), { P: is });
  });
}

test('every accepted key is supported', () => {
  const text = `
images:
  a:1: {listens: {port: 80, after: 2s}, paths: {/: 404}}
  b:1: {listens: {port: 80}, healthcheck: fail, healthcheck_output: refused}
world:
  subnets: {subnet-0aa1: nat}
  vpc_cidr: 10.20.0.0/16
  instances:
    - {cluster: C, count: 1, cpu: 1024, memory: 960}
    - {cluster: C, group: Asg, registers: default, volume_plugins: [rexray]}
  running_tasks: [{cluster: C, task_definition: T, count: 1, started_by: someone}]
  log_groups: []
  secrets: {db: text, app: {password: x}}
  ssm: {}
  buckets: [b]
  not_empty: [Bucket]
  service_linked_roles: [ecs]
  importers: {name: [stack]}
  functions: {Fn: {responds: never}, Other: {responds: {Create: failed, Delete: success}}}
  pauses: {Web: {responds: success, after: 5m}}
  signals: {Handle: 1}
  alarms: {a: [{during: update, after: 20s, state: ALARM}]}
  create_times: {Db: 0}
  artifacts: {'https://x/y.yml': nested.yml}
`;
  assert.deepEqual(parseScenario(text, 's.yml').notFollowed, []);
});

const image = (entry: string) => `images:\n  web:1: ${entry}\n`;
const world = (entry: string) => `world:\n  ${entry}\n`;

const errors = [
  { text: '- a', at: '1:1', expected: 'The scenario must be a mapping, but is a list', hint: /{}/ },
  {
    text: 'a: [',
    at: '1:5',
    expected: /not well-formed YAML.*line 1, column 5/,
    hint: /indentation/,
  },
  {
    text: 'a: 1\na: 2',
    at: '2:1',
    expected: /not well-formed YAML.*line 2/,
    hint: /Duplicate key a/,
  },
  {
    text: 'image: {}',
    at: '1:1',
    expected: 'Unknown key "image" in the scenario',
    hint: /"images"\?/,
  },
  {
    text: '\nservices: {}',
    at: '2:1',
    expected: /Unknown key "services"/,
    hint: /these keys: action/,
  },
  { text: 'ssm: { /size: a }', at: '1:1', expected: /Unknown key "ssm"/, hint: /under "world"/ },
  {
    text: 'region: eu-west-1\naccount: 111122223333',
    at: '2:1',
    expected: 'account must be a string, but is a number',
    hint: /quotes: '111122223333'/,
  },
  { text: 'account: 012345678901', at: '1:1', expected: /account/, hint: /quotes: '012345678901'/ },
  {
    text: "account: '1234'",
    at: '1:1',
    expected: /12 digits, but is "1234"/,
    hint: /such as '1111/,
  },
  { text: 'region: Ireland', at: '1:1', expected: /must be a region/, hint: /eu-west-1/ },
  {
    text: 'parameters: {A: null}',
    at: '1:14',
    expected: 'parameters.A must be a string',
    hint: /''/,
  },
  { text: 'parameters:\n  - A=b', at: '1:1', expected: /parameters must be a mapping/, hint: /{}/ },
  {
    text: 'parameters: {A: [[b]]}',
    at: '1:18',
    expected: /parameters\.A\[0\] must be a string/,
    hint: /list/,
  },
  {
    text: image('{pul: ok}'),
    at: '2:11',
    expected: 'Unknown key "pul" in images["web:1"]',
    hint: /Did you mean "pull"\?/,
  },
  { text: image('ok'), at: '2:3', expected: /images\["web:1"\] must be a mapping/, hint: /{}/ },
  {
    text: image('{pull: notfound}'),
    at: '2:11',
    expected: /pull must be one of ok, not-found, denied, timeout, but is the string "notfound"/,
    hint: /Did you mean "not-found"\?/,
  },
  { text: image('{pull: [ok, gone]}'), at: '2:22', expected: /pull\[1\]/, hint: /ok or not-found/ },
  {
    text: image('{pull: []}'),
    at: '2:11',
    expected: /pull must not be an empty list/,
    hint: /Remove the key/,
  },
  {
    text: image('{platforms: linux/amd64}'),
    at: '2:11',
    expected: /a list/,
    hint: /\[linux\/amd64\]/,
  },
  { text: image('{platforms: [arm64]}'), at: '2:23', expected: /a platform/, hint: /linux\/amd64/ },
  { text: image('{platforms: []}'), at: '2:11', expected: /empty list/, hint: /Remove the key/ },
  {
    text: image('{executables: [1]}'),
    at: '2:25',
    expected: /a string, but is the number 1/,
    hint: /'1'/,
  },
  {
    text: image('{exits: {after: 1s}}'),
    at: '2:11',
    expected: /exits is missing the required key "code"/,
    hint: /Add/,
  },
  { text: image('{exits: {code: 300}}'), at: '2:19', expected: /from 0 to 255/, hint: /number/ },
  {
    text: image('{exits: {code: 1, after: 2}}'),
    at: '2:28',
    expected: /duration/,
    hint: /2s or 2ms/,
  },
  { text: image('{exits: {code: 1, after: soon}}'), at: '2:28', expected: /"soon"/, hint: /90s/ },
  { text: image('{output: 42}'), at: '2:11', expected: /output must be a string/, hint: /'42'/ },
  { text: image('{memory: 64}'), at: '2:11', expected: /a memory size/, hint: /Use 64MiB/ },
  { text: image('{memory: 64MB}'), at: '2:11', expected: /the string "64MB"/, hint: /Use 64MiB/ },
  { text: image('{memory: 1g}'), at: '2:11', expected: /memory/, hint: /Use 1GiB/ },
  { text: image('{memory: much}'), at: '2:11', expected: /memory/, hint: /64MiB or 1GiB/ },
  {
    text: image('{memory_after: 2s}'),
    at: '2:3',
    expected: /without "memory"/,
    hint: /peak memory/,
  },
  { text: image('{listens: {port: 0}}'), at: '2:21', expected: /from 1 to 65535/, hint: /number/ },
  {
    text: image('{paths: {/: OK}}'),
    at: '2:19',
    expected: /paths\["\/"\] must be a whole/,
    hint: /number/,
  },
  {
    text: image('{exits: {code: 1}, stops: {code: 0}}'),
    at: '2:29',
    expected: /stops has no effect/,
    hint: /"after"/,
  },
  {
    text: image('{healthcheck: failed}'),
    at: '2:11',
    expected: /one of pass, fail/,
    hint: /"fail"\?/,
  },
  {
    text: world('subnet: {}'),
    at: '2:3',
    expected: 'Unknown key "subnet" in world',
    hint: /"subnets"\?/,
  },
  {
    text: world('subnets: {s-1: private}'),
    at: '2:13',
    expected: /world\.subnets\["s-1"\]/,
    hint: /nat/,
  },
  {
    text: world('log_groups: {a: b}'),
    at: '2:3',
    expected: /a list, but is a mapping/,
    hint: /Use \[\]/,
  },
  {
    text: world('secrets: {a: [b]}'),
    at: '2:13',
    expected: /a mapping, but is a list/,
    hint: /{}/,
  },
  { text: world('ssm: {/a: 1}'), at: '2:9', expected: /the number 1/, hint: /'1'/ },
  {
    text: world('ssm: {/a: {type: string, value: b}}'),
    at: '2:14',
    expected: /type/,
    hint: /"String"\?/,
  },
  {
    text: world('ssm: {/a: {type: String}}'),
    at: '2:9',
    expected: /is missing the required key "value"/,
    hint: /"value"/,
  },
  {
    text: world('ssm: {/a: {value: b, versions: {v1: c}}}'),
    at: '2:24',
    expected: /version "v1"/,
    hint: /starting at 1/,
  },
  { text: world('create_times: {Db: 90}'), at: '2:18', expected: /create_times\.Db/, hint: /90s/ },
  { text: world('vpc_cidr: 10.20.0.0'), at: '2:3', expected: /CIDR block/, hint: /\/16/ },
  {
    text: world('instances: [{count: 1}]'),
    at: '2:15',
    expected: /is missing the required key "cluster"/,
    hint: /Add/,
  },
  { text: world('signals: {Handle: -1}'), at: '2:13', expected: /of at least 0/, hint: /number/ },
  {
    text: world('alarms: {a: [{state: alarm}]}'),
    at: '2:17',
    expected: /state/,
    hint: /"ALARM"\?/,
  },
] as const;

for (const { text, at, expected, hint } of errors) {
  test(`${JSON.stringify(text)} is rejected at ${at}`, () => {
    assert.throws(
      () => parseScenario(text, 's.yml'),
      (error) => {
        assert(error instanceof UserError, String(error));
        assert.equal(error.code, 'InvalidScenario');
        assert.equal(`${error.span?.line}:${error.span?.column}`, at, error.message);
        assert.equal(error.span?.file, 's.yml');
        if (typeof expected === 'string') assert.equal(error.message, expected);
        else assert.match(error.message, expected);
        assert.match(error.hint, hint);
        return true;
      },
    );
  });

  const body = parseDocument(text);
  if (body.errors.length > 0) continue; // Malformed YAML cannot be checked against the schema.
  test(`${JSON.stringify(text)} is rejected by the schema for editors, too`, () => {
    assert.equal(matchesScenarioSchema(body.toJS()), false);
  });
}
