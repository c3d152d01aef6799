// Projects that give the NoEcho parameter `Licence` a value, one for each kind of source.

import { load } from 'js-yaml';

export const MARK = 'zqmark';

interface SecretSource {
  readonly files: Record<string, string>;
  /** The file that `--parameters-file` can read. */
  readonly parameters?: string;
  readonly args?: readonly string[];
  /** The commands other than `check` that read the source, if not all do. */
  readonly commands?: readonly string[];
}

/** @param declaration - Further lines of the parameter `Licence` */
export function buildTemplate(declaration = ''): string {
  return `Parameters:
  Memory: { Type: String, Default: '512' }
  Licence:
    Type: String
    NoEcho: true
${declaration}Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: { Ref: Memory }
      ContainerDefinitions:
        - Name: web
          Image: nginx:1.27
          Environment: [{ Name: LICENCE, Value: { Ref: Licence } }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: { Ref: Cluster }
      TaskDefinition: { Ref: Task }
      LaunchType: FARGATE
      NetworkConfiguration:
        AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: [subnet-0123456789abcdef0] }
`;
}

const DEPLOY = 'aws cloudformation deploy --stack-name web --template-file web.yml';
const script = (overrides: string, start = '') => ({
  'deploy.sh': `#!/bin/sh\n${start}${DEPLOY} \\\n  --parameter-overrides ${overrides}\n`,
});
const inTemplate = (text: string) => ({ files: { 'web.yml': text } });
const withDefault = (value: string) => buildTemplate(`    Default: ${value}\n`);
const inFile = (parameters: string, text: string) => ({
  files: { ...script(`file://${parameters}`), [parameters]: `${text}\n` },
  parameters,
});
const inJson = (content: unknown) => inFile('parameters.json', JSON.stringify(content, null, 2));
const nest = (values: string) => `Resources:
  Web:
    Type: AWS::CloudFormation::Stack
    Properties:
      TemplateURL: child.yml
${values}`;

export const SOURCES: { readonly [kind: string]: (value: string) => SecretSource } = {
  'a plain default': (value) => inTemplate(withDefault(value)),
  'an escaped default': (value) => inTemplate(withDefault(`"\\"\\u00e9 ${value}"`)),
  'a block default': (value) => inTemplate(withDefault(`|\n      ${value}\n      ${value}`)),
  'a JSON template': (value) => inTemplate(JSON.stringify(load(withDefault(value)), null, 2)),
  'a minified template': (value) => inTemplate(JSON.stringify(load(withDefault(value)))),
  'a nested template': (value) => ({
    files: { 'web.yml': nest(''), 'child.yml': withDefault(value) },
  }),
  'a parent template': (value) => ({
    files: {
      'web.yml': nest(`      Parameters:\n        Licence: ${value}\n        Memory: '512'\n`),
      'child.yml': buildTemplate(),
    },
  }),
  'a list of parameters': (value) =>
    inJson([
      { ParameterKey: 'Licence', ParameterValue: value },
      { ParameterKey: 'Memory', ParameterValue: '512' },
    ]),
  'a list with the values first': (value) =>
    inFile(
      'parameters.json',
      `[\n  { "ParameterValue": "${value}", "ParameterKey": "Licence" },\n  { "ParameterValue": "512", "ParameterKey": "Memory" }\n]`,
    ),
  'a list of strings': (value) => inJson([`Licence=${value}`, 'Memory=512']),
  'a pipeline configuration': (value) => inJson({ Parameters: { Licence: value, Memory: '512' } }),
  'a YAML parameter file': (value) =>
    inFile(
      'parameters.yml',
      `- ParameterKey: Licence\n  ParameterValue: >-\n    ${value}\n- ParameterKey: Memory\n  ParameterValue: '512'`,
    ),
  'a Git sync file': (value) => ({
    files: {
      'deployment.yml': `template-file-path: web.yml\nparameters:\n  Licence: ${value}\n  Memory: '512'\n`,
    },
    parameters: 'deployment.yml',
  }),
  'the configuration': (value) => ({
    files: { 'overcast-cfn.yml': `parameters:\n  Licence: ${value}\n  Memory: '512'\n` },
  }),
  'a scenario': (value) => ({
    files: { 'scenario.yml': `parameters:\n  Licence: ${value}\n  Memory: '512'\n` },
    args: ['--scenario', 'scenario.yml'],
  }),
  'a SAM configuration': (value) => ({
    files: {
      'samconfig.toml': `version = 0.1\n[default.deploy.parameters]\ntemplate_file = "web.yml"\nstack_name = "web"\nparameter_overrides = "Licence=\\"${value}\\" Memory=512"\n`,
    },
  }),
  'a script': (value) => ({ files: script(`'Licence=${value}' Memory=512`) }),
  'a variable of a script': (value) => ({
    files: script('Licence="$CODE" Memory=$SIZE', `CODE='${value}' SIZE=512\n`),
  }),
  'a sourced file': (value) => ({
    files: {
      ...script('Licence="$CODE" Memory=512', '. ./values.sh\n. ./.env\n'),
      'values.sh': `CODE='${value}'\n`,
      '.env': `CODE='${value}'\n`,
    },
  }),
  'a workflow': (value) => ({
    files: {
      '.github/workflows/deploy.yml': `on: push\njobs:\n  deploy:\n    runs-on: ubuntu-latest\n    steps:\n      - run: ${DEPLOY} --parameter-overrides Licence="$CODE" Memory=$SIZE\n        env: { CODE: '${value}', SIZE: 512 }\n`,
    },
  }),
  'the command line': (value) => ({
    files: {},
    args: ['--parameter-overrides', `Licence=${value}`],
  }),
  'a secrets file': (value) => ({
    files: { 'secrets.json': JSON.stringify({ licence: value, db: { password: value } }, null, 2) },
    args: ['--secrets-file', 'secrets.json'],
    commands: ['deploy'],
  }),
};
