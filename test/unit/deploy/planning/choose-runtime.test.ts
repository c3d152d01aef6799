import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../src/base/common/index.ts';
import {
  chooseRuntime,
  listServiceImages,
  type RuntimeChoice,
} from '../../../../src/deploy/planning/choose-runtime.ts';
import { DEFAULTS, type DeployRequest } from '../../../../src/deploy/requests/index.ts';
import { withEnvironment } from '../../../support/environment.ts';
import { compiled } from '../../input/language/compiled.ts';
import {
  createTempFiles,
  type DaemonResponses,
  startFakeDaemon,
} from '../../runtime/docker/fake-daemon.ts';

/** Services by name. Each has its own task definition with these images. */
function stackOf(services: { readonly [name: string]: readonly JsonValue[] }): JsonObject {
  const resources = Object.entries(services).flatMap(([name, images]) => [
    [`${name}Task`, taskDefinition(images)] as const,
    [name, service({ Ref: `${name}Task` })] as const,
  ]);
  return Object.fromEntries(resources);
}

function taskDefinition(images: readonly JsonValue[]): JsonObject {
  const containers = images.map((Image, index) => ({ Name: `c${index}`, Image, Memory: 64 }));
  return { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions: containers } };
}

function service(named: JsonValue): JsonObject {
  return { Type: 'AWS::ECS::Service', Properties: { TaskDefinition: named } };
}

function nested(url: JsonValue): JsonObject {
  return { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: url } };
}

const TOPIC = { Topic: { Type: 'AWS::SNS::Topic' } };
const PARAMETERS = { Image: { Type: 'String', NoEcho: true } };

function modelOf(resources: JsonObject) {
  const body = { Parameters: PARAMETERS, Resources: resources };
  const lookups = { ssmParameter: () => 'assumed' as const };
  return compiled(body, { inputs: { parameters: { Image: 'web:1' } }, lookups }).model;
}

const OWN = '000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1';
const simulation = (why: string): RuntimeChoice => ({ kind: 'simulation', why });
const fallback = (why: string): RuntimeChoice => ({ ...simulation(why), isFallback: true });
const docker = (why: string): RuntimeChoice => ({ kind: 'docker', why });

const rows: readonly {
  when: string;
  request?: Partial<DeployRequest>;
  stacks: readonly JsonObject[];
  daemon?: DaemonResponses;
  is: RuntimeChoice;
  /** Whether the choice needs a daemon. */
  skipsDaemon?: true;
}[] = [
  {
    when: 'a scenario was specified',
    request: { scenario: 's.yml' },
    stacks: [stackOf({ Web: ['web:1'] })],
    daemon: { localImages: ['web:1'] },
    is: simulation('a scenario was specified'),
    skipsDaemon: true,
  },
  {
    when: 'simulation is requested',
    request: { runtime: 'simulation' },
    stacks: [stackOf({ Web: ['web:1'] })],
    daemon: { localImages: ['web:1'] },
    is: simulation('as requested'),
    skipsDaemon: true,
  },
  {
    when: 'Docker is requested, so images are not checked in advance',
    request: { runtime: 'docker' },
    stacks: [stackOf({ Web: ['nope:1'] })],
    is: docker('as requested'),
  },
  {
    when: 'the template has no service',
    stacks: [TOPIC],
    is: simulation('no service runs an image'),
    skipsDaemon: true,
  },
  {
    when: 'a task definition is used by no service',
    stacks: [{ Task: taskDefinition(['web:1']) }],
    is: simulation('no service runs an image'),
    skipsDaemon: true,
  },
  {
    when: 'the task definition is named by its ARN',
    stacks: [{ Web: service('arn:aws:ecs:us-east-1:000000000000:task-definition/web:1') }],
    is: fallback('the task definition of Web is not in the template'),
    skipsDaemon: true,
  },
  {
    when: 'a service refers to a resource that is not a task definition',
    stacks: [{ ...TOPIC, Web: service({ Ref: 'Topic' }) }],
    is: fallback('the task definition of Web is not in the template'),
    skipsDaemon: true,
  },
  {
    when: 'the image is an attribute of a resource',
    stacks: [{ ...TOPIC, ...stackOf({ Web: [{ 'Fn::Sub': `\${Topic}:1` }] }) }],
    is: fallback('an image of WebTask is not known until deployment'),
    skipsDaemon: true,
  },
  {
    when: "a nested template's URL comes from a resource",
    stacks: [{ ...TOPIC, Child: nested({ 'Fn::GetAtt': ['Topic', 'TopicName'] }) }],
    is: fallback('the template of Child is not known until deployment'),
    skipsDaemon: true,
  },
  {
    when: 'the image is a dynamic reference',
    stacks: [stackOf({ Web: ['web:1'], Db: ['{{resolve:ssm:image}}'] })],
    daemon: { localImages: ['web:1'] },
    is: fallback('an image of DbTask is not known until deployment'),
    skipsDaemon: true,
  },
  {
    when: 'the image is a NoEcho parameter',
    stacks: [stackOf({ Web: [{ Ref: 'Image' }] })],
    daemon: { localImages: ['web:1'] },
    is: fallback('an image of WebTask is not known until deployment'),
    skipsDaemon: true,
  },
  {
    when: 'the image is available locally',
    stacks: [stackOf({ Web: ['web:1'] })],
    daemon: { localImages: ['web:1'] },
    is: docker('the image is available locally'),
  },
  {
    when: 'the task definition is named by its attribute',
    stacks: [
      {
        Task: taskDefinition(['web:1']),
        Web: service({ 'Fn::GetAtt': ['Task', 'TaskDefinitionArn'] }),
      },
    ],
    daemon: { localImages: ['web:1'] },
    is: docker('the image is available locally'),
  },
  {
    when: 'two services run one image',
    stacks: [stackOf({ Web: ['web:1'], Worker: ['web:1'] })],
    daemon: { localImages: ['web:1'] },
    is: docker('the image is available locally'),
  },
  {
    when: 'every image of several stacks is local',
    stacks: [stackOf({ Web: ['web:1', 'log:1'] }), TOPIC, stackOf({ Db: ['db:1'] })],
    daemon: { localImages: ['web:1', 'log:1', 'db:1'] },
    is: docker('all images are available locally'),
  },
  {
    when: 'its image can be pulled',
    stacks: [stackOf({ Web: ['web:1'] })],
    daemon: { registries: { 'web:1': 'there' } },
    is: docker('web:1 can be pulled'),
  },
  {
    when: 'one image is local and one can be pulled',
    stacks: [stackOf({ Web: ['web:1', 'log:1'] })],
    daemon: { localImages: ['log:1'], registries: { 'web:1': 'there' } },
    is: docker('1 image is available locally and web:1 can be pulled'),
  },
  {
    when: 'two images are local and two can be pulled',
    stacks: [stackOf({ Web: ['a:1', 'b:1', 'c:1', 'd:1'] })],
    daemon: { localImages: ['a:1', 'c:1'], registries: { 'b:1': 'there', 'd:1': 'there' } },
    is: docker('2 images are available locally and b:1, d:1 can be pulled'),
  },
  {
    when: 'an image does not exist',
    stacks: [stackOf({ Web: ['web:1', 'nope:1'] })],
    daemon: { localImages: ['web:1'] },
    is: lacksImage(
      'Image nope:1 is not available locally and cannot be pulled: manifest for nope:1 not found',
    ),
  },
  {
    when: 'an image is in private ECR',
    stacks: [stackOf({ Web: [OWN] })],
    is: lacksImage(`Image ${OWN} is in a private ECR registry and is not available locally`),
  },
  {
    when: 'an image is replaced with --image',
    request: { images: { [OWN]: 'web:dev' } },
    stacks: [stackOf({ Web: [OWN] })],
    daemon: { localImages: ['web:dev'] },
    is: docker('the image is available locally'),
  },
];

for (const { when, request, stacks, daemon, is, skipsDaemon = false } of rows) {
  test(`selects ${is.kind} when ${when} (${is.why})`, async (t) => {
    const { env, requests } = await startFakeDaemon(t, daemon);
    assert.deepEqual(await choose(t, env, stacks, request), is);
    assert.equal(requests.length === 0, skipsDaemon);
  });
}

const SILENT = { DOCKER_HOST: 'unix:///nowhere/docker.sock' };
const AWAY = { DOCKER_HOST: 'ssh://me@build' };
const engines: readonly { env: { readonly DOCKER_HOST: string }; why: string }[] = [
  { env: SILENT, why: 'No Docker daemon found at unix:///nowhere/docker.sock' },
  { env: AWAY, why: 'DOCKER_HOST points to a remote Docker daemon (ssh://me@build)' },
];

for (const { env, why } of engines) {
  test(`selects simulation if no daemon is usable (${why})`, async (t) => {
    const choice = await choose(t, env, [stackOf({ Web: ['web:1'] })]);
    assert.deepEqual(choice, { ...fallback(why), lacksServer: true });
  });

  test(`fails if Docker is requested and no daemon is usable: ${why}`, async (t) => {
    const choosing = choose(t, env, [TOPIC], { runtime: 'docker' });
    await assert.rejects(choosing, { name: 'UserError', code: 'EngineUnavailable', message: why });
  });
}

function lacksImage(why: string): RuntimeChoice {
  return { kind: 'simulation', why, isFallback: true, fallback: 'image-unavailable' };
}

async function choose(
  t: TestContext,
  env: { readonly DOCKER_HOST: string; readonly DOCKER_CONFIG?: string },
  stacks: readonly JsonObject[],
  request: Partial<DeployRequest> = {},
): Promise<RuntimeChoice> {
  const models = () => stacks.map(modelOf);
  return withEnvironment({ DOCKER_CONFIG: createTempFiles(t), ...env }, () =>
    chooseRuntime({ ...DEFAULTS.deploy, target: 't.yml', ...request }, models),
  );
}

test('the images of a stack are those of the task definitions that its services run', () => {
  const model = modelOf({
    ...stackOf({ Web: ['web:1', 'log:1'] }),
    Other: taskDefinition(['x:1']),
  });
  assert.deepEqual(listServiceImages(model), [{ reference: 'web:1' }, { reference: 'log:1' }]);
});
