// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import { createTempDir } from '../../support/command.ts';
import { writeFiles } from '../check/sample-project.ts';
import {
  addListenerRule,
  admit,
  allow,
  BALANCER_GROUP,
  createGroup,
  type Item,
  REPOSITORY,
  SECRET,
  toArn,
  toPolicy,
  toStackId,
  trust,
  VPC,
} from './account-state.ts';
import { checkSetup, createSetup, type Scenario, type Setup, testScenarios } from './scenarios.ts';

const OWN_GROUP = 'sg-0fedcba9876543210';
const LOGS = 'web-Logs-Ab12Cd34Ef56';
const NAME = 'web-Service-Zx98Yw76Vu54';
const TARGETS = toArn('elasticloadbalancing', 'targetgroup/web-Targe-K3J4H5/73e2d6bc24d8a067');
const toRevision = (revision: number) => toArn('ecs', `task-definition/web:${revision}`);

/** Deploys the template as it is now, so that later edits are the change. */
function deploy({ account, template }: Setup, ids: Record<string, string> = {}): Item {
  account.stacks['web'] = {
    template: structuredClone(template),
    ids: { Task: toRevision(1), Service: toArn('ecs', `service/shared/${NAME}`), ...ids },
  };
  const running = { serviceName: NAME, taskDefinition: toRevision(1), desiredCount: 1 };
  account.services.push(running);
  account.taskDefinitions.push(createRevision(1));
  return running;
}

function createRevision(revision: number, container: Item = {}): Item {
  const containerDefinitions = [{ name: 'web', image: `${REPOSITORY}:v1`, ...container }];
  return { taskDefinitionArn: toRevision(revision), revision, cpu: '256', containerDefinitions };
}

function release(setup: Setup, container: Item): void {
  deploy(setup).taskDefinition = toRevision(7);
  setup.account.taskDefinitions.push(createRevision(7, container));
}

function changeTasks({ container }: Setup): void {
  container.Environment = [{ Name: 'MODE', Value: 'fast' }];
}

function addOwnLogs({ template, container }: Setup): void {
  template.Resources.Logs = { Type: 'AWS::Logs::LogGroup' };
  container.LogConfiguration.Options['awslogs-group'] = { Ref: 'Logs' };
}

/** Puts the tasks behind the account's load balancer, in a group of the stack. */
function deployOwnGroup(setup: Setup, declared: Item[], ...real: Item[]): Item {
  const { template, service, account } = setup;
  addListenerRule(template);
  const Properties = { GroupDescription: 'Tasks', VpcId: VPC, SecurityGroupIngress: declared };
  template.Resources.Group = { Type: 'AWS::EC2::SecurityGroup', Properties };
  service.NetworkConfiguration.AwsvpcConfiguration.SecurityGroups = [{ Ref: 'Group' }];
  deploy(setup, { Group: OWN_GROUP, Targets: TARGETS });
  account.groups.push(createGroup(OWN_GROUP, ...real));
  account.targetGroups.push({ TargetGroupArn: TARGETS });
  return Properties;
}

/** Only the cluster is deployed. The change adds a service on instances. */
function deployOwnCluster({ template, account, service }: Setup, capacityProviders: string[]) {
  const clusterName = 'web-Cluster-Mn12Bv34Cx56';
  const Cluster = { Type: 'AWS::ECS::Cluster' };
  account.stacks['web'] = { template: { Resources: { Cluster } }, ids: { Cluster: clusterName } };
  account.clusters.push({ clusterName, capacityProviders, registeredContainerInstancesCount: 1 });
  template.Resources.Cluster = Cluster;
  service.Cluster = { Ref: 'Cluster' };
  delete service.NetworkConfiguration;
  const task = template.Resources.Task.Properties;
  Object.assign(task, { NetworkMode: 'bridge', RequiresCompatibilities: ['EC2'] });
}

function deployExport(setup: Setup, importers: string[] | undefined): void {
  setup.template.Outputs = { Task: { Value: { Ref: 'Task' }, Export: { Name: 'web-task' } } };
  deploy(setup);
  const ExportingStackId = toStackId('web');
  setup.account.exports.push({
    Name: 'web-task',
    Value: toRevision(1),
    ExportingStackId,
    importers,
  });
}

function inStatus(StackStatus: string, result: 'fails' | 'warns', script?: string): Scenario {
  return {
    arrange(setup, isFaulty) {
      deploy(setup);
      if (script) setup.files['deploy.sh'] = `#!/bin/sh\n${script}\n`;
      if (isFaulty)
        Object.assign(setup.account.stacks['web'] ?? {}, { description: { StackStatus } });
    },
    fault: { result, says: new RegExp(`is in ${StackStatus}`) },
  };
}

const DEPLOY = 'aws cloudformation deploy --stack-name web --template-file web.json';

testScenarios({
  'an import that the account lacks': {
    arrange({ account, service }, isFaulty) {
      service.Cluster = { 'Fn::ImportValue': 'net-cluster' };
      if (!isFaulty) account.exports.push({ Name: 'net-cluster', Value: 'shared' });
    },
    fault: { result: 'fails', says: /No export named net-cluster/ },
  },
  'ROLLBACK_COMPLETE with the AWS CLI': inStatus('ROLLBACK_COMPLETE', 'fails', DEPLOY),
  'ROLLBACK_COMPLETE with an unknown tool': inStatus('ROLLBACK_COMPLETE', 'warns'),
  'ROLLBACK_COMPLETE with a script that deletes the stack': inStatus(
    'ROLLBACK_COMPLETE',
    'warns',
    `aws cloudformation delete-stack --stack-name web\n${DEPLOY}`,
  ),
  UPDATE_IN_PROGRESS: inStatus('UPDATE_IN_PROGRESS', 'fails'),
  UPDATE_ROLLBACK_FAILED: inStatus('UPDATE_ROLLBACK_FAILED', 'fails'),
  DELETE_FAILED: inStatus('DELETE_FAILED', 'fails'),
  'a removed export that another stack imports': {
    arrange(setup, isFaulty) {
      deployExport(setup, isFaulty ? ['reports'] : undefined);
      delete setup.template.Outputs;
    },
    fault: { result: 'fails', says: /STACK-FAILED: .*Delete canceled/ },
  },
  'an imported export whose resource is replaced': {
    arrange(setup, isFaulty) {
      deployExport(setup, ['reports']);
      if (isFaulty) changeTasks(setup);
      else setup.service.DesiredCount = 2;
    },
    fault: { result: 'fails', says: /STACK-FAILED: .*Update canceled/ },
  },
  'an image that a pipeline released': {
    arrange(setup, isFaulty) {
      release(setup, { image: `${REPOSITORY}:v2` });
      changeTasks(setup);
      if (!isFaulty) setup.container.Image = `${REPOSITORY}:v2`;
    },
    fault: { result: 'warns', says: /STACK-DRIFTED: .* back from image \S+:v2 to \S+:v1/ },
  },
  'a revision that a pipeline released, and an update of only the service': {
    arrange(setup, isFaulty) {
      release(setup, isFaulty ? { environment: [{ name: 'A', value: 'b' }] } : { secrets: [] });
      setup.service.EnableECSManagedTags = true;
    },
    fault: { result: 'warns', says: /STACK-DRIFTED: The update undoes task definition web:7/ },
  },
  'an image that a pipeline released to a nested stack with a lost character': {
    arrange(setup, isFaulty) {
      const { account, template, container, files } = setup;
      container.Command = ['café'];
      release(setup, { image: `${REPOSITORY}:v2` });
      const toParent = (TemplateURL: string) => ({
        Child: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL } },
      });
      const lost = JSON.stringify(template).replace('é', '?');
      account.stacks['web-Child-1A2B3C'] = { ...account.stacks['web'], template: lost };
      account.stacks['web'] = {
        template: { Resources: toParent('https://templates.s3.amazonaws.com/3f9a.json') },
        ids: { Child: toStackId('web-Child-1A2B3C') },
      };
      if (isFaulty) changeTasks(setup);
      files['child.json'] = JSON.stringify(template);
      template.Resources = toParent('child.json');
    },
    fault: { result: 'warns', says: /STACK-DRIFTED: .* back from image/ },
  },
  'a count that was scaled': {
    arrange(setup, isFaulty) {
      if (!isFaulty) delete setup.service.DesiredCount;
      deploy(setup).desiredCount = 6;
      changeTasks(setup);
    },
    fault: { result: 'warns', says: /STACK-DRIFTED: .* count of Service from 6 to 1/ },
  },
  'a deployed tag that has expired': {
    arrange(setup, isFaulty) {
      if (isFaulty) setup.container.Image = `${REPOSITORY}:v0`;
      deploy(setup);
      changeTasks(setup);
    },
    fault: { result: 'fails', says: /IMAGE-NOT-PULLED/ },
  },
  'a deleted service': {
    arrange(setup, isFaulty) {
      deploy(setup);
      if (isFaulty) setup.account.services.length = 0;
      changeTasks(setup);
    },
    fault: { result: 'fails', says: /STACK-DRIFTED: Service was deleted/ },
  },
  'a deleted cluster that gets a service': {
    arrange({ template, account, service }, isFaulty) {
      const clusterName = 'web-Cluster-Mn12Bv34Cx56';
      const Cluster = { Type: 'AWS::ECS::Cluster' };
      account.stacks['web'] = {
        template: { Resources: { Cluster } },
        ids: { Cluster: clusterName },
      };
      account.clusters.push({ clusterName, status: isFaulty ? 'INACTIVE' : 'ACTIVE' });
      template.Resources.Cluster = Cluster;
      service.Cluster = { Ref: 'Cluster' };
    },
    fault: { result: 'fails', says: /STACK-DRIFTED: Cluster was deleted/ },
  },
  'a deleted log group': {
    arrange(setup, isFaulty) {
      addOwnLogs(setup);
      deploy(setup, { Logs: LOGS });
      if (!isFaulty) setup.account.logGroups.push(LOGS);
      changeTasks(setup);
    },
    fault: { result: 'fails', says: /TASK-LACKS: Log group.*\nSTACK-DRIFTED: Logs was deleted/ },
  },
  'a deleted log group and service under new logical IDs': {
    arrange(setup) {
      addOwnLogs(setup);
      deploy(setup, { Logs: LOGS });
      setup.account.services.length = 0;
      const { Logs, Service, Task } = setup.template.Resources;
      setup.template.Resources = { Task, Logs2: Logs, Service2: Service };
      setup.container.LogConfiguration.Options['awslogs-group'] = { Ref: 'Logs2' };
    },
  },
  'a rule that another stack added to a group of the stack': {
    arrange(setup, isFaulty) {
      deployOwnGroup(setup, [], admit(8080, BALANCER_GROUP));
      changeTasks(setup);
      if (!isFaulty) return;
      setup.container.PortMappings[0].ContainerPort = 9090;
      setup.service.LoadBalancers[0].ContainerPort = 9090;
    },
    fault: { result: 'fails', says: /TASK-CANNOT-REACH: .* port 9090/ },
  },
  'a rule that the update removes from a group of the stack': {
    arrange(setup, isFaulty) {
      const rule = { IpProtocol: 'tcp', FromPort: 8080, ToPort: 8080 };
      const declared = [{ ...rule, SourceSecurityGroupId: BALANCER_GROUP }];
      const group = deployOwnGroup(setup, declared, admit(8080, BALANCER_GROUP));
      if (isFaulty) group.SecurityGroupIngress = [];
    },
    fault: { result: 'warns', says: /TASK-CANNOT-REACH/ },
  },
  'a policy that another stack added to a role of the stack': {
    arrange(setup, isFaulty) {
      const { template, account, container } = setup;
      const [RoleName, start] = ['web-Role-Qw12Er34Ty56', toPolicy(allow('ecr:*', 'logs:*'))];
      const Properties = {
        AssumeRolePolicyDocument: trust('ecs-tasks.amazonaws.com'),
        Policies: [{ PolicyName: 'start', PolicyDocument: start }],
      };
      template.Resources.Role = { Type: 'AWS::IAM::Role', Properties };
      template.Resources.Task.Properties.ExecutionRoleArn = { 'Fn::GetAtt': ['Role', 'Arn'] };
      deploy(setup, { Role: RoleName });
      const added = isFaulty ? {} : { added: toPolicy(allow('secretsmanager:*')) };
      account.roles.push({ RoleName, policies: { start, ...added } });
      container.Secrets = [{ Name: 'DB', ValueFrom: SECRET }];
    },
    fault: { result: 'fails', says: /TASK-NOT-ALLOWED: .*GetSecretValue/ },
  },
  'instances that another stack added to a cluster of the stack': {
    arrange(setup) {
      deployOwnCluster(setup, []);
      setup.service.LaunchType = 'EC2';
    },
  },
  'a capacity provider that another stack added to a cluster of the stack': {
    arrange(setup, isFaulty) {
      deployOwnCluster(setup, isFaulty ? [] : ['hosts']);
      delete setup.service.LaunchType;
      setup.service.CapacityProviderStrategy = [{ CapacityProvider: 'hosts', Weight: 1 }];
    },
    fault: { result: 'fails', says: /Capacity provider hosts is not associated/ },
  },
  'keys that were added by hand to a secret of the stack': {
    arrange(setup) {
      const Properties = { Name: 'shop/db', SecretString: '{}' };
      setup.template.Resources.Secret = { Type: 'AWS::SecretsManager::Secret', Properties };
      setup.container.Secrets = [
        { Name: 'A', ValueFrom: { 'Fn::Join': ['', [{ Ref: 'Secret' }, ':first::']] } },
      ];
      deploy(setup, { Secret: SECRET });
      changeTasks(setup);
    },
  },
  'a NoEcho parameter that keeps its value': {
    arrange(setup) {
      setup.template.Parameters = { Token: { Type: 'String', NoEcho: true } };
      setup.container.Command = [{ Ref: 'Token' }];
      deploy(setup);
      const Parameters = [{ ParameterKey: 'Token', ParameterValue: '****' }];
      Object.assign(setup.account.stacks['web'] ?? {}, { description: { Parameters } });
      changeTasks(setup);
    },
  },
  'a deployed function with a retired runtime': {
    arrange(setup) {
      const [Role, Code] = [toArn('iam', 'role/function'), { ZipFile: 'pass' }];
      const Properties = { Runtime: 'python2.7', Handler: 'index.run', Role, Code };
      setup.template.Resources.Function = { Type: 'AWS::Lambda::Function', Properties };
      deploy(setup);
      changeTasks(setup);
    },
  },
});

test('an unchanged project has no finding, whatever has drifted', async (t) => {
  const setup = createSetup();
  addOwnLogs(setup);
  deploy(setup, { Logs: LOGS }).desiredCount = 6;
  Object.assign(setup.account.services[0] ?? {}, { taskDefinition: toRevision(7) });
  setup.account.taskDefinitions.push(createRevision(7, { image: `${REPOSITORY}:v2` }));
  const { verdict, diagnosis } = await checkSetup(t, setup);
  const found = diagnosis.filter(({ severity }) => severity !== 'note').map(({ title }) => title);
  assert.deepEqual([verdict, found], ['stable', []]);
});

test('a change that starts no tasks passes although their log group was deleted', async (t) => {
  const setup = createSetup();
  addOwnLogs(setup);
  deploy(setup, { Logs: LOGS });
  setup.template.Resources.Topic = { Type: 'AWS::SNS::Topic' };
  const { verdict, diagnosis } = await checkSetup(t, setup);
  const found = diagnosis.map(({ severity, code }) => `${severity} ${code}`);
  assert.equal(verdict, 'stable');
  assert.deepEqual(
    found.filter((one) => /DRIFTED|LACKS/.test(one)),
    ['note STACK-DRIFTED'],
  );
});

test('importers are read only for an export that changes', async (t) => {
  const setup = createSetup();
  deployExport(setup, ['reports']);
  setup.service.DesiredCount = 2;
  await checkSetup(t, setup);
  assert.ok(setup.account.calls.every(({ action }) => action !== 'cloudformation:ListImports'));
});

test('the saved facts have the images and digests of a service, and no environment value', async (t) => {
  const setup = createSetup();
  const { account, template, files } = setup;
  release(setup, { environment: [{ name: 'TOKEN', value: 'only-in-the-account' }] });
  Object.assign(account.services[0] ?? {}, { runningCount: 1 });
  const containers = [{ name: 'web', imageDigest: 'sha256:abc123' }];
  account.handlers['ecs:ListTasks'] = () => ({ taskArns: ['one'] });
  account.handlers['ecs:DescribeTasks'] = () => ({
    tasks: [{ taskDefinitionArn: toRevision(7), lastStatus: 'RUNNING', containers }],
  });
  const directory = writeFiles(createTempDir(t), {
    ...files,
    'web.json': JSON.stringify(template),
  });
  const saveScenario = join(createTempDir(t), 'facts.yml');
  const workspace = createWorkspace({ openAccountReader: account.open });
  await runCheck(workspace, { directory, fromAws: true, saveScenario });
  const saved = readFileSync(saveScenario, 'utf8');
  assert.match(saved, /web\/environment/);
  assert.match(saved, /sha256:abc123/);
  assert.doesNotMatch(saved, /only-in-the-account/);
});
