import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderResult } from '../../../../src/output/render/index.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';

const MEMORY = 'OutOfMemoryError: Container killed due to memory usage';
const NO_ROOM =
  '(service ink) was unable to place a task because no container instance met all of its requirements. The closest matching (container-instance 0a1b) has insufficient memory available.';
const BREAKER = `Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'."`;
const SECRET =
  'ResourceInitializationError: unable to pull secrets or registry auth: execution resource retrieval failed:';
const UNSTATED =
  /IN_PROGRESS|CREATE_FAILED|in progress\.|after 0 s|\d of \d running|00:00|unknown\)|being created|Inferred|NextToken|assumed:|1 task|137|^\S* ?<\w+>/m;

async function explain(standardInput: string) {
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  return { result, text: renderResult(result, { color: 0, verbose: false }) };
}

const FRAGMENTS = [
  [MEMORY, 'CAUSE FOUND', 0],
  [NO_ROOM, 'CAUSE FOUND', 0],
  [SECRET, 'UNDETERMINED', 1],
  [BREAKER, 'FAILED', 1],
  ['(service ink) (port 8080) is unhealthy', 'UNDETERMINED', 1],
  ['(service ink) (port 8080) is unhealthy in (target-group ink)', 'UNDETERMINED', 1],
  ['(service ink) has reached a steady state.', 'UNDETERMINED', 1],
  ['Resource is not in the state servicesStable', 'UNDETERMINED', 1],
] as const;
for (const [message, verdict, commands] of FRAGMENTS) {
  test(`the report shows only what is stated by: ${message.slice(0, 60)}`, async () => {
    const { text } = await explain(message);
    assert.equal(
      text.split('\n').at(-2),
      `${verdict}  (from pasted text)${commands === 0 ? "  the stack's outcome is unknown" : ''}`,
    );
    assert.equal(text.split(message.slice(0, 35)).length - 1, 1, text);
    assert.doesNotMatch(text, UNSTATED);
    assert.equal(text.split('\n').filter((line) => /\baws ecs/.test(line)).length, commands, text);
  });
}

test('one service event has a cause, but does not show a hang', async () => {
  const { result } = await explain(NO_ROOM);
  assert.deepEqual(
    [result.verdict, result.localVerdict, result.stacks[0]?.verdict, result.diagnosis[0]?.code],
    ['undetermined', 'undetermined', 'undetermined', 'NO-ROOM'],
  );
  assert.deepEqual(result.fragment, { messages: [NO_ROOM] });
});

test('the output of a container gets no stop reason', async () => {
  const { text } = await explain('exec /usr/bin/ink: exec format error');
  assert.match(text, /WRONG-PLATFORM/);
  assert.doesNotMatch(text, /Essential|<container>/);
});

test('a service description that is cut short gets no stack status', async () => {
  const { text } = await explain(
    '{"services": [{"serviceName": "ink", "desiredCount": 2, "runningCount": 1, "deployments": [{"status": "PRI',
  );
  assert.match(text, /aws ecs describe-services.*\nUNDETERMINED {2}\(from pasted text\)\n$/s);
  assert.doesNotMatch(text, /IN_PROGRESS/);
});

test('the heading has the name and the status that the text states', async () => {
  const { text } = await explain(
    'The stack named Press failed to deploy: UPDATE_ROLLBACK_COMPLETE',
  );
  assert.match(text, /^FAILED {2}Press {2}UPDATE_ROLLBACK_COMPLETE /m);
});

test('a response and a log with the start of its operation are not fragments', async () => {
  const events = [{ createdAt: '2026-01-05T10:00:00Z', message: NO_ROOM }];
  const service = { serviceName: 'ink', desiredCount: 1, runningCount: 0, deployments: [], events };
  const rows = [
    `2026-01-05T10:03:00Z\tInk\tAWS::ECS::Service\tCREATE_FAILED\t${BREAKER}`,
    '2026-01-05T10:00:00Z\tPress\tAWS::CloudFormation::Stack\tCREATE_IN_PROGRESS\tUser Initiated',
  ];
  for (const input of [JSON.stringify({ services: [service] }), rows.join('\n')])
    assert.equal((await explain(input)).result.fragment, undefined, input);
});
