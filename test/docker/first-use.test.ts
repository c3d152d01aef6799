// Follows the tutorial and the guide to a first project, and counts the rows of a run without a terminal.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { writeFiles } from '../integration/check/sample-project.ts';
import { assertGuideText, matchesShown } from '../support/guides.ts';
import { ROOT } from '../support/root.ts';
import { findCodeBlocks, readPage } from '../unit/docs/pages.ts';
import { createDockerCli } from './docker-cli.ts';
import { generateFiles } from './setup-project.ts';
import { buildShopImages } from './shop-images.ts';
import { ensureStandIn } from './stand-ins.ts';

await buildShopImages();
await ensureStandIn('postgres', 'postgres:15');

const PROJECT = {
  database: 'other stack',
  wiring: 'ssm',
  migration: 'task',
  image: 'beside',
} as const;
const SETTINGS = `secrets:
  /shop/database-url: "{{database:data/Database:url}}"
containers:
  web: { preStart: { task: web/Schema } }
`;

function openShell(t: TestContext, files: Record<string, string>) {
  const { folder } = createDockerCli(t);
  writeFiles(folder, files);
  const env = { ...process.env, NODE: process.execPath, BIN: join(ROOT, 'bin/overcast-cfn.js') };
  const run = (commands: string, { watches = false } = {}) =>
    new Promise<{ code: unknown; text: string }>((resolve) => {
      // The watch after a deployment would add half a minute to each command.
      const own = watches
        ? commands
        : commands.replace(/^overcast-cfn deploy .*/gm, '$& --no-predict');
      const script = `set -e\n${own.replaceAll(/^overcast-cfn/gm, '"$NODE" "$BIN"')}`;
      execFile('sh', ['-c', `exec 2>&1\n${script}`], { cwd: folder, env }, (error, text) =>
        resolve({ code: error?.code ?? 0, text }),
      );
    });
  return { folder, run };
}

test('the tutorial deploys, edits, tests and stops its application', async (t) => {
  const page = readPage('docs/tutorial.md');
  const section = /^## Run the application\n.*?(?=^## )/ms.exec(page.text)?.[0] ?? '';
  const blocks = findCodeBlocks(page).filter(({ body }) => section.includes(body));
  const template = readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');
  const { run } = openShell(t, {
    'web.yml': template.replaceAll('8080', '80'),
    Dockerfile: blocks.find(({ language }) => language === 'dockerfile')?.body ?? '',
  });
  assert.equal(blocks.filter(({ language }) => language === 'sh').length, 4);
  let printed = '';
  for (const { language, body } of blocks) {
    if (language === 'text') assert.ok(matchesShown(body, printed), printed);
    if (language !== 'sh') continue;
    const { code, text } = await run(body);
    assert.equal(code, 0, text);
    printed = text;
  }
});

test('each failed edit quotes only its own error', async (t) => {
  const template = readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');
  const { run } = openShell(t, {
    'web.yml': template.replaceAll('8080', '80'),
    Dockerfile: 'FROM python:3.15-slim\nCOPY start.sh .\nCMD ["sh", "start.sh"]\n',
    'start.sh': 'exec python -m http.server 80\n',
  });
  const deploy = 'overcast-cfn deploy web.yml --runtime docker --dockerfile web=Dockerfile';
  assert.equal((await run(deploy)).code, 0);
  for (const word of ['first', 'second']) {
    const { code, text } = await run(`echo 'echo Error: ${word}; exit 1' >start.sh\n${deploy}`);
    assert.equal(code, 1, text);
    assert.deepEqual([...new Set(text.match(/(?<=Error: )\w+/g))], [word], text);
  }
});

test('the guide to a first project leads to a passing test', async (t) => {
  const { folder, run } = openShell(t, {});
  cpSync(join(ROOT, 'templates/first-project'), folder, { recursive: true });
  const [command, cleanUp] = findCodeBlocks(readPage('docs/guides/first-project.md')).filter(
    ({ language }) => language === 'sh',
  );
  const failed = await run(command?.body ?? '');
  assert.equal(failed.code, 7, failed.text);
  assertGuideText('first-project', failed.text);
  assert.match((await run('overcast-cfn run web/Schema')).text, /deploy web\.yml .*--invent/);
  appendFileSync(
    join(folder, 'overcast-cfn.yml'),
    /^secrets:\n(?:[ a-z#].*\n)+/m.exec(failed.text)?.[0] ?? '',
  );
  const passed = await run(command?.body ?? '');
  assert.match(passed.text, /the test passed[^\n]*\n$/);
  assert.match(passed.text, /Buy tea/);
  assert.equal((await run(cleanUp.body)).code, 0);
});

test('a sound application of five stacks takes 25 rows, an edit 15, and a crash 30', async (t) => {
  const files = generateFiles(PROJECT);
  const names = ['jobs', 'events', 'alerts'];
  const imports = names.map((name) => `  ${name}: { Value: { "Fn::ImportValue": ${name} } }\n`);
  for (const name of names)
    files[`${name}.yml`] =
      `Resources:\n  Topic: { Type: AWS::SNS::Topic }\nOutputs:\n  Arn: { Value: !Ref Topic, Export: { Name: ${name} } }\n`;
  const web = `${files['./web.yml']}Outputs:\n${imports.join('')}`;
  const { folder, run } = openShell(t, {
    ...files,
    './web.yml': web,
    'overcast-cfn.yml': SETTINGS,
  });
  const deploy = 'overcast-cfn deploy web.yml --runtime docker --invent';
  const { code, text } = await run(deploy, { watches: true });
  assert.equal(code, 0, text);
  const assertRows = (printed: string, limit: number) => {
    t.diagnostic(printed);
    assert.ok(printed.trimEnd().split('\n').length <= limit, printed);
  };
  assert.match(text, /^Service +Web .*^Database +Database .*^Open .*^STABLE {2}5 stacks/ms);
  assert.equal(text.match(/STABLE|On AWS:/g)?.length, 2);
  assertRows(text, 25);

  const rebuilt = await run(`echo >>app.py\n${deploy}`, { watches: true });
  assert.doesNotMatch(rebuilt.text, /Outputs|_IN_PROGRESS|TASK-NOT-RUN|Also deploying|assumed/);
  assert.match(rebuilt.text, /^Open /m);
  assertRows(rebuilt.text, 15);

  const crashed = await run(`echo 'import absent' >app.py\n${deploy}`, { watches: true });
  assert.match(crashed.text, /^FAILED {2}web {2}The new version failed/m);
  assertRows(crashed.text, 30);

  writeFiles(folder, { 'app.py': files['app.py'], 'web.yml': web.replace('"false"', 'never') });
  assert.match((await run(`${deploy} --progress events`)).text, /has started 1 tasks/);
  assert.match((await run(`${deploy} --verbose`)).text, /^ {2}jobs +arn:/m);
});

test('a new build does not repeat a warning about the first creation', async (t) => {
  const files = generateFiles(PROJECT);
  const repository =
    '  Images: { Type: AWS::ECR::Repository, Properties: { RepositoryName: storefront } }\n';
  const web = `${files['./web.yml']}${repository}`;
  const { run } = openShell(t, { ...files, './web.yml': web, 'overcast-cfn.yml': SETTINGS });
  const deploy = 'overcast-cfn deploy web.yml --runtime docker --invent --assume-existing';
  assert.match((await run(deploy)).text, /IMAGE-NOT-PULLED.*only the first creation/s);
  const { code, text } = await run(`echo >>app.py\n${deploy}`);
  assert.equal(code, 0, text);
  assert.doesNotMatch(text, /IMAGE-NOT-PULLED/);
});
