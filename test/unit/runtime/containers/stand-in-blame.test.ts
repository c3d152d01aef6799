import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { findLocalCause } from '../../../../src/runtime/containers/local-causes.ts';

const PLACEHOLDER = 'placeholder-stage';
const lacks = (name: string, more: object) => ({ name, reason: 'it is absent', hint: '', ...more });
const STAND_INS = [
  lacks('the AWS service bedrock', { isRemote: true }),
  lacks('the value of prod/key', { placeholder: { kind: 'secret', variable: 'SIGNING_KEY' } }),
  lacks('Stage', { placeholder: { kind: 'value', variable: 'APP_STAGE', value: PLACEHOLDER } }),
];
const python = (error: string) =>
  `Traceback (most recent call last):\n  File "/app/main.py", line 1\n    run()\n${error}`;

const describeUnset = (name: string) => [
  python(`KeyError: '${name}'`),
  `/app/start.sh: line 4: ${name}: parameter not set`,
  `Error: Missing required environment variable: ${name}\n    at load (/app/env.js:3:9)`,
  `panic: ${name} is not set`,
  `java.lang.IllegalArgumentException: Could not resolve placeholder '${name}' in value`,
  python(`openai.OpenAIError: Pass api_key to the client or set the ${name} environment variable`),
  python(
    `pydantic_core.ValidationError: 1 validation error for Search\n  Value error, Did not find the key, please add an environment variable \`${name}\`, or pass it as a named parameter.`,
  ),
  python(
    `pydantic_core.ValidationError: 1 validation error for Settings\n${name.toLowerCase()}\n  Field required [type=missing, input_value={'stage': '${PLACEHOLDER}'}]`,
  ),
];
const OTHER_CAUSES = [
  ...describeUnset('SEARCH_TOKEN'),
  python('SyntaxError: invalid syntax'),
  python("ModuleNotFoundError: No module named 'boto3'"),
  python("FileNotFoundError: [Errno 2] No such file or directory: '/app/secrets/schema.sql'"),
  "Error: ENOENT: no such file or directory, open '/app/server.pem'",
  'exec /app/server: exec format error',
];
const POSSIBLE_EFFECTS = [
  ...describeUnset('SIGNING_KEY'),
  python(`ValueError: invalid literal for int() with base 10: '${PLACEHOLDER}'`),
  python(`ModuleNotFoundError: No module named 'settings.${PLACEHOLDER}'`),
  `Error: ENOENT: no such file or directory, open '/app/${PLACEHOLDER}.json'`,
  `Could not connect to the settings store\n${python("KeyError: 'SEARCH_TOKEN'")}`,
  python('binascii.Error: Incorrect padding'),
];
const PREAMBLES = ['', 'Starting the server\n', `Stage is ${PLACEHOLDER}\n1\n2\n3\n`];

function explain(output: string, unavailable: readonly object[], unread: string[] = []) {
  const environment = [{ name: 'APP_STAGE', value: PLACEHOLDER }];
  const secrets = [{ name: 'SIGNING_KEY', valueFrom: 'prod/key' }];
  const containers = [{ name: 'app', entryPoint: [], command: [], environment, secrets, unread }];
  const dependencies = { unavailable, provided: [] };
  const task = { spec: { containers }, containers: {}, dependencies } as never;
  const exit = { exitCode: 1, outOfMemory: false, logTail: output.split('\n') };
  return findLocalCause('app', exit, task, true);
}

test('a crash is blamed on stand-ins unless its output shows another cause', () => {
  const wrong: string[] = [];
  for (let seed = 1; seed <= Number(process.env['SEEDS'] ?? 200); seed += 1) {
    const random = seedRandom(`blame ${seed}`);
    const pick = <T>(items: readonly T[]) => items[nextInt(random, items.length)] as T;
    const isOther = seed % 2 === 0;
    const output = pick(PREAMBLES) + pick(isOther ? OTHER_CAUSES : POSSIBLE_EFFECTS);
    const standIns = isOther ? STAND_INS.filter(() => pick([true, true, false])) : STAND_INS;
    if ((explain(output, standIns) === undefined) !== isOther) wrong.push(`${seed}: ${output}`);
  }
  assert.equal(wrong.length, 0, `${wrong.length} seeds, such as ${wrong[0]}`);
});

test('an environment file explains a variable that the task definition does not set', () => {
  const files = lacks('its environment files', { setsVariables: true });
  const problem = explain(python("KeyError: 'SEARCH_TOKEN'"), [files], ['environmentFiles']);
  assert.match(problem?.text ?? '', /its environment files/);
});

test('the placeholder that the error quotes comes first', () => {
  const problem = explain(`ValueError: unknown stage ${PLACEHOLDER}`, STAND_INS);
  assert.match(problem?.text ?? '', /depends on Stage,/);
});
