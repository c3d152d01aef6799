// Lists the values that a search can change in each stack, and what the stacks need from each other.

import { UserError } from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import type { PlaceholderChoice, StackModel, UnknownValue } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { listDefaultChoices } from '../workspace/base-parameters.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { checkRequest, listOutputNames, type PlanOptions } from './check-request.ts';
import { compileStackTree } from './nested-plans.ts';
import { type LinkedTarget, toSourceOrigin } from './parameter-sources.ts';
import { addPending, createPendingOutputs } from './pending-outputs.ts';
import { computeDeployOrder, type OrderedStack } from './stack-order.ts';

/** A stack with its nested stacks, and the values in them that `--invent` can change. */
export interface Survey {
  readonly target: StackTarget;
  /** The stack comes first. Empty if the template is rejected. */
  readonly tree: readonly OrderedStack[];
  /** By stack name. */
  readonly models: ReadonlyMap<string, StackModel>;
  readonly unknowns: readonly UnknownValue[];
  /** Listing the alternatives of each value takes longer than the rest, so only a search asks for them. */
  listChoices(): Choices;
}

interface Choices {
  readonly choices: readonly PlaceholderChoice[];
  /** Unlike those of the survey, their origins include the tokens that a choice replaces. */
  readonly models: Survey['models'];
}

/** Surveys stacks that are deployed together, in their order. */
export type Surveyor = (targets: readonly StackTarget[]) => readonly Survey[];

type PlanArguments = readonly [World, Registry, LinkedTarget, PlanOptions];

/** Each version of a stack is compiled once. */
export function createSurveyor(toArguments: (target: StackTarget) => PlanArguments): Surveyor {
  const known = new Map<StackTarget, Survey>();
  return (targets) => {
    const surveys: Survey[] = [];
    for (const target of targets) {
      const survey = known.get(target) ?? {
        target,
        ...createSurvey(toArguments(target), [...surveys]),
      };
      known.set(target, survey);
      surveys.push(survey);
    }
    return surveys;
  };
}

function createSurvey(planned: PlanArguments, earlier: readonly Survey[]): Omit<Survey, 'target'> {
  let listed: Choices | undefined;
  const { choices, ...survey } = surveyStack(planned, earlier, false);
  const listChoices = (): Choices => (listed ??= surveyStack(planned, earlier, true));
  return { ...survey, listChoices };
}

/** What an earlier stack provides is no placeholder. */
function surveyStack(
  [world, registry, target, options]: PlanArguments,
  earlier: readonly Survey[],
  listsChoices: boolean,
): Omit<Survey, 'target' | 'listChoices'> & Choices {
  const pending = createPendingOutputs();
  for (const stack of earlier.flatMap(({ tree }) => tree))
    addPending(pending, stack.target, listOutputNames(stack.compiled));
  const linked = Object.fromEntries(
    Object.entries(target.parameterSources ?? {})
      .filter(([, { stack, output }]) =>
        earlier.some(({ models }) => models.get(stack)?.outputs[output]),
      )
      .map(([name, source]) => [`parameter ${name}`, toSourceOrigin(source)]),
  );
  const choices = [...listDefaultChoices(target)];
  const unknowns: UnknownValue[] = [];
  const listening = {
    ...options,
    ...(listsChoices && { onChoice: (choice: PlaceholderChoice) => void choices.push(choice) }),
    onUnknown(unknown: UnknownValue) {
      if (!Object.hasOwn(linked, unknown.key)) unknowns.push(unknown);
    },
  };
  try {
    const root = checkRequest(world, registry, target, listening, pending);
    const tree = compileStackTree(world, registry, root, listening, pending).map((stack) => ({
      ...stack,
      existing: findStack(world.engine, target.place, stack.target.stackName),
    }));
    const models = new Map(tree.map((one) => [one.target.stackName, one.compiled.model]));
    const { model } = root.compiled;
    const origins = {
      reads: [],
      ...model.origins,
      inputs: { ...model.origins?.inputs, ...linked },
    };
    models.set(target.stackName, { ...model, origins });
    return {
      tree,
      models,
      unknowns,
      choices: choices.filter(({ input }) => !Object.hasOwn(linked, input)),
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { tree: [], models: new Map(), choices, unknowns: [] }; // The attempt reports the error.
  }
}

/**
 * Lists for each stack its own index and those of all stacks that it needs. A rejected template can
 * need any earlier one.
 */
export function listNeededStacks(surveys: readonly Survey[]): readonly ReadonlySet<number>[] {
  const roots = surveys.flatMap(({ tree }, index) => tree.map(() => index));
  const order = computeDeployOrder(
    surveys.flatMap(({ tree }) => tree),
    getRegistry(),
  );
  const needed: ReadonlySet<number>[] = [];
  for (const [index, { tree }] of surveys.entries()) {
    const own = order.filter((_, at) => roots[at] === index).flat();
    const direct = roots.filter((_, at) => tree.length === 0 || own.includes(at));
    needed.push(new Set([index, ...direct.flatMap((root) => [...(needed[root] ?? [])])]));
  }
  return needed;
}

/** Returns the name of the root stack. The name of a nested stack starts with it. */
export function findRootName(name: string, targets: readonly StackTarget[]): string | undefined {
  return targets
    .map(({ stackName }) => stackName)
    .filter((root) => name.startsWith(root) && (name[root.length] ?? '-') === '-')
    .sort((a, b) => b.length - a.length)[0];
}
