// Withdraws a setting that has failed, because an earlier step may have printed it.

import { quoteError } from '../../../base/common/index.ts';
import { findWantedScale } from '../../../deploy/containers/scaled-services.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import type { ResultDocument } from '../../../output/result/index.ts';
import { findRejectedAddress, nameAddressSettings } from '../../../runtime/containers/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import type { SetupContainer } from './containers.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';

const ERROR_LENGTH_MAX = 120;
const ADVICE = 'Remove that entry, unless you can correct it';

function formatError(line: string | undefined): string {
  return line ? ` with "${line.trim().slice(0, ERROR_LENGTH_MAX)}"` : '';
}

export function findFailedPreStart({ accounts }: World, sinceMs: number): Obstacle | undefined {
  const failed = Object.values(accounts)
    .flatMap(({ ecs }) => Object.values({ ...ecs.stoppedTasks, ...ecs.tasks }))
    .filter(({ createdAtMs }) => createdAtMs >= sinceMs)
    .flatMap(({ containers }) => containers)
    .findLast(({ isPreStart }) => isPreStart);
  if (failed === undefined) return undefined;
  const { preStartLine = 'overcast-cfn.yml', logTail } = failed;
  return {
    text: `The preStart at ${preStartLine} failed${formatError(quoteError(logTail).at(-1))}. ${ADVICE}`,
  };
}

/** A server that keeps running on its earlier image lets the application work, and still counts. */
export function listFailedImages({ tx, known }: DeployContext): readonly Obstacle[] {
  const configured = Object.values(known.local?.serverImages ?? {});
  return Object.values(tx.session('docker').world.docker)
    .flatMap(({ standIns = {} }) => Object.values(standIns).flat())
    .flatMap(({ dependency: { failedImage = '', reason } = {} }) =>
      configured.includes(failedImage)
        ? { text: `${failedImage} under serverImages failed${formatError(reason)}. ${ADVICE}` }
        : [],
    );
}

/** Lists the test values that a container has rejected as the address of its server. */
export function listFailedAddresses(
  facts: SetupFacts,
  { verdict }: ResultDocument,
): readonly Obstacle[] {
  // Any other verdict blames a change, because the previous version works with the same values.
  if (!['stable', 'undetermined'].includes(verdict)) return [];
  return facts.containers.flatMap((one) => {
    const { addressSettings = [] } = one.task.local[one.definition.name] ?? {};
    const line = one.service && findRejectedAddress(selectOutput(facts, one));
    if (addressSettings.length === 0 || !line) return [];
    const advice = /database/i.test(line)
      ? '. If the application has a database name of its own, create that in a preStart, and add it to the value'
      : '';
    return {
      text: `The value of ${nameAddressSettings(addressSettings)} failed${formatError(line)}. ${ADVICE}${advice}`,
    };
  });
}

/** Lists the services that fail, and that run only because a setting gives them tasks. */
export function listFailedScales(
  { request }: DeployContext,
  { world, containers }: SetupFacts,
  { stacks }: ResultDocument,
): readonly Obstacle[] {
  const isScaled = ({ service }: SetupContainer): boolean =>
    !service || Boolean(findWantedScale(world, service, request.localContainers, request.scale));
  // Without any service, a run gets no further.
  if (containers.every(isScaled)) return [];
  return containers.filter(isScaled).flatMap(({ service, logicalId }) => {
    const hasFailed = stacks
      .flatMap(({ services }) => services)
      .some(
        (one) =>
          one.logicalId === logicalId && one.deployments.some(({ failedTasks }) => failedTasks > 0),
      );
    if (!service || !hasFailed) return [];
    const advice = findWantedScale(world, service, request.localContainers, {})
      ? 'remove scale from its entry in overcast-cfn.yml'
      : `add --scale ${logicalId}=0`;
    return {
      text: `${logicalId} has a DesiredCount of 0, and fails with the task that it gets here. To go on without it, ${advice}`,
    };
  });
}
