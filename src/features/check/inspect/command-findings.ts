// Reports the deploy commands and image builds that cannot work.

import type { Finding } from '../../../base/findings/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import {
  type CommandFault,
  findBuildFaults,
  findCommandFaults,
  type Project,
  type ProjectVersion,
} from '../../../input/discovery/index.ts';
import {
  addRisks,
  buildUndeployedResult,
  judgeResult,
  type ResultDocument,
  type StackResult,
  toFindingResult,
} from '../../../output/result/index.ts';
import { addFindings } from '../conclude/add-findings.ts';
import { toDeployRequest } from '../load/deploy-request.ts';
import { resolveProjectPath } from '../open/open-project.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import { listStatedBuilds } from './stated-builds.ts';

/**
 * A fault is an error only if the change causes it, because a project can keep a script that nobody
 * runs. The file of the command then appears as an invalid stack.
 */
export async function addCommandFindings(
  result: ResultDocument,
  head: ProjectVersion,
  base: ProjectVersion | undefined,
  request: CheckRequest,
  checked: readonly CheckedDeployment[],
): Promise<ResultDocument> {
  const groups = new Map<string, [CommandFault, ...CommandFault[]]>();
  const environment = request.environment && head.project.environment;
  const builds = listStatedBuilds(
    head,
    checked.flatMap((one) => one.groups.flatMap(({ stacks }) => stacks)),
  );
  const old = base
    ? listStatedBuilds(
        base,
        checked.flatMap(({ baseStacks }) => baseStacks),
      )
    : [];
  // An app that was not synthesized in the base may have had the same assets.
  const before = base && { ...base, builds: old.length > 0 ? old : builds };
  const unbuildable = await findBuildFaults({ ...head, builds }, before, environment);
  for (const fault of [...findCommandFaults(head, base, environment), ...unbuildable]) {
    const { file, line, parameter, text, isNew, mayRun } = fault;
    const key = JSON.stringify([file, line, parameter ? '' : text, isNew, mayRun]);
    groups.set(key, [fault, ...(groups.get(key) ?? [])]);
  }
  if (groups.size === 0) return result;
  const { ignore = [] } = toDeployRequest(head.project, request);
  const all = [...groups.values()].map((group) => {
    const source = toFinding(group, head.project);
    const finding = { ...toFindingResult(source), ...(base && { introduced: group[0].isNew }) };
    return { source, finding, ignore };
  });
  return addFindings(result, all, request, (added, reported) =>
    judgeCommands(
      added,
      reported.map(({ source }) => source),
      base,
    ),
  );
}

function judgeCommands(
  result: ResultDocument,
  findings: readonly Finding[],
  base: ProjectVersion | undefined,
): ResultDocument {
  const errors = findings.filter(({ severity }) => severity === 'error');
  const stacks = [...new Map(errors.map((one) => [one.stackName, one.title]))].map(
    ([name, reason]) =>
      buildUndeployedResult(name, {
        logicalId: '<stack>',
        reason,
        source: 'engine',
        code: 'InvalidTarget',
        then: null,
      }),
  );
  return judgeResult({
    ...result,
    stacks: [
      ...result.stacks.map((one) => (base ? one : addCommandRisks(one, findings))),
      ...stacks,
    ],
  });
}

function addCommandRisks(stack: StackResult, findings: readonly Finding[]): StackResult {
  const onAws = addRisks([stack], findings)[0]?.onAws;
  if (onAws?.verdict !== 'stable' || onAws.risks === undefined) return stack;
  return { ...stack, onAws: { ...onAws, risks: [...(stack.onAws?.risks ?? []), ...onAws.risks] } };
}

/** The omitted parameters of one command share a finding. */
function toFinding(group: readonly [CommandFault, ...CommandFault[]], project: Project): Finding {
  const [{ file, line, lineText, text, hint, parameter, template, stackName, isNew, mayRun }] =
    group;
  const isError = isNew && !mayRun;
  const names = [...new Set(group.map((one) => one.parameter))].reverse().join(', ');
  const own = project.stacks.filter(
    (one) => !isError && (template ? one.template === template : one.name === stackName),
  );
  return {
    code: parameter ? 'PARAMETER-NOT-PASSED' : 'DEPLOY-COMMAND-INVALID',
    severity: isError ? 'error' : 'warning',
    stackName: (own.find(({ name }) => name === stackName) ?? own[0])?.name ?? file,
    logicalId: null,
    title: `The deploy command in ${file} ${parameter ? `passes no value for ${names}` : text}`,
    ...(group[0].isBuild && { code: 'IMAGE-BUILD-FAILED', title: text }),
    where: { file: resolveProjectPath(project, file), line, column: 1, path: [], lineText },
    evidence: [],
    hint,
  };
}
