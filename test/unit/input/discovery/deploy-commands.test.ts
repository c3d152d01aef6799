import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { discoverProject, listProjectFiles } from '../../../../src/input/discovery/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';

const createTemplate = () => `Parameters:
  Port: { Type: Number, Default: 80 }
  Image: { Type: String, Default: none }
  Certificate: { Type: String, Default: '' }
  Vpc: { Type: String }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: web }] }
  Web:
    Type: AWS::ECS::Service
`;
const DEPLOY = 'aws cloudformation deploy --template-file infra/web.yml';

function discover(t: TestContext, files: Record<string, string>, environment?: string) {
  const directory = writeProjectFolder(t, { 'infra/web.yml': createTemplate(), ...files });
  return discoverProject(listProjectFiles(directory), environment ? { environment } : {});
}

describe('parameters of deploy commands', () => {
  const USED = {
    Makefile: `PORT ?= 3000 # the API\nup:\n\t@${DEPLOY} \\\n\t --parameter-overrides Image=$(URI) Port=$(PORT) --tags a=b\n`,
    'infra/up.sh': `aws cloudformation create-stack --template-body "file://$HERE/web.yml" \\\r\n --parameters ParameterKey=Port,ParameterValue=3000 ParameterKey=Vpc,ParameterValue=$VPC\r\n`,
    '.github/workflows/up.yml': `env: { PORT: 3000 }\njobs:\n  up:\n    steps:\n      - run: ${DEPLOY} --parameter-overrides Port=\${{ env.PORT }}\n`,
    'buildspec.yml': `version: 0.2\nphases:\n  build:\n    commands:\n      - ${DEPLOY} --parameter-overrides Port=3000\n`,
    'previous.sh': `aws --region eu-west-1 cloudformation update-stack --template-body file://infra/web.yml --parameters ParameterKey=Vpc,UsePreviousValue=true ParameterValue=3000,ParameterKey=Port`,
    'json.sh': `aws cloudformation create-change-set --template-body=file://infra/web.yml --parameters '[{"ParameterKey": "Port", "ParameterValue": "3000"}]'`,
    'computed.sh': `${DEPLOY} --parameter-overrides Port=3000 Certificate=$ARN`,
    'open.sh': `${DEPLOY} --parameter-overrides Port=3000 $MORE`,
    'sam.sh': `sam build -t infra/web.yml\nsam deploy --parameter-overrides "Vpc=$VPC Port='3000'"`,
    'package.sh': `aws cloudformation package --template-file infra/web.yml --output-template-file out.yml\n${DEPLOY.replace('infra/web', 'out')} --parameter-overrides Port=3000`,
    '.github/workflows/action.yml': `jobs:\n  up:\n    steps:\n      - uses: aws-actions/aws-cloudformation-github-deploy@v1\n        with:\n          template: infra/web.yml\n          parameter-overrides: >-\n            Vpc=\${{ secrets.VPC }},\n            Port=3000\n`,
  };
  for (const [file, text] of Object.entries(USED)) {
    it(`takes the literal values in ${file}`, (t) => {
      const { stacks, choices } = discover(t, { [file]: text });
      assert.deepEqual(stacks[0]?.parameters, { Port: '3000' });
      assert.equal(choices.find(({ kind }) => kind === 'parameters')?.chosen, file);
    });
  }

  const UNUSED = {
    'is only printed': `echo ${DEPLOY} --parameter-overrides Port=443`,
    'names another template': `${DEPLOY.replace('infra', 'other')} --parameter-overrides Port=443`,
  };
  for (const [title, text] of Object.entries(UNUSED)) {
    it(`takes no value from a command that ${title}`, (t) => {
      assert.equal(discover(t, { 'up.sh': text }).stacks[0]?.parameters, undefined);
    });
  }

  it('prefers a command to a parameter file that it does not read', (t) => {
    const { stacks } = discover(t, { Makefile: USED.Makefile, 'infra/web.params': 'Port=81' });
    assert.deepEqual(stacks[0]?.parameters, { Port: '3000' });
  });

  for (const value of ['file://one.json', '$(cat one.json)']) {
    it(`reads the file in ${value}`, (t) => {
      const script = `${DEPLOY} --parameter-overrides ${value}`;
      const files = { 'up.sh': script, 'one.json': '["Port=82"]', 'infra/web.params': 'Port=81' };
      assert.deepEqual(discover(t, files).candidates?.[0]?.parameters, { Port: '82' });
    });
  }

  it('takes the name from a command, and the values from a file, if the command has none', (t) => {
    const script = `${DEPLOY} --stack-name shop --parameter-overrides $VALUES`;
    const [stack] = discover(t, { 'up.sh': script, 'infra/web.params': 'Port=81' }).stacks;
    assert.deepEqual([stack?.name, stack?.parameters], ['shop', { Port: '81' }]);
  });

  it("does not give the values of one environment the name of another's stack", (t) => {
    const files = {
      'up.sh': `${DEPLOY} --stack-name shop-dev`,
      'infra/web-prod.params': 'Port=81',
    };
    assert.equal(discover(t, files).stacks[0]?.name, 'web');
  });

  it('takes what sam deploy lacks from the environment that it selects', (t) => {
    const section = (name: string) =>
      `[${name}.deploy.parameters]\nstack_name = "${name}-shop"\nparameter_overrides = "Port=1"\n`;
    const files = { 'infra/samconfig.toml': section('default') + section('blue') };
    const command = 'sam deploy -t infra/web.yml --config-env blue';
    for (const [options, Port] of [
      ['', '1'],
      ['--parameter-overrides Port=2', '2'],
    ]) {
      const [stack] = discover(t, { ...files, 'up.sh': `${command} ${options}` }).stacks;
      assert.deepEqual([stack?.name, stack?.parameters], ['blue-shop', { Port }]);
    }
  });

  it('follows $include in a SAM configuration', (t) => {
    const { stacks } = discover(t, {
      'infra/samconfig.yaml':
        'default:\n  deploy:\n    parameters:\n      parameter_overrides:\n        - { Port: 1, $include: [file://shared.yaml], Vpc: own }\n',
      'infra/shared.yaml': 'Port: 2\nVpc: shared\n',
    });
    assert.deepEqual(stacks[0]?.parameters, { Port: '2', Vpc: 'own' });
  });

  it('selects the command by environment', (t) => {
    const script = `${DEPLOY} --stack-name web-dev --parameter-overrides Port=1
      ${DEPLOY} --stack-name web-prod --parameter-overrides Port=2`;
    assert.deepEqual(discover(t, { 'up.sh': script }).stacks[0]?.parameters, { Port: '2' });
    assert.deepEqual(discover(t, { 'up.sh': script }, 'dev').stacks[0]?.parameters, { Port: '1' });
  });
});

describe('unused templates', () => {
  const variant = { 'infra/web-https.yml': createTemplate() };

  it('skips and lists a variant that nothing mentions', (t) => {
    const { stacks, choices } = discover(t, { ...variant, 'up.sh': DEPLOY });
    assert.deepEqual(
      stacks.map(({ template }) => template),
      ['infra/web.yml'],
    );
    const choice = choices.find(({ subject }) => subject === 'infra/web-https.yml');
    assert.match(choice?.reason ?? '', /no command deploys it/);
  });

  it('skips and lists the parts that Rain merges', (t) => {
    const { stacks, choices } = discover(t, {
      Makefile: 'up:\n\train merge infra/*.yml -o all.yml',
    });
    assert.deepEqual(stacks, []);
    assert.match(choices[0]?.reason ?? '', /Makefile merges it with Rain/);
  });

  const KEPT = {
    'a document mentions it': { ...variant, 'README.md': 'Then deploy web-https.' },
    'a command computes its path': { ...variant, 'all.sh': DEPLOY.replace('web', 'web-$KIND') },
    'no command deploys the original': { ...variant, 'up.sh': '' },
    'it is for an environment': { 'infra/web-prod.yml': createTemplate() },
  };
  for (const [title, files] of Object.entries(KEPT)) {
    it(`checks a variant if ${title}`, (t) => {
      assert.equal(discover(t, { 'up.sh': DEPLOY, ...files }).stacks.length, 2);
    });
  }
});
