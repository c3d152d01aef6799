import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findExitedContainer,
  type ResourceSnapshot,
} from '../../../../../src/analysis/diagnosis/index.ts';
import type { ContainerView, TaskView } from '../../../../../src/base/events/index.ts';

const definition: ResourceSnapshot = {
  logicalId: 'Task',
  type: 'AWS::ECS::TaskDefinition',
  physicalId: null,
  properties: {
    ContainerDefinitions: [
      { Name: 'web', PortMappings: [{ ContainerPort: 80 }] },
      { Name: 'job' },
      { Name: 'agent', Essential: false },
    ],
  },
};

const cases = [
  { what: 'prefers an abnormal exit code', codes: { web: 2, job: 143 }, expected: 'web' },
  { what: 'skips a server that shut down cleanly', codes: { web: 0, job: 0 }, expected: 'job' },
  { what: 'skips a server that was killed', codes: { web: 137, job: 0 }, expected: 'job' },
  {
    what: 'ignores nonessential containers',
    codes: { web: 143, agent: 1 },
    expected: 'web',
  },
  { what: 'prefers the recorded name', codes: { web: 0, job: 0 }, known: 'web', expected: 'web' },
];

for (const { what, codes, known, expected } of cases) {
  test(`findExitedContainer ${what}`, () => {
    const containers = Object.entries(codes).map(([name, exitCode]): ContainerView => {
      return { name, exitCode, image: name, lastStatus: 'STOPPED', reason: null, logTail: [] };
    });
    assert.equal(
      findExitedContainer({ containers } as unknown as TaskView, definition, known)?.name,
      expected,
    );
  });
}
