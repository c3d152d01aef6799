// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { check } from '../../../../src/index.ts';
import { writeFiles } from '../../../integration/check/sample-project.ts';
import { createTempDir, overcast } from '../../../support/command.ts';
import { createServiceResources } from '../../../support/stack-folder.ts';

type Texts = Record<string, string>;

// `§` stands for `$`. The command passes NEW, and OLD is a value that it does not pass.
const START = 'aws cloudformation deploy --stack-name shop --template-file shop.json';
const PASS = `${START} --parameter-overrides`;
const UP = `${PASS} Size=§{S}`;
const WORKFLOW = '.github/workflows/up.yml';
const TEMPLATE = JSON.stringify({
  Parameters: {
    Size: { Type: 'String', Default: '512' },
    Key: { Type: 'String', Default: 'none' },
  },
  Resources: createServiceResources({ task: { Cpu: '256', Memory: { Ref: 'Size' } } }),
});

const toScript = (text: string): Texts => ({ 'up.sh': `S=OLD\n${text}\n${UP}` });
const toMakefile = (text: string, target = 'go-live'): Texts => ({
  Makefile: `S = OLD\n${text}\nall: go-live\n${target}:\n\t${UP}`,
});
const toWorkflow = (...steps: object[]): Texts => ({
  [WORKFLOW]: JSON.stringify({
    env: { S: 'OLD', TIER: 'a', FILE: 'shop.json' },
    jobs: { up: { steps } },
  }),
});
const skipIf = (condition: string) =>
  toWorkflow({ run: `${PASS} Size=NEW` }, { if: condition, run: UP });

function createProject(t: TestContext, texts: Texts, passed = '8192', other = '2048'): string {
  const files = Object.entries(texts).map(([path, text]) => [
    path,
    text.replaceAll('§', '$').replaceAll('NEW', passed).replaceAll('OLD', other),
  ]);
  return writeFiles(createTempDir(t), { 'shop.json': TEMPLATE, ...Object.fromEntries(files) });
}

const KNOWN: Record<string, Texts> = {
  'further arguments': { 'up.sh': `${PASS} Size=NEW "§@"` },
  'further options': { 'up.sh': `${PASS} Size=NEW --debug §FLAGS` },
  'further arguments and a parameter file': {
    'up.sh': `${PASS} Size=NEW §MORE`,
    'shop.params': 'Size=OLD',
  },
  'an abbreviated option': { 'up.sh': `${START} --parameter Size=NEW` },
  'a general option': { 'up.sh': `${PASS.replace('deploy', '--color off deploy')} Size=NEW` },
  'an assignment after an unread file': toScript('. ./.env; S=NEW'),
  'a virtual environment': toScript('S=NEW; . venv/bin/activate'),
  'a branch that a sourced file selects': {
    ...toScript('. ./set.sh; [ §BIG = y ] && S=NEW'),
    'set.sh': 'BIG=y',
  },
  'an edit of another value': {
    'up.sh': `sed -i s/TAG/§1/ v.json; ${PASS} file://v.json`,
    'v.json': '["Size=NEW", "Key=TAG"]',
  },
  override: { ...toMakefile('override S = NEW'), 'up.sh': 'make all S=OLD' },
  'a variable of a pattern': toMakefile('go-%: S = NEW'),
  'a variable of a target with a pattern rule': toMakefile('go-live: S = NEW', 'go-%'),
  'double-colon rules': { Makefile: `S = NEW\ngo::\n\t${UP}\ngo::\n\tdate` },
  'another recipe prefix': { Makefile: `S = NEW\n.RECIPEPREFIX := |\ngo:\n|${UP}` },
  'a disabled step': skipIf('§{{ false }}'),
  'a rollback': skipIf('failure() || cancelled()'),
  'a step for another tier': skipIf("success() && env.TIER != 'A'"),
  'a checkout into a directory': toWorkflow(
    { uses: 'actions/checkout@v4', with: { path: 'code' } },
    { run: `${PASS.replace('shop.json', 'code/shop.json')} Size=NEW` },
  ),
  'a composite action': {
    ...toWorkflow({ uses: './size' }, { run: UP }),
    'size/action.yml': 'runs:\n  steps:\n  - run: echo S=NEW >> §GITHUB_ENV',
  },
};
for (const [title, texts] of Object.entries(KNOWN)) {
  test(`the passed value is checked with ${title}`, async (t) => {
    const { result } = await check({ directory: createProject(t, texts) });
    assert.ok(result.diagnosis.some(({ code }) => code === 'ECS-TASK-SIZE'));
  });
}

const GUESSED: Record<string, Texts> = {
  arithmetic: toScript('let S/=4'),
  eval: toScript('eval "§(./settings)"'),
  'a computed export': toScript('export §(xargs < sizes)'),
  'a .env file': { ...toScript('. ./.env'), '.env': 'S=OLD' },
  'a computed file': toScript('. "§1.sh"'),
  'a default after a computed file': { 'up.sh': `. "§1.sh"; ${PASS} Size=§{S:-OLD}` },
  'an associative array': toScript('declare -A T=([a]=NEW); S=§{T[a]}'),
  'a compound test': toScript('[[ a && b ]] && S=NEW'),
  'another separator': { 'up.sh': `IFS=:; P=Key=a:Size=NEW; ${PASS} §P` },
  'a generated file': { 'up.sh': `./sizes > v.json; ${PASS} file://v.json` },
  'an edited file': {
    'up.sh': `sed -i s/OLD/NEW/ v.json; ${PASS} file://v.json`,
    'v.json': '["Size=OLD"]',
  },
  'a replaced file': { 'up.sh': `cp §1 v.json; ${PASS} file://v.json`, 'v.json': '["Size=OLD"]' },
  'a sourced file that looks like a parameter file': {
    'up.sh': `. params/shop.env; ${PASS} Size=§Size`,
    'params/shop.env': 'Size=OLD',
  },
  'an included pattern': toMakefile('include *.mk'),
  'an included .env file': { ...toMakefile('include .env'), '.env': 'S=OLD' },
  'a function of Make': toMakefile('S = §(word 1,NEW)'),
  'a file in GITHUB_ENV': toWorkflow({ run: 'sort sizes >> §GITHUB_ENV' }, { run: UP }),
  tee: toWorkflow({ run: './sizes | tee -a "§GITHUB_ENV"' }, { run: UP }),
  'a conditional write': toWorkflow(
    { run: 'if ./big; then echo S=OLD >> §GITHUB_ENV; fi' },
    { run: UP },
  ),
  'a program that writes variables': {
    ...toWorkflow({ run: 'python set.py' }, { run: UP }),
    'set.py': 'open(environ["GITHUB_ENV"])',
  },
  'an action that sets variables': toWorkflow(
    { uses: 'example/dotenv@v1' },
    {
      uses: 'aws-actions/aws-cloudformation-github-deploy@v1',
      with: { template: '§{{ env.FILE }}', 'parameter-overrides': 'Size=§{{ env.S }}' },
    },
  ),
};
for (const [title, texts] of Object.entries(GUESSED)) {
  test(`the default is named as a guess with ${title}`, async (t) => {
    const { result } = await check({ directory: createProject(t, texts, '2048', '8192') });
    assert.equal(result.verdict, 'stable');
    assert.ok(result.project?.choices.some(({ reason }) => /^a guess: .*Size/.test(reason)));
  });
}

test('a malformed workflow that deploys the stack is an error', async (t) => {
  const text = `env:\n\tS: 1\njobs:\n  up:\n    steps:\n    - run: |\n        ${PASS.replaceAll(' --', ' \\\n        --')} Size=§S`;
  const { result } = await check({ directory: createProject(t, { [WORKFLOW]: text }) });
  assert.equal(result.verdict, 'invalid');
  assert.match(JSON.stringify(result), /malformed YAML at line 2/);
});

test('no output has a value of a sourced file, and brief output names the guess', (t) => {
  const directory = createProject(t, {
    'set.sh': 'S=hush1; NAME=hush2; MORE=(Key=hush3); FILE=shop.json; token() { echo hush4; }',
    'up.sh': `. ./set.sh; docker build --build-arg A=§{S%1} --build-arg B=§(token) -t shop .\n${UP} "§{MORE[@]}" --stack-name §NAME --template-file §FILE`,
    'shop.json': TEMPLATE.replace(
      /"Image":"[^"]*"/,
      '"Image":"111122223333.dkr.ecr.us-east-1.amazonaws.com/shop:1"',
    ),
    Dockerfile: 'FROM node:22\nARG A\nARG B\nCMD ["node", "server.js"]',
  });
  const outputs = [['--output', 'brief'], ['--output', 'json'], ['--verbose'], ['--init']].map(
    (options) => overcast(['check', ...options], directory),
  );
  const config = readFileSync(join(directory, 'overcast-cfn.yml'), 'utf8');
  assert.match(outputs[0]?.stdout ?? '', /a guess: the defaults of Size, Key/);
  assert.match(config, /Dockerfile\s+valuesFrom/);
  assert.doesNotMatch(JSON.stringify([outputs, config]), /hush/);
});
