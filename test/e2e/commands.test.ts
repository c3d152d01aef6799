import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JsonObject } from '../../src/base/common/index.ts';
import { createTempDir, overcast, overcastJson } from '../support/command.ts';
import { supports } from '../support/platform.ts';
import { ROOT } from '../support/root.ts';
import { HANG_LIMIT_MS } from '../support/time-limits.ts';

const CRASH = join(ROOT, 'templates/crash-loop.yml');
const SCENARIO = join(ROOT, 'templates/crash-loop.scenario.yml');
const WORKER = join(ROOT, 'templates/worker.yml');

/** Deploys the sample crash loop with its scenario. */
function deployCrashLoop(folder: string, ...more: string[]) {
  return overcastJson(['deploy', CRASH, '--scenario', SCENARIO, ...more], folder);
}

/** Writes a scenario without failures and returns the options that select it. */
function writeHealthyScenario(folder: string): string[] {
  writeFileSync(join(folder, 'good.yml'), 'images: {}\n');
  return ['--scenario', 'good.yml'];
}

function queryItems(argv: readonly string[], folder: string): JsonObject[] {
  const ran = overcast([...argv, '--output', 'json'], folder);
  assert.equal(ran.code, 0, ran.stderr);
  return (JSON.parse(ran.stdout) as { items: JsonObject[] }).items;
}

test('L8, I1, I4: the read commands show the stack, events, resources and tasks of a deploy', (t) => {
  const folder = createTempDir(t);
  const { result } = overcastJson(['deploy', WORKER], folder);
  const [stack] = result.stacks;
  assert.equal(stack?.status, 'CREATE_COMPLETE');

  assert.deepEqual(
    queryItems(['list'], folder).map(({ StackName, StackStatus }) => [StackName, StackStatus]),
    [['worker', 'CREATE_COMPLETE']],
  );
  assert.equal(queryItems(['describe', 'worker'], folder)[0]?.['StackId'], stack.stackId);
  assert.deepEqual(
    queryItems(['events', 'worker'], folder).map(({ EventId }) => EventId),
    stack.events.map(({ eventId }) => eventId),
  );
  const [event] = queryItems(['events', 'worker'], folder);
  for (const field of [
    ...['EventId', 'StackId', 'StackName', 'LogicalResourceId', 'PhysicalResourceId'],
    ...['ResourceType', 'Timestamp', 'ResourceStatus', 'ResourceStatusReason'],
  ]) {
    assert.notEqual(event?.[field], undefined, field);
  }
  assert.match(
    stack.stackId ?? '',
    /^arn:aws:cloudformation:\S+:\d{12}:stack\/worker\/[-0-9a-f]{36}$/,
  );
  assert(stack.resources.some(({ logicalId }) => logicalId === 'DeadLetters'));
  assert.equal(queryItems(['resources', 'worker'], folder).length, stack.resources.length);
  assert.equal(
    queryItems(['outputs', 'worker'], folder)[0]?.['OutputValue'],
    stack.outputs['QueueUrl'],
  );

  const [service] = queryItems(['services', 'worker'], folder);
  assert.equal(service?.['runningCount'], 1);
  const name = String(service?.['serviceName']);
  const byName = queryItems(['tasks', name], folder);
  assert.equal(byName[0]?.['lastStatus'], 'RUNNING');
  assert.deepEqual(
    queryItems(['tasks', 'Service'], folder),
    byName,
    'the logical ID also selects the service',
  );
  assert.deepEqual(queryItems(['logs', name], folder), [], 'the image prints nothing');
});

test('the tasks and logs of a failed create remain readable with --disable-rollback', (t) => {
  const folder = createTempDir(t);
  assert.equal(
    deployCrashLoop(folder, '--disable-rollback').result.stacks[0]?.status,
    'CREATE_FAILED',
  );
  const logs = queryItems(['logs', 'app'], folder);
  assert.equal(logs[0]?.['text'], 'fatal: DATABASE_URL is not set');
  const tasks = queryItems(['tasks', 'app'], folder);
  assert.deepEqual(
    new Set(tasks.map(({ stopCode }) => stopCode)),
    new Set(['EssentialContainerExited']),
  );
});

test('an unknown stack or service exits with 2, and a similar stack name is suggested', (t) => {
  const folder = createTempDir(t);
  overcastJson(['deploy', WORKER], folder);
  const stack = overcast(['describe', 'workr'], folder);
  assert.equal(stack.code, 2);
  assert.match(stack.stderr, /Stack with id workr does not exist[\s\S]*Did you mean "worker"/);
  assert.equal(overcast(['tasks', 'nobody'], folder).code, 2);
  assert.equal(overcast(['logs', 'nobody'], folder).code, 2);
});

test('list creates no files when nothing has been deployed', (t) => {
  const folder = createTempDir(t);
  assert.deepEqual(queryItems(['list'], folder), []);
  assert.deepEqual(readdirSync(folder), []);
});

test('T41, L44: delete removes a stack, and succeeds if the stack does not exist', (t) => {
  const folder = createTempDir(t);
  overcastJson(['deploy', WORKER], folder);
  const { result, code } = overcastJson(['delete', 'worker'], folder);
  assert.equal(code, 0);
  assert.equal(result.stacks[0]?.status, 'DELETE_COMPLETE');
  assert.deepEqual(queryItems(['list'], folder), []);
  const again = overcastJson(['delete', 'worker'], folder);
  assert.equal(again.code, 0);
  assert.deepEqual(again.result.stacks, []);
  assert.match(again.stderr, /Stack worker does not exist/);
});

test('deploy updates a stack only if its template has changed', (t) => {
  const folder = createTempDir(t);
  const file = join(folder, 'stack.yml');
  const text = readFileSync(WORKER, 'utf8');
  writeFileSync(file, text);
  overcastJson(['deploy', 'stack.yml'], folder);
  const same = overcastJson(['deploy', 'stack.yml'], folder);
  assert.deepEqual(
    [same.code, same.result.verdict, same.result.stacks[0]?.changes],
    [0, 'stable', 0],
  );
  writeFileSync(file, text.replace('worker:1', 'worker:2'));
  const changed = overcastJson(['deploy', 'stack.yml'], folder);
  assert.deepEqual([changed.code, changed.result.verdict], [0, 'stable']);
  const [stack] = changed.result.stacks;
  assert.deepEqual([stack?.operation, stack?.changes], ['UPDATE', 2], 'the service changes too');
  assert.equal(queryItems(['describe', 'stack'], folder)[0]?.['StackStatus'], 'UPDATE_COMPLETE');
});

test('L5: deploy deletes a stack in ROLLBACK_COMPLETE and creates it again', (t) => {
  const folder = createTempDir(t);
  assert.equal(deployCrashLoop(folder).result.stacks[0]?.status, 'ROLLBACK_COMPLETE');
  const again = overcastJson(['deploy', CRASH, ...writeHealthyScenario(folder)], folder);
  assert.equal(again.result.stacks[0]?.status, 'CREATE_COMPLETE');
  assert.match(again.stderr, /is in ROLLBACK_COMPLETE; deleting it before creating it again/);
});

test('a stack keeps its scenario and seed until a deploy specifies others', (t) => {
  const folder = createTempDir(t);
  const first = deployCrashLoop(folder, '--seed', '7').result;
  const same = overcastJson(['deploy', CRASH], folder).result;
  assert.deepEqual([same.verdict, same.runtime.seed], ['failed', 7]);
  assert.equal(first.runtime.seed, 7);
  assert.equal(
    overcastJson(['deploy', CRASH, ...writeHealthyScenario(folder)], folder).result.verdict,
    'stable',
  );
});

test('a stack keeps its timing, and deploy reports that a different --timing has no effect', (t) => {
  const folder = createTempDir(t);
  overcastJson(['deploy', WORKER, '--timing', 'aws'], folder);
  for (const more of [[], ['--no-execute', '--tags', 'a=b']]) {
    const again = overcastJson(['deploy', WORKER, '--timing', 'local', ...more], folder);
    assert.equal(again.result.runtime.timing, 'aws');
    assert.match(
      again.stderr,
      /--timing local has no effect because stack worker was created with --timing aws/,
    );
  }
});

test('L6: a stack in CREATE_FAILED can be updated only with --disable-rollback', (t) => {
  const folder = createTempDir(t);
  deployCrashLoop(folder, '--on-failure', 'DO_NOTHING');
  const { result, code } = deployCrashLoop(folder);
  assert.equal(code, 2);
  assert.match(
    result.stacks[0]?.failure?.reason ?? '',
    /in a non-terminal \[CREATE_FAILED\] state/,
  );
  assert.match(
    result.diagnosis[0]?.hint ?? '',
    /--disable-rollback, or run "overcast-cfn rollback/,
  );
  const fixed = overcastJson(
    ['deploy', CRASH, '--disable-rollback', ...writeHealthyScenario(folder)],
    folder,
  );
  assert.deepEqual([fixed.code, fixed.result.stacks[0]?.status], [0, 'UPDATE_COMPLETE']);
});

test('L25: --on-failure DELETE deletes the failed stack and exits with 1', (t) => {
  const folder = createTempDir(t);
  const { result, code } = deployCrashLoop(folder, '--on-failure', 'DELETE');
  assert.deepEqual(
    [code, result.verdict, result.stacks[0]?.status],
    [1, 'failed', 'DELETE_COMPLETE'],
  );
  assert.deepEqual(queryItems(['list'], folder), []);
});

test('exceeding --timeout-in-minutes or --stabilize-timeout fails the stack and exits with 1', (t) => {
  const stuck = join(ROOT, 'templates/crash-loop-no-breaker.yml');
  const argv = ['deploy', stuck, '--scenario', SCENARIO];
  const timeout = overcastJson([...argv, '--timeout-in-minutes', '10'], createTempDir(t));
  assert.equal(timeout.code, 1);
  const [stack] = timeout.result.stacks;
  assert.equal(stack?.failure?.logicalId, '<stack>');
  assert.equal(stack.failure.reason, 'Stack creation time exceeded the specified timeout.');
  assert.equal(stack.services[0]?.runningCount, 0, 'the result shows the service at the timeout');

  const limit = overcastJson([...argv, '--stabilize-timeout', '20m'], createTempDir(t));
  assert.deepEqual([limit.code, limit.result.verdict], [1, 'failed']);
  assert.equal(limit.result.stacks[0]?.duration, 'PT20M14S');
});

test('--rm deletes the stack even if the deployment fails', (t) => {
  const folder = createTempDir(t);
  assert.equal(deployCrashLoop(folder, '--rm').code, 1);
  assert.deepEqual(queryItems(['list'], folder), []);
});

test('0.2: a template that AWS rejects creates no stack, and the error shows its location', (t) => {
  const folder = createTempDir(t);
  const template = 'Resources:\n  Queue:\n    Type: AWS::SQS::Queue\n    DependsOn: Quue\n';
  writeFileSync(join(folder, 'stack.yml'), template);
  const { result, code } = overcastJson(['deploy', 'stack.yml'], folder);
  assert.equal(code, 2);
  const [stack] = result.stacks;
  assert.deepEqual(
    [stack?.status, stack?.stackId, stack?.changes, stack?.failure?.logicalId],
    [null, null, 0, '<stack>'],
  );
  assert.match(stack?.failure?.reason ?? '', /Unresolved resource dependencies \[Quue\]/);
  const [finding] = result.diagnosis;
  assert.deepEqual([finding?.where?.file, finding?.where?.line], ['stack.yml', 4]);
  const text = overcast(['deploy', 'stack.yml'], folder).stdout;
  assert.match(text, /stack\.yml:4:/);
  assert.match(text, /DependsOn: Quue\n.*\^/);
  assert.deepEqual(queryItems(['list'], folder), []);
});

/** A stack whose password goes through functions into properties, names and outputs. */
const NO_ECHO_TEMPLATE = [
  'Parameters:',
  '  Password: { Type: String, NoEcho: true }',
  '  Pin: { Type: Number, NoEcho: true, Default: 271828 }',
  'Mappings: { Of: { known: { Size: small } } }',
  'Conditions: { IsKnown: !Equals [!Ref Password, known] }',
  'Resources:',
  '  Db:',
  '    Type: AWS::SSM::Parameter',
  `    Properties: { Type: String, Value: !Sub "x-\${Password}", Description: !Ref Pin }`,
  'Outputs:',
  `  Password: { Value: !Ref Password, Export: { Name: !Sub "\${Password}-name" } }`,
  `  Encoded: { Value: !Base64 { "Fn::Sub": "u:\${Password}" } }`,
  '  Part: { Value: !Select [1, !Split ["-", !Ref Password]] }',
  '  Pin: { Value: !Ref Pin }',
  '  Name: { Value: !Ref AWS::StackName }',
].join('\n');

/** Returns the contents of all files in the state directory. */
function readState(folder: string): string {
  const state = join(folder, '.overcast-cfn');
  const files = readdirSync(state, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return files.map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8')).join('\n');
}

/** Matches the password's parts, its Base64 encodings, the PIN and the NoEcho placeholder. */
const SECRET_PATTERN = /zebra|quartz|dTp6ZWJyYS1x|emVicmEtcXVhcn|271828|noecho/;

test('P17: NoEcho values and values derived from them appear in neither output nor state', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), NO_ECHO_TEMPLATE);
  const given = ['stack.yml', '--parameter-overrides', 'Password=zebra-quartz'];
  const ran = overcastJson(['deploy', ...given], folder);
  assert.deepEqual(ran.result.stacks[0]?.outputs, {
    Password: '****',
    Encoded: 'u:****',
    Part: '****',
    Pin: '****',
    Name: 'stack',
  });
  const readers = ['list', 'describe stack', 'events', 'resources', 'outputs'].map((command) =>
    overcast([...command.split(' '), '--output', 'json'], folder),
  );
  const live = overcast(
    ['deploy', ...given, '--stack-name', 'b', '--output', 'jsonl', '--progress', 'plain'],
    folder,
  );
  for (const { stdout, stderr } of [ran, live, ...readers]) {
    assert.doesNotMatch(stdout, SECRET_PATTERN);
    assert.doesNotMatch(stderr, SECRET_PATTERN);
  }
  assert.doesNotMatch(readState(folder).replaceAll('{{resolve:noecho:', ''), SECRET_PATTERN);
  const same = overcastJson(['deploy', ...given], folder).result.stacks[0];
  assert.deepEqual(
    [same?.verdict, same?.changes],
    ['stable', 0],
    'the same value causes no update',
  );
  const other = ['stack.yml', '--parameter-overrides', 'Password=quartz-zebra'];
  const [updated] = overcastJson(['deploy', ...other], folder).result.stacks;
  assert.equal(updated?.status, 'UPDATE_COMPLETE', 'a different value causes an update');
  assert.doesNotMatch(readState(folder).replaceAll('{{resolve:noecho:', ''), SECRET_PATTERN);
});

test('P17: validation errors and findings do not show NoEcho values', (t) => {
  const folder = createTempDir(t);
  const output = '\n  Size: { Value: !FindInMap [Of, !Ref Password, Size] }';
  writeFileSync(join(folder, 'stack.yml'), NO_ECHO_TEMPLATE + output);
  const given = ['stack.yml', '--parameter-overrides', 'Password=zebra-quartz'];
  for (const command of ['deploy', 'validate']) {
    const { result, stdout, stderr, code } = overcastJson([command, ...given], folder);
    const reason = 'Template error: Unable to get mapping for Of::****::Size';
    assert.deepEqual([code, result.stacks[0]?.failure?.reason], [2, reason]);
    assert.doesNotMatch(stdout + stderr, SECRET_PATTERN);
  }
  const known = ['stack.yml', '--parameter-overrides', 'Password=known'];
  assert.equal(
    overcastJson(['deploy', ...known], folder).result.stacks[0]?.outputs['Size'],
    'small',
  );
});

test('P17: a NoEcho value that equals a name or status in the state does not corrupt it', (t) => {
  for (const word of ['stack', 'us-east-1', 'CREATE_COMPLETE', 'AWS::SSM::Parameter', 'Db', 'a']) {
    const folder = createTempDir(t);
    writeFileSync(join(folder, 'stack.yml'), NO_ECHO_TEMPLATE);
    const argv = ['deploy', 'stack.yml', '--parameter-overrides', `Password=${word}`];
    const { result } = overcastJson(argv, folder);
    const outputs = result.stacks[0]?.outputs;
    assert.deepEqual([outputs?.['Name'], outputs?.['Password']], ['stack', '****'], word);
    const [listed] = queryItems(['list'], folder);
    assert.deepEqual(
      [listed?.['StackName'], listed?.['StackStatus']],
      ['stack', 'CREATE_COMPLETE'],
    );
    const [resource] = queryItems(['resources', 'stack'], folder);
    assert.deepEqual(
      [resource?.['LogicalResourceId'], resource?.['ResourceType']],
      ['Db', 'AWS::SSM::Parameter'],
    );
    assert.equal(overcastJson(argv, folder).result.stacks[0]?.changes, 0);
    const deleted = overcastJson(['delete', 'stack'], folder).result.stacks[0];
    assert.equal(deleted?.status, 'DELETE_COMPLETE');
    assert.deepEqual(queryItems(['list'], folder), []);
  }
});

test('P17, P3: the saved scenario omits NoEcho values, and a later deploy reuses them', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), NO_ECHO_TEMPLATE);
  writeFileSync(join(folder, 's.yml'), 'parameters: { Password: zebra-quartz, Pin: 271828 }\n');
  const first = overcastJson(['deploy', 'stack.yml', '--scenario', 's.yml'], folder);
  assert.equal(first.result.verdict, 'stable');
  assert.doesNotMatch(readState(folder), /zebra-quartz|271828/);
  const again = overcastJson(['deploy', 'stack.yml'], folder).result.stacks[0];
  assert.deepEqual([again?.verdict, again?.changes], ['stable', 0]);
  assert.equal(overcastJson(['delete', 'stack', '--scenario', 's.yml'], folder).code, 0);
  assert.doesNotMatch(readState(folder), /zebra-quartz|271828/);
});

test('P17: source excerpts of a single-line template do not expose a NoEcho default', (t) => {
  const folder = createTempDir(t);
  const template = {
    Parameters: { P: { Type: 'String', NoEcho: true, Default: 'zebra-quartz' } },
    Resources: { Db: { Type: 'AWS::SSM::Parameter', Properties: { Type: 1, Value: [] } } },
  };
  writeFileSync(join(folder, 'stack.json'), JSON.stringify(template));
  const ran = overcastJson(['deploy', 'stack.json'], folder);
  assert.equal(ran.result.verdict, 'failed');
  assert.doesNotMatch(ran.stdout + ran.stderr, SECRET_PATTERN);
  overcastJson(['deploy', 'stack.json', '--stack-name', 'other', '--no-execute'], folder);
  assert.doesNotMatch(readState(folder), /zebra/);
});

test('concurrent deploys wait for the lock, and every stack is saved', async (t) => {
  const folder = createTempDir(t);
  const names = ['one', 'two', 'three', 'four'];
  const codes = await Promise.all(
    names.map((name) => start(['deploy', WORKER, '--stack-name', name], folder, t).exited),
  );
  assert.deepEqual(codes, [0, 0, 0, 0]);
  const stacks = queryItems(['list'], folder).map(({ StackName }) => String(StackName));
  assert.deepEqual(new Set(stacks), new Set(names));
});

test('concurrent updates and deletes wait for the lock, and a lock timeout names its holder', async (t) => {
  const folder = createTempDir(t);
  const names = ['one', 'two'];
  for (const name of names) overcastJson(['deploy', WORKER, '--stack-name', name], folder);
  const worker = readFileSync(WORKER, 'utf8');
  const topic = '\n  Topic: { Type: AWS::SNS::Topic }\n';
  writeFileSync(
    join(folder, 'more.yml'),
    worker.replace(/^Resources:\n/m, (line) => line + topic),
  );
  const update = (name: string) => start(['deploy', 'more.yml', '--stack-name', name], folder, t);
  const codes = await Promise.all([
    ...names.map((name) => update(name).exited),
    start(['delete', 'two'], folder, t).exited,
  ]);
  assert.deepEqual(codes, [0, 0, 0]);
  // The update and the deletion of `two` can run in either order, so only `one` is checked.
  const one = queryItems(['list'], folder).find(({ StackName }) => StackName === 'one');
  assert.equal(one?.['StackStatus'], 'UPDATE_COMPLETE');

  writeFileSync(join(folder, 'stack.yml'), buildEndlessTemplate());
  const long = start(['deploy', 'stack.yml', '--scenario', SCENARIO, '--run-functions'], folder, t);
  await long.waitForOutput(/has started/);
  const refused = overcast(['delete', 'one', '--lock-timeout', '0s'], folder);
  assert.equal(refused.code, 2);
  assert.match(refused.stdout, /in use by "deploy stack\.yml" \(pid \d+/);
  long.child.kill('SIGKILL');
  await long.exited;
  assert.equal(overcastJson(['delete', 'one'], folder).code, 0, 'the lock is released');
});

if (supports('signals')) {
  test('Ctrl-C rolls back a create and exits with 130, and the next deploy succeeds', async (t) => {
    const folder = createTempDir(t);
    writeFileSync(join(folder, 'stack.yml'), buildEndlessTemplate());
    const run = start(
      ['deploy', 'stack.yml', '--scenario', SCENARIO, '--run-functions'],
      folder,
      t,
    );
    await run.waitForOutput(/has started/);
    run.child.kill('SIGINT');
    assert.equal(await run.exited, 130);
    const [stack] = queryItems(['list'], folder);
    assert.equal(stack?.['StackStatus'], 'ROLLBACK_COMPLETE');
    assert.equal(
      overcastJson(['deploy', 'stack.yml', ...writeHealthyScenario(folder)], folder).result.verdict,
      'stable',
    );
  });
}

const ENDLESS_FUNCTION = `
Resources:
  Namer:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: nodejs20.x
      Handler: index.handler
      Role: arn:aws:iam::000000000000:role/namer
      Timeout: 900
      Code: { ZipFile: 'exports.handler = () => setInterval(() => 0, 9)' }
  Named: { Type: 'Custom::Name', Properties: { ServiceToken: !GetAtt Namer.Arn } }
`;

if (supports('signals')) {
  test('Ctrl-C does not wait for a running Lambda function', {
    timeout: HANG_LIMIT_MS,
  }, async (t) => {
    const folder = createTempDir(t);
    writeFileSync(join(folder, 'stack.yml'), ENDLESS_FUNCTION);
    const run = start(['deploy', 'stack.yml', '--run-functions'], folder, t);
    await run.waitForOutput(/CREATE_IN_PROGRESS +Named/);
    run.child.kill('SIGINT');
    assert.equal(await run.exited, 130);
    assert.equal(queryItems(['list'], folder)[0]?.['StackStatus'], 'ROLLBACK_COMPLETE');
  });
}

test('a Lambda function stops when the command is killed', {
  timeout: HANG_LIMIT_MS,
}, async (t) => {
  const folder = createTempDir(t);
  const file = join(folder, 'beats');
  const beats = () => (existsSync(file) ? readFileSync(file, 'utf8').length : 0);
  const beat = `require("fs").appendFileSync(${JSON.stringify(file)}, ".")`;
  writeFileSync(join(folder, 'stack.yml'), ENDLESS_FUNCTION.replace('() => 0', `() => ${beat}`));
  const run = start(['deploy', 'stack.yml', '--run-functions'], folder, t);
  const pause = (ms: number) => sleep(ms, undefined, { signal: t.signal });
  while (beats() === 0) await pause(10);
  run.child.kill('SIGKILL');
  await run.exited;
  for (let before = -1; before !== beats(); await pause(500)) before = beats();
});

test('a killed command leaves the previous state, and its stale lock blocks nothing', async (t) => {
  const folder = createTempDir(t);
  overcastJson(['deploy', WORKER], folder);
  writeFileSync(join(folder, 'stack.yml'), buildEndlessTemplate());
  const run = start(['deploy', 'stack.yml', '--scenario', SCENARIO, '--run-functions'], folder, t);
  await run.waitForOutput(/has started/);
  run.child.kill('SIGKILL');
  await run.exited;
  const stacks = queryItems(['list'], folder).map(({ StackName }) => StackName);
  assert.deepEqual(stacks, ['worker']);
  assert.equal(overcastJson(['delete', 'worker'], folder).code, 0);
});

/**
 * Adds a function that never responds to the crash loop, so that deploy runs until it is stopped.
 */
function buildEndlessTemplate(): string {
  const text = readFileSync(join(ROOT, 'templates/crash-loop-no-breaker.yml'), 'utf8');
  return text + ENDLESS_FUNCTION.replace('\nResources:\n', '');
}

function start(argv: readonly string[], cwd: string, t: TestContext) {
  const child = spawn(process.execPath, [join(ROOT, 'bin/overcast-cfn.js'), ...argv], { cwd });
  t.after(() => child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderr += chunk.toString();
  });
  child.stdout.resume();
  const exited = new Promise<number | null>((resolve) => child.on('close', resolve));
  let hasExited = false;
  void exited.then(() => {
    hasExited = true;
  });
  const waitForOutput = (pattern: RegExp) =>
    new Promise<void>((resolve, reject) => {
      const poll = () => {
        if (pattern.test(stderr)) resolve();
        else if (hasExited)
          reject(new Error(`The command exited without the expected output: ${stderr}`));
        else setTimeout(poll, 5);
      };
      poll();
    });
  return { child, exited, waitForOutput };
}

test('identical commands give identical results, except for `wallSeconds`', (t) => {
  const [one, two] = [0, 1].map(() => {
    const { wallSeconds: _, ...rest } = deployCrashLoop(createTempDir(t)).result;
    return JSON.stringify(rest);
  });
  assert.equal(one, two);
  const other = deployCrashLoop(createTempDir(t), '--seed', '2').result;
  const arn = (result: typeof other) => result.stacks[0]?.services[0]?.tasks[0]?.taskArn;
  assert.notEqual(arn(other), arn(JSON.parse(one ?? '')), 'another seed generates other IDs');
});

test('a resource that is not simulated makes the verdict undetermined, and is named and located', (t) => {
  const folder = createTempDir(t);
  const url = 'https://s3.amazonaws.com/templates/inner.yml';
  const template = `Resources:\n  Inner: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: '${url}' } }\n`;
  writeFileSync(join(folder, 'stack.yml'), template);
  const { result, code } = overcastJson(['deploy', 'stack.yml'], folder);
  assert.deepEqual([code, result.verdict], [5, 'undetermined']);
  const title = 'Inner (AWS::CloudFormation::Stack) is not simulated';
  assert(
    result.assumptions.includes(
      title.replace(' is not simulated', ": the nested stack's template is unavailable"),
    ),
  );
  const [finding] = result.diagnosis;
  assert.deepEqual(
    [finding?.code, finding?.severity, finding?.title, finding?.where?.line],
    ['NOT-SIMULATED', 'warning', title, 2],
  );
  const removal = overcastJson(['delete', 'stack'], folder);
  assert.deepEqual(
    [removal.code, removal.result.verdict],
    [0, 'stable'],
    'a deletion has nothing to stabilize',
  );
  assert.deepEqual(removal.result.diagnosis, []);
});

test('T46, C30, C31: termination protection blocks a delete, and a stack policy blocks an update', (t) => {
  const folder = createTempDir(t);
  const file = join(folder, 'stack.yml');
  const text = readFileSync(WORKER, 'utf8');
  writeFileSync(file, text);
  const everyone = { Principal: '*', Action: 'Update:*' };
  const Statement = [
    { ...everyone, Effect: 'Allow', Resource: '*' },
    { ...everyone, Effect: 'Deny', Resource: 'LogicalResourceId/Jobs' },
  ];
  writeFileSync(join(folder, 'policy.json'), JSON.stringify({ Statement }));
  const options = ['--termination-protection', 'on', '--stack-policy', 'policy.json'];
  overcastJson(['deploy', 'stack.yml', ...options], folder);
  writeFileSync(file, text.replace('VisibilityTimeout: 120', 'VisibilityTimeout: 60'));
  const { result } = overcastJson(['deploy', 'stack.yml'], folder);
  assert.equal(result.stacks[0]?.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.match(result.stacks[0].failure?.reason ?? '', /^Action denied by stack policy: .* \[#1\]/);

  const blocked = overcastJson(['delete', 'stack'], folder);
  assert.equal(blocked.code, 2);
  assert.match(
    blocked.result.stacks[0]?.failure?.reason ?? '',
    /while TerminationProtection is en/,
  );
  writeFileSync(file, text);
  overcastJson(['deploy', 'stack.yml', '--termination-protection', 'off'], folder);
  assert.equal(overcastJson(['delete', 'stack'], folder).code, 0);
});

test('L7, L48, L51: a stack in CREATE_FAILED rolls back, and remains readable by its ID once deleted', (t) => {
  const folder = createTempDir(t);
  const failed = deployCrashLoop(folder, '--disable-rollback').result.stacks[0];
  const rollback = overcastJson(['rollback', 'crash-loop'], folder);
  assert.deepEqual([rollback.code, rollback.result.stacks[0]?.status], [0, 'ROLLBACK_COMPLETE']);
  const { result } = overcastJson(['delete', 'crash-loop'], folder);
  assert.deepEqual(queryItems(['list'], folder), []);
  const [byId] = queryItems(['describe', String(failed?.stackId)], folder);
  assert.equal(byId?.['StackStatus'], 'DELETE_COMPLETE', 'L48');
  assert.equal(byId['DeletionTime'], result.stacks[0]?.startedAt, 'L51');
});

test('L50, L52: describe shows the latest StackStatusReason and LastUpdatedTime', (t) => {
  const folder = createTempDir(t);
  const described = () => queryItems(['describe', 'crash-loop'], folder)[0] ?? {};
  const created = overcastJson(['deploy', CRASH, ...writeHealthyScenario(folder)], folder).result;
  assert.equal(described()['LastUpdatedTime'], undefined);
  const text = readFileSync(CRASH, 'utf8').replace('shop/app:1', 'shop/app:2');
  writeFileSync(join(folder, 'crash-loop.yml'), text);
  overcastJson(['deploy', 'crash-loop.yml', '--stack-name', 'crash-loop'], folder);
  assert.equal(described()['StackStatusReason'], undefined, 'UPDATE_COMPLETE has no reason');
  const updated = described()['LastUpdatedTime'];
  assert(typeof updated === 'string' && updated > String(created.stacks[0]?.startedAt));
  const other = createTempDir(t);
  deployCrashLoop(other, '--on-failure', 'DO_NOTHING');
  const [failed] = queryItems(['describe', 'crash-loop'], other);
  assert.match(
    String(failed?.['StackStatusReason']),
    /^The following resource\(s\) failed to create: /,
  );
});

test('C10: a stack with only a change set is REVIEW_IN_PROGRESS, and delete removes both', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), 'Resources: { A: { Type: AWS::SNS::Topic } }');
  overcastJson(['deploy', 'stack.yml', '--no-execute', '--change-set', 'one'], folder);
  assert.deepEqual(
    queryItems(['list'], folder).map(({ StackStatus }) => StackStatus),
    ['REVIEW_IN_PROGRESS'],
  );
  const deleted = overcastJson(['delete', 'stack'], folder);
  assert.equal(deleted.code, 0);
  assert.equal(deleted.result.stacks[0]?.status, 'DELETE_COMPLETE');
  const args = ['deploy', '--change-set', 'one', '--stack-name', 'stack'];
  const { code, result } = overcastJson(args, folder);
  assert.equal(code, 2);
  assert.equal(result.stacks[0]?.failure?.reason, 'ChangeSet [one] does not exist');
});

test('C4: --no-execute stores a change set that --change-set can execute only once', (t) => {
  const folder = createTempDir(t);
  const { result, code, stderr } = overcastJson(['deploy', WORKER, '--no-execute'], folder);
  assert.deepEqual([code, result.stacks[0]?.status, result.stacks[0]?.changes], [0, null, 6]);
  const [, args = ''] = /To execute it, run: overcast-cfn (.+)/.exec(stderr) ?? [];
  assert.deepEqual(queryItems(['resources'], folder), [], 'nothing was changed');
  const executed = overcastJson(args.split(' '), folder);
  assert.deepEqual(
    [executed.code, executed.result.stacks[0]?.status, executed.result.stacks[0]?.changes],
    [0, 'CREATE_COMPLETE', 6],
  );
  const again = overcastJson(args.split(' '), folder);
  assert.equal(again.code, 2);
  assert.match(again.result.stacks[0]?.failure?.reason ?? '', /^ChangeSet \[.+\] does not exist$/);
});

test('generated change set names are unique', (t) => {
  const folder = createTempDir(t);
  const store = (stackName: string) => {
    const args = ['deploy', WORKER, '--stack-name', stackName, '--no-execute'];
    return /change set (\S+) for/.exec(overcastJson(args, folder).stderr)?.[1];
  };
  const names = [store('one')];
  store('two');
  overcastJson(['deploy', WORKER, '--stack-name', 'two'], folder); // its change set is obsolete
  names.push(store('one'), store('one'));
  assert.equal(new Set(names).size, 3, names.join(' '));
});

test('a change set applies the stored template even if the file has changed since', (t) => {
  const folder = createTempDir(t);
  const file = join(folder, 'stack.yml');
  const text = readFileSync(WORKER, 'utf8');
  writeFileSync(file, text);
  overcastJson(['deploy', 'stack.yml'], folder);
  writeFileSync(file, text.replace('worker:1', 'worker:2'));
  overcastJson(['deploy', 'stack.yml', '--no-execute', '--change-set', 'two'], folder);
  writeFileSync(file, 'Resources: {}');
  const args = ['deploy', '--change-set', 'two', '--stack-name', 'stack'];
  const { result } = overcastJson(args, folder);
  const [stack] = result.stacks;
  assert.deepEqual([stack?.operation, stack?.status], ['UPDATE', 'UPDATE_COMPLETE']);
  const [service] = queryItems(['services'], folder);
  assert.match(JSON.stringify(service), /:task-definition\/stack-TaskDefinition/);
});

test('each command lists exactly the assumptions that it makes', (t) => {
  const folder = createTempDir(t);
  const [one, two] = ['one', 'two'].map(
    (name) => overcastJson(['deploy', WORKER, '--stack-name', name], folder).result.assumptions,
  );
  assert.deepEqual(one, two);
  const removal = overcastJson(['delete', 'one', '--stabilize-timeout', '1h'], folder);
  assert(!removal.result.assumptions.some((text) => text.startsWith('Image ')), 'nothing starts');
  assert.match(removal.stderr, /--stabilize-timeout has no effect on delete/);
});

test('a container with a SUCCESS dependency on it is assumed to exit with 0', (t) => {
  const folder = createTempDir(t);
  const text = readFileSync(WORKER, 'utf8').replace(
    '        - Name: worker',
    [
      '        - { Name: init, Image: init:1, Essential: false }',
      '        - Name: worker',
      '          DependsOn: [{ ContainerName: init, Condition: SUCCESS }]',
    ].join('\n'),
  );
  writeFileSync(join(folder, 'stack.yml'), text);
  const { result } = overcastJson(['deploy', 'stack.yml'], folder);
  assert.equal(result.verdict, 'stable');
  assert(
    result.assumptions.some((line) => line.startsWith('Container init finishes with exit code 0')),
  );
});

test('L49, C12: an import blocks the deletion of the exporting stack, unless the importer rolled back', (t) => {
  const folder = createTempDir(t);
  const importer =
    'Resources: { A: { Type: AWS::SNS::Topic, Properties: { DisplayName: !ImportValue x } } }';
  const exporter =
    'Resources: { A: { Type: AWS::SNS::Topic } }\nOutputs: { O: { Value: v, Export: { Name: x } } }';
  writeFileSync(join(folder, 'importer.yml'), importer);
  writeFileSync(join(folder, 'exporter.yml'), exporter);
  const early = overcastJson(['deploy', 'importer.yml', '--stack-name', 'early'], folder);
  assert.equal(early.result.stacks[0]?.failure?.reason, 'No export named x found');
  assert.equal(
    overcastJson(['validate', 'importer.yml'], folder).code,
    1,
    'validate also reports the missing export',
  );
  overcastJson(['deploy', 'exporter.yml'], folder);
  overcastJson(['deploy', 'importer.yml'], folder);
  const blocked = overcastJson(['delete', 'exporter'], folder);
  assert.equal(blocked.code, 2);
  const reason = blocked.result.stacks[0]?.failure?.reason;
  assert.equal(reason, 'Delete canceled. Cannot delete export x as it is in use by importer.');
  assert.equal(overcastJson(['delete', 'importer', 'exporter'], folder).code, 0);
});

test("a service fails at CloudFormation's own limit even if --stabilize-timeout is longer", (t) => {
  const stuck = join(ROOT, 'templates/crash-loop-no-breaker.yml');
  const argv = ['deploy', stuck, '--scenario', SCENARIO, '--stabilize-timeout', '48h'];
  const { result } = overcastJson(argv, createTempDir(t));
  assert.equal(result.verdict, 'would-hang', 'the user did not set the 3-hour limit');
  assert.match(result.stacks[0]?.failure?.reason ?? '', /unable to consistently start tasks/);
});

test('an invalid or corrupt state directory exits with 2', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'file'), '');
  assert.equal(overcast(['deploy', WORKER, '--state-dir', 'file'], folder).code, 2);
  assert.equal(overcast(['list', '--state-dir', 'file'], folder).code, 2);
  assert.equal(overcast(['list', '--state-dir', ''], folder).code, 2);
  overcastJson(['deploy', WORKER], folder);
  writeFileSync(join(folder, '.overcast-cfn/world.json'), '{"formatVersion":1,"world":{}}');
  assert.equal(overcast(['list'], folder).code, 2);
});

const CROSS_STACK_REFERENCES = [
  { rule: 'K4, K14', reference: { 'Fn::ImportValue': 'list' } },
  { rule: 'K4, F6', reference: { 'Fn::GetStackOutput': { StackName: 'A', OutputName: 'L' } } },
];

for (const { rule, reference } of CROSS_STACK_REFERENCES) {
  test(`${rule}: a list from an earlier stack of the assembly is not validated until that stack exists`, (t) => {
    const folder = createTempDir(t);
    const stack = (name: string, dependencies: string[]) => ({
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: `${name}.json` },
      dependencies,
    });
    const files = {
      'manifest.json': {
        version: '48.0.0',
        artifacts: { B: stack('B', ['A']), A: stack('A', []) },
      },
      'A.json': {
        Resources: { T: { Type: 'AWS::SNS::Topic' } },
        Outputs: { L: { Value: 'one||two', Export: { Name: 'list' } } },
      },
      'B.json': {
        Resources: {
          T: {
            Type: 'AWS::SNS::Topic',
            Properties: {
              DisplayName: {
                'Fn::Select': [1, { 'Fn::Split': ['||', reference] }],
              },
            },
          },
        },
        Outputs: { Name: { Value: { 'Fn::GetAtt': ['T', 'DisplayName'] } } },
      },
    };
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(folder, name), JSON.stringify(content));
    }
    assert.equal(overcastJson(['validate', '.'], folder).code, 0);
    const { result } = overcastJson(['deploy', '.', '--state-dir', 'state'], folder);
    assert.equal(result.verdict, 'stable');
    assert.equal(result.stacks[1]?.outputs['Name'], 'two');
  });
}
