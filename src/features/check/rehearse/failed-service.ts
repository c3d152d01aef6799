// Joins the service that has failed in a rehearsal with what the check knows about that service.

import type { Verdict } from '../../../base/findings/index.ts';
import { formatServiceId } from '../../../deploy/requests/index.ts';
import {
  type ContainerResult,
  type FindingResult,
  findOwningStack,
  isNewError,
  type ResultDocument,
  type StackResult,
} from '../../../output/result/index.ts';
import { locateChange, pointToChange } from '../explain/locate-change.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { judgeFailedStart, type TriedService } from '../simulate/starts/checked-service.ts';

const STARTS_ALONE = {
  source: 'inference',
  at: null,
  text: 'A separate task of the new version started without the data of the base',
} as const;

function findFailedService(
  { stackName, failure }: StackResult,
  sources: readonly CheckedEnvironment[],
): TriedService | undefined {
  if (failure === null) return undefined;
  return sources
    .flatMap(({ parts }) => parts.flatMap(({ services = [] }) => services))
    .find(({ service }) => formatServiceId(service) === `${stackName}/${failure.logicalId}`)?.tried;
}

/** A local deployment of only a new image is stopped when it fails, which says nothing about its end on AWS. */
export function judgeFailedStack(stack: StackResult, checked: CheckedEnvironment): Verdict {
  const { verdict, forcedDeployments } = stack;
  const forced = forcedDeployments && findFailedService(stack, [checked]);
  if (forced) return judgeFailedStart(forced);
  return verdict === 'would-hang' || verdict === 'reverted' ? verdict : 'failed';
}

function findCrashedContainer(
  stacks: readonly StackResult[],
  { start: { service } }: TriedService,
): ContainerResult | undefined {
  return stacks
    .flatMap(({ services }) => services.filter((one) => one.logicalId === service.logicalId))
    .flatMap(({ tasks }) => tasks.filter(({ stopCode }) => stopCode === 'EssentialContainerExited'))
    .flatMap(({ containers, failedContainers }) =>
      containers.filter(({ name }) => failedContainers?.includes(name) ?? true),
    )
    .at(-1);
}

/** For a crash that only the rehearsal has shown, points to the change and says that a separate task started. */
export async function explainCrash(
  finding: FindingResult,
  { stacks, diagnosis, base }: ResultDocument,
  sources: readonly CheckedEnvironment[],
): Promise<FindingResult> {
  const roots = stacks.filter(({ parent }) => parent === null);
  const owner = findOwningStack(finding, roots);
  const root = roots.find(({ stackName }) => stackName === owner);
  const tried = root && base?.deployed ? findFailedService(root, sources) : undefined;
  // Of several errors, any can be the one of this service.
  const errors = diagnosis.filter(
    (one) => isNewError(one) && findOwningStack(one, roots) === owner,
  );
  const isOwn = errors.length === 1 && errors[0] === finding;
  if (tried?.judgment.kind !== 'healthy' || !isOwn) return finding;
  const members = stacks.filter((one) => findOwningStack(one, roots) === owner);
  const crashed = findCrashedContainer(members, tried);
  if (crashed === undefined) return finding;
  const failure = { container: crashed.name, output: crashed.logTail };
  const located = pointToChange(finding, await locateChange(tried.affected, failure));
  return { ...located, evidence: [STARTS_ALONE, ...finding.evidence] };
}
