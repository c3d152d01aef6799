import assert from 'node:assert/strict';
import { test } from 'node:test';
import { convertProperty } from '../../../../src/analysis/cdk-advice/convert-code.ts';
import { selectMember } from '../../../../src/output/render/nested-member.ts';

const PATTERN = 'ApplicationLoadBalancedFargateService';

const MEMBERS = [
  ['typescript', 'ts', 'containerPort: 3000,'],
  ['python', 'python', 'container_port=3000,'],
  ['java', 'java', '.containerPort(3000)'],
  ['dotnet', 'csharp', 'ContainerPort = 3000,'],
  ['go', 'go', 'ContainerPort: jsii.Number(3000),'],
] as const;

for (const [app, language, member] of MEMBERS) {
  test(`a change to a nested struct shows only its member in ${app}`, () => {
    const code = convertProperty(app, 'taskImageOptions', '{ containerPort: 3000 }', PATTERN);
    const recipe = `${PATTERN}.taskImageOptions.containerPort`;
    const change = { kind: 'properties', constructPath: 'Web/Site', summary: '', recipe } as const;
    const { source, instructions } = selectMember(change, code, language);
    assert.equal(source, member);
    assert.match(instructions.join(), /member of task_?image_?options:$/i);
  });
}
