// Linked templates that claim the same name get separate accounts, because they can be alternatives.

import { omitProgress } from '../../../../deploy/requests/index.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import { type BaseRevision, listNeeded } from '../../load/base-revision.ts';
import { checkDeployment } from '../../simulate/check-deployment.ts';
import type { FindingSource } from '../source.ts';

/** Updates the stacks that the change makes rivals in one account, and warns about what then fails. */
export const tryNewConflicts: FindingSource = async ({
  workspace,
  loaded,
  base,
  request,
  outdir,
  first,
  interrupted,
}) => {
  if (base === undefined || interrupted) return [];
  const { runFunctions, checkImages, ...quiet } = omitProgress(request, 'interruptible');
  const options = { ...quiet, runtime: 'simulation', skipsFixes: true } as const;
  const byName = new Map(base.head.stacks.map((stack) => [stack.name, stack]));
  const identify = ({ stackName, logicalId }: FindingResult): string => `${stackName} ${logicalId}`;
  const isError = ({ severity }: FindingResult): boolean => severity === 'error';
  const known = new Set(
    first.parts
      .flatMap(({ result }) => result.diagnosis)
      .filter(isError)
      .map(identify),
  );
  const findings: FindingResult[] = [];
  for (const names of listNewRivals(base)) {
    const stacks = listNeeded(names, byName).map((stack) => ({ ...stack, group: names.join() }));
    const joined = { ...base, head: { ...base.head, stacks, apps: [], unused: [] } };
    const scope = { names, includesUnchanged: false };
    const { parts } = await checkDeployment(workspace, loaded, joined, options, outdir, scope);
    for (const finding of parts.flatMap((part) => part.result.diagnosis)) {
      if (!finding.introduced || !isError(finding) || known.has(identify(finding))) continue;
      known.add(identify(finding));
      const warning: FindingResult = {
        ...finding,
        code: 'MAY-BE-REJECTED',
        severity: 'warning',
        title: `If ${names.join(' and ')} are both deployed: ${finding.title}`,
        hint: 'Give each stack its own name, port or priority. If only one of them is deployed, suppress this warning.',
      };
      findings.push(warning);
    }
  }
  return [{ subject: first, findings }];
};

/** Lists the pairs in which a stack of the base gets its first rival. */
function listNewRivals({ head, project }: BaseRevision): readonly (readonly string[])[] {
  const wasAlone = (name: string): boolean =>
    project.stacks.some((old) => old.name === name && old.rivals === undefined);
  return head.stacks
    .flatMap(({ name, rivals = [] }) =>
      rivals.filter((rival) => name < rival).map((rival) => [name, rival]),
    )
    .filter((names) => names.some(wasAlone));
}
