/** One printed step makes an application work. `SEEDS=20` runs more projects. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { writeFiles } from '../integration/check/sample-project.ts';
import { ROOT } from '../support/root.ts';
import { listSeeds } from '../support/seeds.ts';
import { createDockerCli, OFFLINE_REGISTRY } from './docker-cli.ts';
import {
  DATABASES,
  generateFiles,
  getDirectory,
  IMAGES,
  MIGRATIONS,
  PASSWORD,
  type Project,
  WIRINGS,
} from './setup-project.ts';
import { ensureStandIn } from './stand-ins.ts';
import { deal } from './started-project.ts';

await ensureStandIn('postgres', 'postgres:15');
await ensureStandIn('postgres', 'postgres:17');
await ensureStandIn('haproxy', 'haproxy:3.2-alpine');

const TEST = `--test 'curl -fsS -m 20 "$OVERCAST_CFN_URL/notes" >page.txt'`;
const PLAIN: Project = {
  database: 'other stack',
  wiring: 'ssm',
  migration: 'task',
  image: 'beside',
};
const URL_SETTING = 'secrets:\n  /shop/database-url: "{{database:data/Database:url}}"\n';
const TASK_SETTING = 'containers:\n  web:\n    preStart: { task: web/Schema }\n';

function openProject(t: TestContext, project: Project) {
  const cli = createDockerCli(t);
  const cwd = join(cli.folder, getDirectory(project));
  const stateDir = join(cli.folder, '.overcast-cfn');
  const config = join(cwd, 'overcast-cfn.yml');
  writeFiles(cli.folder, generateFiles(project));
  writeFileSync(join(cwd, 'secrets.json'), JSON.stringify({ '/shop/login': PASSWORD }));
  /** Runs a command as a shell does when it is pasted. */
  const paste = (command: string) =>
    new Promise<{ code: unknown; text: string; page: string }>((resolve) => {
      writeFileSync(join(cwd, 'page.txt'), '');
      const script = `overcast_cfn() { "$NODE" "$BIN" "$@"; }\n${command.replace('overcast-cfn', 'overcast_cfn')}`;
      const env = {
        ...process.env,
        OVERCAST_CFN_COMMAND: 'overcast-cfn',
        NODE: process.execPath,
        BIN: join(ROOT, 'bin/overcast-cfn.js'),
      };
      execFile('sh', ['-c', script], { cwd, env }, (error, stdout, stderr) => {
        const page = readFileSync(join(cwd, 'page.txt'), 'utf8').trim();
        resolve({ code: error?.code ?? 0, text: `${stderr}\n${stdout}`, page });
      });
    });
  const common = `--state-dir ${stateDir} --secrets-file secrets.json`;
  const deploy = (options = TEST) =>
    paste(
      `overcast-cfn deploy web.yml --runtime docker --invent --no-predict ${common} ${options}`,
    );
  const assertHidden = (...texts: string[]) => {
    const saved = readdirSync(stateDir, { recursive: true, withFileTypes: true })
      .filter((one) => one.isFile())
      .map((one) => readFileSync(join(one.parentPath, one.name), 'utf8'));
    for (const text of [...texts, ...saved, existsSync(config) ? readFileSync(config, 'utf8') : ''])
      for (const form of [PASSWORD, encodeURIComponent(PASSWORD)])
        assert.ok(!text.includes(form), text.slice(0, 4000));
  };
  return { cli, config, common, paste, deploy, assertHidden };
}

function readStep(text: string) {
  assert.equal(
    text.split('overcast-cfn.yml:\n').length <= 2,
    true,
    `more than one block:\n${text}`,
  );
  const block = /overcast-cfn\.yml:\n\n(.*?)\n\n/s.exec(text)?.[1] ?? '';
  const commands = text.match(/^\s*overcast-cfn deploy .*/gm) ?? [];
  assert.equal(commands.length, 1, text);
  return { block, command: commands[0] ?? '' };
}

for (const seed of listSeeds(3)) {
  const project: Project = {
    database: deal(seed, 'database', DATABASES),
    wiring: deal(seed, 'wiring', WIRINGS),
    migration: deal(seed, 'migration', MIGRATIONS),
    image: deal(seed, 'image', IMAGES),
    isIdle: deal(seed, 'idle', [false, false, true]),
    queriesFirst: deal(seed, 'first query', [false, true]),
    properties: { DeletionProtection: true },
  };
  test(`the printed step removes every obstacle: ${JSON.stringify(project)}`, async (t) => {
    const { config, paste, deploy, assertHidden } = openProject(t, project);
    if (deal(seed, 'configured', [true, false]))
      writeFileSync(config, 'containers:\n  web:\n    publicUrls: []\n');
    const first = await deploy();
    assert.ok([5, 7].includes(Number(first.code)), first.text);
    const { block, command } = readStep(first.text);
    appendFileSync(config, `${block}\n`);
    const second = await paste(command);
    assert.deepEqual(
      [second.code, /^(row|noinput)$/.test(second.page)],
      [0, true],
      `${first.text}\n${second.text}`,
    );
    assertHidden(first.text, second.text);
  });
}

/** Each is the reason why a likely setting cannot work, or why the first command fails. */
const TRAPS = [
  'failing migration',
  'ignored migration',
  'no database name',
  'retired version',
  'other database',
];
/** The errors with which a printed setting fails. */
const ERRORS = {
  'failing migration': 'seed\\.csv',
  'other database': 'connection to server',
};

for (const seed of listSeeds(TRAPS.length)) {
  const trap = deal(seed, 'trap', TRAPS);
  const project: Project = {
    database: deal(seed, 'own database', ['same stack', 'other stack'] as const),
    wiring: deal(seed, 'wiring', WIRINGS),
    migration: trap === 'ignored migration' ? 'tool' : deal(seed, 'migration', MIGRATIONS),
    image: 'beside',
    properties: {
      ...(trap === 'no database name' && { DBName: undefined }),
      ...(trap === 'retired version' && { EngineVersion: '15.3' }),
    },
  };
  test(`a step loses no progress unless it is withdrawn, and is not repeated: ${trap}, ${JSON.stringify(project)}`, async (t) => {
    const { cli, config, paste, deploy } = openProject(t, project);
    if (trap === 'ignored migration') cli.write('.dockerignore', 'manage.py\n');
    if (trap === 'failing migration')
      cli.write(project.migration === 'tool' ? 'manage.py' : 'migrate.py', 'open("/seed.csv")\n');
    if (trap === 'other database')
      cli.write(
        'client.py',
        generateFiles(project)['client.py'].replace(
          "['psql', url,",
          "['psql', url.replace('/notes', '/other'),",
        ),
      );
    const rate = ({ code, text, page }) =>
      [/the test (passed|failed|exited)/.test(text), page !== '', code === 0].lastIndexOf(true);
    const isWithdrawn = ({ text }) =>
      new RegExp(`here: - [^"]* failed with ".*${ERRORS[trap]}.*Remove`).test(
        text.replace(/\s+/g, ' '),
      );
    const followed: string[] = [];
    let run = await deploy();
    while (/overcast-cfn\.yml:\n\n|^\s*overcast-cfn deploy .*--assume-existing/m.test(run.text)) {
      const { block, command } = readStep(run.text);
      assert.ok(!followed.includes(block + command) && followed.length < 3, run.text);
      followed.push(block + command);
      appendFileSync(config, `${block}\n`);
      const earlier = run;
      run = await paste(command);
      assert.ok(rate(run) >= rate(earlier) || isWithdrawn(run), `${earlier.text}\n${run.text}`);
    }
    assert.equal(isWithdrawn(run), trap in ERRORS, run.text);
    assert.notDeepEqual(followed, [], run.text);
    assert.equal(run.code === 0, ['no database name', 'retired version'].includes(trap), run.text);
  });
}

test('a preStart that reaches no server is not withdrawn', async (t) => {
  const { config, deploy } = openProject(t, PLAIN);
  const command = ['sh', '-c', 'echo Error: getaddrinfo ENOTFOUND db.invalid; exit 1'];
  writeFileSync(config, JSON.stringify({ containers: { web: { preStart: { command } } } }));
  const text = (await deploy()).text.replace(/\s+/g, ' ');
  assert.match(text, /The preStart at \S+ cannot connect to a server/);
  assert.doesNotMatch(text, /Remove that entry/);
});

test('an address that a container rejects is withdrawn, unless the previous version works with it', async (t) => {
  const { cli, config, deploy } = openProject(t, { ...PLAIN, queriesFirst: true });
  const stated = 'images: [{ image: storefront, dockerfile: Dockerfile }]\n';
  const address = (name: string) =>
    `${stated}secrets:\n  /shop/database-url: "postgresql://{{database:data/Database:user}}:{{database:data/Database:password}}@{{database:data/Database:host}}/${name}"\n`;
  writeFileSync(config, address('other'));
  const rejected = await deploy();
  const text = rejected.text.replace(/\s+/g, ' ');
  assert.equal(rejected.code, 5, rejected.text);
  assert.match(text, /cannot use the address .* secrets\.\/shop\/database-url.* Remove that entry/);

  writeFileSync(config, address('notes') + TASK_SETTING);
  assert.equal((await deploy()).code, 0);
  cli.write('app.py', 'raise RuntimeError(\'FATAL: database "typo" does not exist\')\n');
  const broken = await deploy();
  assert.equal(broken.code, 1, broken.text);
  assert.doesNotMatch(broken.text, /Remove/);
});

test('an image of serverImages that fails is withdrawn, although the earlier server still runs', async (t) => {
  const { config, deploy } = openProject(t, PLAIN);
  writeFileSync(config, URL_SETTING + TASK_SETTING);
  assert.equal((await deploy()).code, 0);
  appendFileSync(config, `serverImages: { "postgres:15": ${OFFLINE_REGISTRY}/postgis:15 }\n`);
  assert.match((await deploy()).text, /postgis:15 under serverImages failed/);
  writeFileSync(config, URL_SETTING + TASK_SETTING);
  const { code, page, text } = await deploy();
  assert.deepEqual([code, page, /serverImages/.test(text)], [0, 'row', false], text);
});

test('the rows of a database that AWS would not create survive a repeat and its correction', async (t) => {
  const withVersion = (EngineVersion: string) => ({ ...PLAIN, properties: { EngineVersion } });
  const { cli, config, common, paste, deploy } = openProject(t, withVersion('15.3'));
  writeFileSync(config, URL_SETTING + TASK_SETTING);
  cli.write('compose.yml', 'services:\n  data:\n    image: postgis/postgis:15-3.5\n');
  const assertRun = async (...expected: unknown[]) => {
    const { code, page, text } = await deploy();
    assert.deepEqual([code, page.split(' ').sort().join(' ')], expected, text);
    assert.doesNotMatch(text, /serverImages/, 'a test that passes needs no other image');
  };
  await assertRun(1, 'row');
  await paste(`overcast-cfn run Schema ${common} -- python3 /migrate.py typed`);
  await assertRun(1, 'row typed');
  writeFiles(cli.folder, generateFiles(withVersion('17')));
  await assertRun(0, 'row typed');
});

test('a migration task runs first, again when it changes, and fails with its line', async (t) => {
  const project = { ...PLAIN, queriesFirst: true };
  const { cli, config, deploy, assertHidden } = openProject(t, project);
  writeFileSync(config, URL_SETTING + TASK_SETTING);
  const first = await deploy();
  assert.deepEqual([first.code, first.page], [0, 'row'], first.text);
  const same = await deploy();
  assert.equal(same.code, 0, same.text);
  assert.doesNotMatch(same.text, /Running web\/Schema/);

  writeFiles(cli.folder, generateFiles(project, 'second'));
  const changed = await deploy();
  assert.deepEqual([changed.code, changed.page], [0, 'row second'], changed.text);

  writeFiles(cli.folder, generateFiles(project, 'broken'));
  const broken = await deploy();
  assert.equal(broken.code, 1, broken.text);
  assert.match(broken.text, /no_such_function[\s\S]*overcast-cfn\.yml:5/);
  assertHidden(broken.text);
});

test('a test gets the URL of each database, and its password stays hidden', async (t) => {
  const { config, deploy, assertHidden } = openProject(t, PLAIN);
  writeFileSync(config, `${URL_SETTING}containers:\n  web: { servers: [postgres] }\n`);
  const probe = `"$NODE" -e "for (const name of ['Database', 'postgres']) { const url = new URL(process.env['OVERCAST_CFN_DATABASE_URL_' + name]); console.error(url.href, url.password, decodeURIComponent(url.password)); net.connect(url.port, url.hostname).end().on('connect', () => console.log(url.username + url.pathname)) }"`;
  writeFileSync(join(config, '../probe.sh'), `${probe} | sort >page.txt\n`);
  const { code, page, text } = await deploy("--test 'sh probe.sh'");
  assert.deepEqual([code, page], [0, 'keeper/notes\ntest/test'], text);
  assertHidden(text);
});

test('parameters refer to a database, and check starts the service with it', async (t) => {
  const { config, common, paste, deploy, assertHidden } = openProject(t, {
    ...PLAIN,
    wiring: 'parameters',
    queriesFirst: true,
  });
  const parts = { DbHost: 'host', DbUser: 'user', DbPassword: 'password', DbName: 'name' };
  const lines = Object.entries(parts).map(
    ([name, part]) => `  ${name}: "{{database:Database:${part}}}"\n`,
  );
  writeFileSync(config, `parameters:\n${lines.join('')}${TASK_SETTING}`);
  const { code, page, text } = await deploy();
  assert.deepEqual([code, page], [0, 'row'], text);
  const ran = await paste(`overcast-cfn run Schema ${common} -- python3 /migrate.py other`);
  assert.equal(ran.code, 0, ran.text);
  const checked = await paste(
    'overcast-cfn check --runtime docker --strict --start-watch 1s --output json',
  );
  assert.equal(checked.code, 0, checked.text);
  writeFileSync(config, readFileSync(config, 'utf8').replace(':Database:host', ':Databas:host'));
  const mistyped = await paste('overcast-cfn check --runtime docker --start-watch 1s');
  assert.equal(mistyped.code, 2, mistyped.text);
  assert.match(mistyped.text, /no database or cache named Databas[\s\S]*overcast-cfn\.yml:2/);
  assertHidden(text, ran.text, checked.text);
});

test('a failed run prints the step that makes it work', async (t) => {
  const { config, common, paste, deploy } = openProject(t, PLAIN);
  assert.equal((await deploy('')).code, 0);
  const run = `overcast-cfn run Schema ${common}`;
  const failed = await paste(run);
  assert.equal(failed.code, 1, failed.text);
  const { block, command } = readStep(failed.text);
  appendFileSync(config, `${block}\n`);
  const deployed = await paste(`${command} --no-predict`);
  assert.equal(deployed.code, 0, deployed.text);
  const again = await paste(run);
  assert.equal(again.code, 0, again.text);
});

test('a missing image and a wrong setting are reported before any stack changes', async (t) => {
  const { cli, config, deploy } = openProject(t, {
    ...PLAIN,
    database: 'same stack',
    image: 'unclear',
  });
  const missing = await deploy();
  assert.equal(missing.code, 5, missing.text);
  const cases = [
    [
      URL_SETTING.replace('data/Database', 'web/Databse'),
      /no database or cache named web\/Databse[\s\S]*overcast-cfn\.yml:2/,
    ],
    [
      TASK_SETTING.replace('Schema', 'Cluster'),
      /no task definition named web\/Cluster[\s\S]*overcast-cfn\.yml:3/,
    ],
  ] as const;
  for (const [settings, expected] of cases) {
    writeFileSync(config, settings);
    const { code, text } = await deploy();
    assert.equal(code, 2, text);
    assert.match(text, expected);
  }
  assert.deepEqual(await cli.items('list'), []);
});

test('a stack that needs the database of a stack that imports from it is a cycle', async (t) => {
  const { cli, config, deploy } = openProject(t, PLAIN);
  const edit = (name: string, change: (text: string) => string) =>
    cli.write(name, change(readFileSync(join(cli.folder, name), 'utf8')));
  edit('web.yml', (text) => `${text}Outputs:\n  Name: { Value: notes, Export: { Name: name } }\n`);
  edit('data.yml', (text) => text.replace('DBName: notes', 'DBName: !ImportValue name'));
  writeFileSync(config, URL_SETTING);
  const { code, text } = await deploy();
  assert.equal(code, 2, text);
  assert.match(text, /web → data → web[\s\S]*overcast-cfn\.yml:2/);
});

test('a service keeps its task until its scale is withdrawn', async (t) => {
  const { cli, deploy } = openProject(t, { ...PLAIN, database: 'none', isIdle: true });
  const count = async (options: string) => {
    const { code, text } = await deploy(options);
    assert.equal(code, 0, text);
    return (await cli.containers()).filter(
      ({ Labels }) => Labels['overcast-cfn.container'] === 'web',
    ).length;
  };
  assert.deepEqual(
    [await count(''), await count('--scale web=1'), await count(''), await count('--scale web=0')],
    [0, 1, 1, 0],
  );
});

test('only a certain failure leaves a protected database, as on AWS', async (t) => {
  const { cli, config, deploy } = openProject(t, {
    ...PLAIN,
    database: 'same stack',
    properties: { DeletionProtection: true },
  });
  writeFileSync(config, URL_SETTING.replace('data/', 'web/'));
  appendFileSync(config, 'containers: { web: { preStart: { command: exit 9 } } }\n');
  assert.match((await deploy()).text, /exit code 9[\s\S]*ROLLBACK_COMPLETE/);
  writeFileSync(config, URL_SETTING.replace('data/', 'web/'));
  cli.write('app.py', 'import no_such_module\n');
  const guessed = await deploy();
  assert.equal(guessed.code, 5, guessed.text);
  assert.match(guessed.text, /ROLLBACK_COMPLETE/);
  const { code, text } = await deploy('--dockerfile web=Dockerfile');
  assert.equal(code, 3, text);
  assert.match(text, /ROLLBACK_FAILED/);
  assert.doesNotMatch(text, /To run the application here/);
});
