import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEditHistory } from '../../../src/cli/watch/edit-history.ts';
import { createRepeatFilter } from '../../../src/cli/watch/repeated-output.ts';

test('the history says which edit serves, also after a canceled one', () => {
  const history = createEditHistory();
  const run = (version: string, outcome) => {
    history.begin();
    history.onVersions(new Map([['Web', version]]));
    return history.end(outcome);
  };
  assert.deepEqual(
    [
      run('a', 'passed'),
      run('b', 'passed'),
      run('c', 'canceled'),
      run('b', 'failed'),
      run('e', 'canceled'),
      run('e', 'failed'),
    ],
    [
      undefined,
      'Serving edit 1.',
      undefined,
      'Serving edit 1. Canceled before it could serve: edit 2.',
      undefined,
      'Serving edit 4.',
    ],
  );
});

test('a trace is printed once for each edit, and what differs from it always', () => {
  let edit = 1;
  const filter = createRepeatFilter(() => edit);
  const print = (taskArn: string, ...lines: string[]) =>
    lines.flatMap((text) => filter({ taskArn, service: 'Web', container: 'app', text }) ?? []);
  assert.deepEqual(print('a', '12:00 start', 'KeyError'), ['12:00 start', 'KeyError']);
  assert.equal(print('b', '12:05 start', 'KeyError').length, 1);
  assert.deepEqual(print('c', '12:09 start', 'Other', 'KeyError').slice(1), ['Other', 'KeyError']);
  assert.deepEqual(print('b', 'GET / 200', 'Other', 'KeyError'), ['GET / 200', 'Other']);
  edit = 2;
  assert.deepEqual(print('d', '12:10 start', 'KeyError'), ['12:10 start', 'KeyError']);
});
