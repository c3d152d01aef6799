import { isRealTime } from '../../runtime/backends/backends.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import { listUnusedImageFindings } from '../targets/given-images.ts';

/** Warns about an image option of `deploy` that selects nothing. `check` does so for all its accounts. */
export function addUnusedImageWarnings(
  done: readonly StackOutcome[],
  { request }: DeployContext,
): readonly StackOutcome[] {
  const [first, ...others] = done;
  const unused = first?.plan?.target.unusedImages;
  if (first === undefined || unused === undefined || request.baseRole) return done;
  const models = [
    ...listStackModels([first.world]).values(),
    ...done.flatMap(({ plan }) => plan?.compiled.model ?? []),
  ];
  const resources = models.map((model) => model.resources);
  const findings = listUnusedImageFindings(
    unused,
    resources,
    isRealTime(first.world),
    first.result.stackName,
  );
  return [{ ...first, findings: [...first.findings, ...findings] }, ...others];
}
