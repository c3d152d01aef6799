import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDockerfile } from '../../../../src/input/images/dockerfile.ts';
import { inferTaskDefinition } from '../../../../src/input/images/index.ts';
import { parseScript, UNKNOWN } from '../../../../src/input/images/shell.ts';

const NAMES = ['A', 'B', 'PORT'];

function createPicker(seed: number) {
  let state = seed;
  return <T>(items: readonly T[]): T => {
    state = (state * 48_271) % 2_147_483_647;
    return items[state % items.length] as T;
  };
}

test('a value that doubles on every line becomes unknown, and later instructions still apply', () => {
  const text = `FROM alpine:3.20\nENV PORT=80\n${'ENV PORT=$PORT$PORT\n'.repeat(60)}EXPOSE 81`;
  const profile = parseDockerfile({ text, origin: 'Dockerfile' });
  assert.deepEqual([profile?.env, profile?.ports], [{ PORT: null }, [81]]);
});

test('variables that multiply each other stay within the budget in any Dockerfile or script', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const pick = createPicker(seed);
    const use = () => pick(['$@', '"$@"', `\${@}`, `\${@:-1}`]).replace('@', pick(NAMES));
    const assign = () => `${pick(NAMES)}=${use()}${pick(['', '"  "', '1'])}${use()}${use()}`;
    const steps = Array.from({ length: 80 }, assign);
    const start = 'A=1 B=1 PORT=1';

    const script = parseScript(`${start}; ${steps.join('; ')}; run $A $B $PORT`, () => undefined);
    const { words = [] } = script.commands.at(-1) ?? {};
    assert(words.join('').includes(UNKNOWN) && words.join('').length < 100_000, `seed ${seed}`);

    const instructions = steps.flatMap((step) => [
      `${pick(['ENV', 'ENV', 'ARG', 'RUN'])} ${step}`,
      `${pick(['WORKDIR', 'EXPOSE', 'COPY a', 'RUN apk add'])} ${use()}`,
    ]);
    const text = ['FROM nginx', `ENV ${start}`, ...instructions].join('\n');
    const profile = parseDockerfile({ text, origin: 'Dockerfile' });
    assert(profile !== undefined && JSON.stringify(profile).length < 200_000, `seed ${seed}`);
  }
});

test('scripts that start each other end without a proven fault', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const pick = createPicker(seed);
    const call = () => pick(['sh -c "$A"', 'sh -c "$B"', 'npm run start']);
    const write = () => Array.from({ length: 40 }, call).join(pick(['; ', ' && ', ' || ']));
    const manifest = JSON.stringify({ scripts: { start: write() } });
    const app = parseDockerfile({
      text: 'FROM node:22\nCOPY . .',
      origin: 'Dockerfile',
      readFile: (path) => (path === 'package.json' ? manifest : undefined),
    });
    const container = {
      Name: 'app',
      Command: ['sh', '-c', write()],
      Environment: ['A', 'B'].map((Name) => ({ Name, Value: write() })),
      HealthCheck: { Command: ['CMD-SHELL', write()] },
    };
    const [found] = inferTaskDefinition(
      { ContainerDefinitions: [container] },
      { profiles: app && { app } },
    );
    assert(found !== undefined);
    assert.deepEqual([found.start, found.healthCheck], [undefined, undefined], `seed ${seed}`);
  }
});

test('an instruction that is too long to read proves nothing about the image', () => {
  for (const start of ['RUN echo', 'COPY a', 'ENV A=']) {
    const text = `FROM nginx:alpine\n${start} ${'${'.repeat(20_000)}`;
    const profile = parseDockerfile({ text, origin: 'Dockerfile' });
    assert.equal(profile?.server, undefined, start);
    assert.notEqual(profile?.programs?.['bash'], false, start);
  }
});
