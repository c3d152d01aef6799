// @slow
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { DEFAULTS } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { createTempDir } from '../../support/command.ts';
import { writeFiles } from '../check/sample-project.ts';
import { ACCOUNT, allow, type Item, REGION, toArn, toPolicy, trust } from './account-state.ts';
import { addPolicySimulator, evaluate } from './policy-simulator.ts';
import { checkSetup, createSetup, type Setup, summarize, testScenarios } from './scenarios.ts';

const ROLE = toArn('iam', 'role/deploy');
const ECS = allow('ecs:*');
const PASS = allow('iam:PassRole');

function addRole(setup: Setup, statements: Item[], more: Item = {}): void {
  addPolicySimulator(setup.account);
  setup.account.roles.push({
    RoleName: 'deploy',
    trust: trust('cloudformation.amazonaws.com'),
    policies: { deploy: toPolicy(...statements) },
    ...more,
  });
}

function nameRole(setup: Setup, statements: Item[], more?: Item): void {
  addRole(setup, statements, more);
  setup.request.roleArn = ROLE;
}

function deploy({ account, template }: Setup, description: Item = {}): void {
  const ids = { Task: toArn('ecs', 'task-definition/web:7'), Service: SERVICE };
  account.stacks.web = { template: structuredClone(template), ids, description };
  account.services.push({ serviceName: 'web-1', desiredCount: 1, taskDefinition: ids.Task });
  const { Image: image } = template.Resources.Task.Properties.ContainerDefinitions[0];
  const containerDefinitions = [{ name: 'web', image }];
  account.taskDefinitions.push({ taskDefinitionArn: ids.Task, containerDefinitions });
}

const SERVICE = toArn('ecs', 'service/shared/web-1');
const release = ({ container }: Setup) => {
  container.Image = container.Image.replace('v1', 'v2');
};
const listSimulations = ({ account }: Setup) =>
  account.calls.filter(({ action }) => action === 'iam:SimulatePrincipalPolicy');
const fails = (says: RegExp) => ({ result: 'fails', says }) as const;
const PIPELINE = toPolicy({
  Effect: 'Allow',
  Principal: { Federated: toArn('iam', 'oidc-provider/ci.example.com') },
  Action: 'sts:AssumeRoleWithWebIdentity',
});

testScenarios({
  'the deploying role may not pass the execution role': {
    arrange: (setup, isFaulty) => nameRole(setup, isFaulty ? [ECS] : [ECS, PASS]),
    fault: fails(/DEPLOY-ROLE-DENIED: Role deploy is not allowed iam:PassRole.* create Task/),
  },
  'the deploying role may pass the role only to another service': {
    arrange(setup, isFaulty) {
      const service = isFaulty ? 'lambda.amazonaws.com' : 'ecs-tasks.amazonaws.com';
      const Condition = { StringEquals: { 'iam:PassedToService': service } };
      nameRole(setup, [ECS, { ...PASS, Resource: toArn('iam', 'role/execution'), Condition }]);
    },
    fault: fails(/iam:PassRole/),
  },
  "the deployed stack's role may not create a queue that the change adds": {
    arrange(setup, isFaulty) {
      addRole(setup, isFaulty ? [ECS] : [allow('sqs:CreateQueue')]);
      deploy(setup, { RoleARN: ROLE });
      setup.template.Resources.Jobs = { Type: 'AWS::SQS::Queue' };
    },
    fault: fails(/not allowed sqs:CreateQueue, which it needs to create Jobs/),
  },
  'the configured role may not update the service': {
    arrange(setup, isFaulty) {
      const update = { ...allow('ecs:UpdateService'), Resource: SERVICE };
      addRole(setup, [allow('ecs:*TaskDefinition'), PASS, ...(isFaulty ? [] : [update])]);
      setup.files['overcast-cfn.yml'] += `roleArn: ${ROLE}\n`;
      deploy(setup);
      release(setup);
    },
    fault: fails(/ecs:UpdateService, which it needs to update Service/),
  },
  'the deploying role may not deregister the replaced task definition': {
    arrange(setup, isFaulty) {
      nameRole(setup, [isFaulty ? allow('ecs:Register*', 'ecs:Update*') : ECS, PASS]);
      deploy(setup);
      release(setup);
    },
    fault: { result: 'warns', says: /ecs:DeregisterTaskDefinition/ },
  },
  "the assembly's role may pass only roles with another prefix than the generated one": {
    arrange(setup, isFaulty) {
      const Resource = toArn('iam', isFaulty ? 'role/app-*' : 'role/Shop-*');
      const RoleName = `exec-${ACCOUNT}-${REGION}`;
      addRole(setup, [ECS, allow('iam:CreateRole'), { ...PASS, Resource }], { RoleName });
      const { Resources } = setup.template;
      const AssumeRolePolicyDocument = trust('ecs-tasks.amazonaws.com');
      Resources.Role = { Type: 'AWS::IAM::Role', Properties: { AssumeRolePolicyDocument } };
      Resources.Task.Properties.TaskRoleArn = { 'Fn::GetAtt': ['Role', 'Arn'] };
      setup.account.roles.at(-1)?.policies.deploy.Statement.push({
        ...PASS,
        Resource: toArn('iam', 'role/execution'),
      });
      const [partition, id, region] = ['Partition', 'AccountId', 'Region'].map(
        (name) => `\${AWS::${name}}`,
      );
      const cloudFormationExecutionRoleArn = `arn:${partition}:iam::${id}:role/exec-${id}-${region}`;
      const Shop = {
        type: 'aws:cloudformation:stack',
        environment: 'aws://unknown-account/unknown-region',
        properties: { templateFile: 'Shop.template.json', cloudFormationExecutionRoleArn },
      };
      Object.assign(setup.files, {
        'overcast-cfn.yml': 'stacks: {}\napps:\n  out: {}\n',
        'web.json': '{}',
        'out/manifest.json': JSON.stringify({ version: '36.0.0', artifacts: { Shop } }),
        'out/Shop.template.json': JSON.stringify(setup.template),
      });
    },
    fault: fails(/Role exec-\d+-eu-west-1 is not allowed iam:PassRole/),
  },
  'the deploying role may not create a resource of a nested stack': {
    arrange(setup, isFaulty) {
      nameRole(setup, [ECS, PASS, ...(isFaulty ? [] : [allow('sns:*')])]);
      const Properties = { TemplateURL: './child.json' };
      setup.template.Resources.Child = { Type: 'AWS::CloudFormation::Stack', Properties };
      const Resources = { Topic: { Type: 'AWS::SNS::Topic' } };
      setup.files['child.json'] = JSON.stringify({ Resources });
    },
    fault: fails(/sns:CreateTopic/),
  },
  'a statement denies the deploying role other Regions': {
    arrange(setup, isFaulty) {
      const regions = { 'aws:RequestedRegion': isFaulty ? 'us-east-2' : REGION };
      nameRole(setup, [
        ECS,
        PASS,
        { ...ECS, Effect: 'Deny', Condition: { StringNotLike: regions } },
      ]);
    },
    fault: fails(/ecs:CreateService/),
  },
  'the permissions boundary of the deploying role lacks an action': {
    arrange: (setup, isFaulty) =>
      nameRole(setup, [allow('*')], { boundary: isFaulty ? [ECS] : [ECS, PASS] }),
    fault: fails(/iam:PassRole/),
  },
  'a service control policy denies an action': {
    arrange: (setup, isFaulty) =>
      nameRole(setup, [allow('*')], { organization: isFaulty ? 'ecs:Create*' : 'rds:*' }),
    fault: { result: 'warns', says: /ecs:CreateService/ },
  },
  'the deploying role does not exist': {
    arrange: (setup, isFaulty) =>
      nameRole(setup, [allow('*')], isFaulty ? { RoleName: 'other' } : {}),
    fault: fails(/The deploying role deploy does not exist/),
  },
  'neither CloudFormation nor a pipeline can assume the deploying role': {
    arrange: (setup, isFaulty) =>
      nameRole(setup, [allow('*')], { trust: isFaulty ? trust('ec2.amazonaws.com') : PIPELINE }),
    fault: fails(/CloudFormation cannot assume/),
  },
  "the stack's service role takes precedence over the role of the pipeline": {
    arrange(setup, isFaulty) {
      nameRole(setup, [allow('cloudformation:*')], { trust: PIPELINE });
      addRole(setup, isFaulty ? [ECS] : [ECS, PASS], { RoleName: 'stack' });
      deploy(setup, { RoleARN: toArn('iam', 'role/stack') });
      release(setup);
    },
    fault: fails(/Role stack is not allowed iam:PassRole/),
  },
  'the policy simulation is denied': {
    arrange(setup, isFaulty) {
      nameRole(setup, [ECS, PASS]);
      if (isFaulty) delete setup.account.handlers['iam:SimulatePrincipalPolicy'];
    },
    fault: {
      result: 'not checked',
      says: /Role deploy has the permissions to deploy \(not checked/,
    },
  },
  'a grant of the deploying role depends on a tag': {
    arrange(setup, isFaulty) {
      const Condition = { StringEquals: { 'aws:RequestTag/team': 'shop' } };
      nameRole(setup, [isFaulty ? { ...ECS, Condition } : ECS, PASS]);
    },
    fault: { result: 'not checked', says: /ecs:CreateService for role deploy/ },
  },
  'the deployment itself grants the deploying role an action': {
    arrange(setup) {
      nameRole(setup, [ECS, allow('iam:PutRolePolicy')]);
      const Properties = { PolicyName: 'pass', Roles: ['deploy'], PolicyDocument: toPolicy(PASS) };
      setup.template.Resources.Grant = { Type: 'AWS::IAM::Policy', Properties };
    },
  },
});

test('without a role, nothing is simulated and the result says how to name one', async (t) => {
  const setup = createSetup();
  addRole(setup, []);
  const { uncheckedFacts } = await checkSetup(t, setup);
  assert.match(JSON.stringify(uncheckedFacts), /name it with --role-arn/);
  assert.deepEqual(listSimulations(setup), []);
});

test('an unchanged stack needs no permission', async (t) => {
  const setup = createSetup();
  nameRole(setup, []);
  deploy(setup);
  assert.deepEqual(summarize(await checkSetup(t, setup)), { verdict: 'stable', findings: [] });
  assert.deepEqual(listSimulations(setup), []);
});

test('deploy locates the denial, and advises a grant for one role on the deploying role', async (t) => {
  const setup = createSetup();
  nameRole(setup, [ECS]);
  const directory = writeFiles(createTempDir(t), { 'web.json': JSON.stringify(setup.template) });
  const workspace = createWorkspace({ openAccountReader: setup.account.open });
  const request = { target: join(directory, 'web.json'), fromAws: true, roleArn: ROLE };
  const { result } = await runDeploy(workspace, { ...DEFAULTS.deploy, ...request });
  const [finding, ...others] = result.diagnosis.filter(({ severity }) => severity === 'error');
  assert.deepEqual([result.verdict, others], ['failed', []]);
  assert.match(String(finding?.where?.path), /Task.Properties.ExecutionRoleArn$/);
  const passed = toArn('iam', 'role/execution');
  assert.equal(finding?.hint, `Allow iam:PassRole on ${passed} in a policy of role deploy.`);
});

test('a question that the saved facts do not answer is not checked', async (t) => {
  const setup = createSetup();
  nameRole(setup, [ECS, PASS]);
  const saved = join(createTempDir(t), 'facts.yml');
  const check = async (options: Item) => {
    const files = { ...setup.files, 'web.json': JSON.stringify(setup.template) };
    const workspace = createWorkspace({ openAccountReader: setup.account.open });
    const directory = writeFiles(createTempDir(t), files);
    return (await runCheck(workspace, { directory, ...options })).result;
  };
  await check({ fromAws: true, roleArn: ROLE, saveScenario: saved });
  setup.template.Resources.Jobs = { Type: 'AWS::SQS::Queue' };
  const result = await check({ scenario: saved });
  assert.equal(result.verdict, 'stable');
  assert.match(result.assumptions.join('\n'), /deploy is allowed sqs:CreateQueue \(not checked/);
});

const SEEDS = Number(process.env.SEEDS ?? 6);
for (const seed of process.env.SEED ? [Number(process.env.SEED)] : Array(SEEDS).keys()) {
  test(`only a real denial is an error, and so is each action without a statement (seed ${seed})`, async (t) => {
    let state = seed * 7919 + 1;
    const pick = <Value>(...values: Value[]) => {
      state = (state * 48271) % 2147483647;
      return values[state % values.length] as Value;
    };
    // The requests that CloudFormation would send, with what the simulation cannot know.
    const context = { 'aws:RequestedRegion': REGION, 'aws:RequestTag/team': 'shop' };
    const requests = Object.entries({
      'ecs:RegisterTaskDefinition': toArn('ecs', 'task-definition/web:1'),
      'ecs:CreateService': toArn('ecs', 'service/shared/web-Service-Ab12'),
      'iam:PassRole': toArn('iam', 'role/execution'),
      'sqs:CreateQueue': toArn('sqs', 'web-Jobs-Cd34'),
    });
    const statements = requests.flatMap(([Action, arn]) => {
      const Resource = pick('*', arn, `${arn.slice(0, -3)}*`, `${arn}-old`);
      const tags = { 'aws:RequestTag/team': pick('shop', 'shop', 'other') };
      const grant = { Effect: 'Allow', Action, Resource };
      const guard = { Effect: 'Deny', Action, Resource: '*', Condition: { StringNotLike: tags } };
      return pick<Item[]>(
        [],
        [grant],
        [{ ...grant, Condition: { StringLike: tags } }],
        [grant, guard],
      );
    });
    const setup = createSetup();
    nameRole(setup, statements);
    setup.template.Resources.Jobs = { Type: 'AWS::SQS::Queue' };
    const { findings } = summarize(await checkSetup(t, setup));
    for (const [action, arn] of requests) {
      const isReported = findings.some((text) => text.includes(action));
      if (evaluate(statements, action, arn, context) === 'allowed') assert.ok(!isReported, action);
      if (statements.every((one) => one.Action !== action)) assert.ok(isReported, action);
    }
  });
}
