// Lets a trial take from the check what its edit cannot reach.

import {
  listChangedReads,
  type ReadLog,
  recordReads,
  resolve,
  reuseWork,
} from '../../../../base/host/index.ts';
import { mayObserve, selectAcrossVersions } from '../../../../deploy/planning/affected-stacks.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import type { ResolvedDeploy } from '../../../../deploy/requests/index.ts';
import { readsFiles } from '../../../../deploy/targets/nested-template.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { ResultDocument } from '../../../../output/result/index.ts';
import {
  type ComparedUpdate,
  identifySimulation,
  joinResults,
  listNames,
  omitStacks,
  type Versions,
} from '../../../stacks/index.ts';

type Stacks = readonly StackTarget[];

/** The stacks of one version, by a key that identifies all their inputs. */
type KeyedStacks = ReadonlyMap<string, StackTarget>;

interface UpdateInputs {
  readonly base: KeyedStacks;
  readonly head: KeyedStacks;
}

interface KnownUpdate extends UpdateInputs {
  readonly value: ComparedUpdate;
  readonly reads: ReadLog;
  readonly isCheck: boolean;
}

/**
 * Returns an earlier update with the same inputs. Otherwise, a trial updates only the stacks that its
 * edit reaches and those that they need, and the others keep the results of the check.
 *
 * @param run - Updates some stacks of a base
 */
export async function reuseUpdate(
  request: ResolvedDeploy,
  versions: Versions,
  run: (base: Stacks, head: Stacks) => Promise<ComparedUpdate>,
): Promise<ComparedUpdate> {
  const { purpose, runtime, fromAws, checkImages, runFunctions } = request;
  const { head, base, undeployed, directories, cacheOwner, ...others } = versions;
  if (
    runtime !== 'simulation' ||
    fromAws ||
    checkImages ||
    runFunctions ||
    !['check', 'control', 'trial', 'replay'].includes(purpose?.kind ?? '')
  )
    return run(base.stacks, head.stacks);
  const isCheck = purpose?.kind === 'check';
  // A control lacks only the notes and the fixes of a check.
  const options = {
    ...request,
    ...(isCheck && { purpose: { kind: 'control' } as const }),
    stacks: [],
    stackName: '',
  };
  const key = identifySimulation(options, [undeployed?.stacks ?? []], {
    ...others,
    scenario: head.scenario,
    warnings: undeployed?.warnings,
    exports: head.stacks[0]?.projectExports,
  });
  const toKeyed = (stacks: Stacks): KeyedStacks =>
    new Map(stacks.map((stack) => [identifySimulation(options, [[stack]], {}), stack]));
  const inputs = { base: toKeyed(base.stacks), head: toKeyed(head.stacks) };
  const earlier = reuseWork(`updates ${key}`, (): KnownUpdate[] => [], cacheOwner);
  const isCurrent = ({ reads }: KnownUpdate): boolean => listChangedReads(reads).length === 0;
  const same = !isCheck && earlier.find((one) => hasSameStacks(one, inputs) && isCurrent(one));
  if (same) return same.value;
  const checked = isCheck || undeployed ? [] : earlier.filter((one) => one.isCheck);
  const recorded = await recordReads(async () => {
    const known = checked.find((one) => hasSameBase(one, inputs));
    if (known === undefined) return run(base.stacks, head.stacks);
    // The account of the check is at hand, whereas a smaller one would have to be created.
    const update = (stacks: Stacks) => run([...known.base.values()], stacks);
    const simulated = selectSimulated(known, inputs.head);
    const joined = simulated && (await updateSome(known, head.stacks, simulated, update));
    return joined ?? update(head.stacks);
  });
  if (!recorded.value.outcome.interrupted) earlier.push({ ...recorded, ...inputs, isCheck });
  return recorded.value;
}

function hasSameStacks(a: UpdateInputs, b: UpdateInputs): boolean {
  return (['base', 'head'] as const).every(
    (version) => [...a[version].keys()].join() === [...b[version].keys()].join(),
  );
}

function listKeys(all: KeyedStacks, isListed: (key: string, name: string) => boolean): string {
  return [...all].flatMap(([key, { stackName }]) => (isListed(key, stackName) ? key : [])).join();
}

/**
 * The base of a trial lacks the stacks that are no longer affected once its edit is made. A stack that
 * another reading takes as not deployed must stay absent.
 */
function hasSameBase(known: KnownUpdate, { base, head }: UpdateInputs): boolean {
  const names = listNames([...head.values()]);
  const others = [...known.base].flatMap(([key, { stackName }]) =>
    base.has(key) ? [] : stackName,
  );
  return (
    known.value.invalid.length === 0 &&
    listKeys(known.base, (key, name) => base.has(key) || names.includes(name)) ===
      listKeys(base, () => true) &&
    !mayObserve([...head.values()], [...known.base.values()], others)
  );
}

/** Returns undefined if the results of the check cannot stand for any stack. */
function selectSimulated(known: KnownUpdate, head: KeyedStacks): Stacks | undefined {
  const { result } = known.value.outcome;
  const stacks = [...head.values()];
  const before = [...known.head.values()];
  const isComparable =
    // A rejected stack has kept the others from running as they do in a trial without it.
    before.every(({ stackName }) => hasOperated(result, stackName)) &&
    // The order decides which stack loses a conflict.
    listKeys(known.head, (key) => head.has(key)) === listKeys(head, (key) => known.head.has(key));
  if (!isComparable) return undefined;
  const changed = [...known.head, ...head].flatMap(([key, { stackName }]) =>
    known.head.has(key) && head.has(key) ? [] : stackName,
  );
  // The check has read the edited templates for its fixes. Another stack could have nested one.
  const isNested = stacks.some(
    (one) => !changed.includes(one.stackName) && readsFiles(one.template.text),
  );
  const edited = before.filter(({ stackName }) => !isNested && changed.includes(stackName));
  const isEdited = (read: string): boolean =>
    edited.some(({ template }) =>
      [template.file, resolve(template.file)].some((file) => read.endsWith(` ${file}`)),
    );
  if (!listChangedReads(known.reads).every(isEdited)) return undefined;
  const { affected, simulated } = selectAcrossVersions(stacks, changed, [
    before,
    [...known.base.values()],
  ]);
  // The finding of a dependency can come from a stack that would be omitted.
  const losesFinding = [...result.diagnosis, ...(result.suppressed ?? [])]
    .filter(({ introduced }) => introduced !== false)
    .map(({ stackName }) => findRootName(stackName, before) ?? '')
    .some((name) => listNames(simulated).includes(name) && !affected.has(name));
  return losesFinding || simulated.length === stacks.length ? undefined : simulated;
}

function hasOperated({ stacks }: ResultDocument, name: string): boolean {
  return stacks.some(
    ({ stackName, operation, failure }) =>
      stackName === name && (operation !== null || failure === null),
  );
}

/** Returns undefined if a simulated stack is rejected or not reached, which can affect all others. */
async function updateSome(
  { value: known }: KnownUpdate,
  stacks: Stacks,
  simulated: Stacks,
  run: (stacks: Stacks) => Promise<ComparedUpdate>,
): Promise<ComparedUpdate | undefined> {
  const { result: whole } = known.outcome;
  const keptNames = listNames(stacks.filter((one) => !simulated.includes(one)));
  const kept = omitStacks(
    whole,
    whole.stacks.filter(({ parent, stackName }) => !parent && !keptNames.includes(stackName)),
  );
  if (simulated.length === 0) return { ...known, outcome: { ...known.outcome, result: kept } };
  const update = await run(simulated);
  const { result, interrupted } = update.outcome;
  if (interrupted) return update;
  if (update.invalid.length > 0 || !simulated.every((one) => hasOperated(result, one.stackName)))
    return undefined;
  return { ...update, outcome: { interrupted, result: joinResults(result, kept) } };
}
