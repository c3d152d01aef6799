// Simulates the update of a repository, and lists the services that it affects.

import type { TestContext } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import { runWithHost } from '../../src/base/host/index.ts';
import { loadProject } from '../../src/deploy/project/load-project.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { readBaseRevision } from '../../src/features/check/load/base-revision.ts';
import { openBaseStacks } from '../../src/features/check/open/open-base.ts';
import { openEnvironment } from '../../src/features/check/open/open-environment.ts';
import { listAffectedServices } from '../../src/features/check/select/affected-services.ts';
import { describeServiceVersions } from '../../src/features/check/select/service-versions.ts';
import { createTempDir } from './command.ts';

/** The project must have one group of stacks. */
export function findAffected(t: TestContext, cwd: string, options: object = {}) {
  return runWithHost({ cwd }, async () => {
    const [request, outdir] = [{ base: 'HEAD', ...options }, createTempDir(t)];
    const loaded = await loadProject(request);
    const base = readBaseRevision('HEAD', loaded, request, outdir);
    const workspace = createWorkspace();
    const { groups, shared, scenario } = await openEnvironment({
      workspace,
      loaded,
      base,
      request,
      outdir,
    });
    const group = assertDefined(groups[0], 'the project has stacks');
    const { stacks } = group;
    const old =
      (await openBaseStacks(base, groups, request, scenario)).groups.get(group)?.stacks ?? [];
    const both = { base: old, head: stacks };
    const versions = await describeServiceVersions(shared, both, scenario);
    const needs = Object.fromEntries(
      versions.after.map((one) => [one.id.logicalId, one.needs.map(({ logicalId }) => logicalId)]),
    );
    const entries = { base: base.project.containers, head: loaded.project.containers };
    const inputs = { ...both, entries, sources: base.sources, images: shared.images };
    return { ...(await listAffectedServices(versions, inputs)), needs };
  });
}

const ref = (Ref: string) => ({ Ref });

/** A service that runs the image of its name, with its own role and log group. */
export function defineService(
  name: string,
  container: object = {},
  service: object = {},
  rest = {},
) {
  const Statement = [
    {
      Effect: 'Allow',
      Principal: { Service: 'ecs-tasks.amazonaws.com' },
      Action: 'sts:AssumeRole',
    },
  ];
  return {
    [`${name}Role`]: {
      Type: 'AWS::IAM::Role',
      Properties: {
        AssumeRolePolicyDocument: { Version: '2012-10-17', Statement },
        ManagedPolicyArns: [
          'arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy',
        ],
      },
    },
    [`${name}Task`]: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ExecutionRoleArn: { 'Fn::GetAtt': [`${name}Role`, 'Arn'] },
        ContainerDefinitions: [
          {
            Name: name,
            Image: `111122223333.dkr.ecr.us-east-1.amazonaws.com/${name}:latest`,
            PortMappings: [{ Name: 'http', ContainerPort: 8080 }],
            ...container,
          },
        ],
      },
    },
    [name]: {
      Type: 'AWS::ECS::Service',
      ...rest,
      Properties: {
        Cluster: ref('Cluster'),
        LaunchType: 'FARGATE',
        DesiredCount: 1,
        TaskDefinition: ref(`${name}Task`),
        NetworkConfiguration: {
          AwsvpcConfiguration: { AssignPublicIp: 'ENABLED', Subnets: ['subnet-0123456789abcdef0'] },
        },
        ...service,
      },
    },
  };
}

export function formatTemplate(...parts: readonly object[]): string {
  const Resources = Object.assign({ Cluster: { Type: 'AWS::ECS::Cluster' } }, ...parts);
  return JSON.stringify({ Resources }, null, 1);
}
