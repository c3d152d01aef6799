import { findSurvey } from '../../../../input/discovery/index.ts';
import type { ResultDocument } from '../../../../output/result/index.ts';
import type { CheckedProject } from './findings.ts';

const ECS_ACTION = /Provider["']?\s*:\s*["']?ECS\b/;

/** Checks the ECS deploy actions of CodePipeline. Most projects have none, and do not load the code. */
export async function checkEcsActions(
  result: ResultDocument,
  project: CheckedProject,
): Promise<ResultDocument> {
  const { loaded, first, selected } = project;
  const all = [first, ...selected.flatMap(({ checked }) => checked ?? [])];
  const stacks = all.flatMap(({ groups }) => groups.flatMap((group) => group.stacks));
  const isNeeded =
    [...stacks, ...(findSurvey(loaded.files)?.templates ?? [])].some(({ template }) =>
      ECS_ACTION.test(template?.text ?? ''),
    ) ||
    stacks.some(
      (one) => one.fromAssembly && one.template.text.includes('"AWS::CloudFormation::Stack"'),
    );
  if (!isNeeded || all.some((one) => one.interrupted)) return result;
  return (await import('./findings.ts')).addActionFindings(result, project);
}
