import { checkResources, type LintInput } from '../../analysis/lint/index.ts';
import { memoize, toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { CompiledTemplate } from '../../input/language/index.ts';
import { mergeImageSources } from '../../runtime/loop/known-images.ts';
import {
  createResourceLinks,
  getStackSettings,
  listAllStacks,
  type ResourceLinks,
} from '../../runtime/world/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import { lintPlannedStack } from '../planning/check-request.ts';
import type { StackPlan } from '../planning/plan-deploy.ts';
import {
  type DeployContext,
  listDeployedNested,
  listRequestedTree,
} from '../planning/plan-stacks.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { getImageKnowledge } from './image-knowledge.ts';
import { linkModel } from './linked-model.ts';

/** The deployed stacks of all runtimes, with the templates that the command has for them. */
export interface AccountView {
  /** Looks in the environment of the outcome. */
  findStack(outcome: StackOutcome, stackName: string): Stack | undefined;
  listNested(plan: StackPlan): ReturnType<typeof listDeployedNested>;
  /** Returns undefined for a stack that is not part of the command. */
  findTemplate(stack: Stack): CompiledTemplate | undefined;
  /** Adds the resources of other stacks to the requested model of the outcome's stack, or of a nested one. */
  link(outcome: StackOutcome, planned: Pick<StackPlan, 'compiled' | 'target'>): LintInput['model'];
  /** Returns what rules see of the deployment from the outcome's stack, or from a nested one. */
  viewFrom(
    outcome: StackOutcome,
    planned: Pick<StackPlan, 'compiled' | 'target'>,
  ): Pick<LintInput, 'getLinkedModel' | 'otherStacks' | 'findResolved'>;
}

export function createAccountView(
  done: readonly StackOutcome[],
  context: DeployContext,
): AccountView {
  const { worlds } = context.tx;
  const stacks = listAllStacks(worlds);
  const listNested = memoize((plan: StackPlan) => listCurrentNested(context, plan));
  const linksByEnvironment = new Map<string, ResourceLinks>();
  const findStack: AccountView['findStack'] = ({ plan, ended }, stackName) => {
    const place = plan?.target.place ?? ended?.stack.place;
    const named = stacks.filter(
      (one) =>
        one.stackName === stackName &&
        place &&
        toEnvironmentKey(one.place) === toEnvironmentKey(place),
    );
    return named.find(({ deletedAtMs }) => deletedAtMs === null) ?? named.at(-1);
  };
  const findTemplate = ({ stackId, rootId = stackId, stackName }: Stack) => {
    const plan = done.find((outcome) => outcome.plan?.stackId === rootId)?.plan;
    if (plan === undefined || rootId === stackId) return plan?.compiled;
    return listNested(plan).find(({ target }) => target.stackName === stackName)?.compiled;
  };
  const link: AccountView['link'] = (outcome, { compiled: { model }, target }) => {
    const stack = findStack(outcome, target.stackName);
    if (stack === undefined || stacks.length === 1) return model;
    const key = toEnvironmentKey(stack.place);
    const links = linksByEnvironment.get(key) ?? createResourceLinks(worlds, stack.place);
    linksByEnvironment.set(key, links);
    const describe = memoize((other: Stack) => {
      const [settings] = worlds.flatMap((world) => getStackSettings(world, other) ?? []);
      return {
        model: other.model,
        template: findTemplate(other)?.template,
        ...getImageKnowledge(
          mergeImageSources(target, settings),
          outcome.settings.scenario,
          outcome.world,
        ),
      };
    });
    return linkModel({ ...stack, model }, links, describe);
  };
  const listMembers = memoize(({ ended, world }: StackOutcome) => {
    if (ended === undefined) return { own: [], earlier: [], later: [] };
    const [, ...nested] = listStackTree(world.engine, ended.stack);
    const earlier = [ended.stack, ...nested].map(({ stackName, model }) => ({
      stackName,
      rootName: ended.stack.stackName,
      resources: Object.values(model.resources),
      created: [ended.result, ...ended.nested]
        .filter((result) => result.stackName === stackName)
        .flatMap(({ resources }) => resources.filter(({ status }) => status === 'CREATE_COMPLETE')),
      sharesRoot: false,
      isCreatedLater: false,
    }));
    const isCreatedLater = ended.result.operation === 'CREATE';
    return {
      own: earlier.map((member) => ({ ...member, sharesRoot: true })),
      earlier,
      later: earlier.map((member) => ({ ...member, isCreatedLater })),
    };
  });
  const viewFrom: AccountView['viewFrom'] = (outcome, planned) => {
    const { stackName } = planned.target;
    const position = done.indexOf(outcome);
    return {
      getLinkedModel: () => link(outcome, planned),
      otherStacks: done.flatMap((other, index) => {
        const { own, earlier, later } = listMembers(other);
        if (other === outcome) return own.filter((member) => member.stackName !== stackName);
        return index > position ? later : earlier;
      }),
      findResolved: ({ logicalId }) => {
        const [id = '', owner = stackName] = logicalId.split('/').reverse();
        return findStack(outcome, owner)?.resources[id]?.properties;
      },
    };
  };
  return { findStack, listNested, findTemplate, link, viewFrom };
}

/** A nested stack that an update leaves as it is can still name the file of an earlier revision. */
function listCurrentNested(
  context: DeployContext,
  plan: StackPlan,
): ReturnType<typeof listDeployedNested> {
  const deployed = listDeployedNested(context, plan);
  if (deployed.length === 0 || plan.existing === undefined) return deployed;
  const planned = listRequestedTree(context, plan);
  return deployed.map((one) => {
    const requested = planned.find(({ target }) => target.stackName === one.target.stackName);
    return requested
      ? { ...one, compiled: { ...one.compiled, locate: requested.compiled.locate } }
      : one;
  });
}

/** Runs the rules that explain a failure, with the resources that a stack of the outcome uses in others. */
export function createLinkedLinter(
  outcome: StackOutcome,
  context: DeployContext,
): typeof lintPlannedStack {
  const getView = memoize((one: StackOutcome) => createAccountView([one], context));
  return (planned) => lintLinkedStack(planned, getView(outcome).link(outcome, planned));
}

function lintLinkedStack(
  planned: Pick<StackPlan, 'compiled' | 'target'>,
  model: LintInput['model'],
): readonly Finding[] {
  if (model === planned.compiled.model) return lintPlannedStack(planned);
  const linkedChecks = Object.values(model.resources).flatMap((resource) =>
    checkResources([resource], getRegistry(), (resource.remote?.model ?? model).invented),
  );
  const compiled = { ...planned.compiled, getLinkedModel: () => model, linkedChecks };
  return lintPlannedStack({ ...planned, compiled });
}
