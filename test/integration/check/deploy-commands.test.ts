// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Workflows use the same syntax.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { check } from '../../../src/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

type Files = Record<string, string>;

const format = (body: object) => JSON.stringify(body, null, 2);
const deploy = (name: string, values = '', template = `${name}.json`) =>
  `aws cloudformation deploy --stack-name ${name} --template-file ${template} ${values && `--parameter-overrides ${values}`}\n`;
const readOutput = (key: string) =>
  `$(aws cloudformation describe-stacks --stack-name vpc --query "Stacks[0].Outputs[?OutputKey=='${key}'].OutputValue" --output text)`;
const SOUND = format({ Resources: createServiceResources() });
const BROKEN = format({ Resources: createServiceResources({ task: { Memory: '300' } }) });

async function run(t: TestContext, files: Files) {
  const directory = writeFiles(createTempDir(t), files);
  return (await check({ directory, predict: false })).result;
}

const listNames = ({ stacks }: ResultDocument) => stacks.map(({ stackName }) => stackName);
const listReasons = ({ project }: ResultDocument, path: string) =>
  (project?.choices ?? [])
    .flatMap(({ subject, reason }) => (subject === path ? reason : []))
    .join();

/** Its subnets have no route to the internet, so no task can pull its image. */
function createNetwork(outputs: JsonObject, cidr = '10.8.0.0/24'): string {
  const subnet = (CidrBlock: string) => ({
    Type: 'AWS::EC2::Subnet',
    Properties: { VpcId: { Ref: 'Vpc' }, CidrBlock },
  });
  const Vpc = { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.8.0.0/16' } };
  return format({
    Resources: { Vpc, A: subnet(cidr), B: subnet('10.8.1.0/24') },
    Outputs: Object.fromEntries(
      Object.entries(outputs).map(([name, Ref]) => [name, { Value: { Ref } }]),
    ),
  });
}

const WEB = format({
  Parameters: { SubnetIds: { Type: 'List<AWS::EC2::Subnet::Id>' } },
  Resources: createServiceResources({
    container: { Image: 'public.ecr.aws/docker/library/httpd:2.4' },
    service: { NetworkConfiguration: { AwsvpcConfiguration: { Subnets: { Ref: 'SubnetIds' } } } },
  }),
});

describe('an output that a command passes', () => {
  const files = { 'web.json': WEB, 'vpc.json': createNetwork({ First: 'A', Second: 'B' }) };
  const action = (name: string, inputs = {}) => ({
    id: name,
    uses: 'aws-actions/aws-cloudformation-github-deploy@v1',
    with: { name, template: `${name}.json`, ...inputs },
  });
  const overrides = 'SubnetIds="${{ steps.vpc.outputs.First }},${{ steps.vpc.outputs.Second }}"';
  const rows: Files = {
    'variable.sh': `${deploy('vpc')}ID=${readOutput('First')}\n${deploy('web', 'SubnetIds=$ID')}`,
    'list.sh': `${deploy('vpc')}A=${readOutput('First')}\nB=${readOutput('Second')}\n${deploy('web', 'SubnetIds="$A,$B"')}`,
    'function.sh': `get() { aws cloudformation describe-stacks --stack-name vpc | jq -r ".Stacks[0].Outputs[] | select(.OutputKey == \\"$1\\") | .OutputValue"; }\n${deploy('vpc')}${deploy('web', 'SubnetIds=$(get First)')}`,
    '.github/workflows/up.yml': format({
      jobs: { up: { steps: [action('vpc'), action('web', { 'parameter-overrides': overrides })] } },
    }),
  };
  for (const [path, text] of Object.entries(rows)) {
    test(`links the stacks in ${path}`, async (t) => {
      const result = await run(t, { ...files, [path]: text });
      assert.deepEqual(listNames(result), ['vpc', 'web']);
      assert.equal(result.verdict, 'would-hang');
    });
  }

  test('is not used if the script changes it', async (t) => {
    const value = readOutput('First').replace(/\)$/, ' | sed s/a/b/)');
    const script = `${deploy('vpc')}ID=${value}\n${deploy('web', 'SubnetIds=$ID')}`;
    assert.equal((await run(t, { ...files, 'up.sh': script })).verdict, 'stable');
  });

  test('links stacks that the configuration renames', async (t) => {
    const config = 'stacks: { app: { template: web.json }, base: { template: vpc.json } }';
    const script = rows['variable.sh'] ?? '';
    const result = await run(t, { ...files, 'up.sh': script, 'overcast-cfn.yml': config });
    assert.deepEqual([result.verdict, listNames(result)], ['would-hang', ['base', 'app']]);
  });
});

describe('an output with the name of a parameter', () => {
  const files = { 'web.json': WEB, 'vpc.json': createNetwork({ Subnets: 'A' }) };

  test('is a guess, so an error that rests on it is undetermined', async (t) => {
    const result = await run(t, files);
    assert.deepEqual([result.verdict, listNames(result)], ['undetermined', ['vpc', 'web']]);
    assert.match(listReasons(result, 'web.json'), /assumed to provide SubnetIds/);
  });

  test('is certain once the configuration names the stack', async (t) => {
    const config = 'stacks: { web: { dependsOn: [vpc] } }';
    assert.equal((await run(t, { ...files, 'overcast-cfn.yml': config })).verdict, 'would-hang');
  });

  test('stays a guess after --init', async (t) => {
    const directory = writeFiles(createTempDir(t), files);
    await overcast(['check', directory, '--init']);
    assert.equal((await check({ directory, predict: false })).result.verdict, 'undetermined');
  });

  test('is not guessed again after --init', async (t) => {
    const directory = writeFiles(createTempDir(t), files);
    await overcast(['check', directory, '--init']);
    writeFiles(directory, { 'vpc.json': createNetwork({ Subnets: 'A', SubnetIds: 'A' }) });
    assert.equal((await check({ directory, predict: false })).result.verdict, 'undetermined');
  });

  test('is used for a security group although the target group stays invented', async (t) => {
    const Group = { Type: 'AWS::EC2::SecurityGroup', Properties: { GroupDescription: 'a' } };
    const Parameters = {
      pELBSecurityGroupId: { Type: 'String' },
      pTargetGroup: { Type: 'String' },
    };
    const result = await run(t, {
      'web.json': format({ Parameters, Resources: createServiceResources() }),
      'elb.json': format({
        Resources: { Group },
        Outputs: { ELBSecurityGroup: { Value: { Ref: 'Group' } } },
      }),
    });
    assert.deepEqual([result.verdict, listNames(result)], ['stable', ['elb', 'web']]);
  });

  test('is not used if two templates have it', async (t) => {
    const result = await run(t, { ...files, 'other.json': files['vpc.json'] });
    assert.deepEqual([result.verdict, listNames(result)], ['stable', ['web']]);
  });

  test('is not used if its template fails, and the problem is listed', async (t) => {
    const result = await run(t, {
      ...files,
      'vpc.json': createNetwork({ Subnets: 'A' }, '10.8.0.0/99'),
    });
    assert.deepEqual([result.verdict, listNames(result)], ['stable', ['web']]);
    assert.match(listReasons(result, 'vpc.json'), /its verdict is (failed|invalid)/);
  });
});

describe('the stacks of a script', () => {
  test('have its names and its order', async (t) => {
    const queue = format({ Resources: { Jobs: { Type: 'AWS::SQS::Queue' } } });
    const script = [
      deploy('jobs', '', 'z.json'),
      ...['b', 'a'].map((name) => deploy(name, '', 'web.json')),
    ];
    const result = await run(t, { 'web.json': SOUND, 'z.json': queue, 'up.sh': script.join('') });
    assert.deepEqual(listNames(result), ['jobs', 'b', 'a']);
  });

  test('can be amended under the name of their template', async (t) => {
    const result = await run(t, {
      'web.json': SOUND,
      'up.sh': deploy('shop', '', 'web.json'),
      'overcast-cfn.yml': 'stacks: { web: { region: eu-west-1 } }',
    });
    assert.deepEqual([result.verdict, listNames(result)], ['stable', ['web']]);
  });

  test('are undetermined if an error rests on a default that the script replaces', async (t) => {
    const web = format({
      Parameters: { Size: { Type: 'String', Default: '300' } },
      Resources: createServiceResources({ task: { Memory: { Ref: 'Size' } } }),
    });
    const result = await run(t, { 'web.json': web, 'up.sh': deploy('web', 'Size=$SIZE') });
    assert.equal(result.verdict, 'undetermined');
    assert.match(result.diagnosis[0]?.hint ?? '', /web: \{ parameters: \{ Size: <value> \} \}/);
  });
});

describe('a service behind a condition', () => {
  const { Service, ...others } = createServiceResources({ service: { DesiredCount: -1 } });
  const web = format({
    Parameters: { Image: { Type: 'String', Default: '' } },
    Conditions: { IsOn: { 'Fn::Not': [{ 'Fn::Equals': [{ Ref: 'Image' }, ''] }] } },
    Resources: { ...others, Service: { ...Service, Condition: 'IsOn' } },
  });
  const [off, on] = [deploy('web', 'Image='), deploy('web', 'Image=a')];
  const rows: Record<string, Files> = {
    'a later step': { 'up.sh': off + on },
    'an earlier step': { 'up.sh': on + off },
    'another script': { 'a.sh': off, 'b.sh': on },
    'a computed image': { 'up.sh': deploy('web', 'Image=$URI') },
  };
  for (const [title, files] of Object.entries(rows)) {
    test(`is checked if ${title} switches it on`, async (t) => {
      const { verdict } = await run(t, { 'web.json': web, ...files });
      assert.ok(['failed', 'invalid'].includes(verdict), verdict);
    });
  }
});

describe('a template that nothing deploys', () => {
  const files = { 'orders/service.json': SOUND, 'starter/service.json': BROKEN };
  const packaged = `aws cloudformation package --template-file orders/service.json > "$1.yml"\n${deploy('shop', '', '"$1.yml"')}`;

  test('is listed with its problem, and does not fail the project', async (t) => {
    const result = await run(t, { ...files, 'up.sh': packaged });
    assert.deepEqual([result.verdict, listNames(result)], ['stable', ['shop']]);
    assert.match(listReasons(result, 'starter/service.json'), /no command.*its verdict is \w+: ./);
  });

  test('is checked if the configuration has an entry for it', async (t) => {
    const config = 'stacks: { starter-service: { region: eu-west-1 } }';
    const result = await run(t, { ...files, 'up.sh': packaged, 'overcast-cfn.yml': config });
    assert.equal(result.verdict, 'failed');
  });

  test('can be checked as the ignored result of a merge', async (t) => {
    const parts = {
      'parts/web.json': SOUND,
      'up.sh': 'rain merge parts/*.json -o all.json\nrain deploy all.json',
    };
    const { diagnosis } = await run(t, parts);
    assert.match(diagnosis[0]?.hint ?? '', /Generate the template from parts\/web.json/);
    const config = 'stacks: { app: { template: all.json } }';
    const merged = { 'all.json': SOUND, '.gitignore': 'all.json', 'overcast-cfn.yml': config };
    assert.equal((await run(t, { ...parts, ...merged })).verdict, 'stable');
  });

  test('is listed if the configuration lists only others', async (t) => {
    const config = 'stacks: { orders: { template: orders/service.json } }';
    const result = await run(t, { ...files, 'overcast-cfn.yml': config });
    assert.equal(result.verdict, 'stable');
    assert.match(listReasons(result, 'starter/service.json'), /does not list it/);
  });
});

describe('a network that provides the imports of a service', () => {
  const createFiles = (exported: string, imported: string): Files => {
    const Parameters = { Stage: { Type: 'String' } };
    const Outputs = { First: { Value: { Ref: 'A' }, Export: { Name: { 'Fn::Sub': exported } } } };
    const Subnets = [{ 'Fn::ImportValue': { 'Fn::Sub': imported } }];
    return {
      'vpc.json': format({ ...JSON.parse(createNetwork({})), Parameters, Outputs }),
      'web.json': format({
        Parameters: { ...Parameters, Domain: { Type: 'String', Default: '' } },
        Resources: createServiceResources({
          container: { Image: 'public.ecr.aws/docker/library/httpd:2.4' },
          service: { NetworkConfiguration: { AwsvpcConfiguration: { Subnets } } },
        }),
      }),
    };
  };

  test('is a guess if its command gives it another name', async (t) => {
    const result = await run(t, {
      ...createFiles('${AWS::StackName}-subnet', 'shared-subnet'),
      'vpc.sh': deploy('trial', 'Stage=dev', 'vpc.json'),
      'web.sh': deploy('web', 'Stage=dev'),
    });
    assert.deepEqual(listNames(result).toSorted(), ['shared', 'web']);
    assert.equal(result.verdict, 'undetermined');
  });

  test('gets the environment of the service, although its command defaults to another', async (t) => {
    const result = await run(t, {
      ...createFiles('subnet-${Stage}', 'subnet-${Stage}'),
      'up.sh': ['vpc', 'web'].map((name) => deploy(name, 'file://params/dev.json')).join(''),
      'params/dev.json': format({ Stage: 'dev', Domain: 'dev.example.com' }),
      'params/prod.json': format({ Stage: 'prod', Domain: 'example.com' }),
    });
    assert.equal(result.verdict, 'would-hang');
  });
});

test('an invented import is the ARN of a secret if a container selects a key from it', async (t) => {
  const ValueFrom = { 'Fn::Join': ['', [{ 'Fn::ImportValue': 'data:Output1' }, ':password::']] };
  const Resources = createServiceResources({ container: { Secrets: [{ Name: 'P', ValueFrom }] } });
  const result = await run(t, { 'web.json': format({ Resources }) });
  assert.match(JSON.stringify(result), /arn:aws:secretsmanager:[^"]*:secret:/);
  assert.doesNotMatch(JSON.stringify(result.diagnosis), /ssm:GetParameters/);
});

test('the defaults are listed if a program builds the parameters', async (t) => {
  const template = format({
    Parameters: { Secret: { Type: 'String', Default: '' }, Size: { Type: 'Number', Default: 1 } },
    Conditions: { HasNoSecret: { 'Fn::Equals': [{ Ref: 'Secret' }, ''] } },
    Resources: createServiceResources(),
  });
  const read = async (values: string) =>
    listReasons(await run(t, { 'web.json': template, 'up.sh': deploy('web', values) }), 'web.json');
  assert.match(await read('$(python3 values.py)'), /the defaults of Secret, Size are assumed/);
  assert.doesNotMatch(await read('Size=2'), /are assumed/);
});
