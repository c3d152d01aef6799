import { getMember, getOwnMember, toStringMap } from '../../../base/common/index.ts';
import { type AccountReader, restrictReader } from '../../../base/sdk/index.ts';
import { keepDeclaredParameters } from '../../../deploy/targets/base-targets.ts';
import {
  addDeployedTemplates,
  findDeployedStack,
  openDeployedTarget,
  preferDeployedValues,
  readOwnName,
  toBaseScenario,
} from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import { type Compilation, compileStacks } from './compile-stacks.ts';
import { exportReader, outputReader } from './exports.ts';
import { addMissing, createFacts, type Facts, isOwned, toScenario, toTemplates } from './facts.ts';
import { parameterValueReader } from './parameters.ts';
import { readFact, readNamedFacts } from './reader.ts';
import { READERS, stackReader } from './readers.ts';
import { listReferences } from './references.ts';

/**
 * Reads the deployed versions of the stacks and what the templates refer to.
 *
 * @param own - The user's scenario, with the account and Region. It takes precedence.
 * @param groups - The stacks of each throwaway account, in deployment order
 * @param listsAbsent - Also lists the stacks and exports that do not exist
 * @param roleArn - The deploying role that the user names
 * @param earlier - Another version of the groups, whose references are read too
 * @throws UserError if the credentials or a deployed template are invalid
 */
export async function readFacts(
  reader: AccountReader,
  own: Scenario,
  groups: readonly (readonly StackTarget[])[],
  {
    listsAbsent = false,
    roleArn,
    earlier = [],
    readers = READERS,
  }: {
    readers?: typeof READERS;
    listsAbsent?: boolean;
    roleArn?: string | undefined;
    earlier?: typeof groups;
  } = {},
): Promise<Scenario> {
  const facts = {
    ...createFacts(reader, own, groups.flat()),
    reader: restrictReader(reader, []),
    roleArn,
  };
  const undescribed = [...facts.targets.keys()].filter(
    (name) => findDeployedStack(own.world, name) === undefined,
  );
  await Promise.all(undescribed.map((name) => readFact(facts, stackReader, name)));
  omitOwnParameters(facts);
  const { head } = await readValues(facts, groups);
  facts.unread.resources.push(...head.errors);
  for (const { kind, name } of head.stacks.flatMap(({ compiled }) => compiled.inventions)) {
    if (kind === 'output' && name.includes('/'))
      facts.unread.exports.push(`Cannot read ${name}, which is in another account or Region`);
  }
  await readNamedFacts(facts, readers);
  if (earlier.flat().length > 0) {
    await readValues(facts, earlier);
    await readNamedFacts(facts, readers);
  }
  if (!listsAbsent) for (const kind of ['exports', 'stacks'] as const) facts.missing.delete(kind);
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

interface Versions {
  readonly base: Compilation;
  readonly head: Compilation;
}

/** Reads exports and SSM values until the templates, compiled with them, refer to nothing new. */
async function readValues(
  facts: Facts,
  groups: readonly (readonly StackTarget[])[],
): Promise<Versions> {
  const [imports, parameters] = [new Set<string>(), new Set<string>()];
  const absent: string[] = [];
  for (;;) {
    const scenario = toScenario(facts);
    const parts: Versions[] = [];
    const newImports: string[] = [];
    for (const targets of groups) {
      const versions = await compileVersions(scenario, targets);
      parts.push(versions);
      const provided = listExportNames([versions.base, versions.head]);
      const external = listUsed(versions, 'imports').filter(
        (name) =>
          !provided.includes(name) && getOwnMember(facts.own.world['exports'], name) === undefined,
      );
      for (const name of takeNew(imports, external)) {
        newImports.push(name);
        const outcome = await readFact(facts, exportReader, name);
        if (outcome.state === 'absent') absent.push(name);
        const found = outcome.state === 'present' ? outcome.value : undefined;
        const root = facts.roots.get(found?.ExportingStackId ?? '');
        // The deployment creates the exports of its own stacks.
        if (found?.Value !== undefined && !targets.some(({ stackName }) => stackName === root))
          facts.exports.set(name, found.Value);
      }
    }
    for (const name of takeNew(
      imports,
      parts.flatMap((part) => listOutsideOutputs(facts, part)),
    )) {
      newImports.push(name);
      const outcome = await readFact(facts, outputReader, name);
      if (outcome.state === 'present') facts.exports.set(name, outcome.value);
      if (outcome.state === 'absent') absent.push(name);
    }
    const join = (side: keyof Versions): Compilation => ({
      stacks: parts.flatMap((part) => part[side].stacks),
      errors: parts.flatMap((part) => part[side].errors),
    });
    const joined = { base: join('base'), head: join('head') };
    Object.assign(facts.templates, toTemplates(joined.head.stacks, joined.base.stacks));
    const newParameters = takeNew(
      parameters,
      parts.flatMap((part) => listUsed(part, 'parameterValues')),
    );
    if (newImports.length + newParameters.length === 0) {
      // A stack that could not be compiled may provide any export.
      if (joined.head.errors.length > 0) return joined;
      const known = listExportNames([joined.head]);
      for (const name of absent) if (!known.includes(name)) addMissing(facts, 'exports', name);
      return joined;
    }
    await Promise.all(newParameters.map((name) => readFact(facts, parameterValueReader, name)));
  }
}

/** Lists the outputs of the account's other stacks, as `<stack>.<output>`. */
function listOutsideOutputs({ targets }: Facts, { base, head }: Versions): string[] {
  return [...base.stacks, ...head.stacks]
    .flatMap(({ compiled }) => compiled.inventions)
    .filter(({ kind, name }) => kind === 'output' && /^[\w-]+\.\w+$/.test(name))
    .map(({ name }) => name)
    .filter((name) => !targets.has(name.split('.')[0] ?? ''));
}

function listUsed({ base, head }: Versions, kind: 'imports' | 'parameterValues'): string[] {
  return [base, head].flatMap(({ stacks }) => [...listReferences(stacks)[kind]]);
}

function listExportNames(compilations: readonly Compilation[]): readonly string[] {
  return compilations
    .flatMap(({ stacks }) => stacks)
    .flatMap(({ compiled }) => Object.values(compiled.model.outputs))
    .flatMap(({ exportName }) => exportName ?? []);
}

function takeNew(seen: Set<string>, names: readonly string[]): readonly string[] {
  const added = [...new Set(names)].filter((name) => !seen.has(name));
  for (const name of added) seen.add(name);
  return added;
}

async function compileVersions(
  scenario: Scenario,
  targets: readonly StackTarget[],
): Promise<Versions> {
  const pairs = targets.map((target) => ({
    target: preferDeployedValues(target, scenario.world),
    deployed: findDeployedStack(scenario.world, target.stackName),
  }));
  const entries = pairs.flatMap(({ deployed }) => deployed ?? []);
  const base = pairs.flatMap(({ target, deployed }) =>
    deployed ? openDeployedTarget(target, deployed) : [],
  );
  const head = pairs.map(({ target, deployed }) =>
    keepDeclaredParameters({
      ...target,
      ...readOwnName(deployed),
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
