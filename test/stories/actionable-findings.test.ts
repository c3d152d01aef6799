import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderResult } from '../../src/output/render/index.ts';
import type { FindingResult, ResultDocument } from '../../src/output/result/index.ts';
import { assertActionable } from '../support/actionable.ts';
import { parseArchive } from '../support/archive.ts';
import { BROKEN_TEMPLATES } from '../support/broken-templates.ts';
import { ROOT } from '../support/root.ts';
import { createRoutes } from '../support/routes.ts';
import { summarizeResult } from '../support/stack-folder.ts';

const STORIES = join(ROOT, 'test/stories');

/** Returns the errors, after checking every finding. */
function checkErrors({ diagnosis }: ResultDocument): readonly FindingResult[] {
  assertActionable(diagnosis);
  return diagnosis.filter(({ severity }) => severity === 'error');
}

for (const [mistake, { template, files, line, text }] of Object.entries(BROKEN_TEMPLATES)) {
  test(`${mistake} is located and explained by the first error`, async (t) => {
    const texts = Object.entries({ 'template.yml': template, ...files }).map(
      ([name, content]) => [name, JSON.stringify(content, null, 1)] as const,
    );
    const result = await createRoutes(t, new Map(texts)).deploy();
    const [first] = checkErrors(result);
    assert.ok(first, 'there is an error');
    assert.match(`${first.title}\n${first.hint}`, text);
    assert.ok(first.where?.lineText?.includes(line), `${first.where?.lineText} contains ${line}`);
    assert.doesNotMatch(JSON.stringify(result.diagnosis), /hunter2/);
  });
}

test('a deletion that fails in the rollback of a new stack is a warning after the cause', async (t) => {
  const story = join(STORIES, 'simulation/a-task-of-no-service-takes-the-room.txtar');
  const files = new Map(parseArchive(readFileSync(story, 'utf8')).files);
  const result = await createRoutes(t, files).deploy();
  assert.deepEqual(
    checkErrors(result).map(({ code }) => code),
    ['NO-ROOM'],
  );
  assert.ok(summarizeResult(result).includes('warning DELETE-FAILED'));
});

test('a nested stack that was only rolled back follows the cause and is not headed FAILED', async (t) => {
  const broken = { Type: 'AWS::SQS::Queue', Properties: { DelaySeconds: { Ref: 'Good' } } };
  const nest = (TemplateURL: string) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL },
  });
  const Good = { Type: 'AWS::SQS::Queue' };
  const templates = {
    'template.yml': {
      First: nest('first.yml'),
      Second: { ...nest('second.yml'), DependsOn: 'First' },
    },
    'first.yml': { Good },
    'second.yml': { Good, Broken: broken },
  };
  const files = Object.entries(templates).map(
    ([name, Resources]) => [name, JSON.stringify({ Resources })] as const,
  );
  const text = renderResult(await createRoutes(t, new Map(files)).deploy(), {
    color: 0,
    verbose: false,
    width: 200,
  });
  assert.match(text, /FAILED {2}demo-Second.*Use an integer.*NO ERRORS {2}demo-First/s);
});
