// Says why a service gets new tasks, and what of its new version would not run on AWS or does not run here.

import type { Finding } from '../../../base/findings/index.ts';
import type { OutdatedService } from '../../../deploy/containers/outdated-services.ts';
import { isSampleImage } from '../../../input/images/index.ts';
import type { TracedInput } from '../../../input/language/index.ts';
import { isSameImage, selectImage } from '../../../runtime/containers/task-plan.ts';
import { traceTaskImages } from '../../../runtime/loop/task-images.ts';
import type { World } from '../../../runtime/world/index.ts';

const REASONS: Readonly<Record<OutdatedService['changes'][number], string>> = {
  taskDefinition: 'its task definition has a new revision',
  images: 'an image has changed',
  platform: 'its platform has changed',
  testValues: 'the test values have changed',
  secrets:
    'a value of --secrets-file has changed (ECS does not restart tasks for a changed secret)',
  preStartTasks: 'its preStart task has changed',
  volumes: 'its data is in another volume',
  liveValues: 'this release withholds other values than the one that started it',
  access: 'the change affects a resource that a new task uses',
  hasServers: 'it needs the AWS mock or a database that it lacks',
};

/** Completes a sentence after "because". */
export function describePlanChanges({ changes, scale }: OutdatedService): string {
  if (scale !== undefined) return `it is scaled from 0 to ${scale}`;
  return (
    changes.map((part) => REASONS[part]).join(', and ') || 'its last deployment did not finish'
  );
}

/** Warns if AWS would not deploy the new version, or if it was not deployed here. */
export function describeUndeployedVersion(
  world: World,
  service: OutdatedService,
): readonly Finding[] {
  const { stack, logicalId, canForce } = service;
  const common = {
    severity: 'warning',
    stackName: stack.stackName,
    logicalId,
    where: null,
    evidence: [],
  } as const;
  return listUndeployedImages(world, service).map((image) => ({
    ...common,
    code: 'IMAGE-NOT-DEPLOYED',
    key: image,
    title: canForce
      ? `AWS would not deploy the new build of ${image}`
      : `Running tasks do not use the new build of ${image}`,
    hint: canForce
      ? 'The template has a fixed tag, so the stack does not change. Give each build a new tag, or start a deployment after you push it.'
      : `ECS cannot force a deployment of ${logicalId}, because another controller deploys it. To start the new build, run "overcast-cfn stop" and deploy again.`,
  }));
}

/** Warns about what a deployed service still lacks of its new version, apart from images. */
export function describeRemainingChanges(service: OutdatedService): readonly Finding[] {
  const { stack, logicalId } = service;
  const changes = service.changes.filter((part) => part !== 'images');
  if (changes.length === 0) return [];
  return [
    {
      code: 'EDIT-NOT-DEPLOYED',
      severity: 'warning',
      stackName: stack.stackName,
      logicalId,
      title: `${logicalId} runs its earlier version, although ${describePlanChanges({ ...service, changes })}`,
      where: null,
      evidence: [],
      hint: changes.includes('taskDefinition')
        ? 'As on AWS, a service keeps its revision until an update gives it the new one. Refer to the task definition with Ref, or pass its new ARN. If the service has rolled back, correct the new revision.'
        : 'Another controller deploys the service. To start the new version, run "overcast-cfn stop" and deploy again.',
    },
  ];
}

/** If the service gets its new images here, lists only those whose tag no input can change. */
function listUndeployedImages(
  world: World,
  { versions, canForce, changes }: OutdatedService,
): readonly string[] {
  if (versions === undefined || changes.includes('taskDefinition')) return [];
  const { running, latest } = versions;
  const changed = traceTaskImages(world, running.spec).filter(
    ({ container: name, image, inputs }) => {
      const next = selectImage(latest, { name, image });
      if (isSameImage(selectImage(running, { name, image }), next)) return false;
      if (!canForce) return true;
      // On a base, `--image` stands for the image of the change.
      if (next.source === 'given') return world.base !== undefined;
      return next.source !== 'configured' && hasFixedTag(image, inputs);
    },
  );
  return [...new Set(changed.map(({ image }) => image))];
}

/** A pipeline replaces a sample image, and the tag of a CDK asset changes with its files. */
function hasFixedTag(image: string, inputs: readonly TracedInput[]): boolean {
  if (isSampleImage(image) || /[\da-f]{64}$|\}\}$/.test(image)) return false;
  return !inputs.some(
    ({ origin, isCondition }) => !isCondition && image.endsWith(origin?.value ?? ''),
  );
}
