import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { check } from '../../../src/index.ts';
import { checkPullRequest } from '../../support/generated-project.ts';
import { generateLinkedServices } from '../../support/linked-services.ts';
import { recordOperations } from '../../support/operations.ts';
import { createRepository } from './sample-repository.ts';

const STAGES = ['prod', 'staging', 'dev'];
const SERVICE = `Resources:
  Api:
    Type: AWS::ECS::Service
    Properties: { DeploymentController: { Type: EXTERNAL } }
`;
const WEB = `Parameters:
  Stage: { Type: String }
Conditions:
  IsDev: !Equals [!Ref Stage, dev]
${SERVICE}  Jobs:
    Type: AWS::SQS::Queue
    Properties:
      DelaySeconds: 5
Outputs:
  Size:
    Value: small
`;
const deploy = (name: string, stage: string) =>
  `aws cloudformation deploy --template-file ${name}.yml --stack-name ${name}-${stage} --parameter-overrides Stage=${stage}\n`;

async function checkChange(t: TestContext, text: string) {
  const scripts = STAGES.map((one) => [
    `deploy-${one}.sh`,
    deploy('web', one) + deploy('mail', one),
  ]);
  const base = { 'web.yml': WEB, 'mail.yml': WEB, ...Object.fromEntries(scripts) };
  const directory = createRepository(t, base, { 'web.yml': text });
  const { value, operations } = await recordOperations(() =>
    check({ directory, base: 'HEAD', onlyNew: true }),
  );
  const causes = value.result.diagnosis
    .filter(({ severity }) => severity === 'error')
    .map(({ stackName, causedBy }) => `${stackName} ${causedBy?.map(({ line }) => line)}`);
  const count = (name: string) => operations.filter((one) => one === name).length;
  return { causes: causes.sort(), count, diagnosis: value.result.diagnosis };
}

describe('the search for a cause', () => {
  it('runs further environments only to confirm it, and no unaffected stack', async (t) => {
    const text = WEB.replace('Resources:', '  IsLarge: !Or [!Condition IsDev]\nResources:')
      .replace('Seconds: 5', 'Seconds: !If [IsLarge, 6, 5]')
      .replace('small', '!If [IsLarge, large, small]');
    const { causes, count } = await checkChange(t, text);
    assert.deepEqual(causes, ['web-dev 5,13,16', 'web-prod 5,13,16', 'web-staging 5,13,16']);
    // A base is deployed once. For a change with findings, it is also examined with both timings.
    assert.deepEqual(['web-dev', 'web-staging', 'mail-prod'].map(count), [3, 3, 1]);
  });

  it('rejects an undo that fails in another environment', async (t) => {
    // The undo of the condition alone would move the fault from prod to dev.
    const text = WEB.replace('Stage, dev', 'Stage, prod').replace(
      'Resources:\n',
      `Resources:
  Targets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties: { TargetType: lambda, Name: !If [IsDev, prod_dev, sound] }
`,
    );
    const { causes, diagnosis } = await checkChange(t, text);
    assert.deepEqual(causes, ['web-prod 8']);
    assert.ok(diagnosis.every(({ fix }) => !fix?.summary.endsWith('line 4')));
  });
});

describe('a change of several stacks', () => {
  const rewrite = (files, name: string, from: string, to: string) => ({
    ...files,
    [name]: files[name].replace(from, to),
  });

  it('names the shared cause, although one warning stands for several services', (t) => {
    const head = generateLinkedServices(3, (index) =>
      index > 0 ? { image: 'ghcr.io/example/jobs:2' } : undefined,
    );
    const route = '"DestinationCidrBlock": "0.0.0.0/0"';
    const { result } = checkPullRequest(
      t,
      generateLinkedServices(3),
      rewrite(head, 'shared.json', route, route.replace('0.0.0.0/0', '10.9.0.0/16')),
    );
    const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
    assert.deepEqual(
      errors.map(({ causedBy }) => causedBy?.map(({ file }) => basename(file))),
      [['shared.json'], ['shared.json']],
    );
  });

  it('does not verify an undo that removes what another stack has begun to read', (t) => {
    const read = (ValueFrom: string) => ({
      ContainerDefinitions: [
        {
          Name: 'web',
          Image: 'ghcr.io/example/web:1',
          PortMappings: [{ ContainerPort: 80 }],
          Secrets: [{ Name: 'MODE', ValueFrom }],
        },
      ],
    });
    const generate = (Name: string, second?: object) => {
      const Mode = {
        Type: 'AWS::SSM::Parameter',
        Properties: { Name, Type: 'String', Value: 'a' },
      };
      const Reading = {
        Type: 'AWS::IAM::Policy',
        Properties: {
          PolicyName: 'reading',
          Roles: [{ Ref: 'Role' }],
          PolicyDocument: { Statement: [{ Effect: 'Allow', Action: 'ssm:*', Resource: '*' }] },
        },
      };
      const own = [{ task: read('/shop/mode'), resources: { Mode } }, { task: second }];
      return generateLinkedServices(2, (index) => own[index], { Reading });
    };
    const { result } = checkPullRequest(
      t,
      generate('/shop/mode'),
      generate('/shop/level', read('/shop/level')),
    );
    const { fix, suggestedFix } = result.diagnosis.find(({ code }) => code === 'TASK-LACKS');
    assert.equal(fix, undefined);
    assert.match(suggestedFix.reason, /\/shop\/level/);
  });

  it('does not verify a fix that moves a rule of an imported group', (t) => {
    const GroupId = { 'Fn::ImportValue': 'shared-TaskGroup' };
    const In = {
      Type: 'AWS::EC2::SecurityGroupIngress',
      Properties: {
        GroupId,
        IpProtocol: 'tcp',
        FromPort: 9001,
        ToPort: 9001,
        SourceSecurityGroupId: { 'Fn::ImportValue': 'shared-BalancerGroup' },
      },
    };
    const base = generateLinkedServices(1, () => ({ resources: { In } }));
    const web = base['web0.json'].replaceAll('"ContainerPort": 80', '"ContainerPort": 9000');
    const { result } = checkPullRequest(t, base, { ...base, 'web0.json': web });
    const { hint, fix } = result.diagnosis.find(({ code }) => code === 'TASK-CANNOT-REACH');
    assert.match(hint, /port 9001/);
    assert.doesNotMatch(fix?.summary ?? '', /Change port 9001/);
  });
});
