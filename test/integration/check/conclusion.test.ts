// @slow
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { CLUSTER, toFargateService } from '../../support/deployed-text.ts';
import { checkProject, checkPullRequest, type Files } from '../../support/generated-project.ts';

const toMetadata = (code: string) => `    Metadata: { overcast-cfn: { ignore: [${code}] } }\n`;
const count = (code: string, { diagnosis, suppressed = [] }: ResultDocument) =>
  [diagnosis, suppressed].map((list) => list.filter((one) => one.code === code).length);

describe('a service that a default switches off', () => {
  const code = 'SERVICE-NOT-CHECKED';
  const toFiles = (metadata = '', settings = ''): Files => ({
    'web.yml': `Parameters: { Enabled: { Type: String, Default: 'no' } }
Conditions: { IsOn: !Equals [!Ref Enabled, 'yes'] }
${CLUSTER}${toFargateService({})}
    Condition: IsOn
${metadata}`,
    'overcast-cfn.yml': `environments: { prod: { region: us-east-1 }, dev: { region: eu-west-1 } }
${settings}`,
  });

  it('leaves the verdict of the project and of its environment open', (t) => {
    const { result } = checkProject(t, toFiles(), '--environment', 'prod');
    const own = result.project?.deployments?.find(({ state }) => state === 'checked');
    assert.deepEqual([result.verdict, own?.verdict], ['undetermined', 'undetermined']);
  });

  for (const [way, files, ...args] of [
    ['--ignore', toFiles(), '--ignore', code],
    ['the configuration', toFiles('', `ignore: [${code}]`)],
    ['its Metadata', toFiles(toMetadata(code))],
  ] as const) {
    it(`is accepted with ${way}, and listed as suppressed`, (t) => {
      const { result } = checkProject(t, files, ...args);
      assert.deepEqual([result.verdict, ...count(code, result)], ['stable', 0, 1]);
    });
  }
});

describe('a new outside dependency of a nested stack in two environments', () => {
  const code = 'OUTSIDE-DEPENDENCY';
  const toFiles = (secret: string, metadata = '', devSettings = ''): Files => ({
    'root.yml': `Resources:
  Web: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: web.yml } }`,
    'web.yml': `Parameters: { Role: { Type: String, Default: 'arn:aws:iam::444455551234:role/run' } }
${CLUSTER}${toFargateService({
  task: 'ExecutionRoleArn: !Ref Role',
  container: `Image: app:1, Secrets: [{ Name: HOST, ValueFrom: ${secret} }]`,
}).replace('  WebTask:\n', `  WebTask:\n${metadata}`)}`,
    'overcast-cfn.yml': `stacks: { shop: { template: root.yml } }
environments:
  prod: { region: us-east-1 }
  dev: { region: eu-west-1, ${devSettings} }`,
  });

  for (const [title, expected, ...settings] of [
    ['is reported for each', [2, 0]],
    ["is suppressed by the resource's Metadata in both", [0, 2], toMetadata(code)],
    ["is suppressed by an environment's configuration only there", [1, 1], '', `ignore: [${code}]`],
  ] as const) {
    it(title, (t) => {
      const [base, head] = ['/shop/db-host', '/shop/db-hots'].map((name) =>
        toFiles(name, ...settings),
      );
      assert.deepEqual(count(code, checkPullRequest(t, base ?? {}, head ?? {}).result), expected);
    });
  }
});
