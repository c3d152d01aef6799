// Lets the images that a service runs on AWS be the control of a start.

import { getAtPath, isGuess, toObject, toStringMap } from '../../../../base/common/index.ts';
import type { ServiceId, ServiceStart } from '../../../../deploy/requests/index.ts';
import { findDeployedStack } from '../../../../deploy/targets/deployed-targets.ts';
import type { GivenImage, StackTarget } from '../../../../deploy/targets/targets.ts';
import { UNKNOWN } from '../../../../input/images/index.ts';
import type { Scenario } from '../../../../input/scenario/index.ts';
import type { AffectedService } from '../../select/affected-services.ts';
import type { StartJudgment } from './judge-start.ts';

/**
 * Replaces the images of the services with the digests that their tasks run.
 *
 * @returns also the services that have such a digest
 */
export function useRunningImages(
  stacks: readonly StackTarget[],
  services: readonly AffectedService[],
  facts: Scenario | undefined,
): { readonly stacks: readonly StackTarget[]; readonly services: readonly ServiceId[] } {
  const found = services
    .map((one) => ({ service: one.service, images: facts ? listRunningImages(one, facts) : [] }))
    .filter(({ images }) => images.length > 0);
  return {
    services: found.map(({ service }) => service),
    stacks: stacks.map((stack) => {
      const own = found.filter(({ service }) => service.stackName === stack.stackName);
      const givenImages = [...own.flatMap(({ images }) => images), ...(stack.givenImages ?? [])];
      return own.length > 0 ? { ...stack, givenImages } : stack;
    }),
  };
}

function listRunningImages(
  { service: { stackName, nestedPath, logicalId }, containers }: AffectedService,
  { world }: Scenario,
): readonly GivenImage[] {
  const all = toObject(getAtPath(findDeployedStack(world, stackName), ['services']));
  const path = [...nestedPath, logicalId].join('/');
  const read = (service: string, key: string) => toStringMap(getAtPath(all, [service, key]));
  return containers.flatMap(({ name, old }): readonly GivenImage[] => {
    const [running, digest] = [read(path, 'images')[name], read(path, 'digests')[name]];
    if (!running || !digest || !old) return [];
    const local = `${running.replace(/(:[\w.-]+)?(@.*)?$/, '')}@${digest}`;
    // A generated repository has another name in each account, so a unique container name decides alone.
    const isShared = Object.keys(all).some((one) => one !== path && name in read(one, 'images'));
    const image = isShared ? old.image : UNKNOWN;
    return [
      { kind: 'image', logicalId, container: name, image, except: [], name, given: local, local },
    ];
  });
}

/** A deployed image cannot confirm a guessed Dockerfile, and shows nothing if it cannot be pulled. */
export function isUsableControl(
  deployed: ServiceStart,
  change: ServiceStart,
  { kind }: StartJudgment,
): boolean {
  if (deployed.obstacle && deployed.obstacle.kind !== 'machine') return false;
  if (deployed.failure?.reason.startsWith('CannotPullContainerError')) return false;
  if (deployed.outcome !== 'healthy' && kind !== 'new') return true;
  return !change.findings.some(({ restsOn = [] }) =>
    restsOn.some((one) => one.input === 'dockerfile' && isGuess(one)),
  );
}
