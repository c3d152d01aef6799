import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { deploy } from '../../src/features/index.ts';
import { createTempDir } from './command.ts';

/** Additions to a working Fargate service whose task definition declares no compatibility. */
export interface FargateStack {
  readonly task?: JsonObject;
  readonly container?: JsonObject;
  readonly sidecars?: readonly JsonObject[];
  readonly service?: JsonObject;
  readonly resources?: JsonObject;
  readonly sections?: JsonObject;
  readonly scenario?: JsonObject;
  readonly tags?: { readonly [key: string]: string };
}

/** Returns the verdict, and one line for each error and warning. */
export async function deployFargateStack(
  t: TestContext,
  stack: FargateStack,
): Promise<{ readonly verdict: string; readonly findings: string }> {
  const containers = [
    { Name: 'app', Image: 'app:1', ...stack.container },
    ...(stack.sidecars ?? []),
  ];
  const Resources = {
    Cluster: {
      Type: 'AWS::ECS::Cluster',
      Properties: { CapacityProviders: ['FARGATE', 'FARGATE_SPOT'] },
    },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        NetworkMode: 'awsvpc',
        Cpu: '1024',
        Memory: '2048',
        ContainerDefinitions: containers,
        ...stack.task,
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      DependsOn: Object.keys(stack.resources ?? {}),
      Properties: {
        Cluster: { Ref: 'Cluster' },
        TaskDefinition: { Ref: 'Task' },
        CapacityProviderStrategy: [{ CapacityProvider: 'FARGATE', Weight: 1 }],
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
        ...stack.service,
      },
    },
    ...stack.resources,
  };
  const folder = createTempDir(t);
  const [target, scenario] = [join(folder, 'web.json'), join(folder, 'scenario.json')];
  writeFileSync(target, JSON.stringify({ ...stack.sections, Resources }));
  writeFileSync(scenario, JSON.stringify(stack.scenario ?? {}));
  const { result } = await deploy({
    target,
    scenario,
    stateDir: join(folder, 'state'),
    capabilities: ['CAPABILITY_IAM'],
    invent: true,
    predict: false,
    ...(stack.tags && { tags: stack.tags }),
  });
  const findings = result.diagnosis
    .filter(({ severity, code }) => severity !== 'note' || code === 'DOCUMENTATION-DIFFERS')
    .map(({ severity, code, logicalId, title, evidence, hint }) =>
      [severity, code, logicalId, title, JSON.stringify(evidence), hint].join(' '),
    );
  return { verdict: result.verdict, findings: findings.join('\n') };
}
