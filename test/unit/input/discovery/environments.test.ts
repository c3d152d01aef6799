import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { loadProject } from '../../../../src/deploy/project/load-project.ts';
import {
  discoverProject,
  listProjectFiles,
  type Project,
} from '../../../../src/input/discovery/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';
import { forEachSeed, listSeeds, SEEDS } from '../../../support/seeds.ts';

type Files = { readonly [path: string]: string };

const createService = (parameter = '', rest = '', count = '1') => `Parameters:
  Size: { Type: String, Default: none }
  Owner: { Type: String, Default: nobody }
  ${parameter}
${rest}
Resources:
  Web:
    Type: AWS::ECS::Service
    Properties:
      DesiredCount: ${count}
`;
const createMapped = (name: string, keys: readonly string[]) =>
  createService(
    `${name}: { Type: String }`,
    `Mappings: { By: { ${keys.map((key) => `${key}: { Count: 1 }`).join(', ')} } }`,
    `!FindInMap [By, !Ref ${name}, Count]`,
  );
const createValues = (Size: string) => JSON.stringify({ Size, Owner: 'us' });
const deploy = (stack: string, values: string) =>
  `aws cloudformation deploy --template-file web.yml --stack-name ${stack} --parameter-overrides ${values}`;
const createMakefile = (names: readonly string[]) =>
  names.map((name) => `${name}:\n\t${deploy(`shop-${name}`, `Size=${name}`)}\n`).join('');
const createSamConfig = (names: readonly string[]) =>
  names
    .map(
      (name) =>
        `[${name}.deploy.parameters]\ntemplate = "web.yml"\nparameter_overrides = "Size=${name}"\n`,
    )
    .join('');
const createFiles = (names: readonly string[]): Files =>
  Object.fromEntries(names.map((name) => [`params/web-${name}.json`, createValues(name)]));
const createJob = (values: string, rest: object = {}) => ({
  'runs-on': 'ubuntu-latest',
  ...rest,
  steps: [{ run: deploy('shop', values) }],
});
const createWorkflow = (jobs: object, on: unknown = 'push'): Files => ({
  '.github/workflows/ship.yml': JSON.stringify({ on, jobs }, null, 2),
});

const PLAIN = createService();
const OPEN = createService('Env: { Type: String }');
const MAPPED = createMapped('Env', ['dev', 'production']);

async function load(t: TestContext, files: Files, environment?: string): Promise<Project> {
  const directory = writeProjectFolder(t, { 'web.yml': PLAIN, ...files });
  return (await loadProject({ directory, ...(environment && { environment }) })).project;
}

const listNames = ({ deployments }: Project) => deployments.map(({ environment }) => environment);
const getValue = ({ candidates }: Project, path: string, name: string) =>
  candidates?.find(({ stack }) => stack.template === path)?.parameters[name];

describe('the environments of a project', () => {
  const cases: readonly [title: string, files: Files, names: string, byDefault?: string][] = [
    ['a mapping', { 'web.yml': MAPPED }, 'production dev', 'dev'],
    [
      'a mapping by another name',
      { 'web.yml': createMapped('Tier', ['prod', 'qa']) },
      'prod qa',
      'prod',
    ],
    ['a mapping of sizes', { 'web.yml': createMapped('Tier', ['small', 'large']) }, ''],
    ['a mapping of Regions', { 'web.yml': createMapped('Env', ['us-east-1', 'eu-west-1']) }, ''],
    [
      'a condition',
      {
        'web.yml': createService(
          'Stage: { Type: String, Default: dev }',
          'Conditions: { Live: !Equals [!Ref Stage, prod] }',
        ),
      },
      'prod dev',
      'dev',
    ],
    [
      'the mapping of a nested stack',
      {
        'web.yml': MAPPED,
        'root.yml':
          'Parameters: { Env: { Type: String, Default: dev } }\nResources:\n  Child:\n    Type: AWS::CloudFormation::Stack\n    Properties: { TemplateURL: web.yml, Parameters: { Env: !Ref Env } }\n',
      },
      'production dev',
      'dev',
    ],
    ['Make targets', { Makefile: createMakefile(['beta', 'prod']) }, 'prod beta', 'prod'],
    ['two services of one template', { Makefile: createMakefile(['api', 'worker']) }, ''],
    [
      'files for two Regions',
      createFiles(['prod-eu', 'prod-us', 'dev']),
      'prod-eu prod-us dev',
      'prod-eu',
    ],
    ['pre-prod', createFiles(['pre-prod', 'prod']), 'prod preprod', 'prod'],
    ['two spellings', { 'web.yml': MAPPED, ...createFiles(['prod']) }, 'prod dev', 'prod'],
    [
      'SAM sections',
      { 'samconfig.toml': createSamConfig(['default', 'blue']) },
      'blue default',
      'default',
    ],
    ['paths', { 'envs/acme/api.yml': PLAIN, 'envs/prod/api.yml': PLAIN }, 'prod acme'],
    [
      'a folder beside prod',
      { 'acme/api.yml': PLAIN, 'prod/api.yml': PLAIN, 'shared/api.yml': PLAIN },
      'prod acme',
    ],
    ['one demo', { 'demo/api.yml': PLAIN }, ''],
    [
      'jobs',
      createWorkflow({
        a: createJob('Size=a', { environment: 'lab' }),
        b: createJob('Size=b', { environment: { name: 'Production' } }),
      }),
      'production lab',
      'production',
    ],
    [
      'a choice input',
      {
        'web.yml': OPEN,
        ...createWorkflow(
          { a: createJob(`Env=\${{ inputs.stage }}`) },
          {
            workflow_dispatch: { inputs: { stage: { type: 'choice', options: ['lab', 'prod'] } } },
          },
        ),
      },
      'prod lab',
    ],
    [
      'a matrix',
      {
        'web.yml': OPEN,
        ...createWorkflow({
          a: createJob(`Env=\${{ matrix.env }}`, {
            strategy: { matrix: { env: ['lab', 'prod'] } },
          }),
        }),
      },
      'prod lab',
      'prod',
    ],
    [
      'a configured value',
      { 'web.yml': MAPPED, 'overcast-cfn.yml': 'parameters: { Env: production }' },
      'production',
      'production',
    ],
  ];
  for (const [title, files, names, byDefault] of cases) {
    it(`lists ${names || 'none'} for ${title}`, async (t) => {
      const project = await load(t, files);
      assert.deepEqual([listNames(project).join(' '), project.environment], [names, byDefault]);
    });
  }

  it('gives each stack the spelling that it accepts', async (t) => {
    const project = await load(
      t,
      { 'web.yml': MAPPED, 'api.yml': OPEN, 'jobs.yml': createMapped('Stage', ['Dev', 'Prd']) },
      'prod',
    );
    assert.deepEqual(
      project.stacks.map(({ parameters }) => parameters),
      [{ Env: 'production' }, { Stage: 'Prd' }, { Env: 'production' }],
    );
  });

  it('keeps the values of matrix jobs that share a stack name', async (t) => {
    const include = [
      { env: 'lab', size: 'a' },
      { env: 'prod', size: 'b' },
    ];
    const job = createJob(`Env=\${{ matrix.env }} Size=\${{ matrix.size }}`, {
      strategy: { matrix: { include } },
    });
    const project = await load(t, { 'web.yml': OPEN, ...createWorkflow({ job }) }, 'lab');
    assert.deepEqual(project.stacks[0]?.parameters, { Env: 'lab', Size: 'a' });
  });

  it('omits the stacks of other environments', async (t) => {
    const files = {
      ...createFiles(['dev', 'prod']),
      'dev/debug.yml': PLAIN,
      'mail.yml': PLAIN,
      'params/mail-dev.json': createValues('dev'),
      'mock.yml': createMapped('Env', ['dev', 'qa']),
    };
    assert.deepEqual(
      (await load(t, files, 'prod')).stacks.map(({ name }) => name),
      ['web'],
    );
    assert.equal((await load(t, files, 'dev')).stacks.length, 4);
  });

  it('rejects a name under which another environment would be checked', async (t) => {
    for (const files of [
      { Makefile: createMakefile(['dev']) },
      { 'web.yml': MAPPED, 'tsconfig.staging.json': '{}' },
      createFiles(['dev', 'prod']),
    ])
      for (const name of ['staging', 'web'])
        await assert.rejects(load(t, files, name), /has no environment/);
    const fixed = { 'web.yml': MAPPED, 'overcast-cfn.yml': 'parameters: { Env: dev }' };
    await assert.rejects(load(t, fixed, 'prod'), /has the values of "dev"/);
  });

  const unnamed: readonly Files[] = [
    { 'demo/api.yml': PLAIN },
    { 'deploy.sh': deploy('shop', 'Size=a') },
    { Makefile: createMakefile(['api', 'worker']) },
    { 'samconfig.toml': createSamConfig(['default']) },
    createWorkflow({ ship: createJob('Size=b') }),
    { 'params/web.json': createValues('c') },
    { 'jobs/mail.yml': PLAIN, 'jobs/mail.json': createValues('d') },
    { 'overcast-cfn.yml': 'parameters: { Owner: them }' },
  ];
  // The name `default` is absent, because it selects that section of the SAM configuration.
  const requested = ['prod', 'Staging', 'acme', 'pr-42', 'prod-eu', 'dev2', 'blue'];
  for (const seed of listSeeds(SEEDS / 10)) {
    it(`gives any name the stacks and values of a project that names none, seed ${seed}`, async (t) => {
      const parts = unnamed.filter((_, bit) => ((seed * 73) >> bit) % 2 === 1);
      const files: Files = Object.assign({}, ...parts);
      const summarize = ({ stacks, candidates }: Project) => [
        stacks.map(({ name }) => name),
        candidates?.map(({ parameters }) => parameters),
      ];
      const plain = await load(t, files);
      assert.deepEqual(listNames(plain), []);
      const named = await load(t, files, requested[seed % requested.length]);
      assert.deepEqual(summarize(named), summarize(plain));
    });
  }

  it('lists each environment, and selects only its values', (t) => {
    const pool = ['beta', 'dev', 'acme', 'staging', 'blue', 'dev2'];
    const layouts: readonly ((names: readonly string[]) => Files)[] = [
      createFiles,
      (names) => ({ Makefile: createMakefile(names) }),
      (names) => ({ 'samconfig.toml': createSamConfig(names) }),
    ];
    forEachSeed(SEEDS / 5, (seed) => {
      const names = [...pool.filter((_, bit) => ((seed * 37) >> bit) % 2 === 1), 'prod'];
      const api = seed % 2 === 0 ? OPEN : createMapped('Env', names);
      const files = listProjectFiles(
        writeProjectFolder(t, { 'web.yml': PLAIN, 'api.yml': api, ...layouts[seed % 3]?.(names) }),
      );
      assert.deepEqual(listNames(discoverProject(files)).sort(), names.toSorted());
      for (const environment of names) {
        const project = discoverProject(files, { environment });
        assert.deepEqual(
          [getValue(project, 'web.yml', 'Size'), getValue(project, 'api.yml', 'Env')],
          [environment, environment],
        );
      }
    });
  });
});
