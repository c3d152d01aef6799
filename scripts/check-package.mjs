// Installs the package from a tarball and from a Git URL (the last commit), as a user would, and
// checks the CLI, the library, its declarations, the test matchers, the CDK plugin and the license notices.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { checkMcp } from './package/mcp.mjs';
import {
  createProject,
  ROOT,
  run,
  runNode,
  TYPESCRIPT_5,
  TYPESCRIPT_7,
} from './package/project.mjs';
import { checkSamples } from './package/samples.mjs';
import { checkJest, checkVitest } from './package/test-runners.mjs';

/** The oldest version that `engines` allows, and the latest. */
const NODE_VERSIONS = ['26.0.0', '26.15.1'];
const OLDER_NODE = '24.24.0';
const INSTALLED_BYTES_MAX = 50e6;
const TEMPLATE = 'node_modules/overcast-cfn/templates/web-service.yml';
const CDK_TYPES = join(ROOT, 'node_modules/aws-cdk-lib/core/lib/validation/validation.js');
const CDK_APP = `import type * as cdk from ${JSON.stringify(CDK_TYPES)};
import { OvercastPlugin } from 'overcast-cfn/cdk';
const plugin = new OvercastPlugin() satisfies cdk.IPolicyValidationPlugin & cdk.IPolicyValidationPluginBeta1;
console.log(plugin.validate({ templatePaths: ['out/Web.json'] }).violations[0]?.ruleName);`;
const FILES = {
  'package.json': { private: true, type: 'module' },
  'program.ts': `import { validate, type Verdict } from 'overcast-cfn';
import { simulate } from 'overcast-cfn/testing';
const verdict: Verdict = (await validate({ target: '${TEMPLATE}' })).result.verdict;
console.log(verdict, (await simulate('${TEMPLATE}')).verdict);`,
  'out/manifest.json': {
    version: '36.0.0',
    artifacts: {
      Web: { type: 'aws:cloudformation:stack', properties: { templateFile: 'Web.json' } },
    },
  },
  'out/Web.json': {
    Resources: {
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: { ContainerDefinitions: [{ Name: 'web', Image: 'web' }] },
      },
      Service: { Type: 'AWS::ECS::Service', Properties: { TaskDefinition: { Ref: 'Task' } } },
    },
  },
  'esm-app.mts': CDK_APP,
  'cjs-app.cts': CDK_APP,
};

const scratch = mkdtempSync(join(tmpdir(), 'overcast-package-'));
const assembly = join(scratch, 'cdk.out');
const synthesis = run(ROOT, process.execPath, ['test/e2e/cdk-app.mjs'], { CDK_OUTDIR: assembly });
const tarball = run(ROOT, 'npm', ['pack', '--silent', '--pack-destination', scratch]).then((name) =>
  join(scratch, name),
);

// The checks run at the same time, because each spends much of its time on downloads.
const CHECKS = {
  tarball: async (directory) => checkTarball(directory, await tarball),
  git: checkGit,
  samples: async (directory) => checkSamples(directory, await tarball),
  jest: async (directory) => checkJest(directory, await tarball),
  vitest: async (directory) => checkVitest(directory, await tarball),
};
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHECKS);
const checks = names.map(async (name) => {
  await CHECKS[name](join(scratch, name));
  console.log(`${name}: passed after ${process.uptime().toFixed(0)} s`);
});
const outcomes = await Promise.allSettled([synthesis, tarball, ...checks]);
rmSync(scratch, { recursive: true, force: true });
for (const { reason } of outcomes.filter(({ status }) => status === 'rejected')) {
  console.error(reason);
  process.exitCode = 1;
}

async function checkTarball(directory, file) {
  // The `node` package installs these with a script.
  const binary = `node-${process.platform}-${process.arch}`.replace('darwin-arm', 'bin-$&');
  const nodes = [OLDER_NODE, ...NODE_VERSIONS].map(
    (version) => `node-${version}@npm:${binary}@${version}`,
  );
  await createProject(directory, FILES, ['--ignore-scripts', '--no-bin-links', file, ...nodes]);
  await checkSize(directory);
  await compile(directory);
  for (const version of NODE_VERSIONS) {
    const node = join(directory, `node_modules/node-${version}/bin/node`);
    assert.equal(await run(directory, node, ['--version']), `v${version}`);
    await checkInstallation(directory, node, 'node_modules/overcast-cfn/bin/overcast-cfn.js');
  }
  await checkOlderNode(directory);
  await checkOptionalPeer(directory);
}

/** Without a refusal, a missing function of the runtime would fail only some inputs. */
async function checkOlderNode(directory) {
  const node = join(directory, `node_modules/node-${OLDER_NODE}/bin/node`);
  const stderr = new RegExp(`needs Node.js ${Number.parseInt(NODE_VERSIONS[0], 10)} or later`);
  const cli = ['node_modules/overcast-cfn/bin/overcast-cfn.js', 'validate', TEMPLATE];
  await assert.rejects(run(directory, node, cli), { code: 2, stderr });
  for (const program of ['program.js', 'cjs-app.cjs'])
    await assert.rejects(run(directory, node, [program]), { stderr });
}

/** The Kubernetes client is neither bundled nor installed by default. */
async function checkOptionalPeer(directory) {
  const cli = 'node_modules/overcast-cfn/bin/overcast-cfn.js';
  const args = [cli, 'deploy', TEMPLATE, '--runtime', 'kubernetes'];
  await assert.rejects(
    run(directory, process.execPath, args, { KUBECONFIG: join(directory, 'missing') }),
    /is not installed.*npm install --save-dev @kubernetes\/client-node@/s,
  );
}

/** Measures the disk space of the package and its dependencies, without the Node.js binaries. */
async function checkSize(directory) {
  const binaries = [OLDER_NODE, ...NODE_VERSIONS].map((version) => `node-${version}`);
  const modules = join(directory, 'node_modules');
  const names = readdirSync(modules).filter((name) => !binaries.includes(name));
  const total = (await run(modules, 'du', ['-skc', ...names])).split('\n').at(-1);
  const bytes = Number.parseInt(total, 10) * 1024;
  const message = `The installation takes ${(bytes / 1e6).toFixed(1)} MB`;
  assert.ok(
    bytes < INSTALLED_BYTES_MAX,
    `${message}; the limit is ${INSTALLED_BYTES_MAX / 1e6} MB`,
  );
  console.log(message);
}

async function checkGit(directory) {
  await createProject(directory, FILES, [`git+${pathToFileURL(ROOT)}`]);
  await compile(directory);
  await checkInstallation(directory, process.execPath, 'node_modules/.bin/overcast-cfn');
}

async function compile(directory) {
  const files = ['program.ts', 'esm-app.mts'];
  await runNode(directory, TYPESCRIPT_7, '--strict', '--module', 'nodenext', ...files);
  // Older CDK projects resolve modules without the `exports` of a package.
  const older = ['--module', 'commonjs', '--moduleResolution', 'node', '--target', 'es2020'];
  await runNode(directory, TYPESCRIPT_5, '--strict', ...older, 'cjs-app.cts');
}

/** Reads the first `deploy` command of the installed README, with the installed template. */
function readReadmeArguments(directory) {
  const readme = readFileSync(join(directory, 'node_modules/overcast-cfn/README.md'), 'utf8');
  const [, command] = /overcast-cfn\.js (deploy templates\/.*)$/m.exec(readme) ?? [];
  assert.ok(command, 'The README has no deploy command');
  return command.replace('templates/', 'node_modules/overcast-cfn/$&').split(' ');
}

async function checkInstallation(directory, node, cli) {
  const notices = join(directory, 'node_modules/overcast-cfn/dist/THIRD_PARTY_NOTICES.txt');
  for (const name of ['commander', '@modelcontextprotocol/server', 'zod'])
    assert.match(readFileSync(notices, 'utf8'), new RegExp(`^${name} \\d`, 'm'));
  await synthesis;
  const options = ['--runtime', 'simulation', '--output', 'json', '--progress', 'none'];
  const output = await run(directory, node, [cli, 'deploy', assembly, ...options]);
  assert.equal(JSON.parse(output).verdict, 'stable');
  assert.match(await run(directory, node, [cli, ...readReadmeArguments(directory)]), /^STABLE /m);
  assert.equal(await run(directory, node, ['program.js']), 'stable stable');
  assert.match(await run(directory, node, [cli, 'explain', '--code', 'ECS-PORT']), /^Corrected:/m);
  await checkMcp(directory, node, cli, TEMPLATE);
  for (const app of ['esm-app.mjs', 'cjs-app.cjs'])
    assert.equal(await run(directory, node, [app], { CDK_OUTDIR: 'out' }), 'ECS-TASK-SIZE');
  rmSync(join(directory, '.overcast-cfn'), { recursive: true });
}
