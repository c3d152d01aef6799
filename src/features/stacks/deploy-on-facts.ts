import { getMember, isObject, type JsonValue, UserError } from '../../base/common/index.ts';
import { describeDrift } from '../../deploy/pipeline/account-assumptions.ts';
import type { LinkedTarget } from '../../deploy/planning/parameter-sources.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import { pickStackFacts } from '../../deploy/targets/deployed-resources.ts';
import {
  addDeployedTemplates,
  findDeployedStack,
  getDeployedParameters,
  openDeployedTarget,
  readOwnName,
  toBaseScenario,
} from '../../deploy/targets/deployed-targets.ts';
import type { StackTarget, Targets } from '../../deploy/targets/targets.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { Deploy } from './base-runs.ts';
import { addRefusals } from './refused-stacks.ts';
import { warnOfRollback } from './rolled-back-stacks.ts';
import { updateBase } from './update-base.ts';

const BASE_INSTRUCTION =
  'To check the new version alone, save the facts with --save-scenario, remove world.stacks from the file, and use it with --scenario.';

/**
 * Deploys in a throwaway account with a scenario that describes a real one, as an update of the
 * stacks in `world.stacks`.
 *
 * @throws UserError if an option or a deployed template is invalid
 */
export async function deployOnFacts(
  { clock }: Workspace,
  input: ResolvedDeploy,
  head: Targets & { readonly scenario: Scenario },
  deploy: Deploy,
): Promise<Outcome> {
  if (!input.execute) {
    throw new UserError('InvalidOption', 'Cannot use --no-execute with facts from an AWS account', {
      hint: 'A change set cannot be executed later, because no state is saved. Remove --no-execute.',
    });
  }
  const { world } = head.scenario;
  const { unread } = world;
  // Without the exports or the previous parameters, a missing value proves nothing.
  const invent =
    input.invent || (getMember(unread, 'exports') ?? getMember(unread, 'stacks')) !== undefined;
  const request: ResolvedDeploy = { ...input, ephemeral: true, runtime: 'simulation', invent };
  const pairs = head.stacks.flatMap((stack) => {
    const deployed = findDeployedStack(world, stack.stackName);
    return deployed === undefined ? [] : [{ stack, deployed }];
  });
  const entries = pairs.map(({ deployed }) => deployed);
  const base = addDeployedTemplates(
    {
      stacks: pairs.map(({ stack, deployed }) => ({
        ...openDeployedTarget(stack, deployed),
        ...listLinks(stack, world),
      })),
      scenario: toBaseScenario(head.scenario, entries),
    },
    entries,
  );
  const deployed = pickStackFacts(world, ['resources', 'services', 'attached', 'deleted']);
  const scenario = { ...head.scenario, world: { ...world, stacks: {}, deployed } };
  const inputs = {
    ...addDeployedTemplates(
      {
        stacks: head.stacks.map((stack) => ({
          ...warnOfRollback(stack, world),
          ...readOwnName(findDeployedStack(world, stack.stackName)),
        })),
        scenario,
      },
      entries,
    ),
    notes: head.notes,
    runtimeReason: 'a local copy of the AWS account; nothing is deployed to AWS',
  };
  const workspace = createWorkspace({ clock });
  if (pairs.length === 0)
    return addRefusals(await deploy(workspace, request, inputs), head.stacks, world, request);
  const versions = {
    head: inputs,
    base,
    baseOptions: { invent: true, runFunctions: false, capabilities: CAPABILITIES },
    target: `deployed/${pairs.map(({ stack }) => stack.stackName).join(',')}`,
    assumptions: pairs.flatMap(({ stack, deployed }) => listBaseAssumptions(stack, deployed)),
    instruction: BASE_INSTRUCTION,
  };
  return addRefusals(
    (await updateBase(workspace, request, versions, deploy)).outcome,
    head.stacks,
    world,
    request,
  );
}

const CAPABILITIES = ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'];

/**
 * Some local attributes differ from the real ones. A parameter that takes an output of a deployed stack
 * therefore takes the local output in the base too, or it would appear to change.
 */
function listLinks(
  { stackName, dependsOn = [], parameterSources = {} }: LinkedTarget,
  world: Scenario['world'],
): Pick<LinkedTarget, 'dependsOn' | 'parameterSources'> {
  const values = getDeployedParameters(world, stackName);
  const sources = Object.entries(parameterSources).filter(([name]) => Object.hasOwn(values, name));
  return {
    dependsOn: dependsOn.filter((name) => findDeployedStack(world, name) !== undefined),
    ...(sources.length > 0 && { parameterSources: Object.fromEntries(sources) }),
  };
}

function listBaseAssumptions({ stackName, template }: StackTarget, deployed: JsonValue): string[] {
  const { Parameters: declared } = template.body;
  const hidden = Object.entries(isObject(declared) ? declared : {}).filter(
    ([, declaration]) => String(getMember(declaration, 'NoEcho')) === 'true',
  );
  return [
    describeDrift(deployed),
    ...hidden.map(([name]) => `NoEcho parameter ${name} has not changed (AWS does not reveal it)`),
    ...(getMember(deployed, 'nested') === undefined
      ? []
      : [`Nested templates of ${stackName} that have no local file have not changed`]),
  ];
}
