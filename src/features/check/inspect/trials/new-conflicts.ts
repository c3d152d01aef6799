// Linked templates that claim the same name get separate accounts, because they can be alternatives.

import { getAtPath } from '../../../../base/common/index.ts';
import { omitProgress } from '../../../../deploy/requests/index.ts';
import type { FindingResult, ResultDocument } from '../../../../output/result/index.ts';
import { type AddedFinding, addFindings } from '../../conclude/add-findings.ts';
import { type BaseRevision, listNeeded } from '../../load/base-revision.ts';
import { toDeployRequest } from '../../load/deploy-request.ts';
import type { checkOtherDeployments } from '../../select/select-deployments.ts';
import { checkDeployment } from '../../simulate/check-deployment.ts';

/** Updates the stacks that the change makes rivals in one account, and warns about what then fails. */
export async function addConflictWarnings(
  result: ResultDocument,
  { workspace, loaded, base, request, outdir }: Parameters<typeof checkOtherDeployments>[0],
): Promise<ResultDocument> {
  if (base === undefined) return result;
  const { runFunctions, checkImages, ...quiet } = omitProgress(request, 'interruptible');
  const options = { ...quiet, runtime: 'simulation', skipsFixes: true } as const;
  const byName = new Map(base.head.stacks.map((stack) => [stack.name, stack]));
  const identify = ({ stackName, logicalId }: FindingResult): string => `${stackName} ${logicalId}`;
  const isError = ({ severity }: FindingResult): boolean => severity === 'error';
  const known = new Set(result.diagnosis.filter(isError).map(identify));
  const { ignore } = toDeployRequest(loaded.project, request);
  const found: AddedFinding[] = [];
  for (const names of listNewRivals(base)) {
    const stacks = listNeeded(names, byName).map((stack) => ({ ...stack, group: names.join() }));
    const joined = { ...base, head: { ...base.head, stacks, apps: [], unused: [] } };
    const scope = { names, includesUnchanged: false };
    const { parts, groups } = await checkDeployment(
      workspace,
      loaded,
      joined,
      options,
      outdir,
      scope,
    );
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
      const owner = groups[0]?.stacks.find(({ stackName }) => stackName === finding.stackName);
      const path = ['Resources', finding.logicalId ?? '', 'Metadata'];
      found.push({ finding: warning, ignore, metadata: getAtPath(owner?.template.body, path) });
    }
  }
  return addFindings(result, found, request);
}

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
