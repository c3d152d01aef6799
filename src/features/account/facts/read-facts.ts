import { getMember, getOwnMember, toStringMap } from '../../../base/common/index.ts';
import type { AccountReader } from '../../../base/sdk/index.ts';
import { keepDeclaredParameters } from '../../../deploy/targets/base-targets.ts';
import {
  addDeployedTemplates,
  findDeployedStack,
  openDeployedTarget,
  toBaseScenario,
} from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import { readCluster } from './clusters.ts';
import { type Compilation, compileStacks } from './compile-stacks.ts';
import { readDeployedStack, readExports } from './deployed-stacks.ts';
import { createFacts, type Facts, isOwned, toScenario } from './facts.ts';
import { readImage, readLogGroup, readParameter, readSecret } from './named-resources.ts';
import { readNetwork } from './network.ts';
import { listReferences } from './references.ts';
import { readRole } from './roles.ts';

/**
 * Reads the deployed versions of the stacks and what the templates refer to.
 *
 * @param own - The user's scenario, with the account and Region. It takes precedence.
 * @throws UserError if the credentials or a deployed template are invalid
 */
export async function readFacts(
  reader: AccountReader,
  own: Scenario,
  targets: readonly StackTarget[],
): Promise<Scenario> {
  const facts = createFacts(reader, own);
  const undescribed = targets.filter(
    ({ stackName }) => findDeployedStack(own.world, stackName) === undefined,
  );
  await Promise.all(undescribed.map((target) => readDeployedStack(facts, target)));
  omitOwnParameters(facts);
  const { head, base } = await readValues(facts, targets);
  facts.unread.resources.push(...head.errors);
  for (const { kind, name } of head.stacks.flatMap(({ compiled }) => compiled.inventions)) {
    if (kind === 'output')
      facts.unread.exports.push(`Cannot read ${name}: Fn::GetStackOutput is not read from AWS`);
  }
  const all = [...base.stacks, ...head.stacks];
  const found = listReferences(head.stacks);
  const readEach = (names: Set<string>, read: (name: string) => Promise<void>) =>
    [...names].map(read);
  await Promise.all([
    readNetwork(facts, [...found.network]),
    ...readEach(found.parameterNames, (name) => readParameter(facts, all, name, 'name')),
    ...readEach(found.secrets, (id) => readSecret(facts, all, id)),
    ...readEach(found.logGroups, (name) => readLogGroup(facts, all, name)),
    ...readEach(found.images, (image) => readImage(facts, all, image)),
    ...readEach(found.roles, (role) => readRole(facts, { all, base: base.stacks }, role)),
    ...readEach(found.clusters, (name) =>
      readCluster(facts, all, name, found.instanceClusters.has(name)),
    ),
  ]);
  return toScenario(facts);
}

/** A recorded value would hide the parameter that one of the stacks creates and may change. */
function omitOwnParameters(facts: Facts): void {
  for (const [name, entry] of facts.stacks) {
    if (entry['ssm'] === undefined) continue;
    const values = Object.entries(toStringMap(entry['ssm']));
    const others = values.filter(
      ([parameter]) => !isOwned(facts, 'AWS::SSM::Parameter', parameter),
    );
    facts.stacks.set(name, { ...entry, ssm: Object.fromEntries(others) });
  }
}

/** Reads exports and SSM values until the templates, compiled with them, refer to nothing new. */
async function readValues(facts: Facts, targets: readonly StackTarget[]) {
  const [imports, parameters] = [new Set<string>(), new Set<string>()];
  let exports: ReadonlyMap<string, string> | undefined;
  for (;;) {
    const versions = await compileVersions(toScenario(facts), targets);
    const all = [...versions.base.stacks, ...versions.head.stacks];
    const found = [versions.base, versions.head].map(({ stacks }) => listReferences(stacks));
    const newImports = takeNew(
      imports,
      found.flatMap((references) => [...references.imports]),
    );
    const newParameters = takeNew(
      parameters,
      found.flatMap(({ parameterValues }) => [...parameterValues]),
    );
    if (newImports.length + newParameters.length === 0) return versions;
    const exported = all.flatMap(({ compiled }) => Object.values(compiled.model.outputs));
    for (const name of newImports) {
      const isKnown = getOwnMember(facts.own.world['exports'], name) !== undefined;
      if (isKnown || exported.some(({ exportName }) => exportName === name)) continue;
      exports ??= await readExports(facts);
      const value = exports.get(name);
      if (value !== undefined) facts.exports.set(name, value);
    }
    await Promise.all(newParameters.map((name) => readParameter(facts, all, name, 'value')));
  }
}

function takeNew(seen: Set<string>, names: readonly string[]): readonly string[] {
  const added = [...new Set(names)].filter((name) => !seen.has(name));
  for (const name of added) seen.add(name);
  return added;
}

async function compileVersions(
  scenario: Scenario,
  targets: readonly StackTarget[],
): Promise<{ readonly base: Compilation; readonly head: Compilation }> {
  const pairs = targets.map((target) => ({
    target,
    deployed: findDeployedStack(scenario.world, target.stackName),
  }));
  const entries = pairs.flatMap(({ deployed }) => deployed ?? []);
  const base = pairs.flatMap(({ target, deployed }) =>
    deployed ? openDeployedTarget(target, deployed) : [],
  );
  const head = pairs.map(({ target, deployed }) =>
    keepDeclaredParameters({
      ...target,
      parameters: { ...toStringMap(getMember(deployed, 'parameters')), ...target.parameters },
    }),
  );
  // A missing SSM parameter must not end the search for other references.
  const lenient = { ...scenario, world: { ...scenario.world, missing: {} } };
  return {
    base: await compileStacks(
      addDeployedTemplates({ stacks: base, scenario: toBaseScenario(scenario, entries) }, entries),
    ),
    head: await compileStacks(addDeployedTemplates({ stacks: head, scenario: lenient }, entries)),
  };
}
