import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listInstructions } from '../../../../../src/input/images/dockerfile.ts';
import { parseBuildFailure } from '../../../../../src/runtime/docker/build/failure.ts';

const DOCKERFILE = `FROM node:22 AS build
RUN npm ci
FROM node:22
COPY app.js $HOME/
RUN npm \\
  ci
`;
const EXIT =
  'failed to solve: process "/bin/sh -c npm ci" did not complete successfully: exit code: 1';

function parse(output: string, dockerfile = DOCKERFILE) {
  return parseBuildFailure(
    { exitCode: 1, lines: output.split('\n') },
    listInstructions(dockerfile),
  );
}

function formatStep(name: string, printed: string, error: string): string {
  return `#7 ${name}\n#8 0.1 another step\n#7 0.3 ${printed}\n------\n > ${name}:\n0.3 ${printed}\n------\n${error}`;
}

const cases: readonly [what: string, output: string, isLocal: boolean, line?: number][] = [
  [
    'a command in a named stage',
    formatStep('[build 2/2] RUN npm ci', 'no lock file', EXIT),
    false,
    2,
  ],
  [
    'the same command in another stage',
    formatStep('[stage-1  3/10] RUN npm   ci', 'no lock file', EXIT),
    false,
    5,
  ],
  [
    'a line that buildx states',
    `Dockerfile:5\n-----\n   5 | >>> RUN npm\n-----\nERROR: ${EXIT}\n\nView build details: x`,
    false,
    5,
  ],
  [
    'a missing file',
    formatStep(
      '[stage-1 2/3] COPY app.js /root/',
      '',
      'failed to compute cache key: "/app.js" not found',
    ),
    false,
    4,
  ],
  ['a syntax error', 'dockerfile parse error line 2: unknown instruction: RUNN', false, 2],
  [
    'the legacy builder',
    "Step 1/5 : FROM node:22 AS build\nStep 2/5 : RUN npm ci\n ---> Running in 0a\nThe command 'npm ci' returned a non-zero code: 1",
    false,
    2,
  ],
  [
    'a command without a network',
    formatStep('[build 2/2] RUN npm ci', 'npm error code EAI_AGAIN', EXIT),
    true,
    2,
  ],
  [
    'a command without emulation',
    formatStep('[build 2/2] RUN npm ci', 'exec /bin/sh: exec format error', EXIT),
    true,
    2,
  ],
  [
    'a base image',
    formatStep(
      '[internal] load metadata for docker.io/library/node:22',
      '',
      'ERROR: node:22: not found',
    ),
    true,
    1,
  ],
  ['an unknown message', 'unknown flag: --build-context', true],
];

for (const [what, output, isLocal, line] of cases) {
  test(`a build failure is located and attributed: ${what}`, () => {
    const failure = parse(output);
    assert.deepEqual([failure.isLocal, failure.line], [isLocal, line]);
  });
}

test('only the output of the failing step is quoted', () => {
  const { output } = parse(formatStep('[build 2/2] RUN npm ci', 'no lock file', EXIT));
  assert.deepEqual(output, ['no lock file']);
});

test('syntax that the legacy builder lacks is not the fault of the Dockerfile', () => {
  const output = 'Sending build context\ndockerfile parse error line 3: unknown instruction: MAKE';
  assert.equal(parse(output, 'FROM node\nRUN <<END\nmake\nEND\n').isLocal, true);
  assert.equal(parse(output, 'FROM node\nRUN true\nmake\n').isLocal, false);
});
