import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  getTaskRequirements,
  releaseResources,
  reserveResources,
  type TaskRequirements,
} from '../../../../src/aws/ecs/placement/index.ts';
import { registerTaskDefinition } from '../../../../src/aws/ecs/task-definition-registration.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { createInstance, FREE_TASK, GROUP } from '../../../support/container-instances.ts';
import { createEcsWorld, getEcsContext } from '../../../support/ecs-world.ts';

function requirements(request: JsonObject): TaskRequirements {
  const context = getEcsContext(createEcsWorld());
  return getTaskRequirements(registerTaskDefinition(context, { family: 'web', ...request }));
}

function container(fields: JsonObject, name = 'app'): JsonObject {
  const isSized = 'memory' in fields || 'memoryReservation' in fields;
  return { name, image: 'web:1', ...(isSized ? {} : { memoryReservation: 64 }), ...fields };
}

const PORTS: JsonObject = {
  portMappings: [
    { containerPort: 80, hostPort: 8080 },
    { containerPort: 81, hostPort: 0 },
    { containerPort: 82 },
    { containerPort: 53, hostPort: 53, protocol: 'udp' },
  ],
};

const rows: readonly {
  readonly rule: string;
  readonly definition: JsonObject;
  readonly expected: Partial<TaskRequirements>;
}[] = [
  {
    rule: '7.6: task-level CPU and memory take precedence over container values',
    definition: {
      cpu: '.5 vCPU',
      memory: '1GB',
      containerDefinitions: [container({ cpu: 1, memory: 2 })],
    },
    expected: { cpuUnits: 512, memoryMebibytes: 1024 },
  },
  {
    rule: '7.6: without task-level values, container values are summed, preferring memoryReservation to memory',
    definition: {
      containerDefinitions: [
        container({ cpu: 100, memory: 512, memoryReservation: 256 }, 'a'),
        container({ memory: 128 }, 'b'),
        container({ cpu: 10, memoryReservation: 64 }, 'c'),
      ],
    },
    expected: { cpuUnits: 110, memoryMebibytes: 448 },
  },
  {
    rule: '7.26: GPUs are summed, and other accelerators are ignored',
    definition: {
      containerDefinitions: [
        container({ resourceRequirements: [{ type: 'GPU', value: '2' }] }, 'a'),
        container({ resourceRequirements: [{ type: 'GPU', value: '1' }] }, 'b'),
        container({ resourceRequirements: [{ type: 'InferenceAccelerator', value: 'x' }] }, 'c'),
      ],
    },
    expected: { gpus: 3 },
  },
  {
    rule: '7.10: bridge mode reserves static host ports',
    definition: { containerDefinitions: [container(PORTS)] },
    expected: { ports: ['8080/tcp', '53/udp'], enis: 0 },
  },
  {
    rule: '7.10: host mode reserves the container ports',
    definition: {
      networkMode: 'host',
      containerDefinitions: [container({ portMappings: [{ containerPort: 80 }] })],
    },
    expected: { ports: ['80/tcp'], enis: 0 },
  },
  {
    rule: '7.10: awsvpc mode reserves a network interface and no host ports',
    definition: {
      networkMode: 'awsvpc',
      containerDefinitions: [container({ portMappings: [{ containerPort: 80 }] })],
    },
    expected: { ports: [], enis: 1 },
  },
  {
    rule: '5.58: a task without runtimePlatform requires no attributes',
    definition: { containerDefinitions: [container({})] },
    expected: { attributes: [] },
  },
  {
    rule: '5.58: runtimePlatform requires the operating system and architecture attributes',
    definition: {
      runtimePlatform: { operatingSystemFamily: 'LINUX', cpuArchitecture: 'ARM64' },
      containerDefinitions: [container({})],
    },
    expected: {
      attributes: [
        { name: 'ecs.os-type', value: 'linux' },
        { name: 'ecs.cpu-architecture', value: 'arm64' },
      ],
    },
  },
  {
    rule: '5.58: a volume driver requires its plugin attribute',
    definition: {
      volumes: [
        { name: 'a', dockerVolumeConfiguration: { driver: 'rexray/ebs:latest' } },
        { name: 'b', host: {} },
      ],
      containerDefinitions: [container({})],
    },
    expected: { attributes: [{ name: 'ecs.capability.docker-plugin.rexray/ebs.latest' }] },
  },
];

for (const { rule, definition, expected } of rows) {
  test(rule, () => {
    const actual = requirements(definition);
    for (const key of Object.keys(expected) as (keyof TaskRequirements)[]) {
      assert.deepEqual(actual[key], expected[key], key);
    }
  });
}

test('7.6: the requirements include the placement constraints of the task definition', () => {
  const [constraint] = requirements({
    placementConstraints: [{ type: 'memberOf', expression: 'attribute:stack == prod' }],
    containerDefinitions: [container({})],
  }).constraints;
  assert.equal(constraint?.text, 'attribute:stack == prod');
});

test('7.10: a new instance has the default reserved ports and runs Linux on x86_64', () => {
  const instance = createInstance('a', { volumePlugins: ['rexray/ebs'] });
  assert.deepEqual(Object.keys(instance.usedPorts), [
    ...['22/tcp', '2375/tcp', '2376/tcp', '51678/tcp', '51679/tcp', '51680/tcp'],
  ]);
  assert.deepEqual(instance.attributes, {
    'ecs.os-type': 'linux',
    'ecs.cpu-architecture': 'x86_64',
    'ecs.capability.docker-plugin.local': '',
    'ecs.capability.docker-plugin.rexray/ebs': '',
  });
});

test('7.10: releaseResources restores what reserveResources reserved', () => {
  const instance = createInstance('a', { gpus: 4, enis: 2 });
  const before = structuredClone(instance);
  const task = {
    ...FREE_TASK,
    cpuUnits: 24,
    memoryMebibytes: 60,
    ports: ['80/tcp'],
    gpus: 3,
    enis: 1,
  } as const;
  reserveResources(instance, task, GROUP);
  assert.deepEqual(instance.remaining, { cpuUnits: 1000, memoryMebibytes: 900, gpus: 1, enis: 1 });
  assert.equal(instance.usedPorts['80/tcp'], true);
  assert.deepEqual([instance.tasksByGroup, instance.taskCount], [{ [GROUP]: 1 }, 1]);
  releaseResources(instance, task, GROUP);
  assert.deepEqual(instance, before);
});

test('7.10: reserving unavailable resources or releasing unreserved ones throws', () => {
  const instance = createInstance('a');
  assert.throws(
    () => reserveResources(instance, { ...FREE_TASK, cpuUnits: 1025 }, GROUP),
    /must have capacity/,
  );
  assert.throws(
    () => reserveResources(createInstance('b'), { ...FREE_TASK, ports: ['22/tcp'] }, GROUP),
    /free/,
  );
  assert.throws(
    () => releaseResources(createInstance('c'), FREE_TASK, GROUP),
    /must have a reservation/,
  );
});
