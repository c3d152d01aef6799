import type { ContainerDefinition, WorkloadSpec } from '../../../../src/aws/task-runtime/index.ts';
import type { ServiceArn, TaskDefinitionArn, TaskId } from '../../../../src/base/common/index.ts';
import type {
  ContainerStackOptions,
  ContainerTask,
} from '../../../../src/runtime/containers/index.ts';

export const TASK = '0123456789abcdef0123456789abcdef' as TaskId;
export const SERVICE = 'arn:aws:ecs:us-east-1:000000000000:service/shop/web' as ServiceArn;
export const OWNER: ContainerStackOptions = { stackName: 'demo', publish: '127.0.0.1', images: {} };

/** A health check with the defaults of ECS. */
export const CHECK = {
  command: ['CMD', 'true'],
  intervalMs: 30_000,
  timeoutMs: 5_000,
  retries: 3,
  startPeriodMs: 0,
};

/** A minimal container definition. */
export function container(
  name: string,
  overrides: Partial<ContainerDefinition> = {},
): ContainerDefinition {
  return {
    name,
    image: `${name}:1`,
    essential: true,
    entryPoint: [],
    command: [],
    environment: [],
    secrets: [],
    portMappings: [],
    dependsOn: [],
    unread: [],
    ...overrides,
  };
}

/** The spec of an awsvpc task with one container. */
export function createSpec(overrides: Partial<WorkloadSpec> = {}): WorkloadSpec {
  return {
    task: TASK,
    owner: SERVICE,
    labels: { cluster: 'shop', service: 'web', deployment: '', 'task-definition': 'web:2' },
    volumes: [],
    unread: [],
    taskDefinition: 'arn:aws:ecs:us-east-1:000000000000:task-definition/web:2' as TaskDefinitionArn,
    networkMode: 'awsvpc',
    sharesHostPorts: false,
    platform: 'linux/amd64',
    host: 'shop',
    hasCredentials: true,
    times: { provisioningMs: 0, activatingMs: 0, deprovisioningMs: 0 },
    refusals: { deniedMs: 0, unansweredMs: 0 },
    containers: [container('app')],
    ...overrides,
  };
}

/** A task that was requested but not yet prepared. */
export function createTask(
  spec: Partial<WorkloadSpec>,
  owner: Partial<ContainerStackOptions> = {},
): ContainerTask {
  return {
    spec: createSpec(spec),
    owner: { ...OWNER, ...owner },
    phase: 'preparing',
    containers: {},
    isRunning: false,
    because: null,
  };
}
