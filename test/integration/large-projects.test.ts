// Counts work that must not grow faster than the project. `npm run bench` measures the time.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { observeInputs, type StackId } from '../../src/base/common/index.ts';
import {
  append,
  createRecord,
  listOwnPositions,
  listRecordedEvents,
  mergeRecordedEvents,
  type RecordedEvent,
} from '../../src/base/events/index.ts';
import {
  type EngineState,
  listStackTree,
  type Stack,
} from '../../src/cloudformation/engine/index.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { check } from '../../src/features/index.ts';
import { runDeploy } from '../../src/features/stacks/index.ts';
import type { StackContainer } from '../../src/input/discovery/images/containers.ts';
import { matchImage } from '../../src/input/discovery/images/match.ts';
import type { ParsedStack, ProjectFiles, ProjectStack } from '../../src/input/discovery/model.ts';
import { sharePlaces } from '../../src/input/discovery/stack-places.ts';
import { writeProjectFolder } from '../support/project-folder.ts';
import { createServiceResources } from '../support/stack-folder.ts';

const SERVICE = JSON.stringify({ Resources: createServiceResources() });

function listNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `web${index}`);
}

function mapNames<T>(count: number, toEntry: (name: string) => readonly [string, T]) {
  return Object.fromEntries(listNames(count).map(toEntry));
}

/** Counts how often `check` asks for the template of the first nested stack. */
async function countTemplateLookups(t: TestContext, count: number): Promise<number> {
  const Resources = mapNames(count, (name) => [
    name,
    { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: `${name}.json` } },
  ]);
  const cwd = writeProjectFolder(t, {
    'root.json': JSON.stringify({ Resources }),
    ...mapNames(count, (name) => [`${name}.json`, SERVICE]),
  });
  const files: string[] = [];
  t.after(observeInputs({ add: (file) => files.push(file), forget: () => undefined }));
  const { result } = await check({ cwd });
  assert.equal(result.verdict, 'stable');
  assert.equal(result.stacks.length, count + 1);
  return files.filter((file) => file.endsWith('web0.json')).length;
}

test('a nested template is looked up equally often among 2 and 8 nested stacks', async (t) => {
  const few = await countTemplateLookups(t, 2);
  assert.ok(few > 0);
  assert.equal(await countTemplateLookups(t, 8), few);
});

async function countCommits(t: TestContext, count: number): Promise<number> {
  const artifacts = mapNames(count, (name) => [
    name,
    { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.json' } },
  ]);
  const directory = writeProjectFolder(t, {
    'cdk.out/manifest.json': JSON.stringify({ version: '36.0.0', artifacts }),
    'cdk.out/web.json': SERVICE,
  });
  const workspace = createWorkspace();
  const commit = t.mock.method(workspace.store, 'commit');
  const { result } = await runDeploy(workspace, { target: join(directory, 'cdk.out') });
  assert.equal(result.verdict, 'stable');
  assert.equal(result.stacks.length, count);
  return commit.mock.callCount();
}

test('a simulated deployment saves the world equally often for 1 and 4 stacks', async (t) => {
  assert.equal(await countCommits(t, 4), await countCommits(t, 1));
});

/** Wraps an object, and counts the reads of the members that `isCounted` accepts. */
function countReads<T extends object>(target: T, isCounted: (key: string) => boolean) {
  const counter = { reads: 0 };
  const get = (object: T, key: string | symbol): unknown => {
    if (typeof key === 'string' && isCounted(key)) counter.reads += 1;
    return Reflect.get(object, key);
  };
  return { counter, watched: new Proxy(target, { get }) };
}

test('listing a stack tree reads each stack once, and puts parents before their children', () => {
  const parents = { root: undefined, a: 'root', b: 'root', other: undefined, inner: 'a' };
  const stacks = Object.fromEntries(
    Object.entries(parents).map(([stackId, parentId]) => [stackId, { stackId, parentId }]),
  );
  const { counter, watched } = countReads(stacks, (key) => key in parents);
  const tree = listStackTree({ stacks: watched } as EngineState, stacks['root'] as Stack);
  assert.deepEqual(
    tree.map(({ stackId }) => stackId),
    ['root', 'a', 'inner', 'b'],
  );
  assert.equal(counter.reads, 5);
});

test('a shared record finds the events of each stack without searching those of the others', () => {
  const { counter, watched: entries } = countReads<RecordedEvent[]>([], (key) => /^\d/.test(key));
  const record = { ...createRecord(), entries };
  const names = listNames(50);
  for (const stackId of [...names, ...names]) {
    append(record, { type: 'stack', stackId } as RecordedEvent);
    append(record, { type: 'assumption', text: stackId } as RecordedEvent);
  }
  for (const name of names) assert.equal(listRecordedEvents(record, name as StackId).length, 2);
  assert.equal(entries.length, 150);
  assert.ok(counter.reads <= 2 * entries.length, `${counter.reads} reads`);
});

test('stacks keep the order of their events, and the events of a service that they share', () => {
  const use = (stackId: string, physicalId: string) => ({
    type: 'stack-resource',
    stackId,
    physicalId,
  });
  const services = ['own', 'shared', 'other', 'unclaimed'];
  const entries = [
    ...[use('a', 'own'), use('b', 'shared'), use('a', 'shared'), use('c', 'other')],
    ...services.map((service) => ({ type: 'ecs-service', service })),
  ] as RecordedEvent[];
  assert.deepEqual(mergeRecordedEvents({ entries }, ['b', 'a'] as StackId[]), entries.slice(0, 3));
  assert.deepEqual(listOwnPositions({ entries }, new Set(['a' as StackId])), [0, 2, 4, 5, 7]);
});

test('linked stacks search each template for a Region once', () => {
  const stacks = listNames(20).map(
    (name, index) =>
      ({ name, template: name, dependsOn: index === 0 ? [] : ['web0'] }) as unknown as ProjectStack,
  );
  const { counter, watched: template } = countReads(
    { body: { Image: '111122223333.dkr.ecr.eu-west-1.amazonaws.com/web' } },
    (key) => key === 'body',
  );
  const parsed = stacks.map((stack) => ({ stack, template }) as unknown as ParsedStack);
  assert.ok(sharePlaces(stacks, parsed).every(({ region }) => region === 'eu-west-1'));
  assert.equal(counter.reads, stacks.length);
});

test('matching containers with Dockerfiles reads each Dockerfile a fixed number of times', (t) => {
  const countDockerfileReads = (count: number) => {
    const names = listNames(count);
    const read = t.mock.fn((_path: string) => 'FROM node:22\n');
    const containers = names.map((name) => {
      const image = { text: `111122223333.dkr.ecr.eu-west-1.amazonaws.com/${name}`, sources: [] };
      return { name, image, owners: [], template: `${name}.yml` } as unknown as StackContainer;
    });
    const dockerfiles = names.map((name) => `${name}/Dockerfile`);
    const files = { paths: dockerfiles, read } as unknown as ProjectFiles;
    const evidence = { files, dockerfiles, builds: [], containers };
    assert.deepEqual(
      containers.map((container) => matchImage(container, evidence)?.candidates[0]?.dockerfile),
      dockerfiles,
    );
    return read.mock.callCount();
  };
  assert.equal(countDockerfileReads(20), 10 * countDockerfileReads(2));
});
