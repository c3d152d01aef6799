// What the account holds now, apart from any template, decides whether a deployment works.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BALANCER, type Item, LISTENER, toArn, toPolicy, trust, VPC } from './account-state.ts';
import { checkSetup, createSetup, type Setup, summarize, testScenarios } from './scenarios.ts';

const RULE = `${LISTENER.replace(':listener/', ':listener-rule/')}/0a1b2c3d4e5f6a7b`;
const GROUPS = ['blue', 'green'].map((name) =>
  toArn('elasticloadbalancing', `targetgroup/${name}/73e2d6bc24d8a067`),
);
const DEFINITION = toArn('ecs', 'task-definition/web:1');

function deployCanary(
  { account, template, service }: Setup,
  weights: readonly number[],
  rolloutState = 'COMPLETED',
): void {
  service.DeploymentConfiguration.Strategy = 'BLUE_GREEN';
  service.LoadBalancers = [
    {
      ContainerName: 'web',
      ContainerPort: 8080,
      TargetGroupArn: GROUPS[0],
      AdvancedConfiguration: {
        AlternateTargetGroupArn: GROUPS[1],
        ProductionListenerRule: RULE,
        RoleArn: toArn('iam', 'role/shifting'),
      },
    },
  ];
  const everything = toPolicy({ Effect: 'Allow', Action: '*', Resource: '*' });
  account.roles.push({
    RoleName: 'shifting',
    trust: trust('ecs.amazonaws.com'),
    policies: { everything },
  });
  for (const TargetGroupArn of GROUPS)
    account.targetGroups.push({
      TargetGroupArn,
      TargetType: 'ip',
      Protocol: 'HTTP',
      Port: 8080,
      VpcId: VPC,
      LoadBalancerArns: [BALANCER],
    });
  const TargetGroups = GROUPS.map((TargetGroupArn, at) => ({
    TargetGroupArn,
    Weight: weights[at],
  }));
  account.rules.push({
    RuleArn: RULE,
    ListenerArn: LISTENER,
    Priority: '1',
    Actions: [{ Type: 'forward', ForwardConfig: { TargetGroups } }],
  });
  account.stacks['web'] = {
    template: structuredClone(template),
    ids: { Task: DEFINITION, Service: toArn('ecs', 'service/shared/web') },
  };
  account.taskDefinitions.push({ taskDefinitionArn: DEFINITION, revision: 1 });
  account.services.push({
    serviceName: 'web',
    taskDefinition: DEFINITION,
    desiredCount: 1,
    deployments: [{ status: 'PRIMARY', rolloutState }],
    loadBalancers: [{ advancedConfiguration: { productionListenerRule: RULE } }],
  });
}

function changeTasks({ container }: Setup): void {
  container.Environment = [{ Name: 'MODE', Value: 'fast' }];
}

function connect({ account, service, container }: Setup, ...Services: Item[]): void {
  container.PortMappings[0].Name = 'http';
  service.ServiceConnectConfiguration = {
    Enabled: true,
    Namespace: 'shop',
    Services: [{ PortName: 'http', DiscoveryName: 'orders', ClientAliases: [{ Port: 80 }] }],
  };
  account.handlers['servicediscovery:ListNamespaces'] = () => ({
    Namespaces: [{ Id: 'ns-0a1b', Name: 'shop' }],
  });
  account.handlers['servicediscovery:ListServices'] = () => ({ Services });
}

testScenarios({
  'a production rule that forwards to both target groups': {
    arrange(setup, isFaulty) {
      deployCanary(setup, isFaulty ? [950, 50] : [0, 100]);
      changeTasks(setup);
    },
    fault: { result: 'fails', says: /RESOURCE-FAILED: .*productionListenerRule/ },
  },
  'a split rule during a running deployment': {
    arrange(setup) {
      deployCanary(setup, [950, 50], 'IN_PROGRESS');
      changeTasks(setup);
    },
  },
  'a split rule and a change that starts no deployment': {
    arrange(setup) {
      deployCanary(setup, [950, 50]);
      setup.service.DesiredCount = 2;
    },
  },
  'a Service Connect name that another service holds': {
    arrange(setup, isFaulty) {
      const Description = `Managed by ${toArn('ecs', 'service/other/orders')}`;
      connect(setup, { Id: 'srv-0a1b', Name: isFaulty ? 'orders' : 'billing', Description });
    },
    fault: { result: 'fails', says: /discovery name orders is already used by .*other\/orders/ },
  },
  'a denied read of Cloud Map': {
    arrange(setup, isFaulty) {
      connect(setup);
      if (isFaulty) delete setup.account.handlers['servicediscovery:ListServices'];
    },
    fault: { result: 'not checked', says: /servicediscovery:ListServices/ },
  },
});

test('a route whose gateway is gone must be replaced, and not added', async (t) => {
  const setup = createSetup();
  Object.assign(setup.account.routeTables[0]?.Routes[1], { State: 'blackhole' });
  const result = await checkSetup(t, setup);
  assert.match(summarize(result).findings.join(), /TASK-CANNOT-REACH/);
  assert.match(
    result.diagnosis[0]?.hint ?? '',
    /blackhole, because igw-\w+ is gone.*replace-route/,
  );
});
