import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { describe, test } from 'node:test';
import { markFindings } from '../../../../src/deploy/pipeline/new-findings.ts';
import {
  buildUndeployedResult,
  type FindingResult,
  type StackResult,
} from '../../../../src/output/result/index.ts';

type Fields = Partial<FindingResult>;

const COPY = resolve('/copies/base (1)');
const WHERE = { file: 'web.yml', line: 4, column: 3, path: 'Resources/Web', lineText: '  Web:' };
const STACKS: readonly StackResult[] = [
  { ...buildUndeployedResult('web', null), operation: 'UPDATE' },
  { ...buildUndeployedResult('jobs', null), operation: 'CREATE' },
  { ...buildUndeployedResult('web-App-a1B2c3D4e5F6', null), parent: 'web' },
  { ...buildUndeployedResult('web-App-Z9y8X7w6V5u4', null), parent: 'web' },
];

function createRun(...findings: readonly (Fields | string)[]) {
  const diagnosis = findings.map(
    (fields): FindingResult => ({
      code: 'SERVICE-REQUEST',
      severity: 'warning',
      stackName: 'web',
      logicalId: 'Web',
      title: 'Web fails',
      where: WHERE,
      evidence: [],
      ...(typeof fields === 'string' ? { title: fields } : fields),
    }),
  );
  return { stacks: STACKS, diagnosis };
}

const malformed = (line: number, lineText: string): Fields => ({
  title: `YAML not well-formed (line ${line}, column 3)`,
  where: { ...WHERE, path: '', line, lineText },
});
const literal = (id: string): Fields => ({ title: `No ${id}`, where: { ...WHERE, lineText: id } });
const error = (title: string): Fields => ({ severity: 'error', title });
const FIRST: Fields = { severity: 'error', firstCreationOnly: true };

describe('markFindings', () => {
  const table: readonly (readonly [boolean, string, Fields | string, Fields | string])[] = [
    [false, 'a moved syntax error', malformed(4, 'a: ['), malformed(9, 'a: [')],
    [false, 'another list index', {}, { where: { ...WHERE, path: 'Resources/Web/1' } }],
    [false, 'a temporary path', `Cannot read ${join(COPY, 'a.json')}`, 'Cannot read a.json'],
    [false, 'a generated ID', 'No sg-0123456789abcdef0', 'No sg-0fedcba9876543210'],
    [false, 'a generated name', 'No web-Role-a1B2c3D4e5F6', 'No web-Role-Z9y8X7w6V5u4'],
    [
      false,
      'a nested stack',
      { stackName: 'web-App-a1B2c3D4e5F6' },
      { stackName: 'web-App-Z9y8X7w6V5u4' },
    ],
    [false, 'another count', 'Web stops 1 task', 'Web stops 3 tasks'],
    [false, 'another image tag', 'web:1.2 has no curl', 'web:1.3 has no curl'],
    [false, 'a partial repair', error('Unresolved [A, B]'), error('Unresolved [B]')],
    [
      false,
      'other measurements',
      error('Exits after 2 s (1 task)'),
      error('Exits after 3 s (9 tasks)'),
    ],
    [false, 'a quoted error', error('Web fails'), 'The next task may not start: web fails'],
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
    [true, 'another title and no location', { where: null }, { where: null, title: 'Web hangs' }],
  ];
  for (const [isNew, difference, old, next] of table) {
    test(`a finding with ${difference} is ${isNew ? 'new' : 'old'}`, () => {
      const [marked] = markFindings(createRun(next), [createRun(old)], [COPY, '.']);
      assert.equal(marked?.introduced, isNew);
    });
  }

  test('one old finding excuses only one, however often the base ran', () => {
    const marked = markFindings(createRun({}, {}), [createRun({}), createRun({})]);
    assert.deepEqual(
      marked.map(({ introduced }) => introduced),
      [false, true],
    );
  });
});
