import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { deploy, serve } from '../../../src/index.ts';
import { commitProject, git } from '../../integration/check/sample-repository.ts';
import { type CliResult, createTempDir } from '../../support/command.ts';
import { ROOT } from '../../support/root.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';
import { findLinks, type Page } from './pages.ts';

/** The directory in which the commands of a page run. */
export interface Sample {
  readonly folder: string;
  /** Applies a `diff` block of the page. */
  edit?(diff: string): void;
}

/** Copies the sample project to which a page links, or else all of `templates/`. */
export function createSample(t: TestContext, page: Page): Sample {
  const folder = createTempDir(t);
  const links = findLinks(page).map(({ path }) => path);
  if (links.includes('templates/tutorial')) {
    cpSync(join(ROOT, 'templates/tutorial'), folder, { recursive: true });
    git(commitProject(folder), 'branch', '-M', 'main');
    return { folder, edit: (diff) => applyEdit(join(folder, 'web.yml'), diff) };
  }
  if (links.includes('templates/shop')) return createCdkSample(folder);
  cpSync(join(ROOT, 'templates'), join(folder, 'templates'), { recursive: true });
  return { folder };
}

/** An edit synthesizes the app, with the metadata that the CDK CLI requests. */
export function createCdkSample(folder: string): Sample {
  for (const name of ['app', 'cdk.json', 'package.json', 'shop.js'])
    cpSync(join(ROOT, 'templates/shop', name), join(folder, name), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const context = JSON.stringify({ 'aws:cdk:enable-path-metadata': true });
  const env = { ...process.env, CDK_OUTDIR: 'cdk.out', CDK_CONTEXT_JSON: context };
  return {
    folder,
    edit(diff) {
      applyEdit(join(folder, 'shop.js'), diff);
      execFileSync(process.execPath, ['shop.js'], { cwd: folder, env, stdio: 'pipe' });
    },
  };
}

/** Replaces the removed lines of a diff with its added lines. */
function applyEdit(file: string, diff: string): void {
  const before = diff.replace(/^\+.*\n|^./gm, '');
  const after = diff.replace(/^-.*\n|^./gm, '');
  const parts = readFileSync(file, 'utf8').split(before);
  assert.equal(parts.length, 2, `The sample must contain this text once: ${before}`);
  writeFileSync(file, parts.join(after));
}

/** Runs the CLI against a local account. Its stack `web` has the crashing service `shop/web`. */
export async function runWithAccount(
  t: TestContext,
  args: readonly string[],
  cwd: string,
): Promise<CliResult> {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  cpSync(join(ROOT, 'templates/crash-loop.yml'), target);
  applyEdit(target, '-ServiceName: app\n+ServiceName: web\n');
  applyEdit(target, ' Type: AWS::ECS::Cluster\n+    Properties: { ClusterName: shop }\n');
  const common = { stateDir: join(folder, 'state'), runtime: 'simulation' } as const;
  const scenario = join(ROOT, 'templates/crash-loop.scenario.yml');
  await deploy({ ...common, target, scenario, disableRollback: true, predict: false });
  const server = await serve({ ...common, port: 0 });
  isolateAwsEnvironment(t, server.env);
  return runBesideServer(args, cwd).finally(() => server.close());
}

/** Runs the CLI without blocking this process, so that its servers can respond. */
export function runBesideServer(args: readonly string[], cwd: string): Promise<CliResult> {
  const env = { ...process.env, FORCE_COLOR: '0', OVERCAST_CFN_COMMAND: 'overcast-cfn' };
  const argv = [join(ROOT, 'bin/overcast-cfn.js'), ...args];
  return new Promise<CliResult>((resolve) => {
    const child = execFile(process.execPath, argv, { cwd, env }, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}
