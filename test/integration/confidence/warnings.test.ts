import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPORTS, renderResult } from '../../../src/output/render/index.ts';
import { overcast } from '../../support/command.ts';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';

const CODE = 'FUNCTION-IN-TEXT';
const TEXT = { color: 0, verbose: false, width: undefined } as const;
const CONTEXT = { version: '1', explanations: new Map(), file: 'web.yml', folder: '' };

/** A valid service, and a topic that has one warning. */
function createTemplate(settings?: unknown, topic: object = {}) {
  const Topic = {
    Type: 'AWS::SNS::Topic',
    Metadata: { 'overcast-cfn': settings },
    Properties: { DisplayName: '!Ref Cluster', ...topic },
  };
  return { Resources: { ...createServiceResources(), Topic } };
}

test('the headline and the prediction mention a warning in every format', async (t) => {
  const result = await createStackFolder(t).deploy(createTemplate());
  assert.deepEqual(summarizeResult(result), ['stable', `warning ${CODE}`]);
  assert.equal(result.failedOnWarnings, undefined);
  assert.deepEqual(result.stacks[0]?.onAws?.risks, [CODE]);
  const reports = [REPORTS.markdown(result), REPORTS.html(result), renderResult(result, TEXT)];
  for (const text of reports) {
    assert.match(text, /; 1 warning; containers not run/);
    assert.match(text, /On AWS: may fail or hang/);
    assert.match(text, /unless FUNCTION-IN-TEXT applies on AWS; 1 warning/);
  }
  assert.match(REPORTS.junit(result), /failures="0">/);
  assert.match(REPORTS.sarif(result, CONTEXT), /"level": "warning"/);
});

test('--fail-on warning exits with 6, also when repeated, and JUnit agrees', (t) => {
  const { folder, write } = createStackFolder(t);
  write('web.json', createTemplate());
  const run = (...args: string[]) =>
    overcast([...args, 'web.json', '--fail-on', 'warning'], folder);
  const deploy = ['deploy', '--runtime', 'simulation'];
  assert.equal(run(...deploy, '--report', 'junit=result.xml').code, 6);
  assert.match(
    readFileSync(join(folder, 'result.xml'), 'utf8'),
    /<failure type="FUNCTION-IN-TEXT"/,
  );
  assert.equal(run(...deploy).code, 6);
  assert.equal(run('validate').code, 6);
  const ignored = run('validate', '--ignore', 'DATA-LOSS', CODE);
  assert.equal(ignored.code, 0);
  assert.match(ignored.stdout, /^NOT DEPLOYED \(verdict STABLE\) .*; 1 suppressed\n/m);
  const misspelled = run('validate', '--ignore', 'DATA-LOST');
  assert.equal(misspelled.code, 2);
  assert.match(misspelled.stderr + misspelled.stdout, /Did you mean DATA-LOSS\?/);
});

test('Metadata suppresses a warning of its own resource only', async (t) => {
  const { deploy, validate } = createStackFolder(t);
  const template = createTemplate({ ignore: [CODE] });
  const result = await deploy(template, { failOn: 'warning' });
  assert.deepEqual(summarizeResult(result), ['stable']);
  assert.deepEqual(result.suppressed, [{ code: CODE, stackName: 'web', logicalId: 'Topic' }]);
  assert.equal(result.failedOnWarnings, undefined);
  assert.equal(result.stacks[0]?.onAws?.risks, undefined);
  const Other = { Type: 'AWS::SNS::Topic', Properties: { DisplayName: '!Ref Task' } };
  const other = await validate({ Resources: { ...template.Resources, Other } });
  assert.deepEqual(summarizeResult(other), ['stable', `warning ${CODE}`]);
});

test('Metadata applies in a nested stack, whose warnings qualify its parent', async (t) => {
  const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
  for (const ignore of [[], [CODE]]) {
    const { deploy, write } = createStackFolder(t);
    write('child.json', createTemplate({ ignore }));
    const result = await deploy({ Resources: { Child } });
    assert.equal(result.suppressed?.length ?? 0, ignore.length);
    assert.equal(result.stacks[0]?.onAws?.risks?.length ?? 0, 1 - ignore.length);
  }
});

test('an unknown code or a malformed key in Metadata is reported', async (t) => {
  const { validate } = createStackFolder(t);
  const misspelled = await validate(createTemplate({ ignore: ['FUNCTION-IN-TEST'] }));
  assert.equal(misspelled.diagnosis.at(-1)?.hint, `Did you mean ${CODE}?`);
  const malformed = await validate(createTemplate([CODE]));
  assert.equal(summarizeResult(malformed).at(-1), 'warning SUPPRESSION-INVALID');
});

test('errors are not suppressed, and their verdict takes precedence over failOn', async (t) => {
  const options = { ignore: ['PROPERTY-UNKNOWN'], failOn: 'warning' } as const;
  const result = await createStackFolder(t).validate(
    createTemplate(undefined, { TopicNme: 'a' }),
    options,
  );
  assert.equal(result.verdict, 'failed');
  assert.ok(summarizeResult(result).includes('error PROPERTY-UNKNOWN'));
  assert.equal(result.failedOnWarnings, undefined);
});

test('the headline says that only the deletion of --rm failed', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const scenario = write('scenario.yml', 'world: { not_empty: [Files] }');
  const result = await deploy(
    { Resources: { Files: { Type: 'AWS::S3::Bucket' } } },
    { scenario, remove: true },
  );
  assert.deepEqual(result.stacks[0]?.beforeRemoval, {
    verdict: 'stable',
    status: 'CREATE_COMPLETE',
  });
  assert.match(
    renderResult(result, TEXT),
    /^FAILED {2}web {2}The deployment was stable; only the --rm/m,
  );
});
