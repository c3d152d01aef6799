// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/random.ts';
import { listProjectCommands } from '../../../../src/input/discovery/commands/index.ts';
import { listDeployCommands } from '../../../../src/input/discovery/deploy-commands.ts';
import { listProjectFiles } from '../../../../src/input/discovery/files.ts';
import type { ProjectFiles } from '../../../../src/input/discovery/model.ts';
import { checkProject } from '../../../support/generated-project.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';
import { forEachSeed, SEEDS } from '../../../support/seeds.ts';

type Texts = Record<string, string>;

const UP =
  'aws cloudformation deploy --template-file app.yml --stack-name app --parameter-overrides';
const GITLAB = '.gitlab-ci.yml';
const CIRCLE = '.circleci/config.yml';
const SCEPTRE = {
  'config/config.yaml': 'project_code: toys\nregion: us-east-2',
  'templates/app.yml': '',
};
const STACK = 'template: {path: app.yml}\nparameters:\n';

function toFiles(texts: Texts): ProjectFiles {
  return {
    directory: '.',
    paths: Object.keys(texts).sort(),
    unread: new Map(),
    read: (path) => texts[path],
  };
}

function summarize(files: ProjectFiles): readonly string[] {
  return listDeployCommands(files, []).map(({ values, isOpenEnded }) =>
    [
      ...[...values].map(([name, value]) => `${name}=${value?.text}`),
      ...(isOpenEnded ? ['...'] : []),
    ]
      .join(' ')
      .replaceAll('\uFFFD', '?'),
  );
}

function writePipeline(stages: Texts, template = 'app.yml'): string {
  const items = Object.entries(stages).map(
    ([name, setting]) => `
        - Name: ${name}
          Actions:
            - ActionTypeId: {Provider: CloudFormation}
              Configuration:
                ActionMode: CREATE_UPDATE
                StackName: app
                TemplatePath: Built::${template}
                ${setting}`,
  );
  return `Parameters: {Size: {Type: String, Default: '9'}}\nResources:\n  Line:\n    Type: AWS::CodePipeline::Pipeline\n    Properties:\n      Stages:${items.join('')}`;
}

const CASES: Record<string, readonly [Texts, ...string[]]> = {
  'GitLab includes, extends and references': [
    {
      [GITLAB]:
        'include: /ci/base.yml\nvariables: {A: 1, B: x$A}\nup:\n  extends: .base\n  variables: {A: 3}\n  script:\n    - !reference [.base, script]',
      'ci/base.yml': `.base:\n  variables: {A: 2, C: 4}\n  script:\n    - ${UP} A=$A B=$B C=$C`,
    },
    'A=3 B=x3 C=4',
  ],
  'GitLab rules': [
    {
      [GITLAB]: `up:\n  variables: {A: 1}\n  rules: [{if: $X, variables: {A: 2}}, {when: manual}]\n  script: ${UP} A=$A`,
    },
    'A=2',
    'A=1',
  ],
  'a GitLab matrix and defaults': [
    {
      [GITLAB]: `default: {before_script: [B=5]}\nup:\n  parallel: {matrix: [{A: [1, 2]}]}\n  script: ${UP} A=$A B=$B`,
    },
    'A=1 B=5',
    'A=2 B=5',
  ],
  'a GitLab parent from another project': [
    {
      [GITLAB]: `include: {project: a/b, file: c.yml}\nvariables: {A: 1}\nup:\n  extends: .far\n  variables: {B: 2}\n  script: ${UP} A=$A B=$B`,
    },
    'A=? B=2',
  ],
  'an unread GitLab script': [
    {
      [GITLAB]: `up:\n  script:\n    - A=1\n    - !reference [.far, script]\n    - ${UP} A=$A B=2`,
    },
    'A=? B=2',
  ],
  'a GitLab dotenv report': [
    {
      [GITLAB]: `variables: {A: 1, B: 010}\nplan:\n  script: echo A=2 > out\n  artifacts: {reports: {dotenv: out}}\nup:\n  script: ${UP} A=$A B=$B`,
    },
    'A=? B=?',
  ],
  'CircleCI parameters and commands': [
    {
      [CIRCLE]: `commands:\n  ship:\n    steps:\n      - run: ${UP} A=<< parameters.a >> B=$B C=<< pipeline.number >>\njobs:\n  up:\n    parameters: {n: {default: 1}}\n    environment: {B: 7}\n    steps: [{ship: {a: << parameters.n >>}}]\nworkflows: {all: {jobs: [up, {up: {n: 2}}]}}`,
    },
    'A=1 B=7 C=?',
    'A=2 B=7 C=?',
  ],
  'variables between CircleCI steps': [
    {
      [CIRCLE]: `jobs:\n  build:\n    environment: {A: 1, B: 1, C: 1}\n    steps:\n      - run: echo 'export A=2' >> $BASH_ENV; export B=2\n      - run: test -n "$X" && echo 'export C=2' >> $BASH_ENV\n      - run: ${UP} A=$A B=$B C=$C`,
    },
    'A=2 B=1 C=?',
  ],
  'a CircleCI step that loads its own variables': [
    {
      [CIRCLE]: `jobs:\n  build:\n    environment: {A: 1}\n    steps:\n      - run: echo 'export A=2' >> $BASH_ENV; source $BASH_ENV; ${UP} A=$A`,
    },
    'A=?',
  ],
  'circle.yml': [
    {
      'circle.yml': `machine: {environment: {A: 1}}\ndeployment:\n  live:\n    commands:\n      - ${UP} A=$A B=$B:\n          environment: {B: 2}`,
    },
    'A=1 B=2',
  ],
  'CodePipeline overrides': [
    {
      'line.yml': writePipeline({
        One: `ParameterOverrides: !Sub '{"A": "1", "B": "\${Size}", "C": "#{Build.Tag}", "D": {"Fn::GetParam": ["a", "b", "c"]}}'`,
        Two: 'ParameterOverrides: !Ref Size',
      }),
    },
    'A=1 B=? C=? D=?',
    '...',
  ],
  'Sceptre resolvers': [
    {
      ...SCEPTRE,
      'config/qa/config.yaml': 'sceptre_user_data: {n: 4}\nparameters: {Z: 1}',
      'config/qa/app.yaml': `${STACK}  A: [a, b]\n  B: !stack_attr sceptre_user_data.n\n  C: !environment_variable C\n  D: !no_value`,
    },
    'A=a,b B=4 C=?',
  ],
  'Sceptre inheritance': [
    {
      ...SCEPTRE,
      'config/qa/config.yaml': 'parameters_inheritance: merge\nparameters: {Z: 1}',
      'config/qa/app.yaml': `${STACK}  A: 2`,
      'config/qa/old.yaml': `obsolete: true\n${STACK}`,
    },
    'Z=1 A=2',
  ],
  'Jinja in Sceptre': [
    {
      ...SCEPTRE,
      'config/app.yaml': `${STACK}  A: {{ var.a }}\n{% if var.b %}\n  B: 1\n{% else %}\n  B: 2\n{% endif %}\n  C: 3`,
    },
    'A=? B=? C=3',
  ],
  'PowerShell variables': [
    {
      'up.ps1': `param(\n  [string]$Size = "2"\n)\n$a = 'x y' # note\n<#\n$a = 3\n#>\n$c = Get-Size\n$out = & ${UP} \`\n "A=$A" B=$size C=$c 'D=$a' "E=$($a.Length)"`,
    },
    'A=x y B=2 C=? D=$a E=?',
  ],
  'PowerShell blocks': [
    {
      'up.ps1': `$a = 1; $b = 1; $d = 1\n$d += 1\nif ($x) { $a = 2 }\ntry {\n $c = 3\n ${UP} A=$a B=$b C=$c D=$d @more\n} catch {}`,
    },
    'A=? B=1 C=3 D=? ...',
  ],
  'a dot-sourced PowerShell file': [{ 'up.ps1': `$a = 1\n. .\\more.ps1\n${UP} A=$a` }, 'A=?'],
  'a PowerShell script with a caller': [
    { 'up.ps1': `param($a = 1)\n${UP} A=$a`, 'go.cmd': 'pwsh up.ps1 -a 2' },
    'A=?',
  ],
  'cmd variables': [
    {
      'up.bat': `@echo off\nset A=1\nset "b=x y"\nrem set A=2\nset C=1\nif "%1"=="big" set C=2\ncall ${UP} ^\n A=%a% "B=%B%" C=%C% D=%1`,
    },
    'A=1 B=x y C=? D=?',
  ],
  'a PowerShell parameter that hides a variable': [
    { 'up.ps1': `$a = 1; $b = 2\nfunction Send-App([string]$a) {\n${UP} A=$a B=$b > log.txt\n}` },
    'A=? B=2',
  ],
  'a CircleCI context': [
    {
      [CIRCLE]: `jobs:\n  up:\n    docker: [{environment: {A: 1}}]\n    environment: {B: 2}\n    steps:\n      - run: ${UP} A=$A B=$B\nworkflows: {all: {jobs: [{up: {context: live}}]}}`,
    },
    'A=? B=2',
  ],
  'a computed GitLab dotenv report': [
    {
      [GITLAB]: `variables: {A: 1}\nplan:\n  script: plan > out\n  artifacts: {reports: {dotenv: out}}\nup:\n  script: ${UP} A=$A`,
    },
    'A=?',
  ],
  'cmd labels': [{ 'up.cmd': `set A=1\nif defined X goto go\nset A=2\n:go\n${UP} A=%A%` }, 'A=?'],
};

const TEMPLATE = `Parameters: {Memory: {Type: String, Default: '1024'}}
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: !Ref Memory
      ContainerDefinitions: [{Name: app, Image: nginx}]
`;

/** Each project has a valid task size in `dev`, and an invalid one in `prod`. */
const PROJECTS: Record<string, Texts> = {
  CodePipeline: {
    'app.yml': TEMPLATE,
    'buildspec.yml':
      'phases:\n  build:\n    commands:\n      - aws cloudformation package --template-file app.yml --s3-bucket b --output-template-file out.yml',
    'a.json': '{"Parameters": {"Memory": "700"}}',
    'line.yml': writePipeline(
      {
        Dev: `TemplateConfiguration: Built::a.json\n${' '.repeat(16)}ParameterOverrides: '{"Memory": "512"}'`,
        Prod: 'TemplateConfiguration: Built::a.json',
      },
      'out.yml',
    ),
  },
  Sceptre: {
    ...SCEPTRE,
    'templates/app.yml': TEMPLATE,
    'templates/size.yml':
      "Resources: {Topic: {Type: AWS::SNS::Topic}}\nOutputs: {Big: {Value: '700'}}",
    'config/dev/app.yaml': `${STACK}  Memory: 512`,
    'config/prod/app.yaml': `${STACK}  Memory: !stack_output prod/size.yaml::Big`,
    'config/prod/size.yaml': 'template_path: size.yml',
  },
  GitLab: {
    'app.yml': TEMPLATE,
    [GITLAB]: `a:\n  environment: dev\n  script: ${UP} Memory=512\nb:\n  environment: {name: prod}\n  script: ${UP} Memory=700`,
  },
  CircleCI: {
    'app.yml': TEMPLATE,
    [CIRCLE]: `jobs:\n  dev:\n    steps:\n      - run: ${UP} Memory=512\n  prod:\n    steps:\n      - run: ${UP} Memory=700`,
  },
  Windows: {
    'app.yml': TEMPLATE,
    'dev.bat': `${UP.replace('app.yml', '%~dp0app.yml')} Memory=512`,
    'prod.ps1': `${UP.replace('app.yml', '.\\app.yml')} Memory=700`,
  },
};

describe('deployments of other tools', () => {
  for (const [title, [texts, ...expected]] of Object.entries(CASES))
    it(`reads ${title}, also with CRLF, a BOM and UTF-16`, (t) => {
      assert.deepEqual(summarize(toFiles(texts)), expected);
      const directory = writeProjectFolder(t, texts);
      for (const encoding of ['utf8', 'utf16le'] as const) {
        for (const [path, text] of Object.entries(texts))
          writeFileSync(join(directory, path), `\uFEFF${text.replaceAll('\n', '\r\n')}`, encoding);
        assert.deepEqual(summarize(listProjectFiles(directory)), expected);
      }
    });

  for (const [tool, texts] of Object.entries(PROJECTS))
    it(`checks each environment of ${tool} with its own values`, async (t) => {
      const check = async (name: string) =>
        JSON.stringify(await checkProject(t, texts, '--environment', name));
      assert.doesNotMatch(await check('dev'), /"error"/);
      assert.match(await check('prod'), /ECS-TASK-SIZE/);
    });

  it('lists only the files that deploy in another way as unread', () => {
    const deploying = {
      Jenkinsfile: `sh '${UP} A=1'`,
      justfile: `up:\n  ${UP} A=1`,
      'Taskfile.yml': 'tasks: {up: {cmds: [sam deploy]}}',
      'azure-pipelines.yml': '- task: CloudFormationCreateOrUpdateStack@1',
      'play.yml': '- amazon.aws.cloudformation:\n    stack_name: app',
      'scripts/up.py': 'boto3.client("cloudformation").create_stack(**options)',
    };
    const others = { 'up.ps1': `${UP} A=1`, 'note.py': `# ${UP}`, 'tests/deploy.py': UP };
    const { unread } = listProjectCommands(toFiles({ ...deploying, ...others }));
    assert.deepEqual(unread.map(({ path }) => path).sort(), Object.keys(deploying).sort());
  });

  it('reads damaged files without an exception', () => {
    const parts = [
      ...'"\'`{}[]()%$\n:',
      '',
      ' null ',
      ' &a [*a] ',
      ' !x ',
      '\n  extends: up\n',
      '<<: ',
      'constructor',
    ];
    const samples = Object.values(CASES);
    forEachSeed(SEEDS * 3, (seed) => {
      const random = seedRandom(String(seed));
      const damage = (text: string) =>
        text.replace(/\w+|\W/g, (one) =>
          nextInt(random, 50) ? one : (parts[nextInt(random, parts.length)] ?? ''),
        );
      const texts = Object.entries(samples[seed % samples.length]?.[0] ?? {}).map(
        ([path, text]) => [path, damage(text)],
      );
      assert.doesNotThrow(() => summarize(toFiles(Object.fromEntries(texts))));
    });
  });
});
