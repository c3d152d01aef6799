import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeCommandProbe } from '../../../../src/runtime/containers/probes/results.ts';
import { findRetryLoop } from '../../../../src/runtime/containers/probes/retry-loop.ts';

const VALUE = 'overcastplaceholder0';
const toContainer = (...names: string[]) =>
  ({
    name: 'job',
    environment: names.map((name) => ({ name, value: VALUE })),
    secrets: [],
  }) as never;
const toDependency = (variable: string) =>
  ({
    name: `the value of ${variable}`,
    reason: '',
    hint: '',
    placeholder: { kind: 'secret', variable, value: VALUE },
  }) as const;

for (const [variable, output, isRetrying] of [
  ['DB_HOST', 'attempt 1: connection refused|attempt 2: connection refused', true],
  ['TARGET', `cannot connect to ${VALUE}|pausing|cannot connect to ${VALUE}|pausing`, true],
  ['DB_HOST', 'starting|Waiting for postgres...', true],
  ['DB_HOST', 'Waiting for postgres...|ready', false],
  ['DB_HOST', 'connection refused|connection refused|connected', false],
  ['QUEUE_URL', 'Waiting for messages|Waiting for messages', false],
  ['API_KEY', 'connection refused|connection refused', false],
  ['DB_HOST', '', false],
] as const) {
  test(`a worker with ${variable} that prints "${output}" ${isRetrying ? 'only retries' : 'has started'}`, () => {
    const task = { dependencies: { unavailable: [toDependency(variable)] } } as never;
    assert.equal(
      findRetryLoop(task, toContainer(variable), output.split('|')) !== undefined,
      isRetrying,
    );
  });
}

for (const [output, isDefinite] of [
  ['curl: (22) The requested URL returned error: 404', true],
  ['wget: server returned error: HTTP/1.1 403 Forbidden', true],
  ['/bin/sh: 1: curl: not found', true],
  ['curl: (22) The requested URL returned error: 503', false],
  ['curl: (7) Failed to connect to localhost port 404', false],
  ['cat: /tmp/ready: No such file or directory', false],
] as const) {
  test(`"${output}" is ${isDefinite ? 'a wrong answer' : 'what a slow start looks like'}`, () => {
    assert.equal(describeCommandProbe('web', output, false).isDefinite, isDefinite);
  });
}
