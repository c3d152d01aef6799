import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { check } from '../../../src/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { checkPullRequest, type Files } from '../../support/generated-project.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

const START = 'aws cloudformation deploy --stack-name shop --template-file shop.json';
const PASS = `${START} --parameter-overrides`;
const JENKINS = { Jenkinsfile: `node { sh "${PASS} Size=$SIZE" }` };
const COMPUTED = { 'up.sh': `${PASS} Size=$SIZE` };
const LITERAL = { 'up.sh': `${PASS} Size=1024` };
const toTemplate = (size: string): Files => ({
  'shop.json': JSON.stringify({
    Parameters: { Size: { Type: 'String', Default: size } },
    Resources: createServiceResources({ task: { Cpu: '256', Memory: { Ref: 'Size' } } }),
  }),
});
const toFile = (size: string, path = 'params/shop.json'): Files => ({
  [path]: JSON.stringify([{ ParameterKey: 'Size', ParameterValue: size }]),
});
const FILE = 'shop-params.json';

const PROJECTS: readonly (readonly [string, boolean, Files])[] = [
  ['a Jenkinsfile', false, JENKINS],
  ['a program', false, { 'deploy.py': 'cfn.create_stack(TemplateBody=body, Parameters=load())' }],
  ['a Jenkinsfile without values', true, { Jenkinsfile: `node { sh "${START}" }` }],
  ['a file beside a Jenkinsfile', false, { ...JENKINS, ...toFile('8192', FILE) }],
  [
    'a file that a Jenkinsfile passes',
    true,
    { Jenkinsfile: `sh "${PASS} file://${FILE}"`, ...toFile('8192', FILE) },
  ],
  ['a file beside a computed value', false, { ...COMPUTED, ...toFile('8192', FILE) }],
  [
    'a file with the name of the template',
    false,
    { 'up.sh': `${PASS} $VALUES`, ...toFile('8192') },
  ],
  [
    'a file with a computed name',
    true,
    { 'up.sh': `${PASS} file://params/$1.json`, ...toFile('8192') },
  ],
];
for (const [title, fails, files] of PROJECTS) {
  test(`a wrong value ${fails ? 'fails' : 'is a guess'} with ${title}`, async (t) => {
    const directory = writeFiles(createTempDir(t), { ...toTemplate('8192'), ...files });
    const { result } = await check({ directory });
    assert.equal(
      result.diagnosis.some(({ severity }) => severity === 'error'),
      fails,
    );
  });
}

const CHANGES: readonly (readonly [string, boolean, Files, (size: string) => Files])[] = [
  ['a guessed default', false, JENKINS, toTemplate],
  ['a guessed file', true, COMPUTED, (size) => toFile(size, FILE)],
  ['an unselected file', true, LITERAL, (size) => toFile(size, FILE)],
  ['an example', false, LITERAL, (size) => toFile(size, 'shop-params.example.json')],
];
for (const [title, fails, files, edit] of CHANGES) {
  test(`breaking ${title} ${fails ? 'fails' : 'is named'}, and a sound edit passes`, (t) => {
    const base = { ...toTemplate('512'), ...files, ...edit('512') };
    const { result } = checkPullRequest(t, base, { ...base, ...edit('8192') });
    assert.equal(
      result.diagnosis.some(({ severity }) => severity === 'error'),
      fails,
    );
    const isNamed =
      result.project?.uncheckedChanges || result.diagnosis.some((one) => one.introduced);
    assert.ok(isNamed);
    assert.equal(checkPullRequest(t, base, { ...base, ...edit('2048') }).code, 0);
  });
}

const APP = {
  'cdk.json': '{"app":"node app.js"}',
  'set.sh': 'export SIZE=hush-1\nLABEL=hush',
  'up.sh': '. ./set.sh\ncdk deploy -c label=$LABEL',
};
const MANIFEST = {
  version: '36.0.0',
  artifacts: {
    Shop: { type: 'aws:cloudformation:stack', properties: { templateFile: 'Shop.template.json' } },
  },
};
const SOURCED: Record<string, Files> = {
  'a literal': {
    ...toTemplate('512'),
    'set.sh': `up() { ${PASS} Size=hush-1; }`,
    'up.sh': '. ./set.sh; up',
  },
  'a computed file': {
    ...toTemplate('512'),
    'params/prod.env': 'Size=hush-1',
    'up.sh': `. params/$1.env; ${PASS} Size=$Size`,
  },
  'an app that fails': { ...APP, 'app.js': 'throw new Error("Bad " + process.env.SIZE)' },
  'an app that uses it': {
    ...APP,
    'app.js': `const fs = require('fs'), out = process.env.CDK_OUTDIR;
fs.mkdirSync(out, { recursive: true });
fs.writeFileSync(out + '/manifest.json', '${JSON.stringify(MANIFEST)}');
fs.writeFileSync(out + '/Shop.template.json', JSON.stringify(${toTemplate('?')['shop.json']?.replace('"?"', 'process.env.SIZE')}));`,
  },
};
for (const [title, files] of Object.entries(SOURCED)) {
  test(`a sourced value is checked but not printed with ${title}`, (t) => {
    const folder = writeFiles(createTempDir(t), files);
    const formats = ['json', 'junit', 'sarif', 'markdown', 'html'];
    const runs = [
      ['--verbose', '--report', 'github', ...formats.map((name) => `${name}=${name}.out`)],
      ['--output', 'brief'],
      ['--init'],
    ].map((options) => overcast(['check', ...options], folder));
    const written = [...formats.map((name) => `${name}.out`), 'overcast-cfn.yml'].map((name) =>
      readFileSync(join(folder, name), 'utf8'),
    );
    assert.match(written[0] ?? '', /\*{4}/);
    assert.deepEqual(JSON.stringify([runs, written]).match(/.{0,80}hush/g), null);
  });
}
