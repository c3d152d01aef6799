import type { Stack } from '../../cloudformation/engine/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { World } from '../../runtime/world/index.ts';

/**
 * Drops NoEcho values (CloudFormation rule P17) and parameters of other stacks, which might be
 * NoEcho there.
 */
export function toStoredScenario(
  scenario: Scenario,
  { parameters }: Pick<StackModel, 'parameters'>,
) {
  const visible = Object.entries(scenario.parameters).filter(
    ([name]) => Object.hasOwn(parameters, name) && parameters[name]?.noEcho === false,
  );
  return { ...scenario, parameters: Object.fromEntries(visible) };
}

export function replaceScenario(
  { settings, kind }: World,
  { stackId, model }: Pick<Stack, 'stackId' | 'model'>,
  scenario: Scenario | undefined,
): void {
  const before = settings[stackId];
  if (scenario === undefined || before === undefined || isRealTime({ kind })) return;
  settings[stackId] = { ...before, scenario: toStoredScenario(scenario, model) };
}
