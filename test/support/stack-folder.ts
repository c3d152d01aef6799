import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DeployRequest, deploy, diff, validate } from '../../src/features/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createTempDir } from './command.ts';

/** Runs commands on the stack `web`, with its files and state in a temporary directory. */
export function createStackFolder(t: Parameters<typeof createTempDir>[0]) {
  const folder = createTempDir(t);
  const write = (name: string, content: string | object) => {
    const file = join(folder, name);
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content, null, 1));
    return file;
  };
  const toRequest = (template: string | object) => ({
    target: write('web.yml', template),
    stateDir: join(folder, 'state'),
    capabilities: ['CAPABILITY_IAM'],
  });
  return {
    folder,
    write,
    deploy: async (template: string | object, options: Partial<DeployRequest> = {}) =>
      (await deploy({ ...toRequest(template), runtime: 'simulation', ...options })).result,
    diff: async (template: string | object, options: Partial<DeployRequest> = {}) => {
      const outcome = await diff({ ...toRequest(template), ...options });
      assert.ok('changes' in outcome, 'the request is accepted');
      return outcome.changes;
    },
    validate: async (template: string | object, options: Partial<DeployRequest> = {}) =>
      (await validate({ ...toRequest(template), ...options })).result,
  };
}

/** The `interruptible` option of a deployment that ends the watch of its containers at once. */
export function interruptWatch(interrupt: () => void, effect: string): void {
  if (effect.startsWith('predicting')) setImmediate(interrupt);
}

/** For example, `['stable', 'warning DATA-LOSS']`. Omits notes. */
export function summarizeResult({ verdict, diagnosis }: ResultDocument): readonly string[] {
  const findings = diagnosis.filter(({ severity }) => severity !== 'note');
  return [verdict, ...findings.map(({ severity, code }) => `${severity} ${code}`)];
}

interface ServiceOverrides {
  readonly cluster?: object;
  readonly task?: object;
  readonly container?: object;
  readonly service?: object;
}

/** Returns the resources of a sound Fargate service, with the given properties replaced. */
export function createServiceResources({
  cluster,
  task,
  container,
  service,
}: ServiceOverrides = {}) {
  return {
    Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ...cluster } },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [{ Name: 'api', Image: 'example.com/api:1', ...container }],
        ...task,
      },
    },
    Service: {
      Type: 'AWS::ECS::Service',
      Properties: {
        Cluster: { Ref: 'Cluster' },
        TaskDefinition: { Ref: 'Task' },
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0123abcd'] } },
        ...service,
      },
    },
  };
}
