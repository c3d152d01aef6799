import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkRequest } from '../../../../src/deploy/planning/check-request.ts';
import { listServiceImages } from '../../../../src/deploy/planning/choose-runtime.ts';
import {
  collectNestedNoEcho,
  compileStackTree,
} from '../../../../src/deploy/planning/nested-plans.ts';
import { createPendingOutputs } from '../../../../src/deploy/planning/pending-outputs.ts';
import { createTempDir } from '../../../support/command.ts';
import { createStackTarget } from '../../../support/deploy-context.ts';
import { createNestedRun } from '../../../support/nested-run.ts';
import { createSession, REGISTRY } from '../../../support/world.ts';

const OPTIONS = { invent: false, capabilities: [] };
const nested = (file: string, parameters = '') =>
  `{ Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: ${file}${parameters} } }`;
const service = (image: string) => `
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: ${image}, Memory: 64 }] } }
  Service: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }`;

const FILES = {
  'root.yml': `
Resources:
  Topic: { Type: AWS::SNS::Topic }
  Given: ${nested('child.yml', ', Parameters: { Image: web:2 }')}
  Made: ${nested('child.yml', ', Parameters: { Image: !GetAtt Topic.TopicName }')}
  Deep: ${nested('deep.yml')}
  Refused: ${nested('refused.yml')}
  Elsewhere: ${nested('https://example.org/none.yml')}`,
  'child.yml': `
Parameters: { Image: { Type: String } }
Resources: ${service('!Ref Image')}`,
  'deep.yml': `
Resources:
  Again: ${nested('deep.yml')}
  Child: ${nested('child.yml', ', Parameters: { Image: web:3 }')}`,
  'refused.yml': 'Resources: { A: { Type: AWS::SNS::Tropic } }',
};

test('the images of nested stacks at any depth are listed before deployment', (t) => {
  const folder = createTempDir(t);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const { world } = createSession();
  const plain = createStackTarget('root', FILES['root.yml']);
  const target = { ...plain, files: { ...plain.files, folder } };
  const root = checkRequest(world, REGISTRY, target, OPTIONS);
  const family = compileStackTree(world, REGISTRY, root, OPTIONS, createPendingOutputs());
  assert.deepEqual(
    family.map((one) => [one.target.stackName, ...listServiceImages(one.compiled.model)]),
    [
      ['root'],
      ['root-Given', { reference: 'web:2' }],
      [
        'root-Made',
        { unknown: 'an image of Task is not known until deployment', logicalId: 'Task' },
      ],
      ['root-Deep'],
      ['root-Deep-Child', { reference: 'web:3' }],
    ],
  );
});

test('P17 the NoEcho values of nested stacks are recovered from their templates', async (t) => {
  const run = createNestedRun(t);
  await run.deploy({
    'root.yml': `Resources: { Middle: ${nested('middle.yml')} }`,
    'middle.yml': `Resources: { Child: ${nested('child.yml', ', Parameters: { Pin: 271828 }')} }`,
    'child.yml': `
Parameters:
  Pin: { Type: String, NoEcho: true }
  Own: { Type: String, NoEcho: true, Default: '31337' }
Resources: { Topic: { Type: AWS::SNS::Topic } }`,
  });
  const found = collectNestedNoEcho(run.session.world, REGISTRY, run.stack('root'), OPTIONS);
  assert.deepEqual(Object.values(found).sort(), ['271828', '31337']);
});
