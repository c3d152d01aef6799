import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WorkloadSpec } from '../../../../src/aws/task-runtime/index.ts';
import {
  completeHostPort,
  describePortInUse,
  type HostPort,
  hasPortConflict,
  isHeldByTask,
  listStaticHostPorts,
} from '../../../../src/runtime/containers/host-ports.ts';
import { container, createTask } from './tasks.ts';

/** Parses `127.0.0.1:80/tcp`, `:80/udp` or `:80`. */
function parsePort(text: string): HostPort {
  const [, address = '', port, protocol] = /^(.*):(\d+)(?:\/(tcp|udp))?$/.exec(text) ?? [];
  return {
    port: Number(port),
    ...(address === '' ? {} : { address }),
    ...(protocol === undefined ? {} : { protocol: protocol as 'tcp' | 'udp' }),
  };
}

const pairs: readonly (readonly [one: string, other: string, collide: boolean])[] = [
  ['127.0.0.1:80/tcp', '127.0.0.1:80/tcp', true],
  ['127.0.0.1:80/tcp', '127.0.0.1:81/tcp', false],
  ['127.0.0.1:80/tcp', '127.0.0.1:80/udp', false],
  ['127.0.0.1:80/tcp', '127.0.0.2:80/tcp', false],
  ['127.0.0.1:80/tcp', '0.0.0.0:80/tcp', true],
  [':::80/tcp', '127.0.0.1:80/tcp', true],
  [':80/tcp', '127.0.0.1:80/tcp', true],
  ['127.0.0.1:80', '127.0.0.1:80/udp', true],
];

for (const [one, other, conflicts] of pairs) {
  test(`${one} and ${other} ${conflicts ? 'conflict' : 'do not conflict'}`, () => {
    assert.equal(hasPortConflict(parsePort(one), parsePort(other)), conflicts);
    assert.equal(hasPortConflict(parsePort(other), parsePort(one)), conflicts);
  });
}

/** Creates a task from a network mode and host ports, such as `bridge 80/tcp 53/udp`. */
function taskWith(notation: string, publish = '127.0.0.1') {
  const [networkMode, ...ports] = notation.split(' ');
  const portMappings = ports.map((text) => {
    const { port: hostPort, protocol = 'tcp' } = parsePort(`:${text}`);
    return { containerPort: hostPort, hostPort, protocol };
  });
  const containers = [container('app', { portMappings })];
  return createTask(
    { networkMode: networkMode as WorkloadSpec['networkMode'], containers },
    { publish },
  );
}

const staticPorts: readonly (readonly [notation: string, expectedPorts: readonly string[]])[] = [
  ['bridge 80/tcp 53/udp', ['127.0.0.1:80/tcp', '127.0.0.1:53/udp']],
  ['bridge 0/tcp', []],
  ['host 80/tcp', [':80/tcp']],
  ['awsvpc 80/tcp', []],
  ['none 80/tcp', []],
];

for (const [notation, expectedPorts] of staticPorts) {
  test(`the static host ports of a task with ${notation} are ${expectedPorts.join(', ') || 'none'}`, () => {
    assert.deepEqual(listStaticHostPorts(taskWith(notation)), expectedPorts.map(parsePort));
  });
}

const holders: readonly {
  when: string;
  taken: string;
  others: readonly { notation: string; publish?: string; refused?: string }[];
  isHeld: boolean;
}[] = [
  { when: 'there is no other task', taken: '127.0.0.1:80/tcp', others: [], isHeld: false },
  {
    when: 'another task requests it',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'bridge 80/tcp' }],
    isHeld: true,
  },
  {
    when: 'another task uses it in host mode',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'host 80/tcp' }],
    isHeld: true,
  },
  {
    when: 'another task requests it with the other protocol',
    taken: '127.0.0.1:53/tcp',
    others: [{ notation: 'bridge 53/udp' }],
    isHeld: false,
  },
  {
    when: 'another task requests it on another address',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'bridge 80/tcp', publish: '127.0.0.2' }],
    isHeld: false,
  },
  {
    when: 'another task also failed to bind it',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'bridge 80/tcp', refused: '127.0.0.1:80/tcp' }],
    isHeld: false,
  },
  {
    when: 'one task failed to bind it and another holds it',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'bridge 80/tcp', refused: '127.0.0.1:80' }, { notation: 'bridge 80/tcp' }],
    isHeld: true,
  },
  {
    when: 'another task uses it in awsvpc mode',
    taken: '127.0.0.1:80/tcp',
    others: [{ notation: 'awsvpc 80/tcp' }],
    isHeld: false,
  },
];

for (const { when, taken, others, isHeld } of holders) {
  test(`port ${taken} ${isHeld ? 'is' : 'is not'} held by a task when ${when}`, () => {
    const otherTasks = others.map(({ notation, publish, refused }) => ({
      task: taskWith(notation, publish),
      refused: refused === undefined ? [] : [parsePort(refused)],
    }));
    assert.equal(isHeldByTask(parsePort(taken), otherTasks), isHeld);
  });
}

test('a protocol that the daemon omits is taken from the port mappings if it is unambiguous', () => {
  const taken = parsePort('127.0.0.1:53');
  assert.deepEqual(
    completeHostPort(taskWith('bridge 53/udp 80/tcp'), taken),
    parsePort('127.0.0.1:53/udp'),
  );
  assert.deepEqual(completeHostPort(taskWith('bridge 53/udp 53/tcp'), taken), taken);
  assert.deepEqual(completeHostPort(taskWith('awsvpc 53/udp'), taken), taken);
});

test('a port conflict names the container that holds the port, or else "another process"', () => {
  assert.match(
    describePortInUse(80, 'web-1').text,
    /^Port 80 on this machine is in use by container web-1$/,
  );
  assert.match(describePortInUse(80, undefined).text, /is in use by another process$/);
  assert.match(describePortInUse(80, undefined).hint, /--publish/);
});
