import { resolve } from 'node:path';
import { toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding, RawFinding } from '../../base/findings/index.ts';
import type { BuildResult } from '../../runtime/docker/index.ts';
import { assignToTarget } from '../documents/template-paths.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import type { PlannedBuild } from '../planning/image-builds.ts';
import { toDisplayPath } from '../targets/targets.ts';

export type FailedBuild = Extract<BuildResult, { failure: unknown }> & {
  readonly build: PlannedBuild;
};

export function describeFailedBuild({ build, failure, lineText }: FailedBuild): readonly Finding[] {
  const { name, logicalId, owner, directory, dockerFile, hash } = build;
  const { isLocal, line, message, output } = failure;
  const file = toDisplayPath(resolve(directory, dockerFile));
  const fix =
    hash === undefined
      ? 'Fix the Dockerfile or the files that it uses.'
      : "Fix the Dockerfile or the files that it uses in the app's source, then synthesize again.";
  const finding: RawFinding = {
    code: isLocal ? 'IMAGE-BUILD-UNAVAILABLE' : 'IMAGE-BUILD-FAILED',
    severity: 'error',
    logicalId,
    title: isLocal
      ? `Image ${name} cannot be built on this machine`
      : `Image ${name} fails to build${line === undefined ? '' : ` at line ${line} of its ${dockerFile}`}`,
    where: line === undefined ? null : { file, line, column: 1, lineText, path: [] },
    evidence:
      output.length === 0 ? [] : [{ source: 'build-log', atMs: null, text: output.join('\n') }],
    hint: `${message.replace(/\.$/, '')}. ${isLocal ? 'This does not indicate a problem on AWS. Make "docker build" work for this image, replace it with --image, or use --runtime simulation.' : fix}`,
  };
  return assignToTarget([finding], owner);
}

/** Warns about tasks that still run an earlier build, because the image kept its name. */
export function addStaleImageWarnings(outcome: StackOutcome): readonly Finding[] {
  const target = outcome.plan?.target;
  if (target?.builtImages === undefined) return outcome.findings;
  const { builtImages, place, stackName } = target;
  const family = [outcome.result, ...(outcome.nested ?? [])].map((stack) => stack.stackName);
  // Only `--build` images are known by their ID or digest. The name of an asset changes with its content.
  const isRebuildable = (image: string) => builtImages[image]?.includes('sha256:');
  const stale = Object.values(outcome.world.docker[toEnvironmentKey(place)]?.tasks ?? {})
    .filter(({ owner, phase }) => phase === 'up' && family.includes(owner.stackName))
    .flatMap(({ spec, owner }) =>
      spec.containers
        .map(({ image }) => image)
        .filter((image) => isRebuildable(image) && owner.built?.[image] !== builtImages[image]),
    );
  const warnings = [...new Set(stale)].map(
    (image): RawFinding => ({
      code: 'IMAGE-NOT-DEPLOYED',
      severity: 'warning',
      logicalId: null,
      title: `Running tasks do not use the new build of ${image}`,
      where: null,
      evidence: [],
      hint: `As on AWS, a new image under the same name does not change the task definition, so no deployment starts. Give the image a new tag, or run "overcast-cfn delete ${stackName}" and deploy again.`,
    }),
  );
  return [...outcome.findings, ...assignToTarget(warnings, target)];
}
