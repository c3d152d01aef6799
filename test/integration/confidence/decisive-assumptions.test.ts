import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../../../src/features/index.ts';
import { REPORTS, renderResult } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';

const ROLE = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/shared' };
const SECRET_ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:token-Ab12Cd';
const RESPONDS = `const r = require('cfn-response');
exports.handler = (event, context) => r.send(event, context, r.SUCCESS, {});`;

const render = (result: ResultDocument) => renderResult(result, { color: 0, verbose: false });
const service = (container: object = {}) => createServiceResources({ task: ROLE, container });
const withSecret = (from: string) => service({ Secrets: [{ Name: 'KEY', ValueFrom: from }] });
const withValue = (value: unknown) => service({ Environment: [{ Name: 'KEY', Value: value }] });
const withSsmType = (name: string) => ({
  Parameters: { Value: { Type: 'AWS::SSM::Parameter::Value<String>', Default: name } },
  Resources: withValue({ Ref: 'Value' }),
});

function withHandler(code = RESPONDS, runtime = 'nodejs22.x', type = 'Custom::Seed') {
  const properties = { Runtime: runtime, Handler: 'index.handler', Role: ROLE.ExecutionRoleArn };
  return {
    ...service(),
    Handler: {
      Type: 'AWS::Lambda::Function',
      Properties: { ...properties, Code: { ZipFile: code } },
    },
    Seed: { Type: type, Properties: { ServiceToken: { 'Fn::GetAtt': ['Handler', 'Arn'] } } },
  };
}

const logs = {
  LogDriver: 'awslogs',
  Options: { 'awslogs-group': 'shop', 'awslogs-region': 'us-east-1', 'awslogs-stream-prefix': 'a' },
};

for (const [what, template, start, option] of [
  [
    'the parameter of a container',
    { Resources: withSecret('/key') },
    'SSM parameter /key',
    '--from-aws',
  ],
  [
    'the secret of a container',
    { Resources: withSecret(SECRET_ARN) },
    'Secret token',
    '--from-aws',
  ],
  [
    'a reference to a parameter',
    { Resources: withValue('{{resolve:ssm:/key}}') },
    'SSM parameter /key',
    '--from-aws',
  ],
  [
    'a reference to a secret',
    { Resources: withValue('{{resolve:secretsmanager:token}}') },
    'Secret token',
    '--from-aws',
  ],
  ['a parameter with an SSM type', withSsmType('/key'), 'SSM parameter /key', '--from-aws'],
  [
    'a log group',
    { Resources: service({ LogConfiguration: logs }) },
    'Log group shop',
    '--from-aws',
  ],
  ['a Node.js handler', { Resources: withHandler() }, 'Custom resource Seed', '--run-functions'],
  [
    'a Python handler',
    { Resources: withHandler('pass', 'python3.13') },
    'Custom resource Seed',
    undefined,
  ],
  [
    'a handler that calls AWS',
    { Resources: withHandler("require('@aws-sdk/client-s3')") },
    'Custom resource Seed',
    undefined,
  ],
] as const) {
  test(`${what} is the first assumption, with ${option ?? 'no option'}`, async (t) => {
    const { deploy } = createStackFolder(t);
    for (const invent of [false, true]) {
      const result = await deploy(template, { ephemeral: true, invent });
      const [first = ''] = result.assumptions;
      assert.ok(first.startsWith(start), first);
      assert.equal(result.decisiveAssumptions?.[0]?.text, first);
      assert.equal(result.decisiveAssumptions?.[0]?.option, option);
      assert.equal(/ assumed: .*\n +→ .*"deploy (\S+)"/m.exec(render(result))?.[1], option);
      assert.match(result.proof?.assumptionKinds[first] ?? '', /^(dependency|custom-resource)$/);
      if (option !== undefined) assert.deepEqual(result.proof?.next?.options, [option]);
    }
  });
}

for (const [what, template] of [
  ['a public SSM parameter', withSsmType('/aws/service/global-infrastructure/version')],
  [
    'a reference to a public SSM parameter',
    { Resources: withValue('{{resolve:ssm:/aws/service/x}}') },
  ],
  [
    'a handler of the CDK',
    { Resources: withHandler(RESPONDS, 'nodejs22.x', 'Custom::LogRetention') },
  ],
] as const) {
  test(`${what} does not come before the image`, async (t) => {
    const result = await createStackFolder(t).deploy(template);
    assert.match(result.assumptions[0] ?? '', /^Image /);
    assert.equal(result.decisiveAssumptions, undefined);
  });
}

test('--from-aws is not added to a command with --base, which excludes it', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const base = write('base.yml', { Resources: service() });
  const result = await deploy({ Resources: withSecret('/key') }, { base, ephemeral: true });
  assert.match(render(result), /use "deploy --from-aws" without --base\.$/m);
  assert.notDeepEqual(result.proof?.next?.options, ['--from-aws']);
});

test('check keeps the order across stacks, and its next command has only its own options', async (t) => {
  const { folder, write } = createStackFolder(t);
  write('a.yml', { Resources: withHandler() });
  write('b.yml', { Resources: withSecret('/key') });
  const { result } = await check({ directory: folder, command: ['check'] });
  assert.deepEqual(
    result.decisiveAssumptions?.map(({ kind }) => kind),
    ['stored-value', 'handler'],
  );
  assert.deepEqual(
    result.assumptions.slice(0, 2),
    result.decisiveAssumptions?.map(({ text }) => text),
  );
  assert.doesNotMatch(result.proof?.next?.command ?? '', /--from-aws|--run-functions/);

  write('c.yml', { Resources: createServiceResources({ task: { Cpu: '3' } }) });
  const { result: failed } = await check({ directory: folder });
  assert.deepEqual(failed.decisiveAssumptions, result.decisiveAssumptions);
  assert.match(render(failed), /\n\nc: .*\nFAILED {2}3 stacks: 1 failed, 2 stable.*\n$/);
});

test('a report of several stacks has one headline, the environment and the placeholders', async (t) => {
  const { folder, write } = createStackFolder(t);
  write('a.yml', {
    Parameters: { Owner: { Type: 'String' } },
    Resources: withValue({ Ref: 'Owner' }),
  });
  write('b.yml', { Resources: withSecret('/key') });
  write('overcast-cfn.yml', { environments: { staging: {} } });
  const { result } = await check({
    directory: folder,
    environment: 'staging',
    region: 'eu-west-1',
  });
  const [markdown, html] = [REPORTS.markdown(result), REPORTS.html(result)];
  assert.deepEqual(markdown.match(/^# .*/gm), ['# ✅ STABLE']);
  assert.equal(html.match(/<h1>/g)?.length, 1);
  for (const [top = ''] of [markdown.split('\n## '), html.split('<h2>')]) {
    assert.match(top, /staging; account 000000000000 in eu-west-1; simulated/);
    assert.match(top, /placeholder: .*parameter Owner = /);
    assert.match(top, /assumed: .*SSM parameter \/key exists.*check --from-aws/);
  }
});

test('a template that is rejected because of a placeholder says so in every format', async (t) => {
  const template = {
    Parameters: { Size: { Type: 'String', AllowedPattern: '[0-9]+' } },
    Mappings: { Sizes: { small: { Cpu: '256' } } },
    Resources: createServiceResources({
      task: { Cpu: { 'Fn::FindInMap': ['Sizes', { Ref: 'Size' }, 'Cpu'] } },
    }),
  };
  const result = await createStackFolder(t).deploy(template, { invent: true });
  assert.equal(result.verdict, 'undetermined');
  for (const text of [render(result), REPORTS.markdown(result), REPORTS.html(result)]) {
    assert.match(text, /Rejected; nothing was changed/);
    assert.match(text, /Inconclusive: the failure rests on a guess/);
    assert.match(text, /placeholder: .*parameter Size = \d|placeholders for Size/);
  }
});

test('an undetermined result names a resource that is not simulated as the reason', async (t) => {
  const template = { Resources: { Widget: { Type: 'AWS::ECS::Widget' } } };
  const result = await createStackFolder(t).deploy(template, { ignore: ['NOT-SIMULATED'] });
  assert.match(render(result), /^Inconclusive: a resource .* is not simulated\.$/m);
});
