import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type EcsRequestError,
  findDisputedDefinitionSettings,
  findForbiddenDefinitionSettings,
  findForbiddenServiceSettings,
  validateTaskDefinition,
} from '../../../../src/aws/ecs/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

const DIGEST = `sha256:${'c'.repeat(64)}`;
const APP = { name: 'app', image: 'nginx', memory: 128 };
const define = (container: JsonObject, task: JsonObject = {}) => ({
  family: 'web',
  containerDefinitions: [{ ...APP, ...container }],
  ...task,
});
const toPaths = (errors: readonly EcsRequestError[]) =>
  errors.map(({ path }) => path.join('/').replace('containerDefinitions/0/', ''));

const REJECTED: readonly (readonly [string, JsonObject, string])[] = [
  ['1.201', { workingDirectory: '' }, 'workingDirectory should be at least 1 characters long.'],
  [
    '1.202',
    { environment: [{ name: ' ', value: 'a' }] },
    'Environment variable name cannot be null or blank.',
  ],
  ['1.203', { image: `@${DIGEST}` }, 'Container.image repository should not be null or empty.'],
  ['1.203', { image: 'a'.repeat(256) }, 'Container.image should be 255 characters or less'],
  ['1.203', { image: 'shop/web:$TAG' }, 'Container.image contains invalid characters.'],
];

for (const [rule, container, message] of REJECTED) {
  test(`${rule}: RegisterTaskDefinition answers "${message}"`, () => {
    assert.deepEqual(
      validateTaskDefinition(define(container)).map((error) => error.message),
      [message],
    );
  });
}

test('1.203, 1.204: a long image with a digest, an empty variable and unresolved values are accepted', () => {
  const request = define({
    image: `${'a'.repeat(255)}@${DIGEST}`,
    workingDirectory: '{{resolve:ssm:folder}}',
    environment: [{ name: 'A', value: '' }, { 'fn::If': [] }],
    healthCheck: { 'fn::If': [] },
  });
  assert.deepEqual(
    [...validateTaskDefinition(request), ...findForbiddenDefinitionSettings(request)],
    [],
  );
});

const ROUTER = { ...APP, firelensConfiguration: { type: 'fluentbit' } };
const WARNED: readonly (readonly [string, JsonObject, string])[] = [
  ['1.204', define({ environment: [{ value: 'a' }] }), 'environment/0'],
  [
    '1.204',
    define({ mountPoints: [{ sourceVolume: 'data', containerPath: '' }] }),
    'mountPoints/0/containerPath',
  ],
  ['1.204', define({ healthCheck: { interval: 10 } }), 'healthCheck'],
  ['1.204', define({ command: [''] }), 'command'],
  [
    '1.204',
    define({}, { volumes: [{ name: 'data', efsVolumeConfiguration: { filesystemId: '' } }] }),
    'volumes/0/efsVolumeConfiguration/filesystemId',
  ],
  ['1.205', define({ image: 'shop/web@v2' }), 'image'],
  ['1.205', define({ image: DIGEST }), 'image'],
  ['1.205', define({ image: '1234.dkr.ecr.eu-west-1.amazonaws.com/web' }), 'image'],
  ['1.205', define({ workingDirectory: 'srv' }), 'workingDirectory'],
  ['1.205', define({ memory: 4 }), 'memory'],
  ['1.205', define({ linuxParameters: { swappiness: 101 } }), 'linuxParameters/swappiness'],
  ['1.205', define({ credentialSpecs: ['a', 'b'] }), 'credentialSpecs'],
  [
    '1.205',
    define({ resourceRequirements: [{ type: 'NeuronDevice', value: '1' }] }),
    'resourceRequirements/0/value',
  ],
  [
    '1.205',
    define({ portMappings: [{ containerPortRange: '10-20' }, { containerPortRange: '20-30' }] }),
    'portMappings/1/containerPortRange',
  ],
  ['1.205', { containerDefinitions: [ROUTER, { ...ROUTER }] }, 'containerDefinitions/1'],
  ['1.205', define({}, { enableFaultInjection: true }), 'enableFaultInjection'],
  [
    '1.205',
    define({}, { requiresCompatibilities: ['MANAGED_INSTANCES'] }),
    'requiresCompatibilities',
  ],
  [
    '1.205',
    define(
      {},
      {
        volumes: [
          {
            name: 'data',
            s3FilesVolumeConfiguration: { accessPointArn: 'arn:', rootDirectory: '/a' },
          },
        ],
      },
    ),
    'volumes/0/s3FilesVolumeConfiguration/rootDirectory',
  ],
  [
    '1.205',
    define(
      {},
      {
        volumes: [
          {
            name: 'data',
            efsVolumeConfiguration: { filesystemId: 'fs-1', transitEncryptionPort: 65536 },
          },
        ],
      },
    ),
    'volumes/0/efsVolumeConfiguration/transitEncryptionPort',
  ],
];

for (const [index, [rule, request, path]] of WARNED.entries()) {
  test(`${rule}: task definition ${index + 1} gets a warning at ${path}`, () => {
    assert.deepEqual(toPaths(findForbiddenDefinitionSettings(request)), [path]);
  });
}

test('1.206: service settings that need another setting get warnings only without it', () => {
  const check = (isComplete: boolean) => {
    const when = (settings: JsonObject) => (isComplete ? settings : {});
    const service = {
      deploymentConfiguration: {
        canaryConfiguration: { canaryPercent: 5 },
        ...when({ strategy: 'CANARY' }),
      },
      serviceConnectConfiguration: {
        accessLogConfiguration: { format: 'JSON' },
        services: [{ portName: 'web', timeout: { perRequestTimeoutSeconds: 5 } }],
        ...when({ logConfiguration: { logDriver: 'awslogs' } }),
      },
      volumeConfigurations: [
        { managedEBSVolume: { volumeInitializationRate: 100, ...when({ snapshotId: 'snap-1' }) } },
      ],
    };
    const definition = define({
      portMappings: [{ name: 'web', ...when({ appProtocol: 'http' }) }],
    });
    return findForbiddenServiceSettings(service, definition).map(({ path }) => path.at(-1));
  };
  assert.deepEqual(check(false), [
    'canaryConfiguration',
    'accessLogConfiguration',
    'perRequestTimeoutSeconds',
    'volumeInitializationRate',
  ]);
  assert.deepEqual(check(true), []);
});

test('early success criteria need a rolling deployment, both settings and the minimum percentage', () => {
  const check = (criteria: JsonObject, settings: JsonObject = {}) => {
    const earlySuccessCriteria = {
      enable: true,
      healthyPercent: 50,
      sourceServiceRevisionCleanup: 'DEFERRED',
      ...criteria,
    };
    const request = {
      deploymentConfiguration: { earlySuccessCriteria, minimumHealthyPercent: 50, ...settings },
    };
    return findForbiddenServiceSettings(request, undefined).map(({ path }) => path.at(-1));
  };
  assert.deepEqual(check({}, { minimumHealthyPercent: 50 }), []);
  assert.deepEqual(check({}, { minimumHealthyPercent: 75 }), ['healthyPercent']);
  // The default is 100.
  assert.deepEqual(check({}, { minimumHealthyPercent: null }), ['healthyPercent']);
  assert.deepEqual(check({ healthyPercent: 100 }, { minimumHealthyPercent: null }), []);
  assert.deepEqual(check({}, { strategy: 'BLUE_GREEN' }), ['enable']);
  assert.deepEqual(check({ enable: false }, { strategy: 'BLUE_GREEN' }), []);
  assert.deepEqual(check({ sourceServiceRevisionCleanup: null }), ['earlySuccessCriteria']);
});

const FILES = { volumes: [{ name: 'data', s3FilesVolumeConfiguration: { fileSystemArn: 'arn' } }] };
const MANAGED = { requiresCompatibilities: ['EC2', 'MANAGED_INSTANCES'] };
const isolate = (isolationMode: string) => ({ trustedExecutionConfiguration: { isolationMode } });
const SHARED_GPU = { type: 'GPU', sharingStrategy: { nvidiaMps: { memory: 1024 } } };
const needing = (...resourceRequirements: JsonObject[]) => ({ resourceRequirements });
const SHARING = 'resourceRequirements/0/sharingStrategy';
const ISOLATION = 'trustedExecutionConfiguration/isolationMode';
const FEATURES: readonly (readonly [string, JsonObject, string?, JsonObject?])[] = [
  ['S3 Files without a task role', define({}, FILES), 'volumes/0/s3FilesVolumeConfiguration'],
  ['S3 Files with a task role', define({}, { ...FILES, taskRoleArn: { ref: 'Role' } })],
  ['a sandbox on Managed Instances', define({}, { ...MANAGED, ...isolate('ISOLATED_SANDBOX') })],
  [
    'a sandbox for Fargate',
    define({}, { requiresCompatibilities: ['FARGATE'], ...isolate('ISOLATED_SANDBOX') }),
    ISOLATION,
  ],
  [
    'a sandbox in an EC2 service',
    define({}, { ...MANAGED, ...isolate('ISOLATED_SANDBOX') }),
    ISOLATION,
    { launchType: 'EC2' },
  ],
  [
    'the default isolation on Fargate',
    define({}, isolate('SHARED')),
    undefined,
    { launchType: 'FARGATE' },
  ],
  [
    'a confidential sandbox without a policy',
    define({}, isolate('CONFIDENTIAL_SANDBOX')),
    'trustedExecutionConfiguration',
  ],
  [
    'Neuron devices on EC2',
    define(needing({ type: 'NeuronDevice', value: 'ALL' })),
    'resourceRequirements/0/type',
    { launchType: 'EC2' },
  ],
  ['a shared GPU', define(needing(SHARED_GPU))],
  ['a shared GPU with a value', define(needing({ ...SHARED_GPU, value: '1' })), SHARING],
  ['a shared and a whole GPU', define(needing(SHARED_GPU, { type: 'GPU', value: '1' })), SHARING],
  [
    'a shared external GPU',
    define(needing(SHARED_GPU), { requiresCompatibilities: ['EXTERNAL'] }),
    SHARING,
  ],
];

for (const [name, request, path, service] of FEATURES) {
  test(`a task with ${name} gets ${path ? 'a' : 'no'} warning`, () => {
    const warnings = findDisputedDefinitionSettings(request, service ? [service] : []);
    assert.deepEqual(toPaths(warnings), path ? [path] : []);
  });
}

test('Managed Instances support only some log drivers', () => {
  const check = (logDriver: string, request = {}) =>
    findForbiddenDefinitionSettings({
      ...request,
      networkMode: 'awsvpc',
      containerDefinitions: [{ name: 'app', logConfiguration: { logDriver } }],
    }).map(({ path }) => path.at(-1));
  assert.deepEqual(check('fluentd', MANAGED), ['logDriver']);
  assert.deepEqual([check('json-file', MANAGED), check('fluentd')], [[], []]);
});
