import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { finishSteps } from '../../../../src/base/host/index.ts';
import { substitute, unify } from '../../../../src/input/discovery/links/patterns.ts';
import { linkStacks } from '../../../../src/input/discovery/links.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

interface Sketch {
  declares?: Record<string, object>;
  imports?: string[];
  exports?: string[];
  resources?: object;
  conditions?: object;
  given?: Record<string, string>;
  name?: string;
}

/** `<Name>` stands for a parameter, and `<Stack>` for the stack's name. */
function toText({ declares = {}, imports = [], exports = [], resources, conditions }: Sketch) {
  const sub = (text: string) => ({
    'Fn::Sub': text.replace('<Stack>', '<AWS::StackName>').replace(/<(.+?)>/g, '$$' + '{$1}'),
  });
  const values = imports.map((name) => ({ 'Fn::ImportValue': sub(name) }));
  return JSON.stringify({
    Parameters: Object.fromEntries(
      Object.entries(declares).map(([key, more]) => [key, { Type: 'String', ...more }]),
    ),
    Conditions: conditions,
    Resources: { User: { Type: 'Custom::User', Properties: { values } }, ...resources },
    Outputs: Object.fromEntries(
      exports.map((name, index) => [`Out${index}`, { Value: 'x', Export: { Name: sub(name) } }]),
    ),
  });
}

/** Files with `service` in their name have a service, and those with `child` are nested. */
function link(sketches: Record<string, Sketch>) {
  const read = (path: string) => toText(sketches[path] ?? {});
  const parsed = Object.entries(sketches)
    .filter(([path]) => !path.includes('child'))
    .map(([path, { given = {}, name }]) => ({
      stack: { name: name ?? path.replaceAll('/', '-'), template: path },
      template: parseTemplate(read(path), path),
      parameters: given,
      hasService: path.includes('service'),
      isNameDerived: name === undefined,
    }));
  const result = finishSteps(
    linkStacks(parsed, {
      directory: '.',
      paths: Object.keys(sketches),
      read,
      unread: new Map(),
    }),
  );
  return { ...result, names: result.stacks.map(({ name }) => name) };
}

const network = { exports: ['<Stack>-Vpc', '<Stack>-Cluster'] };
const serviceOn = (declaration: object, more: Sketch = {}) => ({
  declares: { Base: declaration },
  imports: ['<Base>-Vpc', '<Base>-Cluster'],
  ...more,
});

describe('linkStacks: names', () => {
  test('literal imports order the stacks, and unused templates are left out', () => {
    const { stacks } = link({
      service: { imports: ['Cluster', 'Queue'] },
      cluster: { imports: ['Vpc'], exports: ['Cluster'] },
      queue: { exports: ['Queue'] },
      vpc: { exports: ['Vpc'] },
      budget: { exports: ['Budget'] },
    });
    assert.deepEqual(
      stacks.map(({ name, dependsOn }) => [name, dependsOn]),
      [
        ['vpc', undefined],
        ['cluster', ['vpc']],
        ['queue', undefined],
        ['service', ['cluster', 'queue']],
      ],
    );
  });

  test('an unset parameter takes the name of the exporting stack', () => {
    const { stacks } = link({ network, service: serviceOn({}) });
    assert.deepEqual(stacks[1]?.parameters, { Base: 'network' });
  });

  test('a derived stack name follows a default or a given value', () => {
    const service = serviceOn({ Default: 'shared' });
    assert.deepEqual(link({ network, service }).names, ['shared', 'service']);
    const given = { ...service, given: { Base: 'mine' } };
    assert.deepEqual(link({ network, service: given }).names, ['mine', 'service']);
  });

  test('a given stack name replaces a default, but not a given value', () => {
    const named = { ...network, name: 'prod' };
    const service = serviceOn({ Default: 'shared' });
    assert.deepEqual(link({ named, service }).stacks[1]?.parameters, { Base: 'prod' });
    const given = { ...service, given: { Base: 'mine' } };
    assert.deepEqual(link({ named, service: given }).names, ['service']);
  });

  test('parameters that are unset on both sides get a value that both allow', () => {
    const run = (constraint: object) =>
      link({
        base: { declares: { Env: { AllowedValues: ['qa', 'live'] } }, exports: ['<Env>:Cluster'] },
        service: { declares: { Stage: constraint }, imports: ['<Stage>:Cluster'] },
      }).stacks.map(({ parameters }) => parameters);
    assert.deepEqual(run({ MinLength: 3 }), [{ Env: 'live' }, { Stage: 'live' }]);
    assert.deepEqual(run({ AllowedPattern: '[0-9]+' }), [undefined]);
  });

  test('a name that only ends like an export is not linked', () => {
    const service = { declares: { Base: {} }, imports: ['<Base>-Group'] };
    assert.deepEqual(link({ admin: { exports: ['<Stack>-Admin-Group'] }, service }).names, [
      'service',
    ]);
  });

  test('an import under a false condition is not linked', () => {
    const service = {
      declares: { Alerts: { Default: 'no' } },
      conditions: { Alerts: { 'Fn::Equals': [{ Ref: 'Alerts' }, 'yes'] } },
      resources: { Alarm: { Condition: 'Alerts', Properties: { 'Fn::ImportValue': 'Topic' } } },
    };
    const alerts = { exports: ['Topic'] };
    assert.deepEqual(link({ alerts, service }).names, ['service']);
    const enabled = { ...service, given: { Alerts: 'yes' } };
    assert.deepEqual(link({ alerts, service: enabled }).names, ['alerts', 'service']);
  });

  test('an export of a nested stack belongs to its root', () => {
    const Parameters = { Prefix: { Ref: 'AWS::StackName' } };
    const Child = {
      Type: 'AWS::CloudFormation::Stack',
      Properties: { TemplateURL: 'child', Parameters },
    };
    const { names } = link({
      root: { resources: { Child } },
      child: { declares: { Prefix: {} }, exports: ['<Prefix>-Vpc'], resources: { Child } },
      service: { imports: ['shared-Vpc'] },
    });
    assert.deepEqual(names, ['shared', 'service']);
  });

  test('SSM parameters and Fn::GetStackOutput link stacks too', () => {
    const write = (Name: string) => ({
      resources: { Value: { Type: 'AWS::SSM::Parameter', Properties: { Name } } },
    });
    const Properties = {
      a: '{{resolve:ssm:/app/queue:1}}',
      b: { 'Fn::GetStackOutput': { StackName: 'data', OutputName: 'Out0' } },
    };
    const { names } = link({
      vpc: write('/app/vpc'),
      queue: write('/app/queue'),
      table: { exports: ['Table'] },
      service: {
        declares: { Vpc: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/app/vpc' } },
        resources: { Reader: { Properties } },
      },
    });
    assert.deepEqual(names, ['queue', 'data', 'vpc', 'service']);
  });
});

describe('linkStacks: alternatives', () => {
  test('a deployed template wins over a closer one, and the link is no guess', () => {
    const { stacks } = link({
      'base/network': { ...network, name: 'shared' },
      'app/network': network,
      'app/service': serviceOn({}, { name: 'web' }),
    });
    const links = stacks.at(-1)?.origins?.filter(({ input }) => input === 'link');
    assert.deepEqual(
      links?.map(({ kind, source }) => [kind, source]),
      [['discovered', 'base/network']],
    );
  });

  test('a tie names the checks that it turns off', () => {
    const resources = { Group: { Type: 'AWS::EC2::SecurityGroup' } };
    const provider = { exports: ['shop-Group'], resources };
    const { choices } = link({ a: provider, b: provider, service: { imports: ['shop-Group'] } });
    assert.deepEqual(choices[0]?.alternatives, ['a', 'b']);
    assert.match(choices[0]?.reason ?? '', /security group rules/);
  });

  test('neither of two equal exporters is used, and both are listed', () => {
    const { names, choices } = link({ public: network, private: network, service: serviceOn({}) });
    assert.deepEqual(names, ['service']);
    assert.deepEqual(
      choices.map(({ chosen, alternatives }) => [chosen, alternatives]),
      [[null, ['public', 'private']]],
    );
  });

  test('the exporter in the same directory is used, and the other is listed', () => {
    const { choices } = link({ 'a/base': network, 'b/base': network, 'b/service': serviceOn({}) });
    assert.deepEqual(choices[0], {
      kind: 'dependency',
      subject: 'b/service',
      chosen: 'b/base',
      alternatives: ['a/base'],
      reason: 'is in the same directory',
    });
  });

  test('an import from outside the project removes no other link', () => {
    const base = { exports: ['Cluster', 'TaskSecurityGroup'] };
    for (const outside of ['PublicListener', 'PublicLoadBalancer', 'SharedSecurityGroup']) {
      const service = { imports: [...base.exports, outside] };
      assert.deepEqual(link({ base, service }).names, ['base', 'service'], outside);
    }
  });

  test('a link that may be a coincidence is named with the way to confirm it, and exact links stay', () => {
    const queue = { exports: ['Queue'] };
    const balancer = { exports: ['<Stack>-TargetGroup'] };
    const service = { imports: ['Queue', 'edge-TargetGroup', 'Vpc', 'Subnets', 'Cluster'] };
    const { names, choices } = link({ queue, balancer, service });
    assert.deepEqual(names, ['queue', 'service']);
    assert.deepEqual(choices.at(-1)?.alternatives, ['balancer']);
    assert.match(choices.at(-1)?.reason ?? '', /stack names and parameters under "stacks"/);
    const named = link({ queue, balancer: { ...balancer, name: 'edge' }, service });
    assert.deepEqual(named.names.toSorted(), ['edge', 'queue', 'service']);
  });

  test('services share an account unless their listener rules have the same priority', () => {
    const withPriority = (Priority: number) => {
      const Rule = { Type: 'AWS::ElasticLoadBalancingV2::ListenerRule', Properties: { Priority } };
      return serviceOn({}, { resources: { Rule } });
    };
    const listGroups = (priority: number) =>
      link({ network, service1: withPriority(1), service2: withPriority(priority) }).stacks.map(
        ({ group }) => group,
      );
    assert.deepEqual(listGroups(2), [undefined, undefined, undefined]);
    assert.deepEqual(listGroups(1), ['service1', 'service1', 'service2']);
  });

  test('a cycle of imports is linked in one direction', () => {
    const { names } = link({
      service: { imports: ['Base'], exports: ['Service'] },
      base: { imports: ['Service'], exports: ['Base'] },
    });
    assert.deepEqual(names, ['base', 'service']);
  });
});

describe('unify', () => {
  test('a pattern unifies with each of its instances, and the result makes them equal', () => {
    const random = seedRandom('unify');
    const draw = (letters: string, length: number) =>
      Array.from({ length }, () => letters[nextInt(random, letters.length)]).join('');
    for (let run = 0; run < 300; run++) {
      const pattern = draw('ab-\u0100\u0101', 6);
      const values = { '\u0100': draw('ab-', 3), '\u0101': draw('ab-', 1) };
      const text = substitute(pattern, (variable) => values[variable as keyof typeof values]);
      const found = unify(pattern, text, () => true);
      assert.equal(
        substitute(pattern, (variable) => found?.get(variable)),
        text,
      );
    }
  });
});
