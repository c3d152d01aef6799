import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { describe, test } from 'node:test';
import { copyJson, type JsonValue } from '../../../../src/base/common/index.ts';
import type { Finding } from '../../../../src/base/findings/index.ts';
import { markFindings } from '../../../../src/deploy/pipeline/new-findings.ts';
import {
  buildUndeployedResult,
  type StackResult,
  toFindingResult,
} from '../../../../src/output/result/index.ts';

type Fields = Partial<Finding>;

const COPY = resolve('/copies/base (1)');
const WHERE = {
  file: 'web.yml',
  line: 4,
  column: 3,
  path: ['Resources', 'Web'],
  lineText: '  Web:',
};
const STACKS: readonly StackResult[] = [
  { ...buildUndeployedResult('web', null), operation: 'UPDATE' },
  { ...buildUndeployedResult('jobs', null), operation: 'CREATE' },
  { ...buildUndeployedResult('web-App-a1B2c3D4e5F6', null), parent: 'web' },
  { ...buildUndeployedResult('web-App-Z9y8X7w6V5u4', null), parent: 'web' },
];

const FINDING: Finding = {
  code: 'SERVICE-REQUEST',
  severity: 'warning',
  stackName: 'web',
  logicalId: 'Web',
  title: 'Web fails',
  where: WHERE,
  evidence: [],
};

/** A string is a message from AWS. */
function createRun(...findings: readonly (Fields | string)[]) {
  const diagnosis = findings.map((fields) =>
    toFindingResult({ ...FINDING, ...(typeof fields === 'string' ? { message: fields } : fields) }),
  );
  return { stacks: STACKS, diagnosis };
}

const malformed = (line: number, lineText: string): Fields => ({
  message: `YAML not well-formed (line ${line}, column 3)`,
  where: { ...WHERE, path: [], line, lineText },
});
const literal = (id: string): Fields => ({ key: id, where: { ...WHERE, lineText: id } });
const error = (message: string): Fields => ({ severity: 'error', message });
/** Points to a value in the first of the containers. */
const at = (value: string, containers = ['web'], isLoneName = false): Fields => {
  const names = [new Map([['Task/Name', new Set(containers)]])];
  return { severity: 'error', site: { place: `Task/${containers[0]}`, value, isLoneName, names } };
};
const merging = (...keys: string[]): Fields => ({
  merged: keys.map((key) => ({ ...FINDING, key })),
});
const FIRST: Fields = { severity: 'error', firstCreationOnly: true };

describe('markFindings', () => {
  const table: readonly (readonly [boolean, string, Fields | string, Fields | string])[] = [
    [false, 'a moved syntax error', malformed(4, 'a: ['), malformed(9, 'a: [')],
    [false, 'another list index', {}, { where: { ...WHERE, path: ['Resources', 'Web', 1] } }],
    [false, 'a temporary path', `Cannot read ${join(COPY, 'a.json')}`, 'Cannot read a.json'],
    [false, 'a generated ID', 'No sg-0123456789abcdef0', 'No sg-0fedcba9876543210'],
    [false, 'a generated name', 'No web-Role-a1B2c3D4e5F6', 'No web-Role-Z9y8X7w6V5u4'],
    [
      false,
      'a nested stack',
      { stackName: 'web-App-a1B2c3D4e5F6' },
      { stackName: 'web-App-Z9y8X7w6V5u4' },
    ],
    [false, 'another title', {}, { title: 'The next task may not start' }],
    [false, 'a renamed container', at('1'), at('1', ['api'])],
    [false, 'a renamed container in its value', at('web'), at('api', ['api'])],
    [false, 'fewer keys', { key: ['80', '443'] }, { key: '443' }],
    [false, 'a key that was merged into another finding', merging('80'), { key: '80' }],
    [false, 'an unknown cause', { key: 'Hosts' }, { key: [] }],
    [
      false,
      'its relation and another resource',
      { relation: 'Web' },
      { relation: 'Web', logicalId: 'Api' },
    ],
    [false, 'a partial repair', error('Unresolved [A, B]'), error('Unresolved [B]')],
    [false, 'a lower severity', { severity: 'error' }, {}],
    [false, 'a repeated creation', { ...FIRST, stackName: 'jobs' }, { stackName: 'jobs' }],
    [true, 'the request of a first creation in an update', FIRST, { severity: 'error' }],
    [true, 'a higher severity', {}, { severity: 'error' }],
    [true, 'another stack', {}, { stackName: 'jobs' }],
    [true, 'another resource', {}, { logicalId: 'Api' }],
    [true, 'another code', {}, { code: 'DATA-LOSS' }],
    [true, 'another syntax error', malformed(4, 'a: ['), malformed(4, 'b: {')],
    [true, 'another file', `Cannot read ${join(COPY, 'a.json')}`, 'Cannot read b.json'],
    [true, 'another literal ID', literal('sg-0123456789abcdef0'), literal('sg-0fedcba9876543210')],
    [true, 'another action', 'Web lacks logs:PutLogEvents', 'Web lacks ecr:BatchGetImage'],
    [true, 'another port', 'Port 80 is closed', 'Port 443 is closed'],
    [true, 'another rejected number', error('5 is too low'), error('3 is too low')],
    [true, 'a longer list', error('Unresolved [B]'), error('Unresolved [A, B]')],
    [true, 'another message and no location', { where: null }, { where: null, message: 'Hangs' }],
    [true, 'another key', { key: '80' }, { key: '443' }],
    [true, 'a second key', { key: '80' }, { key: ['80', '443'] }],
    [true, 'a further merged finding', merging('80'), merging('80', '443')],
    [true, 'a known cause', { key: [] }, { key: 'Hosts' }],
    [true, 'another wrong value', at('1'), at('2')],
    [true, 'another rejected name', at('a b', ['a b'], true), at('c d', ['c d'], true)],
    [true, 'another container', at('1', ['web', 'api']), at('1', ['api', 'web'])],
    [true, 'an added container', at('1'), at('1', ['api', 'web'])],
  ];
  for (const [isNew, difference, old, next] of table) {
    test(`a finding with ${difference} is ${isNew ? 'new' : 'old'}`, () => {
      const [marked] = markFindings(createRun(next), [createRun(old)], [COPY, '.']);
      assert.equal(marked?.introduced, isNew);
    });
  }

  test('a key survives a copy, and is not in JSON', () => {
    const { diagnosis } = createRun({ key: 'hunter2' }, { key: 'other' });
    const copy = copyJson(diagnosis as typeof diagnosis & JsonValue);
    const marked = markFindings({ stacks: STACKS, diagnosis: copy }, [createRun({ key: 'other' })]);
    assert.deepEqual(
      marked.map(({ introduced }) => introduced),
      [true, false],
    );
    assert.doesNotMatch(JSON.stringify(marked), /hunter2/);
  });

  test('one old finding excuses only one, however often the base ran', () => {
    const marked = markFindings(createRun({}, {}), [createRun({}), createRun({})]);
    assert.deepEqual(
      marked.map(({ introduced }) => introduced),
      [false, true],
    );
  });
});
