import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deployStacks } from '../../../../src/deploy/execution/deploy-stacks.ts';
import { createRunner } from '../../../../src/deploy/execution/run-operation.ts';
import type { Session } from '../../../../src/deploy/workspace/transaction.ts';
import { createStackTarget, createTestDeployContext } from '../../../support/deploy-context.ts';
import { createSession, createTestTransaction } from '../../../support/world.ts';

type Values = Readonly<Record<string, string>>;

const TOPIC =
  'Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: !Ref Name } } }';
const WITHOUT_DEFAULT = `Parameters: { Name: { Type: String } }\n${TOPIC}`;
const defaultingTo = (text: string) =>
  `Parameters: { Name: { Type: String, Default: ${text} } }\n${TOPIC}`;

async function deployWith(
  session: Session,
  template: string,
  parameters: Values,
  stackName = 'web',
) {
  const deploying = createTestDeployContext(session);
  const runner = createRunner(createTestTransaction(session), {}, deploying.known, {});
  const target = createStackTarget(stackName, template, parameters);
  const [done] = await deployStacks(deploying, [target], [], runner);
  const stack = Object.values(session.world.engine.stacks).find((one) => one.deletedAtMs === null);
  return { done, name: stack?.resources['Topic']?.properties['DisplayName'] };
}

interface Row {
  readonly when: string;
  readonly before: readonly [string, Values];
  readonly after: readonly [string, Values];
  readonly gives: string;
  readonly assumption?: RegExp;
}

const rows: readonly Row[] = [
  {
    when: 'only the create specified it',
    before: [WITHOUT_DEFAULT, { Name: 'a' }],
    after: [WITHOUT_DEFAULT, {}],
    gives: 'a',
  },
  {
    when: 'the create overrode the default',
    before: [defaultingTo('a'), { Name: 'b' }],
    after: [defaultingTo('a'), {}],
    gives: 'b',
    assumption:
      /^Parameter Name keeps its previous value "b"; the default "a" applies only to new stacks/,
  },
  {
    when: 'the default has changed',
    before: [defaultingTo('a'), {}],
    after: [defaultingTo('b'), {}],
    gives: 'a',
    assumption:
      /^Parameter Name keeps its previous value "a"; the default "b" applies only to new stacks/,
  },
  {
    when: 'the update specifies it',
    before: [defaultingTo('a'), {}],
    after: [defaultingTo('a'), { Name: 'b' }],
    gives: 'b',
  },
  {
    when: 'the stack had no such parameter',
    before: [TOPIC.replace('!Ref Name', 'x'), {}],
    after: [defaultingTo('a'), {}],
    gives: 'a',
  },
  {
    when: 'the template has no such parameter any more',
    before: [defaultingTo('a'), {}],
    after: [TOPIC.replace('!Ref Name', 'x'), {}],
    gives: 'x',
  },
];

for (const { when, before, after, gives, assumption } of rows) {
  test(`a parameter has the value ${gives} after an update when ${when}`, async () => {
    const session = createSession();
    await deployWith(session, ...before);
    const { done, name } = await deployWith(session, ...after);
    assert.equal(done?.result.verdict, 'stable');
    assert.equal(name, gives);
    const matching = done.assumptions.filter((text) => text.startsWith('Parameter '));
    assert.equal(matching.length, assumption === undefined ? 0 : 1);
    assert.match(matching.join(''), assumption ?? /^$/);
  });
}

test('a stack that is recreated after ROLLBACK_COMPLETE uses the new defaults', async () => {
  const session = createSession();
  await deployWith(session, defaultingTo('a'), {});
  for (const stack of Object.values(session.world.engine.stacks))
    stack.status = 'ROLLBACK_COMPLETE';
  assert.equal((await deployWith(session, defaultingTo('b'), {})).name, 'b');
});

const SECRET = defaultingTo('a, NoEcho: true');

const secrets: readonly { when: string; first: Values; second: Values; changes: number }[] = [
  { when: 'it is repeated', first: { Name: 'b' }, second: { Name: 'b' }, changes: 0 },
  { when: 'it is omitted', first: { Name: 'b' }, second: {}, changes: 0 },
  {
    when: 'it is set to the default that was already in use',
    first: {},
    second: { Name: 'a' },
    changes: 0,
  },
  {
    when: 'it differs from the previous value',
    first: { Name: 'b' },
    second: { Name: 'c' },
    changes: 1,
  },
  { when: 'it differs from the previous default', first: {}, second: { Name: 'c' }, changes: 1 },
];

for (const { when, first, second, changes } of secrets) {
  test(`P17: a NoEcho value changes ${changes} resources when ${when}`, async () => {
    const session = createSession();
    const before = await deployWith(session, SECRET, first);
    const after = await deployWith(session, SECRET, second);
    assert.equal(after.done?.result.changes, changes);
    assert.equal(after.name === before.name, changes === 0);
    assert.match(String(after.name), /^\{\{resolve:noecho:web\/Name@[0-9a-f]{32}\}\}$/);
  });
}

test('P17: the same NoEcho value has a different fingerprint in another stack', async () => {
  const names = ['web', 'api'].map(async (stackName) => {
    const { name } = await deployWith(createSession(), SECRET, {}, stackName);
    return String(name).split('@')[1];
  });
  assert.equal(new Set(await Promise.all(names)).size, 2);
});
