// Finds the templates of a group that the project may not deploy.

import { posix } from 'node:path';
import {
  isListedDependency,
  type LinkedTarget,
} from '../../../../deploy/planning/parameter-sources.ts';
import { readFootprint } from '../../../../deploy/planning/stack-footprint.ts';
import { readsFiles } from '../../../../deploy/targets/nested-template.ts';
import { findCommandWithout, findPossibleDeployer } from '../../../../input/discovery/index.ts';
import { listNames } from '../../../stacks/index.ts';
import { findTemplate, type GroupFiles, type Stacks } from './group-run.ts';

/**
 * A template is deployed unless the files give a reason to doubt it, and none of them may deploy it.
 *
 * @param stated - The templates that a command deploys or the configuration lists, in either version
 */
export function listSpareStacks(
  stacks: Stacks,
  stated: readonly string[],
  group: GroupFiles,
): readonly string[] {
  return listNames(
    stacks.filter((stack) => {
      const template = findTemplate(group, stack);
      const others = stacks.filter((one) => one !== stack);
      const isNeeded = others.some(
        (one) => isListedDependency(one, stack) && (one.isAttached || !stack.isAttached),
      );
      return (
        !(isNeeded || stated.includes(template)) &&
        (isNested(stack, others) || (!group.isChanged(stack) && isLeftOut(stack, others, group))) &&
        findPossibleDeployer(group.files, template) === undefined
      );
    }),
  );
}

function isNested({ template }: LinkedTarget, others: Stacks): boolean {
  return others
    .filter((one) => readsFiles(one.template.text))
    .some((one) =>
      readFootprint(one, () => undefined).nested.some(({ text }) => text === template.text),
    );
}

/** Whether it only adds to others, its nesting is commented out, or the commands omit it. */
function isLeftOut(stack: LinkedTarget, others: Stacks, group: GroupFiles): boolean {
  const { project, files, before, isChanged } = group;
  const own = project.stacks.find(({ name }) => name === stack.stackName);
  if (!own || stack.isAttached || before === undefined) return stack.isAttached === true;
  const name = RegExp.escape(posix.basename(own.template));
  const url = new RegExp(`#.*TemplateURL.*[\\s/'"]${name}\\b`);
  const names = listNames(others.filter(isChanged));
  const changed = project.stacks.filter((one) => names.includes(one.name));
  return (
    others.some(({ template }) => url.test(template.text)) ||
    changed.some((user) => findCommandWithout(files, user, own, changed))
  );
}
