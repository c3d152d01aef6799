import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { Ajv } from 'ajv';
import { parse, stringify } from 'yaml';
import { nextInt, seedRandom, UserError } from '../../../../src/base/common/index.ts';
import { readProjectConfig } from '../../../../src/input/discovery/config.ts';
import {
  CONFIGURATION_SCHEMA,
  parseConfig,
} from '../../../../src/input/discovery/config-format.ts';
import { createTempDir } from '../../../support/command.ts';
import { assertGoldenFile } from '../../../support/golden.ts';
import { ROOT } from '../../../support/root.ts';
import { findCodeBlocks, readPage } from '../../docs/pages.ts';

const SCHEMA_FILE = join(ROOT, 'data/configuration.schema.json');
const PAGE = readPage('docs/reference/configuration.md');
const SAMPLE = findCodeBlocks(PAGE)[0]?.body ?? '';

function read(t: TestContext, content: string | Buffer, environment?: string) {
  const directory = createTempDir(t);
  writeFileSync(join(directory, 'overcast-cfn.yml'), content);
  return readProjectConfig(directory, { environment });
}

function getError(run: () => unknown): UserError | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (error instanceof UserError) return error;
    throw error;
  }
}

describe('the schema of overcast-cfn.yml', () => {
  test('is generated from the reader', () => {
    const now = `${JSON.stringify(CONFIGURATION_SCHEMA, null, 2)}\n`;
    assertGoldenFile(SCHEMA_FILE, readFileSync(SCHEMA_FILE, 'utf8'), now);
  });

  test('has only keys that the reference describes', () => {
    const keys = new Set<string>();
    JSON.stringify(CONFIGURATION_SCHEMA, (key, value) => {
      if (key === 'properties') for (const name of Object.keys(value)) keys.add(name);
      return value;
    });
    keys.delete('output');
    assert.deepEqual(
      [...keys].filter((key) => !PAGE.text.includes(`\`${key}\``)),
      [],
    );
  });

  test('accepts the same mutations of the sample as the reader', () => {
    const matches = new Ajv({ strict: false }).compile(CONFIGURATION_SCHEMA);
    const values = [null, true, 7, '', 'a b', '/a', 'eu-west-1', [], {}, ['x'], [[]], { a: 1 }];
    const random = seedRandom('configuration');
    const pick = <T>(items: readonly T[]) => items[nextInt(random, items.length)] as T;
    const verdicts = new Set<boolean>();
    for (let run = 0; run < 300; run += 1) {
      const body = parse(SAMPLE);
      const places: [parent: Record<string, unknown>, key: string][] = [];
      JSON.stringify(body, function collect(key, value) {
        if (key !== '') places.push([this, key]);
        return value;
      });
      const [parent, key] = pick(places);
      const isRenamed = run % 4 === 0 && !Array.isArray(parent);
      if (isRenamed) parent[`${key}_`] = parent[key];
      parent[key] = isRenamed ? undefined : pick(values);
      const text = stringify(body);
      const error = getError(() => parseConfig(text, 'overcast-cfn.yml'));
      assert.equal(error === undefined, matches(parse(text)), `${error?.message}\n${text}`);
      verdicts.add(error === undefined);
    }
    assert.equal(verdicts.size, 2);
  });
});

describe('readProjectConfig', () => {
  test('returns nothing without a file, unless one was named', (t) => {
    const directory = createTempDir(t);
    assert.equal(readProjectConfig(directory), undefined);
    assert.throws(
      () => readProjectConfig(directory, { file: join(directory, 'a') }),
      /no such file/,
    );
    assert.throws(() => readProjectConfig(directory, { file: directory }), /not a file/);
  });

  test('uses only the top level without an environment', (t) => {
    const config = read(t, SAMPLE);
    assert.deepEqual([config?.settings.account, config?.environments], [undefined, ['prod']]);
  });

  test('merges the test values of an environment by variable', (t) => {
    const text = `containers: { api: { environment: { A: 1, B: 1 }, preStart: { command: [migrate] } } }
environments: { prod: { containers: { api: { environment: { B: 2 } } } } }`;
    assert.deepEqual(read(t, text, 'prod')?.settings.containers, {
      api: {
        environment: { A: '1', B: '2' },
        preStart: { command: ['migrate'], timeoutMs: 120_000 },
      },
    });
  });

  test('rejects an invalid entry of a container at its position', () => {
    for (const entry of [
      'preStart: migrate',
      'preStart: { command: [] }',
      'pre_start: {}',
      'environment: [A=1]',
    ]) {
      const error = getError(() => parseConfig(`containers:\n  api:\n    ${entry}`, 'a.yml'));
      assert.deepEqual([error?.span?.line, typeof error?.hint], [3, 'string'], entry);
    }
  });

  test('merges an environment by key', (t) => {
    const { account, region, stacks } = read(t, SAMPLE, 'prod')?.settings ?? {};
    assert.deepEqual([account, region], ['111122223333', 'eu-west-1']);
    assert.deepEqual(stacks?.['web'], {
      template: 'infra/web.yml',
      parametersFile: 'infra/web.prod.json',
      parameters: { DesiredCount: '3', VpcId: { stack: 'network', output: 'VpcId' } },
    });
  });

  test("an environment's values for all stacks override those of the top level's stacks", (t) => {
    const text = `stacks: { web: { region: us-east-1, parameters: { A: 1, B: 1.10 } } }
environments: { prod: { region: eu-west-1, parameters: { A: 2 } } }`;
    const { stacks, parameters } = read(t, text, 'prod')?.settings ?? {};
    assert.deepEqual(stacks, { web: { region: 'eu-west-1', parameters: { B: '1.10' } } });
    assert.deepEqual(parameters, { A: '2' });
  });

  test('reads what Windows saves', (t) => {
    const text = `\ufeff${SAMPLE.replaceAll('\n', '\r\n').replaceAll('infra/', '.\\infra\\')}`;
    for (const encoding of ['utf8', 'utf16le'] as const)
      assert.deepEqual(read(t, Buffer.from(text, encoding))?.settings, read(t, SAMPLE)?.settings);
  });

  for (const [text, message, hint, line] of [
    ['\nstack: {}', 'Unknown key "stack" in the configuration', 'Did you mean "stacks"?', 2],
    [
      'stacks:\n  a:\n    templte: a',
      'Unknown key "templte" in stacks.a',
      'Did you mean "template"?',
      3,
    ],
    [
      'ignore:\n  - DOWNTIM',
      'ignore[0] must be a finding code, but is "DOWNTIM"',
      'Did you mean DOWNTIME?',
      2,
    ],
    [
      'account: 011122223333',
      'account must be a string, but is a number',
      "Put the value in quotes: '011122223333'.",
      1,
    ],
    [
      '[a]',
      'The configuration must be a mapping, but is a list',
      'Use {} for an empty mapping.',
      1,
    ],
  ] as const) {
    test(`rejects ${JSON.stringify(text)} at its position`, (t) => {
      const error = getError(() => read(t, text));
      assert.deepEqual(
        [error?.code, error?.message, error?.hint, error?.span?.line],
        ['InvalidOption', message, hint, line],
      );
    });
  }

  test('rejects an unknown environment, unless the file has none', (t) => {
    assert.equal(getError(() => read(t, SAMPLE, 'prodd'))?.hint, 'Did you mean "prod"?');
    assert.match(getError(() => read(t, SAMPLE, 'constructor'))?.hint ?? '', /Use one of: prod/);
    assert.deepEqual(read(t, '# Empty', 'prod')?.settings, {});
  });
});
