// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadError } from '../../../src/base/sdk/index.ts';
import { createFacts } from '../../../src/features/account/facts/facts.ts';
import {
  ABSENT,
  type Reader,
  readFact,
  readNamedFacts,
  refer,
} from '../../../src/features/account/facts/reader.ts';
import { EMPTY_SCENARIO } from '../../../src/features/account/index.ts';
import { REPOSITORY } from './account-state.ts';
import { createFakeAccount, reject } from './fake-account.ts';
import { type Scenario, type Setup, testScenarios } from './scenarios.ts';

function deny({ account }: Setup, prefix: string): void {
  for (const action of Object.keys(account.handlers))
    if (action.startsWith(prefix)) delete account.handlers[action];
}

function denying(prefix: string): Scenario {
  return {
    arrange: (setup, isFaulty) => isFaulty && deny(setup, prefix),
    fault: { result: 'undetermined', says: /^FACTS-UNREAD: [^\n]+$/ },
  };
}

function exceeding(Resources: object): Scenario {
  return {
    arrange: ({ template }, isFaulty) => isFaulty && Object.assign(template.Resources, Resources),
    fault: { result: 'not checked', says: /"account quotas","reason":"left to AWS's change sets"/ },
  };
}

const repeat = (Type: string, Properties: object) =>
  Object.fromEntries([1, 2, 3, 4, 5, 6].map((n) => [`Item${n}`, { Type, Properties }]));

/** The deployed stack overrides the default tag, which the repository lacks. */
function deployWithOtherTag({ template, container, account }: Setup): void {
  template.Parameters = { Tag: { Type: 'String', Default: 'v9' } };
  container.Image = { 'Fn::Join': [':', [REPOSITORY, { Ref: 'Tag' }]] };
  const Parameters = [{ ParameterKey: 'Tag', ParameterValue: 'v1' }];
  account.stacks['web'] = { template, description: { Parameters } };
}

testScenarios({
  'IAM is denied': denying('iam:'),
  'ECR is denied': denying('ecr:'),
  'the route tables are denied': denying('ec2:DescribeRouteTables'),
  ...Object.fromEntries(
    ['DescribeStacks', 'GetTemplate', 'ListStackResources'].map((operation): [string, Scenario] => [
      `${operation} is denied for a stack that would fail as a new one`,
      {
        arrange(setup, isFaulty) {
          deployWithOtherTag(setup);
          if (isFaulty) deny(setup, `cloudformation:${operation}`);
        },
        fault: { result: 'undetermined', says: /VALUE-INVENTED: Stack web fails as a new stack/ },
      },
    ]),
  ),
  'a read is denied, and another shows a fault': {
    arrange(setup, isFaulty) {
      if (!isFaulty) return;
      deny(setup, 'iam:');
      setup.container.Image = `${REPOSITORY}:v9`;
    },
    fault: { result: 'fails', says: /IMAGE-NOT-PULLED/ },
  },
  'each action is throttled four times, or always': {
    arrange({ account: { handlers } }, isFaulty) {
      for (const [action, answer] of Object.entries(handlers)) {
        let left = isFaulty && action === 'ecr:DescribeImages' ? Number.POSITIVE_INFINITY : 4;
        handlers[action] = (input) => (left-- > 0 ? reject('Throttling') : answer(input));
      }
    },
    fault: { result: 'undetermined', says: /^FACTS-UNREAD: [^\n]+$/ },
  },
  'the policy that a task needs is on a later page': {
    arrange({ account: { handlers } }) {
      const list = handlers['iam:ListRolePolicies'];
      handlers['iam:ListRolePolicies'] = (input) =>
        (input.Marker && list?.(input)) || { PolicyNames: [], IsTruncated: true, Marker: 'next' };
    },
  },
  'more VPCs than the default quota': exceeding(
    repeat('AWS::EC2::VPC', { CidrBlock: '10.9.0.0/16' }),
  ),
  'more addresses than the default quota': exceeding(repeat('AWS::EC2::EIP', { Domain: 'vpc' })),
  'more Fargate vCPUs than the quota of a new account': {
    ...exceeding({}),
    arrange: ({ service }, isFaulty) => Object.assign(service, { DesiredCount: isFaulty ? 30 : 1 }),
  },
});

async function openFacts() {
  const account = createFakeAccount();
  return { account, facts: createFacts(await account.open(), EMPTY_SCENARIO) };
}

const keyReader: Reader = {
  actions: ['kms:DescribeKey'],
  describe: (id) => `key ${id}`,
  read: ({ reader }, KeyId) => reader.read('kms', 'DescribeKey', { KeyId }),
};

test('a reader cannot send an action that it does not declare', async () => {
  const { account, facts } = await openFacts();
  const read = readFact(facts, { ...keyReader, actions: [] }, 'a');
  await assert.rejects(read, /does not declare kms:DescribeKey/);
  assert.deepEqual(account.calls, []);
});

test('a required reader keeps its fact if an optional reader that it uses is denied', async () => {
  const { facts } = await openFacts();
  const read: Reader['read'] = async (own, id) => {
    await readFact(own, keyReader, id);
    return id;
  };
  const outcome = await readFact(facts, { ...keyReader, isRequired: true, read }, 'a');
  assert.deepEqual(outcome, { state: 'present', value: 'a' });
  assert.deepEqual(facts.unread.resources, []);
  assert.deepEqual(
    facts.unchecked.map(({ action }) => action),
    ['kms:DescribeKey'],
  );
});

test('expired credentials end the command, also in a read that was only followed', async () => {
  const { account, facts } = await openFacts();
  account.handlers['kms:DescribeKey'] = ({ KeyId }) =>
    KeyId === 'a' ? {} : reject('ExpiredToken');
  const reader = { ...keyReader, find: () => ['a'], follows: () => [refer(keyReader, 'b')] };
  await assert.rejects(readNamedFacts(facts, [reader]), ({ cause }) => cause instanceof ReadError);
});

test('resources that refer to each other are read once', async () => {
  const { facts } = await openFacts();
  const read: string[] = [];
  const reader: Reader = {
    ...keyReader,
    find: () => ['a'],
    read: async (_, id) => (read.push(id) === 3 ? ABSENT : id),
    follows: (_, id) => [refer(reader, 'a'), refer(reader, `${id}a`)],
  };
  await readNamedFacts(facts, [reader]);
  assert.deepEqual(await readFact(facts, reader, 'aaa'), { state: 'absent' });
  assert.deepEqual(read, ['a', 'aa', 'aaa']);
});
