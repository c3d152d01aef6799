import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addLowPortCause } from '../../../../src/analysis/diagnosis/ecs/low-ports.ts';

function explain(
  line: string,
  { code = 'CONTAINER-EXITED', port = 80, task = {}, container = {} } = {},
) {
  const ContainerDefinitions = [
    { Name: 'web', PortMappings: [{ ContainerPort: port }], ...container },
  ];
  const definition = { properties: { NetworkMode: 'awsvpc', ContainerDefinitions, ...task } };
  const containers = [{ name: 'web', logTail: line.split('\n') }];
  const view = { tasks: [{ stopCode: 'EssentialContainerExited', containers }] };
  const cause = {
    code,
    title: 'Fails',
    resource: definition,
    path: ['ContainerDefinitions', 0],
    hint: '',
  };
  return addLowPortCause(
    { service: { properties: {} }, definition, view } as never,
    cause as never,
  );
}

for (const line of [
  'Error: listen EACCES: permission denied 0.0.0.0:80',
  'Error: listen EACCES: permission denied :::80',
  '2026/01/02 03:04:05 [emerg] 1#1: bind() to [::]:80 failed (13: Permission denied)',
  '2026/01/02 03:04:05 listen tcp :80: bind: permission denied',
  '(13)Permission denied: AH00072: make_sock: could not bind to address 0.0.0.0:80',
  "ERROR:    [Errno 13] error while attempting to bind on address ('0.0.0.0', 80): permission denied",
  "[2026-01-02 03:04:05 +0000] [1] [ERROR] Can't connect to ('0.0.0.0', 80)",
  `/usr/lib/puma/binder.rb:334:in 'initialize': Permission denied - bind(2) for "0.0.0.0" port 80 (Errno::EACCES)`,
  'Caused by: java.net.BindException: Permission denied',
  'System.Net.Sockets.SocketException (13): Permission denied',
  'Failed to listen on 0.0.0.0:80 (reason: Permission denied)',
  "Error: You don't have permission to access that port.",
  'Port 80 requires elevated privileges',
]) {
  test(`a denied low port is recognized in: ${line}`, () => {
    assert.equal(explain(line).title, 'Fails: it is not allowed to listen on port 80');
  });
}

for (const line of [
  'EACCES',
  'Permission denied',
  'PermissionError: [Errno 13] Permission denied',
  'ERROR:    [Errno 13] Permission denied',
  'Error: Os { code: 13, kind: PermissionDenied, message: "Permission denied" }',
]) {
  test(`a mapped low port is the probable cause of: ${line}`, () => {
    assert.equal(explain(line).title, 'Fails');
    assert.match(explain(line).hint ?? '', /probably for port 80.*such as 8080/);
    assert.equal(explain(line, { port: 8080 }).hint, '');
  });
}

for (const line of [
  "Error: EACCES: permission denied, open '/app/data/port.txt'",
  "PermissionError: [Errno 13] Permission denied: 'app.log'",
  'sh: ./start.sh: Permission denied',
  '2026/01/02 03:04:05 [emerg] 1#1: bind() to unix:/run/nginx.sock failed (13: Permission denied)',
  'ERROR: permission denied for table socket_events',
  'git@example.com: Permission denied (publickey).',
  "Connection in use: ('0.0.0.0', 80)\nCan't connect to ('0.0.0.0', 80)",
]) {
  test(`a low port is not blamed for: ${line}`, () => {
    assert.deepEqual([explain(line).title, explain(line).hint], ['Fails', '']);
  });
}

test('the fix depends on the network mode, and an open port is never blamed', () => {
  const line = 'bind: Permission denied';
  const SystemControls = [{ Namespace: 'net.ipv4.ip_unprivileged_port_start', Value: '0' }];
  assert.match(explain(line).hint ?? '', /SystemControls/);
  assert.match(explain(line, { task: { NetworkMode: 'host' } }).hint ?? '', /group rules\.$/);
  assert.equal(explain(line, { task: { NetworkMode: 'bridge' } }).hint, '');
  assert.equal(explain(line, { container: { SystemControls } }).hint, '');
});

test('a failed health check is explained by a server that could not listen on a mapped port', () => {
  const line = 'bind() to 0.0.0.0:443 failed (13: Permission denied)';
  const getTitle = (port: number) => explain(line, { code: 'TARGET-UNHEALTHY', port }).title;
  assert.equal(getTitle(443), 'Fails: container web is not allowed to listen on port 443');
  assert.equal(getTitle(8080), 'Fails');
});
