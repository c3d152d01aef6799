import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parseArchive } from '../support/archive.ts';
import { ROOT } from '../support/root.ts';
import { readExpectedOutcome, runStoryInDocker } from './story-runner.ts';

const STORIES = join(ROOT, 'test/stories');

/**
 * One story for each way in which a container fails, and for task sets. The other stories differ
 * from these only in the decisions of ECS and CloudFormation, which no runtime takes part in.
 */
const NAMES = [
  'crash-loop-trips-the-circuit-breaker',
  'fails-twice-then-stays-up',
  'rollout-onto-a-fixed-host-port',
  'rollout-rolled-back-by-the-breaker',
  'task-set-service',
  'update-rolled-back',
];

/** Whether a task is stopped when its deployment fails depends on timing. */
function isDeterministic(message: string): boolean {
  return !message.endsWith('has stopped tasks');
}

// A story must have the same outcome in Docker as in simulation.
describe('stories in containers', { concurrency: 3 }, () => {
  for (const name of NAMES) {
    test(`story in containers: ${name}`, async () => {
      const story = parseArchive(readFileSync(join(STORIES, `${name}.txtar`), 'utf8'));
      const expected = readExpectedOutcome(story);
      const actual = await runStoryInDocker(story, expected);
      assert.deepEqual(actual.ending, expected.ending);
      assert.equal(actual.service, expected.service);
      assert.deepEqual(
        actual.messages.filter(isDeterministic),
        expected.messages.filter(isDeterministic),
      );
    });
  }
});
