import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { createFolder, manifest, stack } from '../../unit/input/assembly/support.ts';

// A service uses an image from a repository that another stack in the same command creates.

const infra = (more: string) => `
Resources:
  Shop: { Type: AWS::ECR::Repository }
  ${more}
Outputs: { Name: { Value: !Ref Shop, Export: { Name: shop } } }
`;
const web = (image: string) => `
Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Memory: 64, Image: ${image} }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
  Worker: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
`;
const IMPORTED = `!Sub ['\${AWS::AccountId}.dkr.ecr.us-east-1.amazonaws.com/\${Shop}:1', { Shop: !ImportValue shop }]`;

interface Row {
  readonly what: string;
  readonly image?: string;
  readonly more?: string;
  readonly exists?: boolean;
  readonly expected?: readonly string[];
}

const rows: readonly Row[] = [
  { what: 'an image in the new repository', expected: ['Infra/Shop'] },
  { what: 'an image in another registry', image: 'shop:1' },
  {
    what: 'a custom resource that pushes it',
    more: 'Push: { Type: Custom::Push, Properties: { ServiceToken: push, To: !Ref Shop } }',
  },
  { what: 'an existing repository', exists: true },
];

for (const { what, image = IMPORTED, more = '', exists = false, expected = [] } of rows) {
  test(`${what}: ${expected.length === 0 ? 'no finding' : 'one note says that the image must be pushed'}`, async (t) => {
    const template = (templateFile: string) => ({ properties: { templateFile } });
    const folder = createFolder(t, {
      'manifest.json': manifest({
        Infra: stack([], template('infra.yml')),
        Web: stack(['Infra'], template('web.yml')),
      }),
      'infra.yml': infra(more),
      'web.yml': web(image),
    });
    const deployStacks = (stacks: readonly string[]) =>
      deploy({ target: folder, stateDir: join(folder, 'state'), stacks, runtime: 'simulation' });
    if (exists) await deployStacks(['Infra']);
    const { result } = await deployStacks([]);
    const notes = result.diagnosis.filter(({ code }) => code === 'IMAGE-NOT-PULLED');
    assert.deepEqual(
      notes.map(({ title }) => / pushed to (\S+)$/.exec(title)?.[1]),
      expected,
    );
    for (const { severity, hint } of notes) {
      assert.equal(severity, 'note');
      assert.match(hint ?? '', /Deploy Infra first.* also applies to Worker/);
    }
  });
}
