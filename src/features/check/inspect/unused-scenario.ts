import { toFindingResult } from '../../../output/result/index.ts';
import { toDeployRequest } from '../load/deploy-request.ts';
import type { FindingSource } from './source.ts';

/** An entry is used if any environment that has the scenario has its image, in either version. */
export const reportUnusedScenario: FindingSource = async (project) => {
  const { all, first, request, interrupted } = project;
  const inputs = all.map((one) => toDeployRequest(one.project, request).scenario);
  const scenarios = [...new Set(inputs)].filter((input) => input !== undefined);
  if (scenarios.length === 0 || interrupted) return [];
  const { reviewScenarioImages } = await import('../../../deploy/checks/unused-scenario.ts');
  const stackName = first.parts[0]?.result.stacks[0]?.stackName ?? '';
  // The option belongs to the change.
  const mark = first.comparison && request.scenario !== undefined && { introduced: true };
  return scenarios.map((input) => {
    const users = all.filter((_, index) => inputs[index] === input);
    const stacks = users.flatMap(({ groups, baseStacks, unaffected }) => [
      ...groups.flatMap((group) => group.stacks),
      ...baseStacks,
      ...unaffected,
    ]);
    const isUnread = users.some(({ parts }) =>
      parts.some(({ group, result }) => !group && result.verdict !== 'stable'),
    );
    const isPartial = isUnread || all.length < first.project.deployments.length;
    const isProject = (request.assembly ?? request.template) === undefined;
    const use = { stacks, isPartial, isProject, stackName };
    const { findings, notes } = reviewScenarioImages(input, use);
    for (const note of notes) request.note?.(note);
    return { findings: findings.map((one) => ({ ...toFindingResult(one), ...mark })) };
  });
};
