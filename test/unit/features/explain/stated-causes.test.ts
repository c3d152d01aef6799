import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { explainEvidence } from '../../../support/evidence-alone.ts';

const EXITED = 'Essential container in task exited';
const BREAKER = `Press | 3/9 | 7:13:42 PM | CREATE_FAILED | AWS::ECS::Service | Ink Resource handler returned message: "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'." (RequestToken: 0a1b, HandlerErrorCode: GeneralServiceException)`;
const UNHEALTHY =
  '(service ink) (port 80) is unhealthy in (target-group ink) due to (reason Request timed out).';

async function explain(standardInput: string) {
  return (await explainEvidence({ evidence: ['-'], standardInput })).result;
}

// biome-ignore format: one case to a line
const CASES: readonly (readonly [text: string, expected: RegExp])[] = [
  ["touch: cannot touch '/srv/ready': Read-only file system", /^CONTAINER-EXITED .*read-only/],
  [`${EXITED}\nExit code: 2\ntouch: /srv/ready: Read-only file system`, /exit code 2.*read-only/],
  [`Reason: ${EXITED}\nExit code: 1\nError: Cannot find module 'ink'`, /exit code 1.*load a module/],
  ["Error: P1001: Can't reach database server at `ink.internal:5432`\n\nPlease make sure that it runs.", /reach its database/],
  ['Traceback (most recent call last):\n  File "/srv/ink.py", line 1, in <module>\n    import press\nModuleNotFoundError: No module named \'press\'\n[7] [ERROR] Worker failed to boot.', /load a module/],
  ['Exception in thread "main" a.b.StartException: no pool\n\tat a.b.C.run(C.java:1)\nCaused by: java.net.UnknownHostException: ink', /does not resolve/],
  ['copilot/ink/0a1b2c3d > ink@1.0.0 start\ncopilot/ink/0a1b2c3d sh: 1: next: not found', /^PROGRAM-MISSING/],
  ['2026/01/05 10:00:00 [emerg] 1#1: bind() to 0.0.0.0:80 failed (13: Permission denied)', /may not listen/],
  ['{"level":"info","msg":"starting"}\n{"level":"fatal","msg":"dial tcp 10.0.0.9:6379: i/o timeout"}', /no answer/],
  ['{"events":[{"timestamp":1,"message":"java.lang.OutOfMemoryError: Java heap space"}]}', /^OUT-OF-MEMORY/],
  [`2026-01-05T10:00:00Z web/ink/${'0a1b'.repeat(8)} FATAL: password authentication failed for user "ink"`, /rejects the credentials/],
  [`${BREAKER}\n\nThe log has:\nKeyError: 'INK_URL'`, /setting is missing/],
  [`${UNHEALTHY}\nError: connect ECONNREFUSED 127.0.0.1:5432`, /localhost/],
  ['#7 0.31 exec /bin/sh: exec format error', /^IMAGE-BUILD-FAILED/],
  ["Error: There is already a Construct with name 'Ink'\n    at Node.addChild (/srv/node_modules/aws-cdk-lib/a.js:1:1)\nSubprocess exited with error 1", /^APP-NOT-SYNTHESIZED .*cdk synth/],
  ["Resource of type 'AWS::SQS::Queue'\n  with identifier 'ink' already exists", /^NAME-TAKEN/],
  [`Press | 0/4 | 10:00:00 | UPDATE_FAILED   | AWS::ECS::Service   | \nPress/Ink/Service (Ink0A1B2C3D) Resource handler returned message:\n "Resource of type 'AWS::ECS::Service' with identifier 'ink' already exists."`, /^NAME-TAKEN .*Ink0A1B2C3D/],
  ['(service ink) was unable to place a task.\nReason: ResourceInitializationError: unable to retrieve secret from asm:\nretrieved secret from Secrets Manager did not\ncontain json key color.', /^TASK-LACKS .*color/],
  ["ClientException: The service couldn't be updated because\nAvailability Zone\nRebalancing does not support maximumPercent <= 100", /to DISABLED/],
  ['Rule ink should have exactly one target group serving traffic but found 2', /weight to the target group whose targets are healthy/],
  ['(service ink) failed to register targets in (target-group ink) with (error The target group is gone)', /target group is gone.*The target group must exist/],
  ['(service ink) was unable to place a task. Reason: The moon is full.', /moon is full/],
  [`${EXITED}\nExit Code\t137\nOutOfMemoryError: Container killed due to memory usage`, /^OUT-OF-MEMORY/],
  [`${EXITED} (exit code 127)\n/usr/bin/env: 'bash\\r': No such file or directory`, /code 127.*LF line endings/],
  ["✘ stack press did not complete successfully and exited with status ROLLBACK_COMPLETE\nError: Cannot find module 'ink'", /^CONTAINER-EXITED/],
  [`AccessDeniedException: User: arn:aws:sts::1:assumed-role/ink/${'0a1b'.repeat(8)} is not authorized to perform: sqs:SendMessage`, /uses the task role/],
  ['Health checks failed with these codes: [502]', /^TARGET-UNHEALTHY .*502/],
  ['unable to retrieve ecr registry auth: RequestError: send request failed', /^TASK-CANNOT-REACH/],
  ['  - A queue for the press    [create failed]  [1.0s]\n    The queue needs a longer retention period than\n    its source\n  - A role    [not started]', /retention period than its source/],
  ['An error occurred (ValidationError) when calling the CreateChangeSet operation: Parameters: [Ink] must have values', /\[Ink\] must have values/],
  ['❌  Press failed: Error [ValidationError]: Circular dependency between resources: [A, B]', /Remove one reference/],
  ['Press: SSM parameter /cdk-bootstrap/a/version not found. Has the environment been bootstrapped?', /cdk bootstrap/],
  ['7:13:42 PM | CREATE_FAILED | AWS::ECS::Service | Ink\nThe platform of this press is not\navailable in the zone', /not available in the zone/],
  [`${'a line of a build\n'.repeat(9_000)}Error: Cannot fi\nnd module 'ink'\n${'a line of a test\n'.repeat(9_000)}`, /load a module/],
];
for (const [text, expected] of CASES) {
  test(`the cause is named, and no evidence is requested, for …${JSON.stringify(text.slice(-70))}`, async () => {
    const { diagnosis, fragment } = await explain(text);
    const report = diagnosis.map(({ code, title, hint }) => `${code} ${title} ${hint}`);
    assert.match(report[0] ?? '', expected);
    assert.doesNotMatch(report.join(), /--evidence|last log lines|does not s\w+ why/);
    assert.equal(fragment?.command, undefined);
  });
}

test('plain text without a cause gets a command', async () => {
  for (const text of [
    'Good morning',
    'note: a: b\n  c: d',
    '[ink] ready',
    '"half a quote',
    'Should I turn on deletion protection?',
  ]) {
    const { verdict, diagnosis, fragment } = await explain(text);
    assert.deepEqual([verdict, diagnosis], ['undetermined', []], text);
    assert.match(fragment?.command ?? '', /^aws /);
  }
});

test('a stop reason in unknown words gets the command that describes the task', async () => {
  const { fragment } = await explain('Stopped reason: The press ran dry');
  assert.match(fragment?.command ?? '', /aws ecs describe-tasks/);
});

test('a failed check is a warning only if the deployment completed after it', async () => {
  const done = '✔ Deployed service ink.';
  for (const [text, severity] of [
    [`${UNHEALTHY}\n${done}`, 'warning'],
    [`${done}\n${UNHEALTHY}`, 'error'],
  ] as const)
    assert.equal((await explain(text)).diagnosis[0]?.severity, severity);
});

test('a log whose stack completed has no error', async () => {
  const toRow = (rest: string) =>
    `Press | 1/1 | 7:13:42 PM | ${rest} | AWS::CloudFormation::Stack | Press`;
  for (const line of ['Error: no cache was found', 'Error: connect ECONNREFUSED']) {
    const { diagnosis } = await explain(
      `${line}\n${toRow('UPDATE_IN_PROGRESS')} User Initiated\n${toRow('UPDATE_COMPLETE')}`,
    );
    assert.deepEqual(
      diagnosis.filter(({ severity }) => severity === 'error'),
      [],
    );
  }
});

test('an earlier step of a CI job, its exit and prose are not the cause', async () => {
  const { diagnosis } = await explain(
    `Error: connect ECONNREFUSED\n${'ok\n'.repeat(60)}I get an error.\n${BREAKER}\nmake: *** [deploy] Error 1`,
  );
  assert.equal(diagnosis[0]?.code, 'SERVICE-NOT-STABLE');
});

test('an environment value of a pasted task is masked in the quoted line', async () => {
  const overrides = { environment: [{ name: 'INK', value: 'zqzq47zq' }] };
  const task = JSON.stringify({ stoppedReason: EXITED, overrides });
  const result = await explain(`${task}\nError: the press rejects zqzq47zq`);
  assert.match(JSON.stringify(result), /rejects \*{4}/);
  assert.doesNotMatch(JSON.stringify(result), /zq/);
});

test('secrets in a quoted line are masked, wherever the line breaks', async () => {
  for (const secret of [
    'postgres://ink:zq@zq47zq@db/ink',
    'password=zqzq47zq',
    'ink:zqzq47zq@tcp(db)',
    '--password zqzq47zq',
    'Bearer zqzq47zqzq',
  ])
    for (const start of ['Error: connection refused for', 'CannotPullContainerError: no login for'])
      for (let at = 0; at <= secret.length; at += 2) {
        const text = `${start} ${secret.slice(0, at)}\n${secret.slice(at)}`;
        assert.doesNotMatch(JSON.stringify(await explain(text)), /zq/, text);
      }
});

// biome-ignore format: one case to a line
const UNKNOWN: typeof CASES = [
  ['WARN cache: connection refused\nError: the press has no ink', /no ink/],
  ['ResourceInitializationError: failed to load the press: the plate is too large', /plate is too large/],
  ['CannotPullContainerError: failed to extract layer: invalid tar header', /tar header/],
  ['Stopped reason: The press ran dry', /ran dry/],
  ['✘ deploy service ink to environment test: alias "ink.example.com" is outside the hosted zone', /outside the hosted zone/],
];
for (const [text, quote] of UNKNOWN)
  test(`unknown words are quoted, and are no cause: …${JSON.stringify(text.slice(-50))}`, async () => {
    const { diagnosis, fragment, investigation } = await explain(text);
    assert.match(JSON.stringify([diagnosis, fragment]), quote);
    assert.equal(investigation?.cause ?? 'unknown', 'unknown');
  });

const ENDINGS = [
  'FATAL: the press has no ink',
  'ERROR the press has no ink\nShutting down',
  'panic: the press has no ink\n\ngoroutine 1 [running]:\nmain.main()',
  'Traceback (most recent call last):\n  File "press.py", line 1\n    start()\npress.Dry: no ink',
  'Exception in thread "main" a.Stop: failed\n\tat a.B.run(B.java:1)\nCaused by: a.Dry: no ink',
  "thread 'main' panicked at 'no ink', src/main.rs:2:5",
];
const HARMLESS = [
  'Loading 4 plates.',
  'WARN the error rate is unknown.',
  'error reporting is on.',
  'ERROR the first plate is bent.\nLoading another plate.',
  'Error: the press is cold.\n10.0.0.1 "GET /health HTTP/1.1" 200 2',
];

test('after an exit, the error that ends the log leads, and no harmless line does', async () =>
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(HARMLESS),
      fc.constantFrom(...ENDINGS),
      fc.boolean(),
      async (harmless, ending, hasCode) => {
        const text = [EXITED, ...(hasCode ? ['Exit code: 3'] : []), '', ...harmless].join('\n');
        assert.equal((await explain(text)).investigation?.cause, 'unknown');
        const { diagnosis, investigation } = await explain(`${text}\n${ending}`);
        assert.equal(diagnosis[0]?.code, 'CONTAINER-EXITED');
        assert.match(JSON.stringify(diagnosis[0]?.evidence), /no ink/);
        assert.equal(investigation?.cause, hasCode ? 'found' : 'likely');
      },
    ),
    { seed: 1, numRuns: 40 },
  ));

for (const text of [
  'The press is busy (Service: AmazonPress; Status Code: 409; Error Code: Busy; Request ID: 0a1b)',
  'The press is busy (Service: Press, Status Code: 400, Request ID: 0a1b)',
  'An error occurred (Busy) when calling the Print operation: The press is busy',
  'operation error Press: Print, https response error StatusCode: 400, The press is busy',
])
  test(`an AWS error in unknown words is a failure without a known cause: ${text}`, async () => {
    const { diagnosis, investigation } = await explain(text);
    assert.match(JSON.stringify(diagnosis[0]), /DEPLOYMENT-FAILED.*press is busy/);
    assert.equal(investigation?.cause, 'unknown');
    assert.deepEqual((await explain(`WARN retrying: ${text}`)).diagnosis, []);
  });
