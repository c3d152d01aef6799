// A project of deployed stacks that each refer to their own resources in the account.

import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import { writeFiles } from '../check/sample-project.ts';
import {
  addListenerRule,
  admit,
  BALANCER_GROUP,
  createGroup,
  createTemplate,
  type Item,
  REPOSITORY,
  toArn,
  toStackId,
} from './account-state.ts';
import { createFakeAccount, type FakeAccount } from './fake-account.ts';

const PAGE_SIZE = 50;

/** Writes an update of each stack to the directory. The account pages its lists. */
export function createWorkload(directory: string, stacks: number, unrelated = 0, parameters = 0) {
  const account = createFakeAccount();
  const files: Record<string, string> = { 'overcast-cfn.yml': 'stacks:\n' };
  for (let index = 0; index < stacks; index += 1) {
    const name = `app${index}`;
    const template = addStack(account, name, index);
    template.Resources.Task.Properties.ContainerDefinitions[0].Image = `${REPOSITORY}-${name}:v2`;
    const Properties = { LogGroupName: `/shop/${name}-audit`, RetentionInDays: 7 };
    template.Resources.Audit = { Type: 'AWS::Logs::LogGroup', Properties };
    for (let number = 0; number < parameters; number += 1) {
      const Name = `/${name}/setting${number}`;
      account.parameters.push({ Name, Type: 'SecureString' });
      template.Resources.Task.Properties.ContainerDefinitions[0].Secrets.push({
        Name: `SETTING_${number}`,
        ValueFrom: Name,
      });
    }
    files[`${name}.json`] = JSON.stringify(template);
    files['overcast-cfn.yml'] += `  ${name}: { template: ${name}.json }\n`;
  }
  // The names extend a used one, so that a search by prefix finds them.
  for (let index = 0; index < unrelated; index += 1)
    addStack(account, `app0-other${index}`, stacks + index);
  addPaging(account);
  writeFiles(directory, files);
  const workspace = () => createWorkspace({ openAccountReader: account.open, pollIntervalMs: 1 });
  const check = async () => (await runCheck(workspace(), { directory, fromAws: true })).result;
  return { account, check };
}

/** Lists the requests that were sent more than once. */
export function listRepeatedCalls({ calls }: FakeAccount): string[] {
  const all = calls.map((call) => JSON.stringify(call));
  return all.filter((call, index) => all.indexOf(call) !== index);
}

function addStack(account: FakeAccount, name: string, index: number): Item {
  const group = `sg-${String(index).padStart(17, '0')}`;
  const secret = toArn('secretsmanager', `secret:${name}-a1B2c3`);
  account.groups.push(createGroup(group, admit(8080, BALANCER_GROUP)));
  account.exports.push({ Name: `${name}-group`, Value: group, ExportingStackId: toStackId('vpc') });
  account.roles.push({ ...account.roles[0], RoleName: name });
  account.repositories.push({ ...account.repositories[0], repositoryName: `shop-${name}` });
  account.logGroups.push(`/shop/${name}`);
  account.secrets.push({ ...account.secrets[0], Name: name, ARN: secret });
  account.parameters.push({ Name: `/${name}/mode`, Type: 'String', Value: 'live' });

  const template = createTemplate();
  addListenerRule(template);
  const { Task, Service, Rule } = template.Resources;
  const [container] = Task.Properties.ContainerDefinitions;
  Object.assign(Task.Properties, { Family: name, ExecutionRoleArn: toArn('iam', `role/${name}`) });
  Object.assign(container, {
    Image: `${REPOSITORY}-${name}:v1`,
    Secrets: [{ Name: 'PASSWORD', ValueFrom: secret }],
    Environment: [{ Name: 'MODE', Value: `{{resolve:ssm:/${name}/mode}}` }],
  });
  container.LogConfiguration.Options['awslogs-group'] = `/shop/${name}`;
  Service.Properties.NetworkConfiguration.AwsvpcConfiguration.SecurityGroups = [
    { 'Fn::ImportValue': `${name}-group` },
  ];
  Rule.Properties.Priority = index + 1;
  Rule.Properties.Conditions[0].Values = [`/${name}/*`];

  const ids = {
    Task: toArn('ecs', `task-definition/${name}:1`),
    Service: toArn('ecs', `service/shared/${name}`),
    Targets: toArn('elasticloadbalancing', `targetgroup/${name}/73e2d6bc24d8a067`),
    Rule: toArn('elasticloadbalancing', `listener-rule/app/shared/50dc/f2f7/${name}`),
  };
  account.stacks[name] = { template: structuredClone(template), ids };
  account.taskDefinitions.push({
    taskDefinitionArn: ids.Task,
    containerDefinitions: [{ name: 'web', image: container.Image }],
  });
  account.services.push({
    serviceName: name,
    serviceArn: ids.Service,
    taskDefinition: ids.Task,
    desiredCount: 1,
  });
  return template;
}

function addPaging({ handlers }: FakeAccount): void {
  for (const [action, answer] of Object.entries(handlers)) {
    handlers[action] = async ({ NextToken = 0, ...input }) => {
      const response = await answer(input);
      const [name, list] = Object.entries(response).find(([, one]) => Array.isArray(one)) ?? [];
      if (name === undefined) return response;
      const end = Number(NextToken) + PAGE_SIZE;
      const page = { ...response, [name]: list.slice(Number(NextToken), end) };
      return end < list.length ? { ...page, NextToken: String(end) } : page;
    };
  }
}
