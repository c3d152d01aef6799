// Times an edit under `deploy --watch --in-place` in a TypeScript CDK app, beside Docker Compose.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';
import { buildImages, COMPOSE, measureUntil } from './docker.ts';
import { COMPOSE_PORT, createServer } from './docker-projects.ts';
import { createDirectory, measureCommand, measureInTurns, type Sample, toCli } from './harness.ts';
import { write } from './projects.ts';

const APP = `import { App, aws_ecr as ecr, aws_ecs as ecs, aws_ecs_patterns as patterns, Stack } from 'aws-cdk-lib';
const stack: Stack = new Stack(new App(), 'web');
const image = ecs.ContainerImage.fromEcrRepository(ecr.Repository.fromRepositoryName(stack, 'Images', 'app'));
new patterns.ApplicationLoadBalancedFargateService(stack, 'Web', { cpu: 1024, memoryLimitMiB: 2048, taskImageOptions: { image } });
`;
const COMMAND = 'node_modules/.bin/esbuild app.ts --format=cjs | node';
const POLL_MS = 100;

export async function measureWatch(runs = 3): Promise<void> {
  if (!(await buildImages())) return;
  const { cwd, edit } = createServer();
  write(cwd, 'infra/app.ts', APP);
  write(cwd, 'infra/cdk.json', JSON.stringify({ app: COMMAND }));
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'infra/node_modules'));
  edit('first');
  const log = join(createDirectory(), 'watch.log');
  const output = openSync(log, 'w');
  const [program = '', ...args] = toCli(
    'deploy infra --runtime docker --watch --in-place --no-predict',
  );
  const child = spawn(program, args, { cwd, stdio: ['ignore', output, output] });
  // Compose builds another copy, so that its edits start no deployment.
  const other = createServer();
  const awaitIdle = (): string => {
    for (let count = 0; count < 3_000; count += 1) {
      const text = readFileSync(log, 'utf8');
      if (text.lastIndexOf('Watching for changes') > text.lastIndexOf('; deploying')) return text;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
    }
    throw new Error(`The deployment did not end: ${readFileSync(log, 'utf8')}`);
  };
  const measure = (
    project: { cwd: string; edit: typeof edit },
    url: string,
    command: string[],
  ): Sample => {
    const version = crypto.randomUUID();
    project.edit(version);
    return measureUntil(project.cwd, url, version, command);
  };
  try {
    const [origin = ''] = /http:\/\/127\.0\.0\.1:\d+/.exec(awaitIdle()) ?? [];
    measureInTurns('An edit of a watched CDK app', runs, {
      Compose: () =>
        measure(other, `http://127.0.0.1:${COMPOSE_PORT}`, [
          ...COMPOSE,
          'up',
          '--build',
          '--detach',
        ]),
      watch(): Sample {
        const sample = measure({ cwd, edit }, origin, ['true']);
        awaitIdle();
        return sample;
      },
    })('watch', 'Compose');
  } finally {
    child.kill('SIGINT');
    await once(child, 'close');
    closeSync(output);
    measureCommand([...COMPOSE, 'down'], { cwd: other.cwd });
    measureCommand(toCli('delete web'), { cwd });
  }
}
