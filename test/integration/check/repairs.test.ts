// @slow
// Law: the fix of a slip beside a wanted change gives exactly the file that the author meant.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

const CLOSED = readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');
const BASE = CLOSED.replaceAll('8080', '80');
const GATE = ['--base', 'HEAD', '--only-new'];
const QUEUE = '      QueueName: orders\n';
const IMAGE = '          Image: nginx:1.27\n';
const read = (cwd) => readFileSync(join(cwd, 'web.yml'), 'utf8');
const allowOut = (port) => `  Out:
    Type: AWS::EC2::SecurityGroupEgress
    Properties: { GroupId: !Ref BalancerGroup, IpProtocol: tcp, FromPort: ${port}, ToPort: ${port}, DestinationSecurityGroupId: !Ref TaskGroup }\n`;

/** Each is a right word, and a wanted change that uses it. */
const CHANGES = [
  ['VisibilityTimeout', (word) => BASE.replace(QUEUE, `${QUEUE}      ${word}: 90\n`)],
  ['StopTimeout', (word) => BASE.replace(IMAGE, `${IMAGE}          ${word}: 90\n`)],
  [
    'Orders',
    (word) =>
      BASE.replace(IMAGE, `${IMAGE}          Environment: [{ Name: A, Value: b }]\n`).concat(
        `Outputs:\n  Url: { Value: !Ref ${word} }\n`,
      ),
  ],
  ['DNSName', (word) => `${BASE}Outputs:\n  Host:\n    Value: !GetAtt Balancer.${word}\n`],
  ['LogGroup', (word) => `${BASE}  Audit:\n    Type: AWS::Logs::${word}\n`],
  [
    'STANDARD',
    (word) =>
      `${BASE}  Audit:\n    Type: AWS::Logs::LogGroup\n    Properties: { LogGroupClass: ${word} }\n`,
  ],
  [
    'RetentionInDays',
    (word) =>
      BASE +
      ['One', 'Two']
        .map(
          (id) => `  ${id}:\n    Type: AWS::Logs::LogGroup\n    Properties:\n      ${word}: 365\n`,
        )
        .join(''),
  ],
  ['Listener', (word) => `${BASE}  Topic:\n    Type: AWS::SNS::Topic\n    DependsOn: ${word}\n`],
  [80, (port) => CLOSED.replaceAll('8080', port).replace('nginx:1.27', 'nginx:1.28')],
  [80, (port) => BASE.replace('nginx:1.27', 'nginx:1.28') + allowOut(port)],
];

async function slip(word, seed) {
  const [number] = await fc.sample(fc.noBias(fc.nat(9000)), { seed, numRuns: 1 });
  if (typeof word === 'number') return 1024 + number;
  const at = 1 + (number % (word.length - 2));
  return word.slice(0, at) + (number % 7 < 4 ? '' : word[at].repeat(2)) + word.slice(at + 1);
}

for (const seed of listSeeds(SEEDS / 10)) {
  const [word, change] = CHANGES[seed % CHANGES.length];
  const wrong = await slip(word, seed);
  const gate = Math.floor(seed / CHANGES.length) % 2 === 0 ? GATE : [];
  test(`SEED=${seed}: ${['check', ...gate].join(' ')} corrects ${wrong} to ${word}`, (t) => {
    const cwd = createRepository(t, { 'web.yml': BASE }, { 'web.yml': change(wrong) });
    const check = ['check', '--fail-on', 'warning', ...gate];
    const { stdout } = overcast(check, cwd);
    assert.match(stdout, new RegExp(`\\d \\|.*\\b${wrong}\\b.*\\n +\\| +\\^`));
    assert.match(stdout, /--apply/);
    const applied = overcast([...check, '--apply'], cwd);
    assert.equal(read(cwd), change(word), stdout);
    assert.equal(applied.code, 0, applied.stdout);
  });
}

const create = (t, text) => writeFiles(createTempDir(t), { 'web.yml': text });
const listFixes = (args, cwd) =>
  overcastJson(args, cwd).result.diagnosis.flatMap(({ fix }) => fix?.summary ?? []);
const DEPLOY = ['deploy', 'web.yml', '--runtime', 'simulation'];

test('a missing outbound rule joins the two groups', (t) => {
  const other = allowOut(443).replace(
    'DestinationSecurityGroupId: !Ref TaskGroup',
    'CidrIp: 10.9.0.0/16',
  );
  assert.deepEqual(listFixes(['check'], create(t, BASE + other)), [
    'Allow outbound TCP 80 to TaskGroup in BalancerGroup',
  ]);
});

test('no fix opens a group to the internet', (t) => {
  const cwd = create(t, BASE + allowOut(81).replace('BalancerGroup', 'TaskGroup'));
  const [{ title, hint, fix, suggestedFix }] = overcastJson(['check'], cwd).result.diagnosis;
  assert.match(`${title} ${hint}`, /cannot reach the internet.*outbound TCP 443/);
  assert.equal(fix ?? suggestedFix, undefined);
});

test('a rule of a group that other stacks can use keeps its port', (t) => {
  const cwd = create(t, `${CLOSED}Outputs:\n  Group: { Value: !Ref TaskGroup }\n`);
  assert.deepEqual(listFixes(['check'], cwd), [
    'Allow inbound TCP 80 from BalancerGroup in TaskGroup',
  ]);
});

test('a rule keeps the port on which the running tasks listen', (t) => {
  const own = BASE.replace('nginx:1.27', 'example/web:1');
  const cwd = create(t, own);
  overcast(DEPLOY, cwd);
  writeFiles(cwd, { 'web.yml': own.replaceAll('ContainerPort: 80', 'ContainerPort: 3000') });
  assert.deepEqual(listFixes(DEPLOY, cwd), [
    'Allow inbound TCP 3000 from BalancerGroup in TaskGroup',
  ]);
});

test('a missing sibling is not corrected to an existing one', (t) => {
  const text =
    'Resources:\n  TopicA: { Type: AWS::SNS::Topic }\nOutputs:\n  Arn: { Value: !Ref TopicB }\n';
  assert.deepEqual(listFixes(DEPLOY, create(t, text)), []);
});

test('a slip in the logical ID of a deployed resource is not spread to its references', (t) => {
  const text = `${BASE.replace(QUEUE, '      DelaySeconds: 1\n')}Outputs:\n  Url: { Value: !Ref Orders }\n`;
  const cwd = createRepository(t, { 'web.yml': text });
  overcast(DEPLOY, cwd);
  writeFiles(cwd, { 'web.yml': text.replace('  Orders:', '  Ordres:') });
  for (const command of [DEPLOY, ['check', ...GATE]])
    assert.doesNotMatch(listFixes(command, cwd).join(), /to Ordres/);
});

for (const apply of [
  [...DEPLOY, '--apply'],
  ['explain', 'web', '--apply', 'TASK-CANNOT-REACH'],
])
  test(`${apply[0]} --apply and its next steps work in UPDATE_ROLLBACK_FAILED`, (t) => {
    const cwd = createTempDir(t);
    const state = ['--state-dir', 'kept'];
    const statuses = [BASE, CLOSED, CLOSED.replace('1.27', '1.28')].map((text) => {
      writeFileSync(join(cwd, 'web.yml'), text);
      return overcastJson([...DEPLOY, ...state], cwd).result.stacks[0].status;
    });
    assert.equal(statuses.at(-1), 'UPDATE_ROLLBACK_FAILED');
    const { stdout, stderr } = overcast([...apply, ...state], cwd);
    const steps = stdout.match(/\b(continue-rollback web|deploy web\.yml) [^&;\n]+/g) ?? [];
    assert.equal(steps.length, 2, stdout + stderr);
    assert.deepEqual(
      steps
        .map((step) => overcastJson(step.trim().split(' '), cwd))
        .map(({ code, result }) => [code, result.stacks[0].status]),
      [
        [0, 'UPDATE_ROLLBACK_COMPLETE'],
        [0, 'UPDATE_COMPLETE'],
      ],
    );
  });
