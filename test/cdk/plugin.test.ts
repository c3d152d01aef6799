/** The validation plugin under the real CDK CLI, which can reach only a server of this process. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Clients, createClients } from '../clients/support.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { ROOT } from '../support/root.ts';
import { callCloudFormation, startTestServer, type TestServer } from '../support/serve.ts';

/** The arguments name the stacks. Without a public address, a task cannot pull its image. */
const APP = `
import cdk from 'aws-cdk-lib';
import { OvercastPlugin } from 'overcast-cfn/cdk';
const { aws_ec2: ec2, aws_ecs: ecs } = cdk;
const app = new cdk.App({ builtinCloudFormationValidation: false });
cdk.Validations.of(app).addPlugins(new OvercastPlugin());
for (const name of process.argv.slice(2)) {
  const stack = new cdk.Stack(name === 'Staged' ? new cdk.Stage(app, 'Prod') : app, name);
  const scope = name === 'Staged' ? new cdk.NestedStack(stack, 'Inner') : stack;
  const subnetConfiguration = [{ name: 'Public', subnetType: ec2.SubnetType.PUBLIC }];
  const vpc = new ec2.Vpc(scope, 'Vpc', { maxAzs: 1, subnetConfiguration });
  const taskDefinition = new ecs.FargateTaskDefinition(scope, 'Task');
  const size = name === 'Guess' && new cdk.CfnParameter(scope, 'Size').valueAsString;
  if (size) taskDefinition.node.defaultChild.addPropertyOverride('Cpu', cdk.Fn.join('', [size, '7']));
  taskDefinition.addContainer('web', { image: ecs.ContainerImage.fromRegistry('httpd:2.4') });
  new ecs.FargateService(scope, 'Api', {
    cluster: new ecs.Cluster(scope, 'Cluster', { vpc }),
    taskDefinition,
    minHealthyPercent: 100,
    assignPublicIp: name === 'Good' || name === 'Guess',
  });
  if (name === 'Hangs')
    new cdk.CfnOutput(stack, 'Contact', { value: new cdk.CfnParameter(stack, 'Mail', { default: 'ops' }).valueAsString });
  if (name === 'Accepted')
    cdk.Validations.of(stack).acknowledge({ id: 'overcast-cfn::TASK-CANNOT-REACH', reason: 'Test' });
}`;

describe('the validation plugin with the CDK CLI', () => {
  let server: TestServer;
  let clients: Clients;
  const cdk = async (status: number, stacks: string, ...args: string[]) => {
    const result = await clients.run('cdk', [...args, '--app', `node app.mjs ${stacks}`]);
    assert.equal(result.status, status, result.stdout + result.stderr);
    return result.stderr;
  };
  const DEPLOY = ['deploy', '--require-approval', 'never'];

  before(async () => {
    server = await startTestServer(undefined);
    clients = createClients(server.url);
    const modules = join(writeFiles(clients.home, { 'app.mjs': APP }), 'node_modules');
    mkdirSync(modules);
    symlinkSync(ROOT, join(modules, 'overcast-cfn'));
    symlinkSync(join(ROOT, 'node_modules/aws-cdk-lib'), join(modules, 'aws-cdk-lib'));
  });
  after(async () => {
    await server.close();
    clients.close();
  });

  test('a service that would hang stops cdk synth, with its construct and the fix', async () => {
    const output = await cdk(1, 'Staged', 'synth', 'Prod/Staged');
    assert.match(output, /ERROR The task cannot reach the internet\. .*hang.*\(overcast-cfn\)/);
    assert.match(output, /Prod\/Staged\/Inner\/Api\/Service /);
    assert.match(output, /Not verified: it adds a public IP address.*assignPublicIp: true/s);
  });

  test('a service that would hang stops cdk deploy before it creates a stack, despite an unrelated parameter', async () => {
    assert.match(await cdk(1, 'Hangs', ...DEPLOY), /overcast-cfn::TASK-CANNOT-REACH/);
    assert.doesNotMatch(await callCloudFormation(server.url, 'ListStacks', {}), /Hangs/);
  });

  test('a stack with a guess only warns, although another stack of the app would hang', async () => {
    const output = await cdk(0, 'Guess Hangs', 'synth', 'Guess', '--quiet');
    assert.match(output, /WARNING The outcome depends on the invented parameter Size/);
    assert.doesNotMatch(output, /ERROR/);
  });

  test('a stable service is deployed, and an acknowledged error stops nothing', async () => {
    await clients.run('cdk', ['bootstrap', 'aws://000000000000/us-east-1']);
    const output = await cdk(0, 'Good Accepted', ...DEPLOY, 'Good');
    assert.match(output, /CREATE_COMPLETE .*AWS::ECS::Service/);
    assert.doesNotMatch(output, /overcast-cfn/);
    assert.doesNotMatch(await cdk(0, 'Accepted', 'synth', '--quiet'), /overcast-cfn/);
  });
});
