// @slow
// Law: no command prints a password that a name, a label or a URL marks, or saves one that a container printed.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import * as app from '../../../src/features/index.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { explainEvidence, explainFromAws } from '../../support/evidence-alone.ts';
import { MARK } from '../../support/secret-sources.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { startStubAccount } from '../../support/stub-account.ts';
import { startContainerDaemon } from '../../unit/runtime/docker/container-daemon.ts';

type Pick = <T>(items: readonly T[]) => T;

const NAMES = ['DB_PASSWORD', 'apiToken', 'SECRET_KEY_BASE', 'SMTP_PASS', 'client_secret'];
const VALUES = [`7${MARK}Pw`, `A1-${MARK}+/=`, `9${MARK}${'x1'.repeat(150)}`];
const IMAGE = 'registry.invalid/api:1';

/** Runs each case with at least one seed. */
function testEach<Case>(
  cases: Record<string, Case>,
  run: (t: TestContext, one: Case, pick: Pick) => unknown,
) {
  const all = Object.entries(cases);
  for (const seed of listSeeds(Math.ceil((SEEDS / 200) * all.length))) {
    const [kind, one] = all[seed % all.length] ?? assert.fail();
    const random = seedRandom(`password ${seed}`);
    const pick: Pick = (items) => items[nextInt(random, items.length)] ?? assert.fail();
    it(`${kind} (SEED=${seed})`, async (t) => void (await run(t, one, pick)));
  }
}

function assertMasked(subject: string, output: unknown) {
  const [, leak] = new RegExp(`${MARK}(?<=(.{0,120}))`).exec(JSON.stringify(output)) ?? [];
  assert.equal(leak, undefined, `${subject}: ${leak}`);
}

function readAll(directory: string) {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((file) => statSync(file).isFile())
    .map((file) => readFileSync(file, 'utf8'));
}

function buildTemplate(container: object, sections: object = {}) {
  const Resources = createServiceResources({ container: { Image: IMAGE, ...container } });
  return JSON.stringify({ ...sections, Resources }, null, 1);
}

const LOG_LINES: Record<string, (name: string, value: string) => string> = {
  'in a connection string': (name, value) => `Host=db;${name}=${value};Port=1`,
  'after a stray space': (name, value) => `${name}= ${value}`,
  'after a colon': (name, value) => `${name}: ${value}`,
  'in JSON': (name, value) => JSON.stringify({ [name]: value }),
  'in JSON within JSON': (name, value) => JSON.stringify(JSON.stringify({ [name]: value })),
  'in a list of variables': (name, value) => JSON.stringify([{ name, value }]),
  'in a Ruby hash': (name, value) => `{"${name}"=>"${value}"}`,
  'in a URL': (_, value) => `postgres://app:${encodeURIComponent(value)}@db/shop`,
  'in a header': (_, value) => `Authorization: Bearer ${value}`,
  'in an option': (_, value) => `migrate --db-password ${value}`,
};

describe('a password in a log on AWS is masked', () => {
  testEach(LOG_LINES, async (t, format, pick) => {
    const { state, request } = await startStubAccount(t);
    state.output = `Error: login failed for ${format(pick(NAMES), pick(VALUES))}`;
    const save = createTempDir(t);
    const { stack, ...access } = request;
    const paste = `Essential container in task exited\n${state.output}`;
    const outputs = {
      stack: await explainFromAws({ ...request, save }),
      service: await app.explainService({ ...access, service: 'shop/api' }),
      evidence: await explainEvidence({ evidence: [save] }),
      paste: await explainEvidence({ evidence: ['-'], standardInput: paste }),
      saved: readAll(save),
    };
    for (const [name, output] of Object.entries(outputs)) {
      assert.match(JSON.stringify(output), /login failed/, name);
      assertMasked(name, output);
    }
  });
});

describe('a password in the log of a container is masked', () => {
  testEach({ ...LOG_LINES, 'without a label': undefined }, async (t, format, pick) => {
    const value = pick(VALUES);
    const line = `Error: login failed for ${format?.(pick(NAMES), value) ?? value}`;
    const daemon = await startContainerDaemon(t, {
      localImages: { [IMAGE]: 'linux/amd64' },
      reply({ path }, { containers, exit }) {
        const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
        if (containers.get(name)?.body.Image === IMAGE)
          setTimeout(() => containers.has(name) && exit(name, 1, line), 10);
        return undefined;
      },
    });
    setEnvironment(t, { DOCKER_HOST: toDockerHost(daemon.socketPath) });
    const Environment = [{ Name: 'LICENCE', Value: { Ref: 'Licence' } }];
    const Parameters = { Licence: { Type: 'String', NoEcho: true } };
    const directory = writeFiles(createTempDir(t), {
      'web.json': buildTemplate(
        { Environment, HealthCheck: { Command: ['CMD', 'true'] } },
        { Parameters },
      ),
    });
    const progress: unknown[] = [];
    const collect = (item: unknown) => void progress.push(item);
    const options = {
      runtime: 'docker',
      parameterOverrides: { Licence: format ? 'other' : value },
      note: collect,
      recorded: collect,
    } as const;
    const state = { stateDir: createTempDir(t) };
    const target = join(directory, 'web.json');
    const [check, deploy] = await Promise.all([
      app.check({ directory, ...options }),
      app.deploy({ target, ...state, ...options, disableRollback: true }),
    ]);
    const outputs = {
      check,
      deploy,
      explain: await app.explain(state),
      scenario: await app.printScenario(state),
      state: readAll(state.stateDir),
    };
    for (const [name, output] of Object.entries(outputs)) {
      assert.match(JSON.stringify(output), /login failed/, name);
      assertMasked(name, output);
    }
    assertMasked('listings', [await app.listTasks(state), await app.listServices(state)]);
    assertMasked('delete', await app.deleteStacks({ ...state, stackNames: ['web'] }));
    assertMasked('progress', progress);
  });
});

describe('a literal password is masked by every command', () => {
  const variable = (Name: string, Value: unknown) => ({ Environment: [{ Name, Value }] });
  const templates: Record<string, (name: string, value: string) => string> = {
    'in a variable': (name, value) => buildTemplate(variable(name, value)),
    'if it is a plain word': (name, value) => buildTemplate(variable(name, MARK + value.at(-1))),
    'in a URL': (_, value) =>
      buildTemplate(variable('STORE', `redis://app:${encodeURIComponent(value)}@cache`)),
    'in a command': (name, value) => buildTemplate({ Command: ['run', `--${name}=${value}`] }),
    'after an option': (_, value) => buildTemplate({ Command: ['run', '--password', value] }),
    'in a map': (name, value) => buildTemplate({ DockerLabels: { [name]: value } }),
    'in a parameter without NoEcho': (_, value) => {
      const name = `${value.at(-1)}Password`;
      const Parameters = { [name]: { Type: 'String', Default: value } };
      return buildTemplate(variable('LOGIN', { Ref: name }), { Parameters });
    },
  };
  testEach(templates, (t, build, pick) => {
    const [name, value] = [pick(NAMES), pick(VALUES)];
    const [old, changed] = [build(name, `${value}a`), build(name, `${value}b`)];
    const directory = createRepository(t, { 'web.json': old }, { 'web.json': changed });
    const others = writeFiles(createTempDir(t), { old, without: buildTemplate({}) });
    const reports = createTempDir(t);
    const stack = ['--stack-name', 'web'];
    const report = ['--report', `markdown=${join(reports, 'md')}`, `html=${join(reports, 'html')}`];
    const commands = [
      ['diff', 'web.json', ...report],
      ['deploy', join(others, 'old'), ...stack, '--runtime', 'simulation', ...report],
      ['diff', 'web.json', ...report],
      ['diff', join(others, 'without'), ...stack, ...report],
      ['check', '--base', 'HEAD', ...report],
      ['validate', 'web.json', ...report],
      ['deploy', 'web.json', '--base', join(others, 'old'), ...report],
      ['deploy', 'web.json', ...stack, '--no-execute', ...report],
      ['deploy', 'web.json', ...stack, ...report],
      ...['explain', 'describe', 'events', 'resources', 'services', 'tasks'].map((one) => [
        one,
        'web',
      ]),
      ['list'],
      ['delete', 'web', '--dry-run'],
      ['delete', 'web'],
    ];
    for (const command of commands) {
      for (const format of ['json', 'text']) {
        const output = overcast([...command, '--verbose', '--output', format], directory);
        assert.equal(output.code, 0, `${command.join(' ')}: ${output.stderr}`);
        assertMasked(command.join(' '), [output, readAll(reports)]);
      }
    }
  });
});

describe('a test value of the configuration is masked', () => {
  const entries: Record<string, (value: string) => string> = {
    'in an unused entry': (value) => `  other: { environment: { LICENCE: ${value} } }`,
    'below a misspelled key': (value) => `  api:\n    enviroment: { LICENCE: ${value} }`,
    'in a list': (value) => `  api:\n    environment: [LICENCE=${value}]`,
    'in a text': (value) => `  api:\n    environment: LICENCE=${value}`,
    'without a key above it': (value) => `  api:\n    LICENCE: ${value}`,
    'in a malformed file': (value) =>
      `  api:\n    environment:\n      A: 1\n     LICENCE: ${value}`,
  };
  testEach(entries, (t, format, pick) => {
    const directory = writeFiles(createTempDir(t), {
      'web.json': buildTemplate({}),
      'overcast-cfn.yml': `containers:\n${format(pick([...VALUES, MARK]))}\n`,
    });
    for (const output of ['text', 'json']) {
      const { stdout, stderr } = overcast(['check', '--output', output], directory);
      assert.match(stdout + stderr, /overcast-cfn\.yml/);
      assertMasked(output, stdout + stderr);
    }
  });
});

describe('a mistyped parameter is not repeated', () => {
  const slips: Record<string, (value: string) => string[]> = {
    'with a space after the sign': (value) => ['Licence=', value],
    'with spaces around the sign': (value) => ['A=1', 'Token', '=', value],
    'with a colon': (value) => [`Token:${value}`],
    'with an invalid name': (value) => ['A=1', `DB_LOGIN=${value}`],
    'with a space in the value': (value) => ['Token=two', value],
  };
  testEach(slips, (t, mistype, pick) => {
    const artifacts = {
      Web: { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.json' } },
    };
    const directory = writeFiles(createTempDir(t), {
      'web.json': buildTemplate({}),
      'out/web.json': buildTemplate({}),
      'out/manifest.json': JSON.stringify({ version: '36.0.0', artifacts }),
    });
    const option = ['--parameter-overrides', ...mistype(pick([...VALUES, MARK]))];
    for (const command of ['deploy', 'diff', 'validate', 'check']) {
      for (const target of [[], ['web.json'], ['out']]) {
        const output = overcast([command, ...target, ...option], directory);
        assert.equal(output.code, 2);
        assertMasked(`${command} ${target}`, output);
      }
    }
  });

  it('unless it is the target, after an empty value', (t) => {
    const Parameters = { Token: { Type: 'String' } };
    const directory = writeFiles(createTempDir(t), { web: buildTemplate({}, { Parameters }) });
    const run = (target: string) =>
      overcast(['validate', '--parameter-overrides', 'Token=', target], directory);
    assert.equal(run('web').code, 0);
    assert.match(run('wbe.yml').stdout, /Cannot read wbe\.yml/);
  });
});
