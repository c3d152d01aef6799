import type { TaskAdditions } from '../../containers/index.ts';
import type { EmulatedResourceId } from '../../world/index.ts';
import type { EmulatorAddress } from './client.ts';
import type { EmulatorStatus } from './emulator.ts';
import { MOTO_IMAGE } from './moto.ts';
import { SERVICES } from './resources.ts';
import type { AwsUsage } from './usage.ts';

type Coverage = Pick<TaskAdditions, 'emulated' | 'unavailable' | 'assumed'>;

/**
 * States which of a task's AWS calls work locally, so that a failure of the others is not blamed on
 * the template.
 *
 * @param status - undefined if the task needs no emulator
 */
export function describeCoverage(
  { used, external }: AwsUsage,
  status: EmulatorStatus | undefined,
  endpoint: string | undefined,
): Coverage {
  const outside = external.map((name) => ({
    name,
    reason: 'it is not part of the deployment',
    hint: 'Deploy the stack that defines it, or use --runtime simulation, which does not run the container.',
    isRemote: true as const,
    isAws: true as const,
  }));
  if (status === undefined) return { unavailable: outside };
  const hint =
    endpoint === undefined
      ? `Pull ${MOTO_IMAGE}, replace it with --image, or use your own emulator with --aws-endpoint.`
      : `Check that the emulator at ${endpoint} is running with the stack's account, or use --aws-endpoint default.`;
  if ('unavailable' in status) {
    const names = used.map(describeEmulatedResource);
    const [name = 'the AWS mock'] = names;
    // An emulator that only observes calls does not explain a failure.
    const isNeeded = used.length > 0 || endpoint !== undefined;
    const emulator = {
      name,
      reason: status.unavailable,
      hint,
      isRemote: true,
      isAws: true,
    } as const;
    return {
      unavailable: [...(isNeeded ? [emulator] : []), ...outside],
      assumed: [
        `AWS calls from containers succeed (no emulator answers them: ${status.unavailable})`,
      ],
    };
  }
  const failed = status.failures
    .filter(({ resource }) => used.some(({ arn }) => resource.arn.split(' ').includes(arn)))
    .map(({ resource: { kind, name }, reason }) => ({
      name: `the ${kind} ${name}`,
      reason: `it could not be created in the AWS mock (${reason})`,
      hint: /secret|parameter/.test(kind)
        ? 'Pass its value with --parameter-overrides or --secrets-file.'
        : 'Use another emulator with --aws-endpoint, or use --runtime simulation, which does not run the container.',
    }));
  return {
    emulated: [...new Set(['sts', ...used.map(({ kind }) => SERVICES[kind])])],
    unavailable: [...failed, ...outside],
    assumed: [
      describeObservation(status.address, endpoint),
      ...(status.address.authority
        ? []
        : [
            'The AWS SDKs in containers support AWS_ENDPOINT_URL (older ones cannot reach the emulator)',
          ]),
    ],
  };
}

export function describeEmulatedResource({ kind, name }: EmulatedResourceId): string {
  return `the ${kind} ${name}`;
}

function describeObservation(
  { isObserved }: EmulatorAddress,
  endpoint: string | undefined,
): string {
  const claim = 'Roles and routes allow the AWS calls that containers make';
  if (isObserved) return `${claim} later (only the calls so far were checked)`;
  return endpoint === undefined
    ? `${claim} (the mock is not moto, or an earlier release started it, so calls are not observed)`
    : `${claim} (calls to the emulator of --aws-endpoint are not observed)`;
}
