// The ledger has one file per area, and one row per test of aws/aws-emulator-evaluation-suite.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';

const DIRECTORY = join(ROOT, 'test/integration/conformance');
const AREAS = {
  ecs: 'ECS',
  cloudformation: 'CloudFormation',
  network: 'Load balancers and VPC',
  dependencies: 'IAM, logs, secrets, parameters and auto scaling',
};

const read = (path: string) => readFileSync(path, 'utf8');
const rows = Object.keys(AREAS).flatMap((area) =>
  read(join(DIRECTORY, 'ledger', `${area}.tsv`))
    .split('\n')
    .slice(1, -1)
    .map((line) => {
      const [name = '', scope = '', status = '', note = ''] = line.split('\t');
      return { area, name, scope, status, note };
    }),
);

function formatCounts(title: string, selected: typeof rows) {
  const count = (scope: string, status: string) =>
    selected.filter((row) => row.scope === scope && row.status === status).length;
  const cells = ['result', 'other'].map((scope) =>
    ['match', 'differs', 'unread'].map((status) => count(scope, status)).join(' / '),
  );
  return `| ${title} | ${cells.join(' | ')} | ${count('out', '-')} |\n`;
}

describe('the ledger of tests that were verified on AWS', () => {
  it('lists each test once, with a scope and a status', () => {
    const isValid = ({ name, scope, status }: (typeof rows)[number]) =>
      /^[\w-]+\/\w+$/.test(name) &&
      /^((result|other) (match|differs|unread)|out -)$/.test(`${scope} ${status}`);
    assert.deepEqual(
      rows.filter((row) => !isValid(row)),
      [],
    );
    assert.equal(new Set(rows.map(({ name }) => name)).size, rows.length);
  });

  it('gives the reason for each difference and each test that is out of scope', () => {
    const unexplained = rows.filter(({ status, note }) => /^(differs|-)$/.test(status) && !note);
    assert.deepEqual(unexplained, []);
  });

  it('counts a match only if a test here or a Docker test cites it', () => {
    const files = [DIRECTORY, join(ROOT, 'test/docker')]
      .flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)))
      .filter((path) => path.endsWith('.test.ts'));
    const words = new Set(files.flatMap((path) => read(path).split(/\W+/)));
    const uncited = rows.filter(
      ({ name, status }) => status === 'match' && !words.has(name.split('/')[1] ?? ''),
    );
    assert.deepEqual(
      uncited.map(({ name }) => name),
      [],
    );
  });

  it('has the counts that the documentation states', () => {
    const path = join(ROOT, 'docs/contributing/conformance.md');
    const lines = Object.entries(AREAS).map(([area, title]) =>
      formatCounts(
        title,
        rows.filter((row) => row.area === area),
      ),
    );
    const table = [...lines, formatCounts('Total', rows)].join('');
    const page = read(path);
    assert.match(page, /^\| Total \|/m);
    assertGoldenFile(path, page, page.replace(/^\| ECS \|[\s\S]*?^\| Total \|.*\n/m, table));
  });
});
