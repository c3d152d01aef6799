import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Files,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const CODE = 'PIPELINE-CANNOT-DEPLOY';
const FILE = 'imagedefinitions.json';
const write = (name: string, file = FILE) =>
  `printf '[{"name":"%s","imageUri":"%s"}]' ${name} $IMAGE > ${file}`;
const LAYOUTS = ['together', 'apart', 'nested', 'assembly'] as const;

interface Options {
  layout?: (typeof LAYOUTS)[number];
  isInline?: boolean;
  container?: string;
  service?: string;
  deploy?: object;
  build?: object;
  commands?: string[];
  artifact?: string;
  spec?: string;
  files?: Files;
}

function createFiles(options: Options): Files {
  const {
    layout = 'apart',
    container = 'api',
    service = 'storefront',
    commands = [write('$NAME')],
    artifact = FILE,
  } = options;
  const spec = JSON.stringify({
    version: 0.2,
    phases: { build: { commands: ['docker push $IMAGE', ...commands] } },
    artifacts: { files: [artifact] },
  });
  const role = 'arn:aws:iam::123456789012:role/release';
  const stage = (Category: string, Provider: string, Configuration: object, input?: string) => ({
    Name: Category,
    Actions: [
      {
        Name: Category,
        ActionTypeId: { Category, Provider, Owner: 'AWS', Version: '1' },
        Configuration,
        InputArtifacts: input ? [{ Name: input }] : [],
        OutputArtifacts: Provider === 'ECS' ? [] : [{ Name: Category }],
      },
    ],
  });
  const Build = {
    Type: 'AWS::CodeBuild::Project',
    Properties: {
      ServiceRole: role,
      Artifacts: { Type: 'CODEPIPELINE' },
      Source: {
        Type: 'CODEPIPELINE',
        BuildSpec: options.spec ?? (options.isInline ? spec : undefined),
      },
      Environment: {
        Type: 'LINUX_CONTAINER',
        ComputeType: 'BUILD_GENERAL1_SMALL',
        Image: 'aws/codebuild/standard:7.0',
        EnvironmentVariables: [{ Name: 'NAME', Value: 'api' }],
      },
    },
  };
  const isNested = layout === 'nested';
  const ProjectName = isNested ? { 'Fn::GetAtt': ['Build', 'Outputs.Name'] } : { Ref: 'Build' };
  const ClusterName = layout === 'together' ? { Ref: 'Cluster' } : { 'Fn::ImportValue': 'cluster' };
  const release = {
    Build: isNested
      ? { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'parts/build.json' } }
      : Build,
    Pipeline: {
      Type: 'AWS::CodePipeline::Pipeline',
      Properties: {
        RoleArn: role,
        ArtifactStore: { Type: 'S3', Location: 'releases' },
        Stages: [
          stage('Source', 'CodeCommit', { RepositoryName: 'shop', BranchName: 'main' }),
          stage('Build', 'CodeBuild', { ProjectName, ...options.build }, 'Source'),
          stage(
            'Deploy',
            'ECS',
            { ClusterName, ServiceName: 'storefront', ...options.deploy },
            'Build',
          ),
        ],
      },
    },
  };
  const resources = createServiceResources({
    cluster: { ClusterName: 'shopping' },
    container: { Name: container },
    service: { ServiceName: service },
  });
  const toArtifact = (name: string, ...dependencies: string[]) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: `${name}.json` },
    dependencies,
  });
  const documents = {
    web: {
      Resources: { ...resources, ...(layout === 'together' && release) },
      Outputs: { Cluster: { Value: { Ref: 'Cluster' }, Export: { Name: 'cluster' } } },
    },
    ...(layout !== 'together' && { release: { Resources: release } }),
    ...(isNested && {
      'parts/build': { Resources: { Build }, Outputs: { Name: { Value: { Ref: 'Build' } } } },
    }),
    ...(layout === 'assembly' && {
      manifest: {
        version: '36.0.0',
        artifacts: { web: toArtifact('web'), release: toArtifact('release', 'web') },
      },
    }),
  };
  const folder = layout === 'assembly' ? 'cdk.out/' : '';
  return {
    ...Object.fromEntries(
      Object.entries(documents).map(([name, body]) => [
        `${folder}${name}.json`,
        JSON.stringify(body, null, 1),
      ]),
    ),
    ...(!options.isInline && { 'buildspec.yml': spec }),
    ...options.files,
  };
}

const select = ({ diagnosis }: ResultDocument) => diagnosis.filter(({ code }) => code === CODE);
const joinTitles = (result: ResultDocument) =>
  select(result)
    .map(({ title }) => title)
    .join('\n');

const FAULTS: readonly (readonly [string, Options, RegExp])[] = [
  ['a renamed container', { container: 'app' }, /container api, but the task has only app$/],
  ['a renamed service', { service: 'checkout' }, /service storefront, which no stack/],
  ['a misspelled cluster', { deploy: { ClusterName: 'shoping' } }, /cluster shoping/],
  ['an unknown build project', { build: { ProjectName: 'bake' } }, /build project bake/],
  ['a build that writes nothing', { commands: [] }, /does not write/],
  ['another FileName', { deploy: { FileName: 'images.json' } }, /needs images.json/],
  ['an artifact without the file', { artifact: 'app.zip' }, /not among the artifacts/],
  [
    'a variable of the action',
    { build: { EnvironmentVariables: '[{"name":"NAME","value":"app"}]' } },
    /container app/,
  ],
  [
    'a wrong name in a script',
    {
      commands: ['sh ci/list.sh'],
      files: { 'ci/list.sh': `cat > ${FILE} <<END\n[{"name": "app"}]\nEND\n` },
    },
    /container app/,
  ],
];
const HARMLESS: readonly (readonly [string, Options])[] = [
  ['a complete renaming', { container: 'app', commands: [write('app')] }],
  ['a file from another program', { commands: ['python3 release.py'] }],
  [
    'a file that is edited afterwards',
    { commands: [write('TOKEN'), `sed -i s/TOKEN/api/ ${FILE}`] },
  ],
  ['a computed name', { commands: [write('$(cat name.txt)')] }],
  ['a pipeline variable', { deploy: { ServiceName: '#{variables.Service}' } }],
  ['an artifact pattern', { artifact: '**/*' }],
  [
    'a cluster ARN',
    { deploy: { ClusterName: 'arn:aws:ecs:us-east-1:123456789012:cluster/shopping' } },
  ],
];

describe('the ECS deploy action of CodePipeline', () => {
  for (const [name, options, title] of FAULTS)
    test(`${name} is a warning`, (t) => {
      const { result } = checkProject(t, createFiles(options));
      assert.match(joinTitles(result), title);
      assert.deepEqual(
        select(result).map(({ severity }) => severity),
        ['warning'],
      );
    });

  for (const [name, options] of HARMLESS)
    test(`${name} is not reported`, (t) => {
      const { result } = checkPullRequest(t, createFiles({}), createFiles(options));
      assert.equal(joinTitles(result), '');
    });

  test('a fault is new in every layout, unless the base has it', (t) => {
    for (const seed of listSeeds(Math.ceil(SEEDS / 25))) {
      const { one } = createChooser(seed);
      const shape = {
        layout: LAYOUTS[seed % LAYOUTS.length] ?? 'apart',
        isInline: one([true, false]),
      };
      const head = createFiles({ ...shape, ...one(FAULTS)[1] });
      const isNew = one([true, true, false]);
      const { result } = checkPullRequest(t, isNew ? createFiles(shape) : head, head);
      assert.deepEqual(
        select(result).map(({ introduced }) => introduced),
        [isNew],
        `seed ${seed}`,
      );
      assert.equal(result.failedOnWarnings === true, isNew, `seed ${seed}`);
    }
  });

  test('what can exist elsewhere is reported only if the base agreed', (t) => {
    for (const options of [{ spec: 'ci/build.yml' }, { deploy: { ClusterName: 'legacy' } }]) {
      const head = createFiles(options);
      assert.equal(joinTitles(checkProject(t, head).result), '');
      assert.equal(select(checkPullRequest(t, createFiles({}), head).result).length, 1);
    }
  });

  test('a change to the pipeline of a further environment is checked', (t) => {
    const create = (name: string): Files => {
      const files = createFiles({ deploy: { ServiceName: { Ref: 'Target' } } });
      const release = {
        Parameters: { Target: { Type: 'String' } },
        ...JSON.parse(files['release.json'] ?? ''),
      };
      const deploy = (stage: string, target: string) =>
        `aws cloudformation deploy --template-file web.json --stack-name web-${stage}\naws cloudformation deploy --template-file release.json --stack-name release-${stage} --parameter-overrides Target=${target}\n`;
      return {
        ...files,
        'release.json': JSON.stringify(release),
        'deploy-prod.sh': deploy('prod', 'storefront'),
        'deploy-staging.sh': deploy('staging', name),
      };
    };
    const { result } = checkPullRequest(t, create('storefront'), create('checkout'));
    assert.match(joinTitles(result), /^.*service checkout.*$/);
  });

  test('--ignore suppresses the warning', (t) => {
    const { result } = checkProject(t, createFiles({ commands: [] }), '--ignore', CODE);
    assert.deepEqual([select(result), result.suppressed?.map(({ code }) => code)], [[], [CODE]]);
  });
});
