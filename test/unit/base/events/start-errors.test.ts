import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDaemonRejection, parseMissingProgram } from '../../../../src/base/events/index.ts';

const REASONS = [
  { message: 'exec: "npm": executable file not found in $PATH: unknown', expected: 'npm' },
  { message: 'exec: "/app/run": stat /app/run: no such file or directory', expected: '/app/run' },
  {
    message: 'exec: "sh -c \\"sleep 9\\"": executable file not found in $PATH',
    expected: 'sh -c "sleep 9"',
  },
  {
    message: 'exec: "C:\\\\run\\tnow\\n": executable file not found in %PATH%',
    expected: 'C:\\run\tnow\n',
  },
  { message: 'exec: "/etc/passwd": permission denied: unknown', expected: undefined },
];

for (const { message, expected } of REASONS) {
  test(`parses and unquotes the missing program: ${message}`, () => {
    assert.equal(parseMissingProgram(`CannotStartContainerError: ${message}`), expected);
  });
}

const DAEMON = 'CannotStartContainerError: Error response from daemon: ';
const RUNC = `${DAEMON}failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: `;
const REJECTIONS = [
  {
    message: `${DAEMON}Cannot mkdir: /app is not a directory`,
    expected: 'Cannot mkdir: /app is not a directory',
  },
  {
    message: `${DAEMON}unable to find user node: no matching entries in passwd file`,
    expected: 'unable to find user node: no matching entries in passwd file',
  },
  {
    message: `${RUNC}exec: "/app/run": permission denied: unknown.`,
    expected: 'exec: "/app/run": permission denied',
  },
  {
    message: 'CannotCreateContainerError: Error response from daemon: No command specified',
    expected: 'No command specified',
  },
  {
    message: 'CannotCreateContainerError: Error response from daemon: Duplicate mount point: /data',
    expected: 'Duplicate mount point: /data',
  },
  {
    message: `${DAEMON}failed to initialize logging driver: ResourceNotFoundException`,
    expected: undefined,
  },
  {
    message: `${DAEMON}Bind for 0.0.0.0:80 failed: port is already allocated`,
    expected: undefined,
  },
  {
    message:
      'CannotStartContainerError: dependency graph: container ordering dependency [a] for target [b] has timed out.',
    expected: undefined,
  },
];

for (const { message, expected } of REJECTIONS) {
  test(`6.84: parses a daemon rejection: ${message}`, () => {
    assert.equal(parseDaemonRejection(message), expected);
  });
}
