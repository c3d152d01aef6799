import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ContainerDefinition } from '../../../../src/aws/task-runtime/index.ts';
import type { ServiceArn } from '../../../../src/base/common/index.ts';
import {
  resolveContainerValues,
  type SecretResolver,
} from '../../../../src/runtime/containers/values.ts';
import { CHECK, container, createTask, SERVICE } from './tasks.ts';

/** Resolves `<x>` to `X` and the secret `db` to `hunter2`. `<?…>` and other secrets are unknown. */
function createResolver(services: (ServiceArn | null)[] = []): SecretResolver {
  return {
    reveal(service, text) {
      services.push(service);
      const [unknown] = /<\?\w*>/.exec(text) ?? [];
      return unknown === undefined
        ? text.replace(/<(\w+)>/g, (_, name: string) => name.toUpperCase())
        : { unknown };
    },
    secret(service, valueFrom) {
      services.push(service);
      return valueFrom === 'db' ? 'hunter2' : { unknown: valueFrom };
    },
  };
}

const env = (name: string, value: string) => ({ name, value });
const secret = (name: string, valueFrom: string) => ({ name, valueFrom });
const PLAIN = {
  image: 'app:1',
  environment: [],
  entryPoint: [],
  command: [],
  healthCommand: [],
  shownImage: 'app:1',
  isReplaced: false,
  hidden: [],
};
const hide = (value: string, shown: string) => ({ value, shown });

const rows: readonly {
  when: string;
  container?: Partial<ContainerDefinition>;
  images?: { readonly [from: string]: string };
  expected: object;
}[] = [
  { when: 'there are no secrets', expected: PLAIN },
  {
    when: 'the environment has a NoEcho value',
    container: { environment: [env('A', '1'), env('B', 'x<b>')] },
    expected: { ...PLAIN, environment: ['A=1', 'B=xB'], hidden: [hide('xB', 'x<b>')] },
  },
  {
    when: 'secrets follow the environment',
    container: { environment: [env('A', '1')], secrets: [secret('P', 'db')] },
    expected: { ...PLAIN, environment: ['A=1', 'P=hunter2'], hidden: [hide('hunter2', 'db')] },
  },
  {
    when: 'the entry point and command have NoEcho values',
    container: { entryPoint: ['/run', '<a>'], command: ['--token=<b>'] },
    expected: {
      ...PLAIN,
      entryPoint: ['/run', 'A'],
      command: ['--token=B'],
      hidden: [hide('A', '<a>'), hide('--token=B', '--token=<b>')],
    },
  },
  {
    when: 'the health check has a NoEcho value',
    container: { healthCheck: { ...CHECK, command: ['CMD', 'ping', '<a>'] } },
    expected: { ...PLAIN, healthCommand: ['CMD', 'ping', 'A'], hidden: [hide('A', '<a>')] },
  },
  {
    when: 'the daemon could quote only the NoEcho part of an argument',
    container: { command: ['--token={{resolve:noecho:<b>}}!'] },
    expected: {
      ...PLAIN,
      command: ['--token={{resolve:noecho:B}}!'],
      hidden: [
        hide('--token={{resolve:noecho:B}}!', '--token={{resolve:noecho:<b>}}!'),
        hide('{{resolve:noecho:B}}', '{{resolve:noecho:<b>}}'),
      ],
    },
  },
  {
    when: 'the image is replaced',
    images: { 'app:1': 'local/app:dev', 'local/app:dev': 'never' },
    expected: { ...PLAIN, image: 'local/app:dev', shownImage: 'local/app:dev', isReplaced: true },
  },
  {
    when: 'a replacement matches only part of the image name',
    images: { app: 'other:1' },
    expected: PLAIN,
  },
  {
    when: 'an image with a NoEcho value is replaced',
    container: { image: 'r.test/<x>:1' },
    images: { 'r.test/X:1': 'other:1' },
    expected: {
      ...PLAIN,
      image: 'other:1',
      shownImage: 'other:1',
      isReplaced: true,
      hidden: [hide('r.test/X:1', 'r.test/<x>:1')],
    },
  },
  {
    when: 'the image has a NoEcho value',
    container: { image: 'r.test/<x>:1' },
    expected: {
      ...PLAIN,
      image: 'r.test/X:1',
      shownImage: 'r.test/<x>:1',
      hidden: [hide('r.test/X:1', 'r.test/<x>:1')],
    },
  },
  {
    when: 'a value is not known',
    container: { environment: [env('A', '<?a>')] },
    expected: { unknown: '<?a>' },
  },
  {
    when: 'a secret is not known',
    container: { secrets: [secret('P', 'no')] },
    expected: { unknown: 'no' },
  },
  { when: 'the image is not known', container: { image: '<?i>' }, expected: { unknown: '<?i>' } },
  {
    when: 'an argument is not known',
    container: { command: ['a', '<?c>'] },
    expected: { unknown: '<?c>' },
  },
  {
    when: 'several are not known (the first is reported)',
    container: { environment: [env('A', '<?a>')], secrets: [secret('P', 'no')], image: '<?i>' },
    expected: { unknown: '<?a>' },
  },
];

for (const { when, container: more = {}, images = {}, expected } of rows) {
  test(`a container's values when ${when}: ${JSON.stringify(expected)}`, () => {
    const definition = container('app', more);
    assert.deepEqual(
      resolveContainerValues(createTask({}, { images }), definition, createResolver()),
      expected,
    );
  });
}

test("values are resolved for the task's service", () => {
  const services: (ServiceArn | null)[] = [];
  const definition = container('app', { secrets: [secret('P', 'db')] });
  resolveContainerValues(createTask({}), definition, createResolver(services));
  assert.deepEqual(new Set(services), new Set([SERVICE]));
});
