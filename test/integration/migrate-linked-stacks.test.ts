import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { translate } from '../../src/features/migrate/commands/translate.ts';
import { ANSWERS, IMAGE } from '../support/translation.ts';
import { createFolder, manifest, stack } from '../unit/input/assembly/support.ts';

const declare = (type, Properties) => ({ Type: `AWS::${type}`, Properties });
const toService = (ImageConfiguration = {}, more = {}) =>
  declare('AppRunner::Service', {
    HealthCheckConfiguration: { Protocol: 'HTTP', HealthyThreshold: 2 },
    SourceConfiguration: {
      ImageRepository: {
        ImageIdentifier: `public.ecr.aws/shop/web@${IMAGE.split('@')[1]}`,
        ImageRepositoryType: 'ECR_PUBLIC',
        ImageConfiguration,
      },
    },
    ...more,
  });

/** Translates the stack Api of an assembly. By default, each stack depends on the first. */
async function translateStacks(t, stacks, answers, files = {}, artifacts = {}) {
  const names = Object.keys(stacks);
  const toArtifact = (name, index) =>
    stack(names.slice(0, Math.min(index, 1)), {
      properties: { templateFile: `${name}.json` },
      ...artifacts[name],
    });
  const target = createFolder(t, {
    'manifest.json': manifest(Object.fromEntries(names.map((n, i) => [n, toArtifact(n, i)]))),
    ...Object.fromEntries(names.map((name) => [`${name}.json`, stacks[name]])),
    ...files,
    'decisions.yml': { ...ANSWERS, ...answers },
  });
  const [decisions, out] = ['decisions.yml', 'out'].map((name) => join(target, name));
  const result = await translate({
    target,
    stackName: 'Api',
    related: [],
    decisions,
    out,
    format: 'fargate',
  });
  const report = readFileSync(join(out, 'REPORT.md'), 'utf8').replaceAll('\\', '');
  return { report, summary: result.summary.join('\n'), blockers: result.blockers };
}

// Source: the CloudFront Developer Guide. The DNS record of an alternate name points to the distribution.
describe('the cutover of a service behind a distribution', () => {
  const OWN_URL = { 'Fn::GetAtt': ['Web', 'ServiceUrl'] };
  const toEdge = (DomainName, more = {}) =>
    declare('CloudFront::Distribution', {
      DistributionConfig: {
        Enabled: true,
        Aliases: ['shop.example.com'],
        Origins: [
          { Id: 'pages', DomainName: 'pages.example.org', CustomOriginConfig: HTTPS },
          { Id: 'main', DomainName, CustomOriginConfig: HTTPS, ...more },
        ],
        DefaultCacheBehavior: {
          TargetOriginId: 'main',
          ViewerProtocolPolicy: 'allow-all',
          CachePolicyId: '4135ea2d-6df8-44a3-9df3-4b5a84be39ad',
        },
      },
    });
  const HTTPS = { OriginProtocolPolicy: 'https-only' };
  const Address = declare('SSM::Parameter', { Name: '/web/url', Type: 'String', Value: OWN_URL });
  const toApi = (more = {}) => ({
    Resources: { Web: toService({}, { ServiceName: 'shop' }), Address, ...more },
    Outputs: { Url: { Value: OWN_URL, Export: { Name: 'url' } } },
  });
  const inOtherStack = (Edge, Parameters = {}) => ({
    stacks: { Api: toApi(), Front: { Parameters, Resources: { Edge } } },
  });
  const toChild = (Url) =>
    declare('CloudFormation::Stack', { TemplateURL: 'child.json', Parameters: { Url } });
  const child = (use) => ({
    'child.json': {
      Parameters: { Url: { Type: 'String' } },
      Resources: { Edge: use({ Ref: 'Url' }) },
    },
  });
  const inPlace = (place) => ({ environment: `aws://${place}` });
  const IMPORT = { 'Fn::ImportValue': 'url' };
  const ROUTES = {
    'its own stack': (use) => ({ stacks: { Api: toApi({ Edge: use(OWN_URL) }) } }),
    'an export': (use) => inOtherStack(use(IMPORT)),
    'an SSM parameter type': (use) =>
      inOtherStack(use({ 'Fn::Sub': `\${Url}` }), {
        Url: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/web/url' },
      }),
    'a dynamic reference': (use) => inOtherStack(use('{{resolve:ssm:/web/url}}')),
    // Source: the output of aws-cdk-lib with crossRegionReferences.
    'a reference across Regions': (use) => {
      const name = '/cdk/exports/Front/url';
      const toCustom = (role, props) => ({
        Type: `Custom::CrossRegionExport${role}`,
        Properties: {
          ServiceToken: 'arn:aws:lambda:us-east-1:111122223333:function:exports',
          [`${role}Props`]: { region: 'us-east-1', ...props },
        },
      });
      const Writer = toCustom('Writer', { exports: { [name]: OWN_URL } });
      const Reader = toCustom('Reader', { imports: { [name]: `{{resolve:ssm:${name}}}` } });
      const Edge = use({ 'Fn::GetAtt': ['Reader', name] });
      return {
        stacks: { Api: toApi({ Writer }), Front: { Resources: { Reader, Edge } } },
        artifacts: {
          Api: inPlace('111122223333/eu-west-1'),
          Front: inPlace('111122223333/us-east-1'),
        },
      };
    },
    'a nested stack': (use) => ({
      stacks: { Api: toApi({ Child: toChild(OWN_URL) }) },
      files: child(use),
    }),
    'a nested stack of an importer': (use) => ({
      stacks: { Api: toApi(), Front: { Resources: { Child: toChild(IMPORT) } } },
      files: child(use),
    }),
  };
  const USES = {
    'as an origin': (url) => toEdge(url),
    'in a header': (HeaderValue) =>
      toEdge('proxy.example.org', { OriginCustomHeaders: [{ HeaderName: 'x-api', HeaderValue }] }),
    nowhere: () => toEdge('proxy.example.org'),
  };

  for (const [route, place] of Object.entries(ROUTES))
    for (const [usage, use] of Object.entries(USES))
      it(`keeps the alias and changes only the service's origin: ${route}, ${usage}`, async (t) => {
        const { stacks, files, artifacts } = place(use);
        const run = (new_host) => translateStacks(t, stacks, { new_host }, files, artifacts);
        const taken = await run('shop.example.com');
        for (const text of [taken.report, taken.summary])
          assert.match(text, /Do not point shop.example.com .* bypass Edge/);
        assert.doesNotMatch(
          taken.report,
          /(Point|Create a DNS record for) shop.example.com|Delete the App Runner|way back/,
        );

        const { report, summary } = await run('origin.example.com');
        assert.doesNotMatch(report + summary, /Do not point/);
        assert.match(report, /Point origin.example.com/);
        const steps = report.match(/Change the origin .*/g) ?? [];
        assert.equal(steps.length, usage === 'as an origin' ? 2 : 0, report);
        for (const step of steps) assert.match(step, /^Change the origin main of Edge/);
        assert.equal(/keep the default URL.*Edge/.test(report), usage !== 'nowhere', report);
      });

  // Source: the CloudFormation User Guide. Exports and SSM parameters belong to one account and Region.
  for (const route of ['an export', 'an SSM parameter type', 'a dynamic reference'])
    for (const [place, isLinked] of [
      ['111122223333/eu-west-1', true],
      ['unknown-account/unknown-region', true],
      ['444455556666/eu-west-1', false],
      ['111122223333/us-east-1', false],
    ])
      it(`follows ${route} only within its environment: ${place}`, async (t) => {
        const { stacks } = ROUTES[route](toEdge);
        const artifacts = { Api: inPlace('111122223333/eu-west-1'), Front: inPlace(place) };
        const { report } = await translateStacks(
          t,
          stacks,
          { new_host: 'origin.example.com' },
          {},
          artifacts,
        );
        assert.equal(report.includes('Edge'), isLinked, report);
      });

  it('follows a parameter that two stacks write only from a stack that depends on the service', async (t) => {
    const { stacks } = ROUTES['a dynamic reference'](toEdge);
    for (const writer of ['Api', 'Dev']) {
      const { report } = await translateStacks(
        t,
        { ...stacks, Dev: toApi() },
        { new_host: 'origin.example.com' },
        {},
        { Dev: { dependencies: [] }, Front: { dependencies: [writer] } },
      );
      assert.equal(report.includes('Edge'), writer === 'Api', report);
    }
  });

  it('prints a step that works if the custom domain is an alias', async (t) => {
    const run = (answers) => translateStacks(t, { Api: toApi({ Edge: toEdge(OWN_URL) }) }, answers);
    const { report } = await run({ custom_domain: 'shop.example.com', new_host: null });
    assert.match(report, /set new_host to one, remove any custom_domain/);
    assert.doesNotMatch(report, /until you change its DNS record/);
    assert.match((await run({ new_host: 'origin.example.com' })).report, /Change the origin main/);
  });

  it('keeps the steps for a name that a wildcard covers, and says when it is taken', async (t) => {
    const Edge = toEdge(OWN_URL);
    Edge.Properties.DistributionConfig.Aliases = ['*.example.com'];
    for (const [new_host, isCovered] of [
      ['origin.example.com', true],
      ['origin.api.example.com', false],
    ]) {
      const { report } = await translateStacks(t, { Api: toApi({ Edge }) }, { new_host });
      assert.equal(/alias \*.example.com of Edge covers .* bypass/.test(report), isCovered, report);
      assert.match(report, /Change the origin main/);
    }
  });
});

// Source: the Amazon VPC User Guide. A security group drops what no rule allows.
describe('the proof of a service whose network is in other stacks', () => {
  const VpcId = { Ref: 'Vpc' };
  const toSubnet = (index, zone) =>
    declare('EC2::Subnet', {
      VpcId,
      CidrBlock: `10.2.${index}.0/24`,
      AvailabilityZone: `us-east-1${zone}`,
    });
  const associate = (Ref) =>
    declare('EC2::SubnetRouteTableAssociation', {
      SubnetId: { Ref },
      RouteTableId: { Ref: 'Table' },
    });
  const toDatabase = (more = {}) =>
    declare('RDS::DBCluster', {
      Engine: 'aurora-postgresql',
      Port: 5432,
      MasterUsername: 'shop',
      ManageMasterUserPassword: true,
      DBSubnetGroupName: { Ref: 'Subnets' },
      VpcSecurityGroupIds: [{ Ref: 'Closed' }],
      ...more,
    });
  const EXPORTS = {
    First: { Ref: 'First' },
    Client: { Ref: 'Client' },
    Closed: { Ref: 'Closed' },
    Host: { 'Fn::GetAtt': ['Data', 'Endpoint.Address'] },
  };
  const toNetwork = (more = {}) => ({
    Resources: {
      Vpc: declare('EC2::VPC', { CidrBlock: '10.2.0.0/16', EnableDnsHostnames: true }),
      First: toSubnet(1, 'a'),
      Second: toSubnet(2, 'b'),
      Gateway: declare('EC2::InternetGateway', {}),
      Attachment: declare('EC2::VPCGatewayAttachment', {
        VpcId,
        InternetGatewayId: { Ref: 'Gateway' },
      }),
      Table: declare('EC2::RouteTable', { VpcId }),
      Route: {
        DependsOn: 'Attachment',
        ...declare('EC2::Route', {
          RouteTableId: { Ref: 'Table' },
          DestinationCidrBlock: '0.0.0.0/0',
          GatewayId: { Ref: 'Gateway' },
        }),
      },
      FirstRoutes: associate('First'),
      SecondRoutes: associate('Second'),
      Client: declare('EC2::SecurityGroup', { GroupDescription: 'client', VpcId }),
      Closed: declare('EC2::SecurityGroup', { GroupDescription: 'data', VpcId }),
      Subnets: declare('RDS::DBSubnetGroup', {
        DBSubnetGroupDescription: 'data',
        SubnetIds: [{ Ref: 'First' }, { Ref: 'Second' }],
      }),
      Data: toDatabase(),
      ...more,
    },
    Outputs: Object.fromEntries(
      Object.entries(EXPORTS).map(([Name, Value]) => [Name, { Value, Export: { Name } }]),
    ),
  });
  const take = (name) => ({ 'Fn::ImportValue': name });
  const toApi = (Value) => ({
    Resources: {
      Link: declare('AppRunner::VpcConnector', {
        Subnets: [take('First')],
        SecurityGroups: [take('Client')],
      }),
      Web: toService(
        { RuntimeEnvironmentVariables: [{ Name: 'DB_HOST', Value }] },
        {
          ServiceName: 'shop',
          NetworkConfiguration: {
            EgressConfiguration: { EgressType: 'VPC', VpcConnectorArn: { Ref: 'Link' } },
          },
        },
      ),
    },
  });
  const Rules = {
    Resources: {
      Rule: declare('EC2::SecurityGroupIngress', {
        GroupId: take('Closed'),
        SourceSecurityGroupId: take('Client'),
        IpProtocol: 'tcp',
        FromPort: 5432,
        ToPort: 5432,
      }),
    },
  };
  const decide = (env_sg) => ({ env_sg, subnets: null, assign_public_ip: true });

  for (const isRefused of [false, true])
    for (const hasRule of [false, true])
      for (const choice of ['join', 'omit'])
        it(`admits only tasks that a rule names: ${choice}, rule ${hasRule}, refused neighbor ${isRefused}`, async (t) => {
          const Net = toNetwork(isRefused ? { Old: toDatabase({ ScalingConfiguration: {} }) } : {});
          const stacks = { Net, Api: toApi(take('Host')), ...(hasRule && { Rules }) };
          const { summary } = await translateStacks(t, stacks, decide(choice));
          const isBlocked = !hasRule || choice === 'omit';
          assert.equal(summary.includes('CONNECTION-BLOCKED'), isBlocked, summary);
          assert.equal(summary.includes('decide "join"'), choice === 'omit', summary);
          assert.equal(summary.includes('cannot create Old of stack Net'), isRefused, summary);
          assert.doesNotMatch(summary, /routes of the tasks were not checked/);
        });

  it('names a stack whose ingress rules the simulation cannot deploy', async (t) => {
    const Resources = { ...Rules.Resources, Broken: declare('EC2::Subnet', { CidrBlock: 'none' }) };
    const stacks = { Net: toNetwork(), Api: toApi(take('Host')), Rules: { Resources } };
    const { summary } = await translateStacks(t, stacks, decide('join'));
    assert.match(summary, /CONNECTION-BLOCKED.*cannot deploy Rules, whose ingress rules/s);
  });

  it('says that a destination outside the source may refuse tasks that omit a group', async (t) => {
    for (const choice of ['join', 'omit']) {
      const stacks = { Net: toNetwork(), Api: toApi('data.example.org') };
      const { summary } = await translateStacks(t, stacks, decide(choice));
      assert.equal(/outside the source were not checked/.test(summary), choice === 'omit', summary);
    }
  });
});
