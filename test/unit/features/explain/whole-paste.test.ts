import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseCdkRow } from '../../../../src/analysis/evidence/cdk-rows.ts';
import { explainEvidence } from '../../../../src/features/index.ts';

const explain = async (standardInput: string) =>
  (await explainEvidence({ evidence: ['-'], standardInput, project: false })).result;
const unhealthy = (reason = 'Health checks failed') =>
  `(service ink) (port 8000) is unhealthy in (target-group ink) due to (reason ${reason}).`;
const STARTS = [
  '',
  'Stopped reason: Essential container in task exited\nExit code: 127\n\n',
  `${unhealthy()}\n\n`,
  'ECS Deployment Circuit Breaker was triggered\n\n',
  "Essential container in task exited\nModuleNotFoundError: No module named 'press'\n",
];

test('the result has the last line of a log, whatever it says', async () => {
  const word = fc.constantFrom(
    ...'ink press gave up /app/run.sh 42 ça Killed [main] not ready'.split(' '),
  );
  const line = fc.array(word, { minLength: 2, maxLength: 8 }).map((words) => words.join(' '));
  await fc.assert(
    fc.property(
      fc.constantFrom(...STARTS),
      fc.array(line, { maxLength: 5 }),
      async (start, lines) => {
        const last = `the end of ${lines.length} ${lines[0] ?? ''}`.trim();
        const result = JSON.stringify(await explain(start + [...lines, last].join('\n')));
        assert.ok(result.includes(last), result);
        assert.doesNotMatch(result, /last log lines, then/);
      },
    ),
    { seed: 1, numRuns: 40 },
  );
});

test('a text that is no log keeps its values and tokens to itself', async () => {
  const result = await explain('STRIPE=hunter22\nuse 9f8e7d6c5b4a39281706f5e4d3c2 for it');
  assert.doesNotMatch(JSON.stringify(result), /hunter22|9f8e7d6c/);
});

test('a server error is a symptom, and a refused path is a cause', async () => {
  const causes = [];
  for (const code of [500, 503, 505, 404])
    causes.push(
      (await explain(unhealthy(`Health checks failed with these codes: [${code}]`))).investigation
        ?.cause,
    );
  assert.deepEqual(causes, ['unknown', 'unknown', 'unknown', 'found']);
});

test('a start is too slow only if the same task answers after the event, in known zones', async () => {
  const rate = async (start: string, ready: string, zone = 'Z') => {
    const { investigation, diagnosis } = await explain(
      `2026-03-04T10:02:00${zone} ${unhealthy()}\n\n2026-03-04T${start}${zone} Loading\n2026-03-04T${ready}${zone} Listening at: http://0.0.0.0:8000`,
    );
    assert.doesNotMatch(diagnosis[0]?.hint ?? '', /aws logs tail/);
    return investigation?.cause;
  };
  assert.equal(await rate('10:01:00', '10:02:09'), 'likely');
  assert.equal(await rate('10:01:00', '10:02:09', '+02:00'), 'likely');
  assert.equal(await rate('10:01:00', '10:02:09', ''), 'unknown');
  assert.equal(await rate('10:01:00', '10:01:09'), 'unknown');
  assert.equal(await rate('10:02:30', '10:02:39'), 'unknown');
});

test('a construct path can have spaces and colons', () => {
  const row = (subject: string) =>
    parseCdkRow(`Ink | 2/3 | 3:04:11 PM | CREATE_FAILED | AWS::EC2::VPC | ${subject}`);
  for (const path of ['Db/from Ink0A1B2C3D:5432', 'Db/to 0.0.0.0_0:ALL PORTS', 'My Queue']) {
    const { logicalId, reason } = row(`${path} (Db5E6F7A8B) It is wrong: a (b)`) ?? {};
    assert.deepEqual([logicalId, reason], ['Db5E6F7A8B', 'It is wrong: a (b)']);
  }
  assert.equal(row('Db/from Ink0A1B2C3D:5432')?.reason, '');
});

test('events that were saved as CSV read like those of the console', async () => {
  const rows = [
    ['Timestamp', 'Logical ID', 'Status', 'Status reason'],
    [
      '2026-03-04 10:02:11 UTC+0000',
      'ink',
      'ROLLBACK_IN_PROGRESS',
      'The following resource(s) failed to create: [Logs, Queue].',
    ],
    [
      '2026-03-04 10:02:10 UTC+0000',
      'Logs',
      'CREATE_FAILED',
      `Resource handler returned message: "Resource of type 'AWS::Logs::LogGroup' with identifier 'ink' already exists." (RequestToken: 1, HandlerErrorCode: AlreadyExists)`,
    ],
    ['2026-03-04 10:02:01 UTC+0000', 'ink', 'CREATE_IN_PROGRESS', 'User Initiated'],
  ];
  const expected = await explain(rows.map((row) => row.join('\t')).join('\n'));
  assert.equal(expected.investigation?.cause, 'found');
  for (const [separator, quoted] of [
    [',', /./],
    [',', /[",]/],
    [';', /[";]/],
  ] as const)
    for (const saved of [rows, rows.slice(1)]) {
      const quote = (cell: string) =>
        quoted.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
      const text = `\ufeff${saved.map((row) => row.map(quote).join(separator)).join('\r\n')}\r\n`;
      assert.deepEqual((await explain(text)).diagnosis, expected.diagnosis, text);
    }
});
