import { toEnvironmentKey } from '../../base/common/index.ts';
import type { CompiledTemplate } from '../../input/language/index.ts';
import { omitFaults, toFindingResult } from '../../output/result/index.ts';
import {
  type ChangeSet,
  countOperations,
  isChangeSetCurrent,
  type World,
} from '../../runtime/world/index.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import { readProtection } from '../targets/protection.ts';
import { toStoredScenario } from '../workspace/stored-scenario.ts';
import type { Session } from '../workspace/transaction.ts';
import { lintPlannedStack } from './check-request.ts';
import { type StackPlan, toChangeSetType, toCreateRequest } from './plan-deploy.ts';

export function buildChangeSet(
  { world }: Session,
  planned: StackPlan,
  settings: ChangeSet['settings'],
  request: ResolvedDeploy,
): ChangeSet {
  const { target, compiled, step, changes, assumptions } = planned;
  return {
    ...toCreateRequest(planned, request),
    name: request.changeSet ?? generateName(world),
    changes,
    assumptions,
    inventions: compiled.inventions,
    settings: {
      ...settings,
      scenario: settings.scenario && toStoredScenario(settings.scenario, compiled.model),
    },
    type: toChangeSetType(step),
    protection: readProtection(request),
    known:
      compiled.preflightFailure === undefined
        ? []
        : lintPlannedStack(planned).map(toFindingResult).map(omitFaults),
    changeSet: planned.changeSet,
    places: collectLocations(compiled),
    told: planned.warnings.map(toFindingResult).map(omitFaults),
    origin: { file: target.template.file, ...(target.artifact && { artifact: target.artifact }) },
    madeAfter: countOperations(world, target.place, target.stackName),
  };
}

/** Stores a plan for later execution, replacing a change set with the same name. */
export function storeChangeSet(world: World, stored: ChangeSet): ChangeSet {
  // A client may still be waiting for a change set that is being executed.
  const isNeeded = (other: ChangeSet) =>
    isChangeSetCurrent(world, other) || world.engine.stacks[other.stackId]?.operation != null;
  const others = world.changeSets.filter((other) => !matchesKey(other, stored) && isNeeded(other));
  world.changeSets.splice(0, world.changeSets.length, ...others, stored);
  return stored;
}

/** The stored template has other line numbers if it was transformed or had secrets removed. */
function collectLocations({ model, template }: CompiledTemplate): ChangeSet['places'] {
  const paths = Object.values(model.resources).flatMap(({ logicalId, properties }) => {
    const own = ['Resources', logicalId];
    return [own, ...Object.keys(properties).map((name) => [...own, 'Properties', name])];
  });
  return Object.fromEntries(
    [['Resources'], ...paths].map((path) => [path.join('/'), template.locate(path)]),
  );
}

function generateName({ changeSets }: World): string {
  const taken = new Set(changeSets.map(({ name }) => name));
  let number = 1;
  while (taken.has(`change-set-${number}`)) number += 1;
  return `change-set-${number}`;
}

export type ChangeSetKey = Pick<ChangeSet, 'name' | 'stackName' | 'place'>;

export function matchesKey(key: ChangeSetKey, { name, stackName, place }: ChangeSetKey): boolean {
  const isSameEnv = toEnvironmentKey(key.place) === toEnvironmentKey(place);
  return isSameEnv && key.name === name && key.stackName === stackName;
}
