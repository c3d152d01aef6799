import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ContainerDefinition } from '../../../../src/aws/task-runtime/index.ts';
import { findLocalCause } from '../../../../src/runtime/containers/index.ts';
import { listSurroundingsAssumptions } from '../../../../src/runtime/containers/tasks/surroundings.ts';
import { listImageAssumptions } from '../../../../src/runtime/docker/tasks/images.ts';
import { createContainerState } from './driver-harness.ts';
import { container, createTask } from './tasks.ts';

function explain(line: string, definition: Partial<ContainerDefinition> = {}, healthOutput = '') {
  const task = createTask({ onFargate: true, containers: [container('app', definition)] });
  task.containers['app'] = { ...createContainerState('running'), healthOutput };
  return findLocalCause('app', { exitCode: 1, outOfMemory: false, logTail: [line] }, task)?.text;
}

test('an exhausted heap is a local problem only if its size can come from the local limit', () => {
  const line = 'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory';
  assert.match(explain(line) ?? '', /ran out of heap/);
  assert.equal(explain(line, { memoryMebibytes: 512 }), undefined);
  assert.equal(explain(line, { command: ['node', '--max-old-space-size=64'] }), undefined);
});

test('listening on ::1 is a local problem, but connecting to it is not', () => {
  assert.match(explain('listen tcp [::1]:80: bind: cannot assign requested address') ?? '', /::1/);
  assert.equal(explain('dial tcp [::1]:5432: connect: cannot assign requested address'), undefined);
});

test('a health check that reaches localhost over IPv6 is a local problem', () => {
  assert.match(explain('', {}, 'Connecting to localhost:80 ([::1]:80)') ?? '', /only to 127/);
  assert.equal(explain('', {}, 'Connecting to localhost:80 (127.0.0.1:80)'), undefined);
});

test('a missing agent API is a local problem', () => {
  assert.match(explain("KeyError: 'ECS_AGENT_URI'") ?? '', /task protection/);
});

test("a failure that an address outside the VPC's range explains is a local problem", () => {
  const nginx = '[error] 7#7: *1 access forbidden by rule, client: 172.18.0.1, server: _';
  assert.match(explain(nginx) ?? '', /refuses a client because of its address/);
  assert.match(explain('fatal: no interface in 10.0.0.0/16') ?? '', /address in 10\.0\.0\.0\/16/);
  assert.equal(explain('trusting proxies in 10.0.0.0/16'), undefined);
  assert.equal(explain('cannot connect to address 10.0.3.7:5432'), undefined);
});

test('shared CPU and host.docker.internal are assumptions only where they matter', () => {
  const list = (...containers: ContainerDefinition[]) =>
    listSurroundingsAssumptions(createTask({ cpuUnits: 256, containers }).spec).join();
  const dependsOn = [{ containerName: 'migrate', condition: 'SUCCESS' } as const];
  assert.equal(list(container('app', { dependsOn }), container('migrate')), '');
  assert.match(list(container('app'), container('side')), /at most 0\.25 vCPU/);
  const environment = [{ name: 'DB', value: 'host.docker.internal:5432' }];
  assert.match(list(container('app', { environment })), /host\.docker\.internal, which never/);
});

test('a low port in host mode is an assumption unless the user is root', () => {
  const list = (user: string | undefined) => {
    const app = container('app', { portMappings: [{ containerPort: 80, protocol: 'tcp' }] });
    const task = createTask({ networkMode: 'host', containers: [app] });
    const image = { platform: 'linux/amd64', support: 'supported', user } as const;
    const daemon = { version: '', cpus: 2, architecture: 'amd64' };
    return listImageAssumptions(task, app, { isReplaced: false } as never, image, daemon).join();
  };
  assert.match(list('node'), /^User node of container app may listen on port 80 \(in host mode/);
  assert.deepEqual([undefined, '0:5', 'root'].map(list), ['', '', '']);
});
