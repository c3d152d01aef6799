// Lists the problems of the templates that nothing deploys. They never decide the verdict.

import type { LoadedProject } from '../../../../deploy/project/load-project.ts';
import { DEFAULTS, type ResolvedDeploy } from '../../../../deploy/requests/index.ts';
import type { Workspace } from '../../../../deploy/workspace/workspace.ts';
import type { Project, ProjectChoice } from '../../../../input/discovery/index.ts';
import { getCombinedVerdict, type ResultDocument } from '../../../../output/result/index.ts';
import type { OpenedPart } from '../../open/open-app.ts';
import { createGroupDeployer, runGroup } from '../update/run-group.ts';

const SIMULATED = { runtime: 'simulation', invent: true, purpose: { kind: 'control' } } as const;
const TITLES_MAX = 3;

/** Simulates the unused stacks, and returns the project's choices with the outcome of each. */
export async function describeUnusedStacks(
  workspace: Workspace,
  { target, capabilities, ignore = [] }: ResolvedDeploy,
  { choices, unused = [] }: Project,
  { groups, unchecked }: OpenedPart,
): Promise<readonly ProjectChoice[]> {
  const request = { ...DEFAULTS.deploy, target, capabilities, ignore, ...SIMULATED };
  const inputs = { scenario: undefined, runtimeReason: 'no containers are run' };
  const deploy = createGroupDeployer(workspace, request, inputs);
  const results = unchecked.map(({ result }) => result);
  for (const { stacks } of groups)
    results.push(...(await runGroup(stacks, deploy)).map(({ result }) => result));
  return choices.map((choice) => {
    const stack = unused.find(({ template }) => template === choice.subject);
    if (stack === undefined || choice.kind !== 'template' || choice.chosen !== null) return choice;
    const problem = describeProblem(results, stack.name);
    return problem === undefined ? choice : { ...choice, reason: `${choice.reason}; ${problem}` };
  });
}

/** Keeps the groups that have an edited template. */
export function keepEdited(
  unused: OpenedPart,
  head: LoadedProject,
  base: LoadedProject,
): OpenedPart {
  const names = (head.project.unused ?? []).flatMap(({ name, template }) =>
    head.files.read(template) === base.files.read(template) ? [] : name,
  );
  const groups = unused.groups.filter(({ stacks }) =>
    stacks.some(({ stackName }) => names.includes(stackName)),
  );
  return { ...unused, groups };
}

/** Returns undefined if the stack is stable. */
export function describeProblem(
  results: readonly ResultDocument[],
  name: string,
): string | undefined {
  const stack = results.flatMap(({ stacks }) => stacks).find(({ stackName }) => stackName === name);
  const verdict = stack && getCombinedVerdict(stack);
  if (verdict === undefined || verdict === 'stable') return undefined;
  const findings = results
    .flatMap(({ diagnosis }) => diagnosis)
    .filter(({ stackName }) => `${stackName}-`.startsWith(`${name}-`));
  const errors = findings.filter(({ severity }) => severity === 'error');
  const titles = (errors.length > 0 ? errors : findings.slice(0, 1)).map(({ title }) => title);
  const more = titles.length > TITLES_MAX ? [`${titles.length - TITLES_MAX} more`] : [];
  return `its verdict is ${verdict}: ${[...titles.slice(0, TITLES_MAX), ...more].join('; ')}`;
}
