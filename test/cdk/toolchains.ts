/** Compiles and synthesizes apps with the real CDK. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import cdk from 'aws-cdk-lib';
import { ROOT } from '../support/root.ts';
import type { Language } from './app-source.ts';

export interface App {
  readonly statements: readonly string[];
  readonly dockerfile: string;
}

/** Returns the directory of a cloud assembly, and throws if the app does not compile or run. */
export type Synthesize = (name: string) => Promise<string>;

type Apps = { readonly [name: string]: App };

export interface Toolchain {
  /** Compiles all apps at once. */
  compile(apps: Apps): Synthesize;
  close(): void;
}

const CONTEXT = {
  'aws:cdk:enable-path-metadata': true,
  '@aws-cdk/core:defaultCrossStackReferences': 'strong',
  '@aws-cdk/aws-efs:denyAnonymousAccess': true,
  '@aws-cdk/aws-autoscaling:generateLaunchTemplateInsteadOfLaunchConfig': true,
};

const TYPESCRIPT_HEAD = `import * as cdk from 'aws-cdk-lib';
import { aws_ec2 as ec2, aws_ecs as ecs, aws_iam as iam } from 'aws-cdk-lib';
export function define(app: cdk.App, shop: cdk.Stack, directory: string): void {`;

export function startToolchain(language: Language): Toolchain {
  const root = mkdtempSync(join(tmpdir(), 'overcast-cfn-cdk-'));
  const command = language === 'python' ? 'python3 app.py' : 'npx tsx app.ts';
  writeFileSync(join(root, 'cdk.json'), JSON.stringify({ app: command }));
  const { compile, close } = language === 'python' ? startPython(root) : startTypeScript(root);
  return {
    compile,
    close() {
      close();
      rmSync(root, { recursive: true });
    },
  };
}

function createProject(root: string, { dockerfile }: App) {
  const folder = mkdtempSync(join(root, 'app-'));
  const directory = join(folder, 'image');
  mkdirSync(directory);
  writeFileSync(join(directory, 'Dockerfile'), dockerfile);
  return { folder, directory, outdir: join(folder, 'cdk.out') };
}

function startTypeScript(root: string): Toolchain {
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'), 'junction');
  const compile = (apps: Apps): Synthesize => {
    const projects = Object.entries(apps).map(([name, app]) => {
      const project = createProject(root, app);
      const file = join(project.folder, 'app.cts');
      const source = [TYPESCRIPT_HEAD, ...app.statements, '}'].join('\n');
      writeFileSync(file, source);
      return { ...project, name, file, source };
    });
    const compilerOptions = { strict: true, module: 'NodeNext', skipLibCheck: true, types: [] };
    const files = projects.map(({ file }) => file);
    writeFileSync(join(root, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
    const tsc = join(ROOT, 'node_modules/typescript-native/bin/tsc');
    const { status, stdout, stderr } = spawnSync(process.execPath, [tsc, '--pretty', 'false'], {
      cwd: root,
      encoding: 'utf8',
    });
    const errors = stdout.split(/\n(?=\S)/).filter((error) => error !== '');
    const isAttributed = errors.length > 0 && errors.every((error) => error.startsWith('app-'));
    assert.ok(status === 0 || isAttributed, stdout + stderr);
    return async (name) => {
      const project = projects.find((one) => one.name === name);
      const { folder, directory, outdir, source } = project ?? assert.fail(`No app: ${name}`);
      const own = errors.filter((error) => error.startsWith(folder.slice(root.length + 1)));
      assert.ok(own.length === 0, `${own.join('\n')}\n${source}`);
      const { define } = await import(pathToFileURL(join(folder, 'app.cjs')).href);
      const options = { outdir, context: CONTEXT, stackTraces: false, analyticsReporting: false };
      const app = new cdk.App(options);
      define(app, new cdk.Stack(app, 'Shop'), directory);
      return app.synth().directory;
    };
  };
  return { compile, close: () => undefined };
}

function startPython(root: string): Toolchain {
  const child = spawn('python3', [join(ROOT, 'test/cdk/synthesize.py')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const compile =
    (apps: Apps): Synthesize =>
    async (name) => {
      const app = apps[name] ?? assert.fail(`No app: ${name}`);
      const project = createProject(root, app);
      const source = app.statements.join('\n');
      child.stdin.write(`${JSON.stringify({ ...project, source, context: CONTEXT })}\n`);
      const answer = await answers.next();
      assert.ok(!answer.done, 'Python ended. Run this suite with scripts/with-cdk.sh.');
      const error: string | null = JSON.parse(answer.value);
      assert.ok(error === null, `${error}\n${source}`);
      return project.outdir;
    };
  return { compile, close: () => child.stdin.end() };
}
