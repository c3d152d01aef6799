// Names the one option or entry with which an unchecked start gets further.

import { joinHelp } from '../../../base/common/index.ts';
import { getStartFailure } from '../../../deploy/requests/index.ts';
import type { TriedService } from '../../../features/check/simulate/starts/checked-service.ts';
import { showsProgramFault } from '../../../runtime/containers/index.ts';

export function suggestStartRemedy({ start, judgment, affected }: TriedService): string {
  const { obstacle, doubts, findings, service } = start;
  const failure = getStartFailure(start);
  const container = failure?.container ?? affected.containers[0]?.name ?? '<container>';
  if (failure?.kind === 'build') {
    const image = `the image in an earlier step, and pass it with --image ${container}=<image>.`;
    return judgment.kind === 'outage'
      ? `Give builds network access, and run the check again. Or build ${image}`
      : `Build ${image}`;
  }
  if (obstacle?.kind === 'stack')
    return `Correct the errors of stack ${service.stackName}, and check again.`;
  if (obstacle?.kind === 'absent')
    return 'Add the stack that defines its task, or list the file under taskDefinitions in overcast-cfn.yml.';
  const local = obstacle && findings.find(({ severity }) => severity !== 'note')?.hint;
  return (
    local ??
    start.advice?.text ??
    (showsProgramFault(failure?.output ?? [], true) ? undefined : doubts[0]?.hint) ??
    joinHelp(
      'Nothing that differs here explains the failure, so it can occur on AWS too.',
      findings.find(({ severity }) => severity === 'error')?.hint,
      `If AWS runs another image, pass it with --image ${container}=<image>.`,
    ).hint
  );
}
