// Refuses combinations of `deploy` options before anything is read.

import { MAX_SCALE, UserError } from '../../base/common/index.ts';
import type { ResolvedDeploy } from '../../deploy/requests/index.ts';
import { runsStage } from '../../deploy/requests/purpose.ts';
import { readStackPolicy } from '../../deploy/targets/protection.ts';
import { readScenario } from '../../deploy/targets/targets.ts';
import { ROLE_ARN } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';

export function validateOptions(request: ResolvedDeploy): void {
  const { scenario, runtime, stackPolicy } = request;
  validateBeforeUpdate(request);
  validateTest(request);
  for (const [name, count] of Object.entries(request.scale ?? {}))
    if (!(Number.isInteger(count) && count >= 0 && count <= MAX_SCALE))
      throw new UserError(
        'InvalidOption',
        `--scale ${name} must be a number from 0 to ${MAX_SCALE}`,
        {
          hint: `Specify ${name}=1 for one task.`,
        },
      );
  if (request.baseParameters !== undefined && request.base === undefined) {
    throw new UserError('InvalidOption', '--base-parameters requires --base', {
      hint: 'Specify the deployed version with --base. It can be the same file as the target.',
    });
  }
  if (request.roleArn !== undefined && !ROLE_ARN.test(request.roleArn)) {
    throw new UserError('InvalidOption', '--role-arn must be the ARN of an IAM role', {
      hint: 'Specify an ARN such as arn:aws:iam::123456789012:role/deploy.',
    });
  }
  const { profile, endpointUrl, saveScenario } = request;
  if (!request.fromAws && (profile ?? endpointUrl ?? saveScenario) !== undefined) {
    const message = '--profile, --endpoint-url and --save-scenario require --from-aws';
    throw new UserError('InvalidOption', message, {
      hint: 'Add --from-aws to read from an AWS account. The deployment stays local.',
    });
  }
  if (!request.execute && !request.fromAws && (request.ephemeral || request.base !== undefined)) {
    throw new UserError(
      'InvalidOption',
      'Cannot use --no-execute with --ephemeral, --base or --watch',
      {
        hint: 'A change set cannot be executed later, because no state is saved. Remove one of the options.',
      },
    );
  }
  if (stackPolicy !== undefined) readStackPolicy(stackPolicy);
  if (scenario === undefined || runtime === 'auto' || !isRealTime({ kind: runtime })) return;
  const { images = {}, world = {} } = readScenario(scenario) ?? {};
  const keys = Object.keys(world).filter((key) => key !== 'vpc_cidr' && key !== 'subnets');
  const simulated = Object.keys(images).length > 0 ? 'images' : keys[0] && `world.${keys[0]}`;
  if (simulated === undefined) return;
  throw new UserError('InvalidOption', `Cannot use --scenario with --runtime ${runtime}`, {
    hint: `The key ${simulated} applies only to the simulation. With containers, a scenario can set account, region, parameters, world.vpc_cidr and world.subnets. Remove the rest, or one of the options.`,
  });
}

function validateBeforeUpdate({ beforeUpdate, base, fromAws, runtime }: ResolvedDeploy): void {
  if (beforeUpdate === undefined) return;
  const refuse = (problem: string, hint: string): never => {
    throw new UserError('InvalidOption', `--before-update ${problem}`, { hint });
  };
  if (!isCommand(beforeUpdate))
    refuse('requires a command', "Specify one, as in --before-update 'npm run seed'.");
  if (base === undefined) refuse('requires --base', 'Specify the old version, as in --base main.');
  if (fromAws) refuse('cannot be used with --from-aws', 'Remove one of the options.');
  if (runtime === 'simulation') refuse('requires containers', 'Use --runtime docker.');
}

function isCommand(command: ResolvedDeploy['test']): boolean {
  return typeof command === 'function' || (typeof command === 'string' && command.trim() !== '');
}

function validateTest(request: ResolvedDeploy): void {
  const { test = request.beforeUpdate, testTimeoutMs, execute, runtime } = request;
  if (test === undefined && testTimeoutMs === undefined) return;
  const hint = "Specify a command, as in --test 'curl -f $OUTPUT_Url' --test-timeout 2m.";
  if (!isCommand(test))
    throw new UserError('InvalidOption', 'A smoke test requires --test with a command', { hint });
  if (testTimeoutMs !== undefined && !(testTimeoutMs > 0))
    throw new UserError('InvalidOption', '--test-timeout must be greater than 0', { hint });
  if (!execute)
    throw new UserError('InvalidOption', 'Cannot use --test with --no-execute', {
      hint: 'Remove one of the options.',
    });
  if (runtime === 'simulation') refuseSimulation(request);
}

/** Returns the option that has no effect without containers. With a chosen simulation, `--build` reads the Dockerfile. */
export function findContainerOption(request: ResolvedDeploy): string | undefined {
  const { test, builds = {}, runtime, scenario } = request;
  if (!runsStage(request, 'smoke-test')) return undefined;
  if (test !== undefined) return '--test';
  const isChosen = runtime !== 'auto' || scenario !== undefined;
  return !isChosen && Object.keys(builds).length > 0 ? '--build' : undefined;
}

export function refuseSimulation(request: ResolvedDeploy): void {
  const option = findContainerOption(request);
  if (option === undefined) return;
  const otherwise =
    option === '--test' ? 'remove --test' : '--runtime simulation to only read the Dockerfile';
  throw new UserError(
    'InvalidOption',
    `${option} requires containers, but the stacks would be simulated`,
    { hint: `Use --runtime docker, or ${otherwise}.` },
  );
}
