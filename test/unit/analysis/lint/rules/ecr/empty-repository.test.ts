import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

interface Row {
  readonly what: string;
  readonly image?: string;
  readonly count?: number;
  readonly more?: string;
  readonly isThere?: boolean;
  readonly waits: boolean;
}

const OWN = `!Sub '\${Shop}:1'`;
const JOINED = `!Join ['', ['host/', !Ref Shop, ':1']]`;
const rows: readonly Row[] = [
  { what: 'an image of the new repository', waits: true },
  { what: 'an image URI built with Fn::Join, as in the CDK', image: JOINED, waits: true },
  { what: 'an image from another registry', image: 'host/shop:1', waits: false },
  { what: 'no tasks yet', count: 0, waits: false },
  { what: 'an existing repository', isThere: true, waits: false },
  {
    what: 'a custom resource that pushes',
    more: 'Push: { Type: Custom::Push, Properties: { To: !Ref Shop } }',
    waits: false,
  },
  {
    what: 'a custom resource that starts a build',
    more: `Build: { Type: AWS::CodeBuild::Project, Properties: { Description: !Ref Shop } }
  Start: { Type: Custom::Build, Properties: { Project: !Ref Build } }`,
    waits: false,
  },
  {
    what: 'a pipeline that waits for the service',
    more: `Build: { Type: AWS::CodeBuild::Project, Properties: { Description: !Ref Shop } }
  Pipeline: { Type: AWS::CodePipeline::Pipeline, DependsOn: [Build, Web] }`,
    waits: true,
  },
  {
    what: 'a custom resource that only deletes images',
    more: 'Empty: { Type: Custom::ECRAutoDeleteImages, Properties: { RepositoryName: !Ref Shop } }',
    waits: true,
  },
];

for (const { what, image = OWN, count = 2, more = '', isThere = false, waits } of rows) {
  test(`${what}: the service ${waits ? 'waits for a push' : 'does not wait'}`, () => {
    const stack = compiled(`
Resources:
  Shop: { Type: AWS::ECR::Repository }
  ${more}
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: a, Image: ${image} }] } }
  Web: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task, DesiredCount: ${count} } }`);
    const isNew = ({ type }: { readonly type: string }) =>
      !isThere || type !== 'AWS::ECR::Repository';
    const found = lintWith('ecr/empty-repository', { ...stack, isNew });
    const title = 'Web cannot start tasks until its image is pushed to Shop';
    assert.deepEqual(
      found.map((one) => [one.logicalId, one.title]),
      waits ? [['Task', title]] : [],
    );
  });
}
