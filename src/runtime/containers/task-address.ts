import type { WorkloadSpec } from '../../aws/task-runtime/index.ts';
import type { TaskBacking } from './backing/service.ts';

/** @param label - an IPv4 address with hyphens, such as `10-0-1-23` */
export function toPrivateDnsName(label: string, region: string): string {
  return `ip-${label}.${region === 'us-east-1' ? 'ec2' : `${region}.compute`}.internal`;
}

/**
 * Fargate sets `HOSTNAME` to the task's host name, which replaces the image's value. On EC2, the
 * image's value stays.
 */
export function addHostnameVariable(
  backing: TaskBacking,
  { onFargate, containers }: WorkloadSpec,
  hostname: string | undefined,
): TaskBacking {
  if (!onFargate || hostname === undefined) return backing;
  const variables = containers.map(({ name }) => [
    name,
    { ...backing.environment[name], HOSTNAME: hostname },
  ]);
  return { ...backing, environment: Object.fromEntries(variables) };
}

/** Reports from Fargate disagree on whether a task definition can set `HOSTNAME`. */
export function listHostnameAssumptions({ onFargate, containers }: WorkloadSpec): string[] {
  return containers
    .filter(({ environment }) => onFargate && environment.some(({ name }) => name === 'HOSTNAME'))
    .map(
      ({ name }) =>
        `Fargate keeps the HOSTNAME variable of container ${name} (reports differ; setting it in the command always works)`,
    );
}
