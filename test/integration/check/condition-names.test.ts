import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources, summarizeResult } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

/** The condition switches the service on through another condition, and selects its memory. */
async function run(t: TestContext, name: string, stage: string, memory: string, rest = {}) {
  const resources = createServiceResources({
    task: { Memory: { 'Fn::If': [name, memory, '512'] } },
  });
  const template = {
    ...rest,
    Parameters: { Stage: { Type: 'String', Default: stage } },
    Conditions: {
      [name]: { 'Fn::Equals': [{ Ref: 'Stage' }, 'live'] },
      [`${name}2`]: { 'Fn::Or': [{ Condition: name }, { Condition: name }] },
    },
    Resources: { ...resources, Service: { ...resources.Service, Condition: `${name}2` } },
    Outputs: { Service: { Condition: name, Value: { Ref: 'Service' } } },
  };
  const directory = writeFiles(createTempDir(t), { 'web.yml': stringify(template) });
  return (await check({ directory })).result;
}

for (const name of ['Is-Live', 'Live?', 'live.eu/1~%', 'is "live", ü: (yes']) {
  test(`T5: a condition can be named ${name}, also with a transform`, async (t) => {
    const Transform = ['AWS::LanguageExtensions', 'AWS::Serverless-2016-10-31'];
    for (const rest of [{}, { Transform }]) {
      const result = await run(t, name, 'live', '1024', rest);
      assert.deepEqual(summarizeResult(result), ['stable']);
      assert.equal(result.stacks[0]?.services.length, 1);
    }
  });

  test(`a service that ${name} switches off is reported with the parameter`, async (t) => {
    const { diagnosis } = await run(t, name, 'test', '1024');
    assert.match(diagnosis[0]?.hint ?? '', /--parameter-overrides Stage=/);
  });

  test(`a fault in a branch of ${name} has the location and the fix of any other name`, async (t) => {
    const diagnose = async (condition: string) =>
      (await run(t, condition, 'live', '700')).diagnosis.map(({ code, where, fix }) => [
        code,
        where?.line,
        fix?.tried.verdict,
      ]);
    const expected = await diagnose('IsLive');
    assert.equal(expected[0]?.[2], 'stable');
    assert.deepEqual(await diagnose(name), expected);
  });
}
