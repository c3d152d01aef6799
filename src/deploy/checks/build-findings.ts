import { findBuiltImage } from '../../aws/task-runtime/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding, RawFinding } from '../../base/findings/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { selectBuiltImages } from '../../runtime/loop/built-images.ts';
import { assignToTarget } from '../documents/template-paths.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import type { FailedBuild } from './build-failures.ts';

const FIXES: { readonly [Cause in FailedBuild['failure']['cause']]?: string } = {
  syntax: 'Fix the Dockerfile',
  stage: 'Correct the name, or define the stage with "FROM <image> AS <name>"',
  file: 'Correct the path, or add the file to the build context and check that it is not excluded',
};

export function describeFailedBuild(failed: FailedBuild): readonly Finding[] {
  const { build, failure, fault, file, lineText } = failed;
  const { line, message, output } = failure;
  const finding: RawFinding = {
    code: fault === 'project' ? 'IMAGE-BUILD-FAILED' : 'IMAGE-BUILD-UNAVAILABLE',
    severity: 'error',
    logicalId: build.logicalId,
    key: `${build.name} ${failure.cause} ${lineText.trim()}`,
    title: formatTitle(failed),
    where:
      line === undefined || file === undefined
        ? null
        : { file, line, column: 1, lineText, path: [] },
    evidence:
      output.length === 0 ? [] : [{ source: 'build-log', atMs: null, text: output.join('\n') }],
    hint: `${message.replace(/\.$/, '')}. ${formatAdvice(failed)}`,
  };
  return assignToTarget([finding], build.owner);
}

function formatTitle({ build, failure, fault, file, isCopy }: FailedBuild): string {
  const { name, dockerFile } = build;
  const path = file !== undefined && !isCopy ? file : undefined;
  const dockerfile = path ?? `The ${dockerFile} of image ${name}`;
  const at = failure.line === undefined ? '' : ` at line ${failure.line}`;
  if (fault === 'machine') return `${dockerfile} cannot be built on this machine`;
  if (fault === 'project' && ['syntax', 'stage'].includes(failure.cause))
    return `${dockerfile} is invalid${at}`;
  return `${dockerfile} fails to build${at}`;
}

function formatAdvice({ build, failure, fault, isCopy }: FailedBuild): string {
  if (fault === 'machine')
    return `This does not indicate a problem on AWS. Make "docker build" work for this image, replace it with --image, or use --runtime simulation, which does not run the image.`;
  if (fault === 'unknown') {
    const step = build.isDiscovered
      ? 'an earlier step, another context or build arguments. If it does, run that step or describe the build under "images" in overcast-cfn.yml'
      : 'an earlier step that was not run. If it does, run that step first';
    return `The build may need ${step}. Otherwise, fix the Dockerfile.`;
  }
  const fix = FIXES[failure.cause] ?? 'Fix the Dockerfile or the files that it uses';
  return isCopy ? `${fix}. Change the app's source, then synthesize again.` : `${fix}.`;
}

/** Warns about tasks that still run an earlier build, because the image kept its name. */
export function addStaleImageWarnings(outcome: StackOutcome): readonly Finding[] {
  const target = outcome.plan?.target;
  if (target?.builtImages === undefined) return outcome.findings;
  const { builtImages, place, stackName } = target;
  const family = [outcome.result, ...(outcome.nested ?? [])].map((stack) => stack.stackName);
  // Only `--build` images are known by their ID or digest. The name of an asset changes with its content.
  const { world } = outcome;
  const stale = Object.values(world.docker[toEnvironmentKey(place)]?.tasks ?? {})
    .filter(({ owner, phase }) => phase === 'up' && family.includes(owner.stackName))
    .flatMap(({ spec, owner }) => {
      const latest = selectBuiltImages(world, findStack(world.engine, place, stackName), spec);
      return spec.containers.flatMap((container) => {
        const image = findBuiltImage({ ...latest, ...builtImages }, container);
        const isStale =
          image?.includes('sha256:') && image !== findBuiltImage(owner.built, container);
        return isStale ? container.image : [];
      });
    });
  const warnings = [...new Set(stale)].map(
    (image): RawFinding => ({
      code: 'IMAGE-NOT-DEPLOYED',
      severity: 'warning',
      logicalId: null,
      key: image,
      title: `Running tasks do not use the new build of ${image}`,
      where: null,
      evidence: [],
      hint: `As on AWS, a new image under the same name does not change the task definition, so no deployment starts. Give the image a new tag, or run "overcast-cfn delete ${stackName}" and deploy again.`,
    }),
  );
  return [...outcome.findings, ...assignToTarget(warnings, target)];
}
