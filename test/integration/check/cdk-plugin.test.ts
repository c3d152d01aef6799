/** The plugin and `check --assembly`, on assemblies that are written without the CDK. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { OvercastPlugin, type OvercastPluginOptions } from '../../../src/cdk/index.ts';
import { check } from '../../../src/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { hashTree } from './sample-repository.ts';

const GOOD = { Resources: createServiceResources() };
const BAD_SIZE = { Resources: createServiceResources({ task: { Cpu: '300' } }) };
const ROLE = {
  Type: 'AWS::IAM::Role',
  Properties: {
    AssumeRolePolicyDocument: {
      Statement: [
        {
          Effect: 'Allow',
          Action: 'sts:AssumeRole',
          Principal: { Service: 'ecs-tasks.amazonaws.com' },
        },
      ],
    },
  },
};
const LOG_OPTIONS = {
  'awslogs-group': { Ref: 'Logs' },
  'awslogs-region': { Ref: 'AWS::Region' },
  'awslogs-stream-prefix': 'api',
};
/** Its execution role cannot write logs. */
const HANGING = {
  Resources: {
    Role: ROLE,
    Logs: { Type: 'AWS::Logs::LogGroup' },
    ...createServiceResources({
      task: { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
      container: { LogConfiguration: { LogDriver: 'awslogs', Options: LOG_OPTIONS } },
    }),
  },
  Outputs: { Role: { Value: { Ref: 'Role' }, Export: { Name: 'role' } } },
};
const EMPTY_REPOSITORY = {
  Resources: {
    Images: { Type: 'AWS::ECR::Repository' },
    Role: {
      ...ROLE,
      Properties: {
        ...ROLE.Properties,
        ManagedPolicyArns: [
          'arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy',
        ],
      },
    },
    ...createServiceResources({
      task: { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
      container: { Image: { 'Fn::GetAtt': ['Images', 'RepositoryUri'] } },
    }),
  },
};

const createPolicy = (role: object) => ({
  Type: 'AWS::IAM::Policy',
  Properties: {
    PolicyName: 'logs',
    Roles: [role],
    PolicyDocument: { Statement: [{ Effect: 'Allow', Action: 'logs:*', Resource: '*' }] },
  },
});

interface Setup {
  /** Templates by stack name. `Later` depends on `Web`. */
  readonly stacks: { readonly [name: string]: object };
  readonly missing?: readonly object[];
  /** Relative to the repository. The app is in `infra`. */
  readonly files?: { readonly [path: string]: string };
  readonly variables?: { readonly [name: string]: string | undefined };
  readonly options?: OvercastPluginOptions;
  readonly isOldCdk?: boolean;
  readonly scope?: readonly string[];
}

function createRepository(t: TestContext, { stacks, missing = [], files }: Setup): string {
  const artifacts = Object.keys(stacks).map((name) => [
    name,
    {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile: `${name}.json` },
      dependencies: name === 'Later' ? ['Web'] : [],
    },
  ]);
  const manifest = { version: '36.0.0', artifacts: Object.fromEntries(artifacts), missing };
  const assembly = Object.entries({ manifest, ...stacks }).map(([name, body]) => [
    `infra/cdk.out/${name}.json`,
    JSON.stringify(body, null, 1),
  ]);
  const root = writeFiles(createTempDir(t), {
    'infra/cdk.json': '{ "app": "echo > ran" }',
    ...Object.fromEntries(assembly),
    ...files,
  });
  mkdirSync(join(root, '.git'));
  return root;
}

/** Calls the plugin as the CDK does, and requires that no file changes. */
function validate(t: TestContext, setup: Setup) {
  const root = createRepository(t, setup);
  setEnvironment(t, {
    CDK_OUTDIR: 'cdk.out',
    CDK_DEFAULT_ACCOUNT: undefined,
    CDK_CONTEXT_JSON: undefined,
    OVERCAST_CFN_SKIP_PLUGIN: undefined,
    ...setup.variables,
  });
  const { scope = Object.keys(setup.stacks), isOldCdk, options } = setup;
  const templatePaths = scope.map((name) => join(root, `infra/cdk.out/${name}.json`));
  const [before, directory] = [hashTree(root), process.cwd()];
  const write = t.mock.method(process.stderr, 'write', () => true);
  process.chdir(join(root, 'infra'));
  try {
    const context = { templatePaths, ...(!isOldCdk && { stackTemplates: [] }) };
    const { success, violations } = new OvercastPlugin(options).validate(context);
    assert.deepEqual(hashTree(root), before);
    const entries = violations.map(
      ({ severity, ruleName, violatingResources: [resource] }) =>
        `${severity} ${ruleName} ${resource?.constructPath ?? 'app'}`,
    );
    return {
      outcome: [success ? 'continues' : 'stops', ...entries].join(', '),
      text: violations.map(({ description, fix }) => `${description} ${fix}`).join('\n'),
      printed: write.mock.calls.map((call) => call.arguments[0]).join(''),
    };
  } finally {
    process.chdir(directory);
    write.mock.restore();
  }
}

const INVALID_QUEUE = { Type: 'AWS::SQS::Queue', Properties: { Tags: 'jobs' } };
const WARNED = 'continues, warning TASK-NOT-ALLOWED Web';
const UNCHECKED = 'continues, warning NOT-CHECKED app';
const CRASH = "images: { 'example.com/api:1': { exits: { after: 1s, code: 1 } } }";
const CASES: readonly (readonly [string, Setup, string, RegExp?])[] = [
  ['a stable service is not reported', { stacks: { Web: GOOD } }, 'continues'],
  [
    'a service that would hang stops the CDK, whatever loader the app uses',
    { stacks: { Web: HANGING }, variables: { NODE_OPTIONS: '--require ts-node/missing' } },
    'stops, error TASK-NOT-ALLOWED Web',
    /would hang/,
  ],
  [
    'a fault of a first creation is a warning',
    { stacks: { Web: EMPTY_REPOSITORY } },
    'continues, warning IMAGE-NOT-PULLED Web',
    /only the first creation/,
  ],
  [
    'an unrelated parameter does not weaken a fault',
    { stacks: { Web: { ...HANGING, Parameters: { Count: { Type: 'Number', Default: 1 } } } } },
    'stops, error TASK-NOT-ALLOWED Web',
  ],
  [
    'a permission that another parameter value grants is a warning',
    {
      stacks: {
        Web: {
          Parameters: { Action: { Type: 'String', Default: 's3:GetObject' } },
          Resources: {
            ...HANGING.Resources,
            Role: {
              ...ROLE,
              Properties: {
                ...ROLE.Properties,
                Policies: [
                  {
                    PolicyName: 'own',
                    PolicyDocument: {
                      Statement: [{ Effect: 'Allow', Action: { Ref: 'Action' }, Resource: '*' }],
                    },
                  },
                ],
              },
            },
          },
        },
      },
    },
    WARNED,
    /rests on the default of parameter Action/,
  ],
  [
    'a permission that a later stack grants is a warning',
    {
      stacks: {
        Web: HANGING,
        Later: { Resources: { Grant: createPolicy({ 'Fn::ImportValue': 'role' }) } },
      },
    },
    WARNED,
    /Grant in stack Later/,
  ],
  [
    'a permission that is granted after the service is a warning',
    {
      stacks: {
        Web: {
          Resources: {
            ...HANGING.Resources,
            Grant: { ...createPolicy({ Ref: 'Role' }), DependsOn: 'Service' },
          },
        },
      },
    },
    WARNED,
    /Grant in stack Web/,
  ],
  [
    'a permission that is granted after the service is a warning if another resource fails first',
    {
      stacks: {
        Web: {
          Resources: {
            ...HANGING.Resources,
            Jobs: INVALID_QUEUE,
            Grant: { ...createPolicy({ Ref: 'Role' }), DependsOn: 'Service' },
          },
        },
      },
    },
    'continues, warning PROPERTY-TYPE Web, warning TASK-NOT-ALLOWED Web',
  ],
  [
    'a fault behind a stack that did not deploy is a warning',
    { stacks: { Web: EMPTY_REPOSITORY, Later: BAD_SIZE } },
    'continues, warning IMAGE-NOT-PULLED Web, warning ECS-TASK-SIZE Later',
    /could not deploy stack Web first/,
  ],
  [
    'a command that bundles no stack, such as cdk rollback, is not stopped',
    { stacks: { Web: HANGING }, variables: { CDK_CONTEXT_JSON: '{"aws:cdk:bundling-stacks":[]}' } },
    WARNED,
    /deploys no template/,
  ],
  [
    'a plugin of one stage does not report the stacks of another',
    { stacks: { Web: GOOD, Other: BAD_SIZE }, scope: ['Web'] },
    'continues',
  ],
  [
    'a pass with missing lookups is not checked',
    { stacks: { Web: HANGING }, missing: [{ key: 'vpc', provider: 'vpc-provider', props: {} }] },
    UNCHECKED,
    /vpc-provider/,
  ],
  [
    'the scenario of an environment in a parent directory applies',
    {
      stacks: { Web: GOOD },
      files: { 'overcast-cfn.yml': 'environments: { prod: { scenario: s.yml } }', 's.yml': CRASH },
      options: { environment: 'prod' },
    },
    'stops, error CONTAINER-EXITED Web',
  ],
  [
    'an invalid configuration is a warning',
    { stacks: { Web: HANGING }, files: { 'overcast-cfn.yml': 'ignored: []' } },
    UNCHECKED,
    /overcast-cfn\.yml/,
  ],
  [
    'a check that times out is a warning',
    { stacks: { Web: HANGING }, options: { timeoutSeconds: 0.001 } },
    UNCHECKED,
    /more than 0\.001 s/,
  ],
  [
    'an app without a service starts no check',
    { stacks: { Web: { Resources: { Role: ROLE } } }, options: { timeoutSeconds: 0.001 } },
    'continues',
  ],
  [
    'a unit test starts no check',
    { stacks: { Web: HANGING }, variables: { CDK_OUTDIR: undefined } },
    'continues',
  ],
  [
    'the variable skips the check',
    { stacks: { Web: HANGING }, variables: { OVERCAST_CFN_SKIP_PLUGIN: 'true' } },
    'continues',
  ],
];

for (const [title, setup, expected, pattern = /^/] of CASES) {
  test(`CDK plugin: ${title}`, (t) => {
    const { outcome, text, printed } = validate(t, setup);
    assert.equal(outcome, expected, text);
    assert.match(text, pattern);
    assert.equal(printed, '');
  });
}

test('CDK plugin: a failed report names only the stacks to stop, and warnings are printed', (t) => {
  const { outcome, printed } = validate(t, { stacks: { Web: BAD_SIZE, Other: EMPTY_REPOSITORY } });
  assert.equal(outcome, 'stops, error ECS-TASK-SIZE Web');
  assert.match(printed, /^WARNING .*IMAGE-NOT-PULLED\)\n {3}Other\n/);
});

test('CDK plugin: warnings are printed for a release that would hide them', (t) => {
  const { outcome, printed } = validate(t, { stacks: { Web: EMPTY_REPOSITORY }, isOldCdk: true });
  assert.equal(outcome, 'continues');
  assert.match(printed, /^WARNING .*IMAGE-NOT-PULLED/);
});

test('an app that check runs is told to skip the plugin', async (t) => {
  const directory = writeFiles(createTempDir(t), {
    'cdk.json': '{ "app": "app.cjs" }',
    'app.cjs': "throw new Error('skip is ' + process.env.OVERCAST_CFN_SKIP_PLUGIN);",
  });
  assert.match(JSON.stringify((await check({ directory })).result.diagnosis), /skip is true/);
});

test("check --assembly uses the app's parameters, and nothing else of the project", async (t) => {
  const Parameters = { Size: { Type: 'String', Default: '300' } };
  const Resources = createServiceResources({ task: { Cpu: { Ref: 'Size' } } });
  const root = createRepository(t, {
    stacks: { Web: { Parameters, Resources } },
    files: {
      'other.json': JSON.stringify(BAD_SIZE),
      'overcast-cfn.yml': "stacks: { other: {} }\napps: { infra: { parameters: { Size: '256' } } }",
    },
  });
  const { result } = await check({ cwd: root, assembly: 'infra/cdk.out' });
  const verdicts = result.stacks.map(({ stackName, verdict }) => `${stackName} ${verdict}`);
  assert.deepEqual(verdicts, ['Web stable']);
});

test('check --assembly rejects a missing directory, and options that need the app', (t) => {
  const root = createRepository(t, { stacks: { Web: GOOD } });
  const reject = (...args: string[]) => overcast(['check', '--assembly', ...args], root).stderr;
  assert.match(reject('missing'), /"missing" is not a directory/);
  assert.match(reject('infra/cdk.out', '--base', 'main'), /Cannot use --assembly with --base/);
  assert.match(reject('infra/cdk.out', '-c', 'a=b'), /Cannot use --assembly with --context/);
  assert.match(reject('infra/cdk.out', '--watch'), /Cannot use --watch with --assembly/);
});

test('CDK plugin: a service that would hang stops the CDK although another resource fails first', (t) => {
  const others = { Jobs: INVALID_QUEUE, Grant: createPolicy({ Ref: 'Other' }), Other: ROLE };
  const { outcome, printed } = validate(t, {
    stacks: { Web: { Resources: { ...HANGING.Resources, ...others } } },
  });
  assert.equal(outcome, 'stops, error TASK-NOT-ALLOWED Web');
  assert.match(printed, /^WARNING Jobs .*PROPERTY-TYPE/);
});
