// @slow
// `explain` knows what `check` knows about the files and their last change.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { explainEvidence } from '../../../src/features/index.ts';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { toDescribeResponses } from '../../support/simulated-evidence.ts';
import { buildProject, CASES, isUpdate, TEMPLATE } from '../finding-samples/cases.ts';
import { set, setContainer, writeService } from './logged-service.ts';
import { writeFiles } from './sample-project.ts';
import { commitProject, git } from './sample-repository.ts';

const BROKEN_BY_UPDATE = [
  'SERVICE-REQUEST',
  'RESOURCE-FAILED',
  'NAME-TAKEN',
  'NO-ROOM',
  'TASK-LACKS',
  'TASK-NOT-ALLOWED',
];

const explain = async (cwd: string, standardInput: string) =>
  (await explainEvidence({ evidence: ['-'], standardInput, host: { cwd } })).result;

function commit(cwd: string, files: Record<string, string>): void {
  writeFiles(cwd, files);
  if (!existsSync(join(cwd, '.git'))) commitProject(cwd);
  else
    for (const args of ['add .', 'commit -qm change --allow-empty']) git(cwd, ...args.split(' '));
}

test('the events of a failed update give the cause that check names, or none', async (t) => {
  let named = 0;
  for (const [code, sample] of Object.entries(CASES)) {
    if (!isUpdate(sample) && !BROKEN_BY_UPDATE.includes(code)) continue;
    const cwd = createTempDir(t);
    for (const version of [isUpdate(sample) ? 'deployed' : 'corrected', 'failing'] as const)
      commit(cwd, buildProject(sample, version));
    const checked = overcastJson(['check', '--base', 'HEAD^'], cwd).result;
    const stacks = checked.stacks.filter(({ status }) => status?.includes('ROLLBACK'));
    if (stacks.length !== 1) continue;
    const [events] = toDescribeResponses({ ...checked, stacks });
    const { diagnosis } = await explain(cwd, JSON.stringify(events));
    const claimed = diagnosis.filter(({ support }) => support);
    for (const one of claimed)
      assert.ok(
        checked.diagnosis.some((other) => other.code === one.code),
        `${code}: ${one.title}`,
      );
    named += claimed.length;
  }
  assert.ok(named >= 2, `${named} causes were named`);
});

test('an omitted LoadBalancers is explained with the earlier commit, or asks for it', async (t) => {
  const port = (ContainerPort: number) =>
    setContainer({ Name: 'app', PortMappings: [{ ContainerPort }] });
  const group =
    'arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/ink/0123456789abcdef';
  const LoadBalancers = [{ ContainerName: 'app', ContainerPort: 80, TargetGroupArn: group }];
  const before = { [TEMPLATE]: writeService(port(80), set('Service', { LoadBalancers })) };
  const after = { [TEMPLATE]: writeService(port(3000)) };
  const message =
    'Invalid request provided: The container app did not have a container port 80 defined.';
  const alone = await explain(writeFiles(createTempDir(t), after), message);
  assert.notEqual(alone.investigation?.cause, 'found');
  assert.match(alone.diagnosis[0]?.hint ?? '', /has no LoadBalancers.*check --base/s);
  const cwd = createTempDir(t);
  commit(cwd, before);
  for (const save of [writeFiles, commit]) {
    save(cwd, after);
    const result = await explain(cwd, message);
    assert.match(JSON.stringify(result.diagnosis), /LoadBalancers(:| to) (\[\]|an empty)/);
    assert.match(result.assumptions.join(), /started from commit [\da-f]{7}/);
  }
});

test('a line in unknown words is explained only by a fault that it names', async (t) => {
  const cwd = writeFiles(createTempDir(t), {
    [TEMPLATE]: writeService(
      setContainer({ Name: 'app', Image: '123456789012.dkr.ecr.us-east-1.amazonaws.com/app:1' }),
    ),
    Dockerfile: 'FROM python:3.12-slim\nWORKDIR /app\nCOPY . .\nENTRYPOINT /app/serve.sh\n',
    'serve.sh': '#!/bin/bash\r\nexec python -m http.server\r\n',
  });
  const rate = async (line: string) => {
    const { investigation, diagnosis } = await explain(cwd, line);
    return `${investigation?.cause} ${diagnosis.map(({ code }) => code)}`;
  };
  const refused = (file: string) =>
    `/bin/sh: line 1: ${file}: cannot execute: required file not found`;
  assert.equal(await rate(refused('/app/serve.sh')), 'likely PROGRAM-MISSING');
  const { diagnosis } = await explain(cwd, '/app/serve.sh: line 2: psql: command not found');
  assert.doesNotMatch(JSON.stringify(diagnosis), /which has CRLF/);
  for (const line of [refused('/app/other.sh'), 'app not found', '/app/serve.sh has started'])
    assert.equal(await rate(line), 'undefined ');
});
