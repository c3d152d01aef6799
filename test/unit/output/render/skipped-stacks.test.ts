import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy, explain } from '../../../../src/features/index.ts';
import { renderGithubAnnotations } from '../../../../src/output/render/reports/github.ts';
import { renderHtmlReport } from '../../../../src/output/render/reports/html.ts';
import { renderJunitReport } from '../../../../src/output/render/reports/junit.ts';
import { renderMarkdownReport } from '../../../../src/output/render/reports/markdown.ts';
import { renderSarifReport } from '../../../../src/output/render/reports/sarif.ts';
import { matchers } from '../../../../src/testing/index.ts';
import { createTempDir } from '../../../support/command.ts';

const SOUND = { Resources: { Topic: { Type: 'AWS::SNS::Topic' } } };
const BROKEN = {
  Resources: { Key: { Type: 'AWS::SSM::Parameter', Properties: { Type: 'String' } } },
};

test('a skipped stack appears in the result, in every report and in explain', async (t) => {
  const target = createTempDir(t);
  const stacks = {
    Data: [BROKEN, []],
    Web: [SOUND, ['Data']],
    Edge: [SOUND, ['Web']],
    Mail: [SOUND, []],
  };
  const artifacts = Object.entries(stacks).map(([name, [template, dependencies]]) => {
    const templateFile = `${name}.template.json`;
    writeFileSync(join(target, templateFile), JSON.stringify(template));
    const environment = 'aws://unknown-account/unknown-region';
    return [
      name,
      { type: 'aws:cloudformation:stack', environment, properties: { templateFile }, dependencies },
    ];
  });
  writeFileSync(
    join(target, 'manifest.json'),
    JSON.stringify({ version: '36.0.0', artifacts: Object.fromEntries(artifacts) }),
  );
  const stateDir = join(target, 'state');
  const { result } = await deploy({ target, stateDir, runtime: 'simulation' });

  assert.deepEqual(result.stacks.map(({ stackName }) => stackName).sort(), ['Data', 'Mail']);
  assert.deepEqual(result.skippedStacks, [
    { stackName: 'Web', reason: 'dependency', blockedBy: 'Data' },
    { stackName: 'Edge', reason: 'dependency', blockedBy: 'Data' },
  ]);
  const message = matchers.toStabilize(result).message();
  assert.match(message, /FAILED {2}4 stacks: 1 failed, 1 stable, 2 skipped/);
  assert.match(message, /SKIPPED {2}Web {2}Depends on Data/);
  assert.match(
    renderJunitReport(result),
    /classname="Web" name="Stack status">\s+<skipped message="Depends on Data/,
  );
  assert.match(renderMarkdownReport(result), /Web: skipped\n\nDepends on Data/);
  assert.match(renderHtmlReport(result), /skipped<\/span> Web<\/h2><p>Depends on Data/);
  const context = { version: '1.0.0', explanations: new Map(), file: 'app', folder: '' };
  assert.match(
    renderGithubAnnotations(result, context),
    /::warning title=Stack skipped::Stack Web was skipped/,
  );
  const [{ invocations }] = JSON.parse(renderSarifReport(result, context)).runs;
  assert.equal(invocations[0].toolExecutionNotifications.length, 2);

  const listSkipped = async (stack: string) =>
    (await explain({ stack, stateDir })).result.skippedStacks;
  assert.deepEqual(await listSkipped('Data'), result.skippedStacks);
  assert.deepEqual(await listSkipped('Edge'), result.skippedStacks);
  assert.equal(await listSkipped('Mail'), undefined);
});
