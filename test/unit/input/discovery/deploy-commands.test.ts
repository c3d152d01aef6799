import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { discoverProject, listProjectFiles } from '../../../../src/input/discovery/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';

const createTemplate = (container = 'web') => `Parameters:
  Port: { Type: Number, Default: 80 }
  Image: { Type: String, Default: none }
  Certificate: { Type: String, Default: '' }
  Vpc: { Type: String }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: ${container} }] }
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
  };
  for (const [file, text] of Object.entries(USED)) {
    it(`takes the literal values in ${file}`, (t) => {
      const { stacks, choices } = discover(t, { [file]: text });
      assert.deepEqual(stacks[0]?.parameters, { Port: '3000' });
      assert.equal(choices.find(({ kind }) => kind === 'parameters')?.chosen, file);
    });
  }

  const UNUSED = {
    'computes a value with a default': `${DEPLOY} --parameter-overrides Port=443 Certificate=$ARN`,
    'has further unknown values': `${DEPLOY} --parameter-overrides Port=443 $MORE`,
    'is only printed': `echo ${DEPLOY} --parameter-overrides Port=443`,
    'names another template': `${DEPLOY.replace('infra', 'other')} --parameter-overrides Port=443`,
  };
  for (const [title, text] of Object.entries(UNUSED)) {
    it(`takes no value from a command that ${title}`, (t) => {
      assert.equal(discover(t, { 'up.sh': text }).stacks[0]?.parameters, undefined);
    });
  }

  it('prefers a parameter file', (t) => {
    const { stacks } = discover(t, { Makefile: USED.Makefile, 'infra/web.params': 'Port=81' });
    assert.deepEqual(stacks[0]?.parameters, { Port: '81' });
  });

  it('selects the command by environment', (t) => {
    const script = `${DEPLOY} --stack-name web-dev --parameter-overrides Port=1
      ${DEPLOY} --stack-name web-prod --parameter-overrides Port=2`;
    assert.deepEqual(discover(t, { 'up.sh': script }).stacks[0]?.parameters, { Port: '2' });
    assert.deepEqual(discover(t, { 'up.sh': script }, 'dev').stacks[0]?.parameters, { Port: '1' });
  });
});

describe('leftover variants', () => {
  const variant = { 'infra/web-https.yml': createTemplate() };

  it('skips and lists a variant that nothing mentions', (t) => {
    const { stacks, choices } = discover(t, { ...variant, 'up.sh': DEPLOY });
    assert.deepEqual(
      stacks.map(({ template }) => template),
      ['infra/web.yml'],
    );
    const choice = choices.find(({ subject }) => subject === 'infra/web-https.yml');
    assert.match(choice?.reason ?? '', /variant of infra\/web.yml, which up.sh deploys/);
  });

  const KEPT = {
    'a document mentions it': { ...variant, 'README.md': 'Then deploy web-https.' },
    'a command computes its path': { ...variant, 'all.sh': DEPLOY.replace('web', 'web-$KIND') },
    'no command deploys the original': { ...variant, 'up.sh': '' },
    'it has other containers': { 'infra/web-jobs.yml': createTemplate('jobs') },
    'it is for an environment': { 'infra/web-prod.yml': createTemplate() },
  };
  for (const [title, files] of Object.entries(KEPT)) {
    it(`checks a variant if ${title}`, (t) => {
      assert.equal(discover(t, { 'up.sh': DEPLOY, ...files }).stacks.length, 2);
    });
  }
});
