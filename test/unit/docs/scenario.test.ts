import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../src/base/common/index.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import { findCodeBlocks, readPage, splitSections } from './pages.ts';

const PAGE = readPage('docs/reference/scenario.md');
const EXAMPLES = findCodeBlocks(PAGE).filter(({ language }) => language === 'yaml');

for (const [index, { body }] of EXAMPLES.entries()) {
  test(`example ${index + 1} of docs/reference/scenario.md is a valid scenario`, () => {
    parseScenario(body, 'scenario.yml');
  });
}

test('the first example of docs/reference/scenario.md has only supported keys', () => {
  assert.deepEqual(parseScenario(EXAMPLES[0]?.body ?? '', 'scenario.yml').notFollowed, []);
});

/** A value in the right form for each key of an image and of the world. */
const IMAGE = {
  pull: 'ok',
  platforms: ['linux/amd64'],
  executables: ['sh'],
  exits: { after: '1s', code: 1 },
  stops: { after: '5s', code: 0 },
  output: 'bye',
  memory: '64MiB',
  memory_after: '1s',
  listens: { port: 80 },
  needs: ['DB_HOST'],
  paths: { '/': 200 },
  healthcheck: 'pass',
  healthcheck_output: 'ok',
  commands: { 'sh -c true': { exits: { code: 0 } } },
  containers: { migrate: { exits: { code: 0 } } },
};
const WORLD = {
  subnets: {},
  subnet_metadata: {},
  vpc_dns: {},
  vpc_cidr: '10.0.0.0/16',
  instances: [],
  clusters: {},
  image_platforms: {},
  running_tasks: [],
  log_groups: [],
  secrets: {},
  secret_metadata: {},
  ssm: {},
  buckets: [],
  not_empty: [],
  service_linked_roles: [],
  importers: {},
  functions: {},
  pauses: {},
  signals: {},
  alarms: {},
  create_times: {},
  artifacts: {},
  exports: {},
  resources: {},
  deploying_roles: {},
  missing: {},
  unchecked: [],
  split_rules: {},
  taken: {},
  unread: {},
  rolled_back: [],
  stacks: {},
};

const TABLES = [
  { headings: ['Images'], values: IMAGE, within: (keys: object) => ({ images: { web: keys } }) },
  {
    headings: ['World', 'Account facts'],
    values: WORLD,
    within: (keys: object) => ({ world: keys }),
  },
];

for (const { headings, values, within } of TABLES) {
  test(`the table under "${headings[0]}" of docs/reference/scenario.md agrees with the parser`, () => {
    const rows = headings.flatMap(listDocumentedKeys);
    assert.deepEqual(rows, knownKeys(within({ 'no such key': 1 })));
    assert.deepEqual(rows, Object.keys(values));
    assert.deepEqual(parseScenario(JSON.stringify(within(values)), 'scenario.yml').notFollowed, []);
  });
}

/** The keys that the parser lists in its error for an unknown key. */
function knownKeys(scenario: object): readonly string[] {
  try {
    parseScenario(JSON.stringify(scenario), 'scenario.yml');
  } catch (error) {
    if (error instanceof UserError) return error.hint.replace(/^.*: |\.$/g, '').split(', ');
    throw error;
  }
  throw new Error('an unknown key is refused');
}

function listDocumentedKeys(heading: string): readonly string[] {
  const text = splitSections(PAGE, 2).get(heading) ?? '';
  return [...text.matchAll(/^\| `(\w+)` /gm)].map(([, key = '']) => key);
}
