// @slow

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { readResponses } from '../../../../src/analysis/evidence/index.ts';
import { parseEvidence } from '../../../../src/deploy/targets/evidence-files.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { getFindingText } from '../../../support/finding-text.ts';

const STACK = 'AWS::CloudFormation::Stack';
const SERVICE = 'AWS::ECS::Service';
const BREAKER = "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'.";
const ROLLBACK = [
  ['UPDATE_IN_PROGRESS', STACK, 'Mill', 'User Initiated'],
  ['UPDATE_IN_PROGRESS', SERVICE, 'Wheel0A1B2C3D', ''],
  ['UPDATE_FAILED', SERVICE, 'Wheel0A1B2C3D', BREAKER],
  ['UPDATE_ROLLBACK_IN_PROGRESS', STACK, 'Mill', 'The following resource(s) failed to update'],
  ['UPDATE_COMPLETE', SERVICE, 'Wheel0A1B2C3D', ''],
  ['UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS', STACK, 'Mill', ''],
  ['UPDATE_ROLLBACK_COMPLETE', STACK, 'Mill', ''],
];
const PREFIXES = [
  '',
  '2026-05-06T07:08:09.1234567Z ',
  'deploy\tRun cdk deploy\t2026-05-06T07:08:09.1234567Z ',
  '2026-05-06T07:08:09.123456Z 01E ',
  '[2026-05-06T07:08:09.123Z] ',
  '07:08:09  ',
  '[07:08:09] ',
  '2026-05-06T07:08:09.123000+00:00 0a1b2c3d-0000-4000-8000-0a1b2c3d4e5f ',
  'deploy-1  | ',
  'deploy-1  | 2026-05-06T07:08:09.123456789Z ',
  '#12 3.456 ',
  '@mill/infra:deploy: ',
];
const LOCALES = 'en-US en-AU en-CA de-DE fi-FI fr-CA es-MX ko-KR zh-TW ar-EG bn-BD'.split(' ');
const RUNS = { seed: 1, numRuns: 200 };

function formatRows(events: string[][], { locale = 'en-US', width = 23, stack = 'Mill' } = {}) {
  return events.map(([status = '', type, id, reason], index) => {
    const time = new Date(Date.UTC(2026, 4, 6, 15, index)).toLocaleTimeString(locale);
    const name = type === STACK ? id : `Yard/Water wheel/Service (${id})`;
    const cell = `\u001b[33m${status.slice(0, width).padEnd(width)}\u001b[39m`;
    return `${stack} | ${index}/9 | ${time} | ${cell} | ${type} | \u001b[1m${name}\u001b[22m ${reason}`;
  });
}

function readEvents(text: string) {
  const parsed = parseEvidence(text);
  assert('documents' in parsed, JSON.stringify(parsed));
  const { stackEvents, logs } = readResponses([[...parsed.documents]]);
  assert.deepEqual(logs, []);
  const members = ['ResourceStatus', 'ResourceType', 'LogicalResourceId', 'ResourceStatusReason'];
  return stackEvents.map((event) => members.map((member) => event[member]));
}

async function explain(lines: string[]) {
  return (await explainEvidence({ evidence: ['-'], standardInput: lines.join('\n') })).result;
}

test('the history of cdk deploy gives the same events in any locale, CI log and status width, at any moment', async () => {
  const layouts = fc.record({
    prefix: fc.constantFrom(...PREFIXES),
    locale: fc.constantFrom(...LOCALES),
    width: fc.constantFrom(20, 23, 50),
    count: fc.integer({ min: 1, max: ROLLBACK.length }),
    newline: fc.constantFrom('\n', '\r\n'),
  });
  const property = fc.property(layouts, ({ prefix, count, newline, ...options }) => {
    const events = ROLLBACK.slice(0, count);
    const lines = ['Mill: deploying... [1/1]', '  region: local', ...formatRows(events, options)];
    assert.deepEqual(readEvents(lines.map((line) => prefix + line).join(newline)), events);
  });
  await fc.assert(property, RUNS);
});

test('the summary of failed resources does not repeat a failure', () => {
  const rows = formatRows(ROLLBACK);
  const summary = rows[2]?.replace(' 2/9 |', '');
  assert.deepEqual(readEvents([...rows, '', 'Failed resources:', summary].join('\n')), ROLLBACK);
});

test('a failure below the progress bar is read once, with its logical ID and the final status', () => {
  const lines = [
    ` 3:02:00 pm | UPDATE_FAILED           | ${SERVICE} | Yard/Wheel/Service`,
    `      ${BREAKER}`,
    ` 3:02:00 pm | UPDATE_FAILED           | ${SERVICE} | Wheel0A1B2C3D`,
    `      ${BREAKER}`,
    '❌  Mill failed: Error: The stack named Mill failed to deploy: UPDATE_ROLLBACK_COMPLETE: Error',
  ];
  assert.deepEqual(readEvents(lines.join('\n')), [ROLLBACK[2], ROLLBACK[6]]);
});

test('the errors-only layout is read, without the stack trace of the construct', () => {
  const text = `Mill | UPDATE_FAILED | ${SERVICE} | Yard/Service (Wheel0A1B2C3D) ${BREAKER}\n\tnew Yard (lib/yard.ts:4:5)`;
  assert.deepEqual(readEvents(text), [ROLLBACK[2]]);
});

test('a cut cleanup status and a skipped deletion do not fail an update', async () => {
  const rows = formatRows([
    ['UPDATE_IN_PROGRESS', STACK, 'Mill', 'User Initiated'],
    ['UPDATE_COMPLETE_CLEANUP_IN_PROGRESS', STACK, 'Mill', ''],
    [
      'DELETE_FAILED (skipped)',
      'AWS::S3::Bucket',
      'Sacks0A1B2C3D',
      '(this will take a few minutes)',
    ],
  ]);
  assert.equal((await explain(rows)).stacks[0]?.status, 'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS');
  const [stack] = (await explain([...rows, ' ✅  Mill'])).stacks;
  assert.deepEqual([stack?.status, stack?.verdict], ['UPDATE_COMPLETE', 'stable']);
});

test('the rows of a nested stack belong to its parent', async () => {
  const stack = 'Mill-LoftNestedStack-1ABCDEFGH2345';
  const { stacks, diagnosis } = await explain([
    ...formatRows(ROLLBACK.slice(0, 1)),
    ...formatRows([['UPDATE_IN_PROGRESS', STACK, stack, ''], ...ROLLBACK.slice(1, 3)], { stack }),
    ...formatRows([['UPDATE_FAILED', STACK, 'LoftNestedStack0A1B2C3D', 'Embedded stack failed']]),
    ...formatRows(ROLLBACK.slice(-1)),
  ]);
  assert.deepEqual(
    stacks.map(({ stackName }) => stackName),
    ['Mill', stack],
  );
  assert.deepEqual(
    diagnosis.map(({ logicalId }) => logicalId),
    ['Wheel0A1B2C3D'],
  );
});

const DIAGNOSIS = [
  '❌  Mill failed: DeploymentError: Resource updates failed:',
  `Mill/Yard/Service  (${SERVICE} Wheel0A1B2C3D)`,
  `  ${BREAKER}`,
  'Source Location: new Yard (lib/yard.ts:4:5)',
  '',
  '   Task stopped: Essential container in task exited',
  '   Container "grind" exited with code 7',
  '   Tasks: https://console.example.com/ecs/v2/clusters/yard/services/wheel/tasks',
  '',
  '   fatal: the sluice is closed',
  '   Logs: https://console.example.com/cloudwatch',
];

test('the diagnosis gives the exit code and the log line, alone or after the rows of a CI log', async () => {
  for (const prefix of PREFIXES) {
    for (const rows of [[], formatRows(ROLLBACK)]) {
      const { diagnosis } = await explain([...rows, ...DIAGNOSIS].map((line) => prefix + line));
      const errors = diagnosis.filter(({ severity }) => severity === 'error');
      assert.equal(errors.length, 1, prefix);
      assert.match(errors.map(getFindingText).join(), /grind.*code 7.*sluice is closed/s, prefix);
    }
  }
});

test('the wrapped cells of a sam deploy table are joined, also in a CI log', () => {
  const rule = '-'.repeat(97);
  const format = (...cells: string[]) => cells.map((cell) => cell.padEnd(25)).join('');
  const lines = [
    'CloudFormation events from stack operations (refresh every 5.0 seconds)',
    rule,
    format('ResourceStatus', 'ResourceType', 'LogicalResourceId', 'ResourceStatusReason'),
    rule,
    format('CREATE_IN_PROGRESS -', SERVICE, 'Wheel', '-'),
    format('CONFIGURATION_COMPLETE'),
    format('CREATE_FAILED', SERVICE, 'Wheel', 'Cannot read the value'),
    format('', '', '', 'of /mill/production/sl'),
    format('', '', '', 'uice/password'),
    format('UPDATE_ROLLBACK_COMPLE', 'AWS::CloudFormation::S', 'mill', '-'),
    format('TE', 'tack'),
    rule,
  ];
  for (const prefix of PREFIXES) {
    assert.deepEqual(readEvents(lines.map((line) => prefix + line).join('\n')), [
      ['CREATE_IN_PROGRESS', SERVICE, 'Wheel', ''],
      [
        'CREATE_FAILED',
        SERVICE,
        'Wheel',
        'Cannot read the value of /mill/production/sluice/password',
      ],
      ['UPDATE_ROLLBACK_COMPLETE', STACK, 'mill', ''],
    ]);
  }
});

test('damaged output is read or rejected, and never causes an exception', async () => {
  const lines = fc.shuffledSubarray([...formatRows(ROLLBACK), ...DIAGNOSIS]);
  const property = fc.property(lines, fc.nat(300), async (shuffled, cut) => {
    const text = shuffled.join('\n').slice(cut);
    const outcome = await explain([text]).catch((error) => error);
    assert(outcome.stacks?.length > 0 || outcome.code === 'InvalidTarget', outcome.stack);
  });
  await fc.assert(property, RUNS);
});
