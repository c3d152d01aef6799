// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addListenerRule,
  admit,
  BALANCER,
  BALANCER_GROUP,
  createGroup,
  type Item,
  LISTENER,
  REGION,
  SUBNETS,
  TASK_GROUP,
  toArn,
  toStackId,
  VPC,
} from './account-state.ts';
import { reject } from './fake-account.ts';
import {
  checkSetup,
  createSetup,
  type Scenario,
  type Setup,
  summarize,
  testScenarios,
} from './scenarios.ts';

const ELB = 'AWS::ElasticLoadBalancingV2';
const OTHER_GROUP = 'sg-0123456789abcdef2';
const PUBLIC_SUBNET = 'subnet-0123456789abcdef2';
const NAT = 'nat-0123456789abcdef0';
const TARGET_GROUP = toArn('elasticloadbalancing', 'targetgroup/shop/73e2d6bc24d8a067');
const RULE = `${LISTENER.replace(':listener/', ':listener-rule/')}/9683b2d02a6cabee`;
const CERTIFICATE = toArn('acm', 'certificate/0f6c7a52-3d1e-4b7a-9c55-1e2f3a4b5c6d');
const DATABASE = `orders.c9akciq32bqp.${REGION}.rds.amazonaws.com`;

const BLOCKED = { result: 'fails', says: /TASK-CANNOT-REACH: The load balancer/ } as const;
const NO_ACCESS = { result: 'fails', says: /TASK-CANNOT-REACH: The task cannot reach/ } as const;
const fails = (says: RegExp) => ({ result: 'fails', says }) as const;

const getFirst = (items: Item[]): Item => items[0] ?? assert.fail('The list is empty');
const getNetwork = ({ service }: Setup): Item => service.NetworkConfiguration.AwsvpcConfiguration;

function admitToTasks({ account }: Setup, port: number, source: string): void {
  account.groups.push(createGroup(OTHER_GROUP));
  getFirst(account.groups).IpPermissions = [admit(port, source)];
}

const defineGroup = (...SecurityGroupIngress: Item[]) => ({
  Type: 'AWS::EC2::SecurityGroup',
  Properties: { GroupDescription: 'Group', VpcId: VPC, SecurityGroupIngress },
});
const defineRule = (port: number, source: Item | string) => ({
  IpProtocol: 'tcp',
  FromPort: port,
  ToPort: port,
  SourceSecurityGroupId: source,
});

function useTargetGroup({ account, service }: Setup, changes: Item = {}): void {
  const group = { TargetGroupArn: TARGET_GROUP, VpcId: VPC, Port: 8080, Protocol: 'HTTP' };
  account.targetGroups.push({
    ...group,
    TargetType: 'ip',
    LoadBalancerArns: [BALANCER],
    ...changes,
  });
  service.LoadBalancers = [
    { ContainerName: 'web', ContainerPort: 8080, TargetGroupArn: TARGET_GROUP },
  ];
}

function addListener({ template }: Setup, changes: Item = {}): void {
  addListenerRule(template);
  const DefaultActions = template.Resources.Rule.Properties.Actions;
  template.Resources.Rule = {
    Type: `${ELB}::Listener`,
    Properties: {
      LoadBalancerArn: BALANCER,
      Port: 81,
      Protocol: 'HTTP',
      DefaultActions,
      ...changes,
    },
  };
}

function useCertificate(setup: Setup, Status: string | null, CertificateArn = CERTIFICATE): void {
  addListener(setup, { Protocol: 'HTTPS', Certificates: [{ CertificateArn }] });
  setup.account.handlers['acm:DescribeCertificate'] = () =>
    Status === null ? reject('ResourceNotFoundException') : { Certificate: { Status } };
}

function useDatabase({ account, container }: Setup, host: string, source: string): void {
  container.Environment = [{ Name: 'DATABASE_URL', Value: `postgres://${host}:5432/shop` }];
  account.groups.push(createGroup(OTHER_GROUP, admit(5432, source)));
  const model = { Endpoint: { Address: DATABASE, Port: '5432' }, VPCSecurityGroups: [OTHER_GROUP] };
  account.handlers['cloudcontrol:GetResource'] = ({ Identifier }) =>
    Identifier === 'orders'
      ? { ResourceDescription: { Properties: JSON.stringify(model) } }
      : reject('ResourceNotFoundException');
}

/** Makes the subnets of the tasks private, and adds a public one with a NAT gateway. */
function routeThrough(setup: Setup, target: Item | null, gateway: Item = {}): void {
  const { subnets, routeTables, natGateways } = setup.account;
  getNetwork(setup).AssignPublicIp = 'DISABLED';
  subnets.push({ ...getFirst(subnets), SubnetId: PUBLIC_SUBNET, CidrBlock: '10.0.9.0/24' });
  routeTables.push({
    RouteTableId: 'rtb-0123456789abcdef1',
    VpcId: VPC,
    Associations: SUBNETS.map((SubnetId) => ({ SubnetId })),
    Routes: target ? [{ DestinationCidrBlock: '0.0.0.0/0', State: 'active', ...target }] : [],
  });
  const nat = { NatGatewayId: NAT, SubnetId: PUBLIC_SUBNET, ConnectivityType: 'public' };
  natGateways.push({ ...nat, State: 'available', ...gateway });
}

const passesThrough = (target: Item, gateway?: Item): Scenario => ({
  arrange: (setup) => routeThrough(setup, target, gateway),
});

/** The deployed stack `network` of the project owns the group of the shared load balancer. */
function addNetworkStack(setup: Setup, port: number): void {
  const { account, template, files } = setup;
  const network = {
    Resources: { Front: defineGroup() },
    Outputs: { Front: { Value: { Ref: 'Front' }, Export: { Name: 'front' } } },
  };
  account.stacks['network'] = { template: network, ids: { Front: BALANCER_GROUP } };
  account.exports.push({
    Name: 'front',
    Value: BALANCER_GROUP,
    ExportingStackId: toStackId('network'),
  });
  files['network.json'] = JSON.stringify(network);
  files['overcast-cfn.yml'] += '  network: { template: network.json }\n';
  addListenerRule(template);
  template.Resources.Group = defineGroup(defineRule(port, { 'Fn::ImportValue': 'front' }));
  getNetwork(setup).SecurityGroups = [{ Ref: 'Group' }];
}

function denyLoadBalancing({ account: { handlers } }: Setup): void {
  for (const action of Object.keys(handlers))
    if (action.startsWith('elasticloadbalancing:')) delete handlers[action];
}

testScenarios({
  'a subnet without a default route': {
    arrange: (setup, isFaulty) => routeThrough(setup, isFaulty ? null : { NatGatewayId: NAT }),
    fault: NO_ACCESS,
  },
  'a task without a public IP address in a subnet of the main route table': {
    arrange(setup, isFaulty) {
      if (isFaulty) getNetwork(setup).AssignPublicIp = 'DISABLED';
    },
    fault: NO_ACCESS,
  },
  'a NAT gateway in a private subnet': {
    arrange: (setup, isFaulty) =>
      routeThrough(setup, { NatGatewayId: NAT }, isFaulty ? { SubnetId: SUBNETS[1] } : {}),
    fault: NO_ACCESS,
  },
  'a deleted NAT gateway': {
    arrange: (setup, isFaulty) =>
      routeThrough(setup, { NatGatewayId: NAT }, isFaulty ? { State: 'deleted' } : {}),
    fault: NO_ACCESS,
  },
  'a private NAT gateway': passesThrough(
    { NatGatewayId: NAT },
    { ConnectivityType: 'private', SubnetId: SUBNETS[0] },
  ),
  'a NAT gateway that is not visible': passesThrough({ NatGatewayId: 'nat-0123456789abcdef1' }),
  'a route to a transit gateway': passesThrough({ TransitGatewayId: 'tgw-0123456789abcdef0' }),
  'a route to a firewall endpoint': passesThrough({ GatewayId: 'vpce-0123456789abcdef0' }),
  'a route to a VPN gateway': passesThrough({ GatewayId: 'vgw-0123456789abcdef0' }),
  'VPC endpoints instead of a route, with a group that blocks the tasks': {
    arrange(setup, isFaulty) {
      routeThrough(setup, null);
      const { endpoints, groups } = setup.account;
      groups.push(createGroup(OTHER_GROUP, admit(isFaulty ? 80 : 443, TASK_GROUP)));
      const RouteTableIds = ['rtb-0123456789abcdef1'];
      const own = {
        PrivateDnsEnabled: true,
        SubnetIds: [...SUBNETS],
        Groups: [{ GroupId: OTHER_GROUP }],
      };
      for (const [index, name] of ['s3', 'ecr.api', 'ecr.dkr', 'logs'].entries())
        endpoints.push({
          VpcEndpointId: `vpce-0${index}`,
          VpcId: VPC,
          State: 'available',
          ServiceName: `com.amazonaws.${REGION}.${name}`,
          VpcEndpointType: name === 's3' ? 'Gateway' : 'Interface',
          ...(name === 's3' ? { RouteTableIds } : own),
        });
    },
    fault: NO_ACCESS,
  },
  'a security group of another VPC': {
    arrange({ account }, isFaulty) {
      if (isFaulty) getFirst(account.groups).VpcId = 'vpc-0123456789abcdef1';
    },
    fault: fails(/does not appear to belong to the same VPC/),
  },
  'an existing group that blocks the load balancer of the stack': {
    arrange(setup, isFaulty) {
      addListener(setup, { LoadBalancerArn: { Ref: 'Balancer' } });
      setup.template.Resources.Balancer = {
        Type: `${ELB}::LoadBalancer`,
        Properties: { Subnets: [...SUBNETS], SecurityGroups: [BALANCER_GROUP] },
      };
      admitToTasks(setup, isFaulty ? 80 : 8080, BALANCER_GROUP);
    },
    fault: BLOCKED,
  },
  'an existing group that admits a shared load balancer on the wrong port': {
    arrange(setup, isFaulty) {
      addListenerRule(setup.template);
      admitToTasks(setup, isFaulty ? 80 : 8080, BALANCER_GROUP);
    },
    fault: BLOCKED,
  },
  'a group that admits another load balancer': {
    arrange(setup, isFaulty) {
      addListenerRule(setup.template);
      admitToTasks(setup, 8080, isFaulty ? OTHER_GROUP : BALANCER_GROUP);
    },
    fault: BLOCKED,
  },
  'a shared load balancer whose group allows no outbound traffic to the tasks': {
    arrange({ account, template }, isFaulty) {
      addListenerRule(template);
      const IpPermissionsEgress = [admit(isFaulty ? 80 : 8080, TASK_GROUP)];
      account.groups[1] = { ...account.groups[1], IpPermissionsEgress };
    },
    fault: BLOCKED,
  },
  'an update that removes its rule from an existing group': {
    arrange(setup, isFaulty) {
      const { account, template } = setup;
      addListenerRule(template);
      const Properties = { GroupId: TASK_GROUP, ...defineRule(8080, BALANCER_GROUP) };
      template.Resources.Ingress = { Type: 'AWS::EC2::SecurityGroupIngress', Properties };
      account.stacks['web'] = { template: structuredClone(template) };
      admitToTasks(setup, 22, OTHER_GROUP);
      if (isFaulty) delete template.Resources.Ingress;
    },
    fault: { result: 'warns', says: /TASK-CANNOT-REACH: Service fails after this update/ },
  },
  'tasks in a zone that the shared load balancer lacks': {
    arrange(setup, isFaulty) {
      const { subnets } = setup.account;
      const AvailabilityZone = `${REGION}${isFaulty ? 'c' : 'a'}`;
      subnets.push({ ...getFirst(subnets), SubnetId: PUBLIC_SUBNET, AvailabilityZone });
      addListenerRule(setup.template);
      getNetwork(setup).Subnets = [PUBLIC_SUBNET];
    },
    fault: fails(/has no subnet in eu-west-1c/),
  },
  'a listener that is gone': {
    arrange({ account, template }, isFaulty) {
      addListenerRule(template);
      if (isFaulty) account.listeners.length = 0;
    },
    fault: fails(/listeners not found/),
  },
  'a load balancer that is gone': {
    arrange(setup, isFaulty) {
      addListener(setup);
      if (isFaulty) setup.account.balancers.length = 0;
    },
    fault: fails(/load balancers not found/),
  },
  'a target group that is gone': {
    arrange(setup, isFaulty) {
      useTargetGroup(setup);
      if (isFaulty) setup.account.targetGroups.length = 0;
    },
    fault: fails(/target group .* does not exist/),
  },
  'an existing target group without a load balancer': {
    arrange: (setup, isFaulty) => useTargetGroup(setup, isFaulty ? { LoadBalancerArns: [] } : {}),
    fault: fails(/targetGroupArn .* does not have an/),
  },
  'an existing target group that a rule of the stack attaches': {
    arrange(setup) {
      addListenerRule(setup.template);
      useTargetGroup(setup, { LoadBalancerArns: [] });
      const { Resources } = setup.template;
      delete Resources.Targets;
      Resources.Rule.Properties.Actions[0].TargetGroupArn = TARGET_GROUP;
    },
  },
  'an existing target group for instances': {
    arrange: (setup, isFaulty) => useTargetGroup(setup, isFaulty ? { TargetType: 'instance' } : {}),
    fault: fails(/target type instance/),
  },
  'an existing target group that checks a closed port': {
    arrange: (setup, isFaulty) =>
      useTargetGroup(setup, { HealthCheckPort: isFaulty ? '9090' : 'traffic-port' }),
    fault: BLOCKED,
  },
  'a blue/green service whose listener rule is gone': {
    arrange(setup, isFaulty) {
      const { account, service } = setup;
      const AlternateTargetGroupArn = TARGET_GROUP.replace('shop', 'green');
      useTargetGroup(setup, { TargetGroupArn: AlternateTargetGroupArn, LoadBalancerArns: [] });
      useTargetGroup(setup);
      service.DeploymentConfiguration.Strategy = 'BLUE_GREEN';
      service.LoadBalancers[0].AdvancedConfiguration = {
        AlternateTargetGroupArn,
        ProductionListenerRule: RULE,
        RoleArn: toArn('iam', 'role/balancing'),
      };
      if (!isFaulty) account.rules.push({ RuleArn: RULE, ListenerArn: LISTENER });
    },
    fault: fails(/rules not found/),
  },
  'the group of a shared load balancer in a deployed network stack': {
    arrange: (setup, isFaulty) => addNetworkStack(setup, isFaulty ? 80 : 8080),
    fault: BLOCKED,
  },
  'the group of a deployed network stack, if the load balancer cannot be read': {
    arrange(setup, isFaulty) {
      addNetworkStack(setup, isFaulty ? 80 : 8080);
      denyLoadBalancing(setup);
    },
    fault: BLOCKED,
  },
  'an update behind the load balancer of a deployed network stack': {
    arrange(setup) {
      addNetworkStack(setup, 8080);
      setup.account.stacks['web'] = { template: structuredClone(setup.template) };
      setup.container.Environment = [{ Name: 'RELEASE', Value: '2' }];
    },
  },
  'the group of a deployed network stack as a parameter': {
    arrange(setup) {
      addNetworkStack(setup, 8080);
      setup.template.Parameters = { Source: { Type: 'String', Default: BALANCER_GROUP } };
      setup.template.Resources.Group = defineGroup(defineRule(8080, { Ref: 'Source' }));
    },
  },
  'a new group as the only source, if the load balancer cannot be read': {
    arrange(setup, isFaulty) {
      const { Resources } = setup.template;
      addListenerRule(setup.template);
      denyLoadBalancing(setup);
      Resources.Front = defineGroup();
      Resources.Group = defineGroup(defineRule(8080, isFaulty ? { Ref: 'Front' } : BALANCER_GROUP));
      getNetwork(setup).SecurityGroups = [{ Ref: 'Group' }];
    },
    fault: BLOCKED,
  },
  'a certificate that awaits validation': {
    arrange: (setup, isFaulty) => useCertificate(setup, isFaulty ? 'PENDING_VALIDATION' : 'ISSUED'),
    fault: fails(/must have a fully-qualified domain/),
  },
  'an expired certificate': {
    arrange: (setup, isFaulty) => useCertificate(setup, isFaulty ? 'EXPIRED' : 'ISSUED'),
    fault: { result: 'not checked', says: /its status is EXPIRED/ },
  },
  'a database whose group blocks the tasks': {
    arrange: (setup, isFaulty) =>
      useDatabase(setup, DATABASE, isFaulty ? BALANCER_GROUP : TASK_GROUP),
    fault: { result: 'warns', says: /CONNECTION-BLOCKED/ },
  },
  'a database of another account with the same identifier': {
    arrange: (setup) => useDatabase(setup, DATABASE.replace('c9ak', 'zzzz'), BALANCER_GROUP),
  },
  'a deleted certificate': {
    arrange: (setup, isFaulty) => useCertificate(setup, isFaulty ? null : 'ISSUED'),
    fault: fails(/Certificate .* not found/),
  },
  'a certificate of another Region': {
    arrange: (setup, isFaulty) =>
      useCertificate(setup, 'ISSUED', CERTIFICATE.replace(REGION, isFaulty ? 'us-east-1' : REGION)),
    fault: fails(/Certificate ARN .* is not valid/),
  },
});

const READS = [
  'ec2:DescribeNatGateways',
  ...['Listeners', 'LoadBalancers', 'TargetGroups'].map(
    (kind) => `elasticloadbalancing:Describe${kind}`,
  ),
];
const { SEED, SEEDS = '8' } = process.env;

// Each seed is a different combination, so 128 seeds cover all.
for (const seed of SEED ? [Number(SEED)] : Array.from({ length: Number(SEEDS) }, (_, n) => n + 1))
  test(`a sound service behind a shared load balancer passes, whichever reads are denied (seed ${seed})`, async (t) => {
    const isChosen = (bit: number) => ((seed * 45) >> bit) % 2 === 1;
    const setup = createSetup();
    const { account, template } = setup;
    if (isChosen(4)) useTargetGroup(setup);
    else addListenerRule(template);
    routeThrough(setup, { NatGatewayId: NAT });
    template.Resources.Group = defineGroup(defineRule(8080, BALANCER_GROUP));
    getNetwork(setup).SecurityGroups = [isChosen(5) ? TASK_GROUP : { Ref: 'Group' }];
    if (isChosen(6)) account.stacks['web'] = { template: structuredClone(template) };
    for (const [bit, action] of READS.entries()) if (isChosen(bit)) delete account.handlers[action];
    assert.deepEqual(summarize(await checkSetup(t, setup)), { verdict: 'stable', findings: [] });
    const calls = account.calls.map((call) => JSON.stringify(call));
    assert.deepEqual(calls, [...new Set(calls)], 'no call is repeated');
  });
