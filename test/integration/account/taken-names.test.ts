// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addListenerRule,
  type Item,
  LISTENER,
  toArn,
  toPolicy,
  toStackId,
  trust,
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

interface Kind {
  /** Gives a resource of the template the name. */
  declare(setup: Setup, name: string): void;
  /** Gives a resource of the account the name, and returns its physical ID. */
  hold(setup: Setup, name: string): string;
  readonly message: RegExp;
}

const EXISTS = /already exists/;
const ELB = 'elasticloadbalancing';

const declare =
  (Type: string, property: string, others: Item = {}): Kind['declare'] =>
  ({ template }, name) => {
    template.Resources.Named = { Type, Properties: { ...others, [property]: name } };
  };

function add(list: unknown[], item: unknown, physicalId: string): string {
  list.push(item);
  return physicalId;
}

const KINDS = {
  'log group': {
    declare: declare('AWS::Logs::LogGroup', 'LogGroupName'),
    hold: ({ account }, name) => add(account.logGroups, name, name),
    message: EXISTS,
  },
  repository: {
    declare: declare('AWS::ECR::Repository', 'RepositoryName'),
    hold: ({ account }, name) =>
      add(account.repositories, { repositoryName: name, images: [] }, name),
    message: EXISTS,
  },
  role: {
    declare: declare('AWS::IAM::Role', 'RoleName', {
      AssumeRolePolicyDocument: trust('ecs-tasks.amazonaws.com'),
    }),
    hold: ({ account }, name) =>
      add(account.roles, { RoleName: name, trust: toPolicy(), policies: {} }, name),
    message: EXISTS,
  },
  cluster: {
    declare: declare('AWS::ECS::Cluster', 'ClusterName'),
    hold: ({ account }, name) => add(account.clusters, { clusterName: name }, name),
    message: EXISTS,
  },
  bucket: {
    declare: declare('AWS::S3::Bucket', 'BucketName'),
    hold({ account }, name) {
      account.handlers['s3:GetBucketLocation'] = ({ Bucket }) =>
        Bucket === name ? {} : reject('NoSuchBucket');
      return name;
    },
    message: EXISTS,
  },
  table: {
    declare: declare('AWS::DynamoDB::Table', 'TableName', {
      BillingMode: 'PAY_PER_REQUEST',
      AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
      KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    }),
    hold({ account }, name) {
      account.handlers['cloudcontrol:GetResource'] = ({ Identifier }) =>
        Identifier === name ? {} : reject('ResourceNotFoundException');
      return name;
    },
    message: EXISTS,
  },
  parameter: {
    declare: declare('AWS::SSM::Parameter', 'Name', { Type: 'String', Value: 'on' }),
    hold: ({ account }, name) => add(account.parameters, { Name: name, Type: 'String' }, name),
    message: EXISTS,
  },
  secret: {
    declare: declare('AWS::SecretsManager::Secret', 'Name', { GenerateSecretString: {} }),
    hold({ account }, Name) {
      const ARN = toArn('secretsmanager', `secret:${Name}-a1B2c3`);
      return add(account.secrets, { Name, ARN }, ARN);
    },
    message: EXISTS,
  },
  'target group': {
    declare: declare('AWS::ElasticLoadBalancingV2::TargetGroup', 'Name', { TargetType: 'lambda' }),
    hold({ account }, TargetGroupName) {
      const TargetGroupArn = toArn(ELB, `targetgroup/${TargetGroupName}/0123456789abcdef`);
      return add(account.targetGroups, { TargetGroupName, TargetGroupArn }, TargetGroupArn);
    },
    message: EXISTS,
  },
  service: {
    declare({ service }, name) {
      service.ServiceName = name;
    },
    hold({ account }, serviceName) {
      const serviceArn = toArn('ecs', `service/shared/${serviceName}`);
      return add(account.services, { serviceName, serviceArn }, serviceArn);
    },
    message: EXISTS,
  },
  'listener priority': {
    declare({ template }, name) {
      addListenerRule(template);
      template.Resources.Rule.Properties.Priority = name.length;
    },
    hold({ account }, name) {
      const RuleArn = `${LISTENER.replace(':listener/', ':listener-rule/')}/${name}`;
      return add(
        account.rules,
        { RuleArn, ListenerArn: LISTENER, Priority: String(name.length) },
        RuleArn,
      );
    },
    message: /Priority '\d+' is currently in use/,
  },
  'DNS record': {
    declare: (setup, name) => declareRecord(setup, { Name: `${name}.Example.com` }),
    hold(setup, name) {
      holdRecord(setup, {
        Name: `${name}.example.com.`,
        ResourceRecords: [{ Value: '192.0.2.9' }],
      });
      return `${name}.example.com`;
    },
    message: /Tried to create resource record set/,
  },
  export: {
    declare({ template }, Name) {
      template.Outputs = { Task: { Value: { Ref: 'Task' }, Export: { Name } } };
    },
    hold: ({ account }, Name) =>
      add(account.exports, { Name, Value: 'x', ExportingStackId: toStackId('other') }, Name),
    message: /is already exported by stack other/,
  },
} satisfies Record<string, Kind>;

const RECORD = { Name: 'shop.example.com', Type: 'A', TTL: '60', ResourceRecords: ['192.0.2.1'] };

function declareRecord({ template }: Setup, record: Item): void {
  const Properties = { HostedZoneId: 'Z0123456789ABC', ...RECORD, ...record };
  template.Resources.Named = { Type: 'AWS::Route53::RecordSet', Properties };
}

function holdRecord({ account }: Setup, record: Item): void {
  const existing = { ...RECORD, ResourceRecords: [{ Value: '192.0.2.1' }], ...record };
  account.handlers['route53:ListResourceRecordSets'] = () => ({ ResourceRecordSets: [existing] });
}

function deploy({ account, template }: Setup, ids: Record<string, string> = {}): void {
  account.stacks['web'] = { template: structuredClone(template), ids };
}

const FAILS = { result: 'fails', says: /^NAME-TAKEN: / } as const;
const STABLE = { verdict: 'stable', findings: [] };

const SEEDS = Number(process.env['SEEDS'] ?? 1);
for (const [index, [title, kind]] of Object.entries<Kind>(KINDS).entries()) {
  for (let seed = 0; seed < SEEDS; seed++) {
    // A name is taken whether a new stack needs it, or an update adds it or changes to it.
    const history = ['a new stack', 'an addition', 'a new name'][(seed + index) % 3];
    const name = `shop-${'x'.repeat(seed + 1)}`;
    const arrange = (held: string) => {
      const setup = createSetup();
      if (history === 'a new name') kind.declare(setup, 'old');
      if (history !== 'a new stack') deploy(setup);
      kind.declare(setup, name);
      kind.hold(setup, held);
      return setup;
    };
    test(`${title} in ${history}, seed ${seed}: fails at the name only if it is taken`, async (t) => {
      const isError = ({ severity }: Item) => severity === 'error';
      const sound = await checkSetup(t, arrange(`${name}-other`));
      assert.deepEqual([sound.verdict, sound.diagnosis.filter(isError)], ['stable', []]);
      const { verdict, diagnosis } = await checkSetup(t, arrange(name));
      const errors = diagnosis.filter(isError);
      assert.deepEqual([verdict, ...errors.map(({ code }) => code)], ['failed', 'NAME-TAKEN']);
      assert.match(JSON.stringify(errors[0]?.evidence), kind.message);
      assert.match(String(errors[0]?.where?.path), /(Name|Priority)$/);
    });
  }
}

for (const title of [
  'log group',
  'repository',
  'role',
  'cluster',
  'bucket',
  'table',
  'parameter',
] as const) {
  test(`the import that is offered for a ${title} adopts it`, async (t) => {
    const setup = createSetup();
    KINDS[title].declare(setup, 'orders');
    KINDS[title].hold(setup, 'orders');
    const { diagnosis } = await checkSetup(t, setup);
    assert.match(JSON.stringify(diagnosis), /Retain and deploy with --import-existing-resources/);
    setup.template.Resources.Named.DeletionPolicy = 'Retain';
    setup.request.importExistingResources = true;
    assert.deepEqual(summarize(await checkSetup(t, setup)), STABLE);
  });
}

const passes = (arrange: (setup: Setup) => void): Scenario => ({ arrange });

testScenarios({
  'a log group that a failed first creation retained': {
    arrange(setup, isFaulty) {
      KINDS['log group'].declare(setup, 'orders');
      setup.template.Resources.Named.DeletionPolicy = 'Retain';
      const description = { StackStatus: 'ROLLBACK_COMPLETE' };
      if (!isFaulty) return;
      setup.account.stacks['web'] = { template: setup.template, description };
      KINDS['log group'].hold(setup, 'orders');
    },
    fault: { result: 'fails', says: /NAME-TAKEN: .* orders/ },
  },
  'a name that is built from the name of a new resource': {
    arrange(setup, isFaulty) {
      KINDS.cluster.declare(setup, 'jobs');
      const Properties = { LogGroupName: { 'Fn::Join': ['', ['/ecs/', { Ref: 'Named' }]] } };
      setup.template.Resources.Logs = { Type: 'AWS::Logs::LogGroup', Properties };
      if (isFaulty) KINDS['log group'].hold(setup, '/ecs/jobs');
    },
    fault: FAILS,
  },
  'a secret that is scheduled for deletion': {
    arrange(setup, isFaulty) {
      KINDS.secret.declare(setup, 'orders');
      KINDS.secret.hold(setup, isFaulty ? 'orders' : 'other');
      for (const secret of setup.account.secrets) secret.DeletedDate = '2026-01-01T00:00:00Z';
    },
    fault: FAILS,
  },
  'a record of a group beside a CNAME record': {
    arrange(setup, isFaulty) {
      const Properties = { HostedZoneName: 'example.com.', RecordSets: [RECORD] };
      setup.template.Resources.Named = { Type: 'AWS::Route53::RecordSetGroup', Properties };
      setup.account.handlers['route53:ListHostedZonesByName'] = () => ({
        HostedZones: [{ Id: '/hostedzone/Z0123456789ABC', Name: 'example.com.' }],
      });
      holdRecord(setup, { Type: isFaulty ? 'CNAME' : 'AAAA' });
    },
    fault: FAILS,
  },
  'a weighted record': {
    arrange(setup, isFaulty) {
      declareRecord(setup, { SetIdentifier: 'blue', Weight: 1, ResourceRecords: ['192.0.2.2'] });
      holdRecord(setup, { SetIdentifier: isFaulty ? 'blue' : 'green' });
    },
    fault: FAILS,
  },
  'a deploy command that imports existing resources': {
    arrange(setup, isFaulty) {
      KINDS['log group'].declare(setup, 'orders');
      KINDS['log group'].hold(setup, 'orders');
      setup.template.Resources.Named.DeletionPolicy = 'Retain';
      const command =
        'aws cloudformation create-change-set --stack-name web --change-set-name next';
      const option = isFaulty ? '' : '--import-existing-resources';
      setup.files['deploy.sh'] = `${command} --template-body file://web.json ${option}\n`;
    },
    fault: FAILS,
  },
  'a name that an earlier stack of the deployment gives up': {
    arrange(setup, isFaulty) {
      const { account, files, template } = setup;
      KINDS['log group'].declare(setup, 'orders');
      KINDS['log group'].hold(setup, 'orders');
      const Topic = { Type: 'AWS::SNS::Topic' };
      const Resources = isFaulty ? { Topic } : { Topic, Named: template.Resources.Named };
      account.stacks['logs'] = { template: { Resources }, ids: { Named: 'orders' } };
      files['logs.json'] = JSON.stringify({ Resources: { Topic } });
      files['overcast-cfn.yml'] =
        'stacks:\n  logs: { template: logs.json }\n  web: { template: web.json, dependsOn: [logs] }\n';
      setup.request.ignore = ['DATA-LOSS'];
    },
    fault: FAILS,
  },
  'a service in a cluster that a deployed stack of the project exports': {
    arrange(setup, isFaulty) {
      const { account, files, service } = setup;
      const platform = {
        Resources: { Cluster: { Type: 'AWS::ECS::Cluster' } },
        Outputs: { Cluster: { Value: { Ref: 'Cluster' }, Export: { Name: 'cluster' } } },
      };
      account.stacks['platform'] = { template: platform, ids: { Cluster: 'shared' } };
      const ExportingStackId = toStackId('platform');
      account.exports.push({ Name: 'cluster', Value: 'shared', ExportingStackId });
      files['platform.json'] = JSON.stringify(platform);
      files['overcast-cfn.yml'] += '  platform: { template: platform.json }\n';
      service.Cluster = { 'Fn::ImportValue': 'cluster' };
      KINDS.service.declare(setup, 'orders');
      KINDS.service.hold(setup, isFaulty ? 'orders' : 'other');
    },
    fault: FAILS,
  },
  'an identical record, which CloudFormation adopts': passes((setup) => {
    declareRecord(setup, {});
    holdRecord(setup, {});
  }),
  'an inactive service and cluster': passes((setup) => {
    for (const kind of [KINDS.service, KINDS.cluster]) kind.declare(setup, 'orders');
    setup.account.services.push({ serviceName: 'orders', status: 'INACTIVE' });
    setup.account.clusters.push({ clusterName: 'orders', status: 'INACTIVE' });
  }),
  'a priority that the deployed stack holds through a NoEcho parameter': passes((setup) => {
    const { template } = setup;
    KINDS['listener priority'].declare(setup, 'orders');
    const Rule = KINDS['listener priority'].hold(setup, 'orders');
    template.Parameters = { Priority: { Type: 'Number', NoEcho: true, Default: 6 } };
    template.Resources.Rule.Properties.Priority = { Ref: 'Priority' };
    deploy(setup, { Rule });
    template.Resources.Rule.Properties.Priority = 6;
  }),
  'a name whose read is denied': {
    arrange: (setup) => KINDS.table.declare(setup, 'orders'),
    fault: { result: 'not checked', says: /whether orders \(AWS::DynamoDB::Table\) is taken/ },
  },
});

test('a stack with a guessed name does not fail on names that it may hold itself', async (t) => {
  const setup = createSetup();
  delete setup.files['overcast-cfn.yml'];
  KINDS['log group'].declare(setup, 'orders');
  KINDS['log group'].hold(setup, 'orders');
  assert.equal((await checkSetup(t, setup)).verdict, 'undetermined');
});

test('the name of a function is not read, because the response has its environment', async (t) => {
  const setup = createSetup();
  const Role = toArn('iam', 'role/function');
  const code = { Role, Runtime: 'nodejs22.x', Handler: 'index.handler', Code: { ZipFile: '//' } };
  declare('AWS::Lambda::Function', 'FunctionName', code)(setup, 'orders');
  assert.match(JSON.stringify(await checkSetup(t, setup)), /AWS::Lambda::Function are not read/);
  assert.doesNotMatch(JSON.stringify(setup.account.calls), /cloudcontrol/);
});
