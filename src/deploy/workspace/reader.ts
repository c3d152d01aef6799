import {
  type EnvironmentKey,
  type OperationId,
  parseEnvironmentKey,
  suggestName,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import type { EventRecord } from '../../base/events/index.ts';
import type { Store } from '../../base/store/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { getLatestOperation, listAllStacks, type World } from '../../runtime/world/index.ts';
import type { ReadOptions } from '../requests/index.ts';
import { resolveStackName } from '../targets/resolve-target.ts';
import { selectNamedStacks } from '../targets/stack-labels.ts';
import { resolveEnvironment } from '../targets/targets.ts';
import { locateNamedStack } from './locate-stack.ts';
import { loadWorlds } from './transaction.ts';
import type { Workspace } from './workspace.ts';

export interface StateReader {
  readonly worlds: readonly World[];
  /** The environments that match the options, the default first. */
  readonly environments: readonly [EnvironmentKey, ...EnvironmentKey[]];
  readonly store: Store<World>;
  readonly options: ReadOptions;
}

/** Reads the last commit without taking the lock. */
export function openReader({ store }: Workspace, options: ReadOptions): StateReader {
  const worlds = loadWorlds(store);
  const defaultKey = toEnvironmentKey(resolveEnvironment(options));
  const all = worlds.flatMap(({ accounts }) => Object.keys(accounts) as EnvironmentKey[]);
  const others = all.filter((key) => {
    const { accountId, region } = parseEnvironmentKey(key);
    const isSelected =
      (options.account ?? accountId) === accountId && (options.region ?? region) === region;
    return isSelected && key !== defaultKey;
  });
  return { worlds, environments: [defaultKey, ...new Set(others)], store, options };
}

export function listLiveStacks({ worlds, environments }: StateReader): Stack[] {
  const stacks = listAllStacks(worlds).filter(({ deletedAtMs }) => deletedAtMs === null);
  return environments.flatMap((key) =>
    stacks.filter(({ place }) => toEnvironmentKey(place) === key),
  );
}

/** Finds a stack by name, or by ID, which includes deleted stacks (CloudFormation rule L48). */
export function requireStack(reader: StateReader, name: string): Stack {
  const { worlds, options } = reader;
  const { stack } = locateNamedStack(worlds, name, options, { omitsChangeSets: true });
  const found = stack ?? listAllStacks(worlds).find(({ stackId }) => stackId === name);
  if (found !== undefined) return found;
  const labeled = findLabeledStack(reader, name);
  if (labeled !== undefined) return labeled;
  const suggestion = suggestName(
    name,
    listLiveStacks(reader).map(({ stackName }) => stackName),
  );
  throw new UserError('UnknownStack', `Stack with id ${name} does not exist`, {
    hint:
      suggestion === undefined
        ? 'Run "overcast-cfn list" to list the stacks.'
        : `Did you mean "${suggestion}"?`,
  });
}

/** Accepts the name that `check` shows for a stack that `deploy` has named after its file. */
function findLabeledStack(reader: StateReader, name: string): Stack | undefined {
  const guessed = listLiveStacks(reader).flatMap((stack) => {
    const [source] = reader.worlds.flatMap(({ settings }) => settings[stack.stackId]?.source ?? []);
    const template = source?.path.replaceAll('\\', '/').replace(/^(\.\.\/)+/, '') ?? '';
    const isGuessed = source && stack.stackName === resolveStackName({ target: template });
    return isGuessed ? { name: stack.stackName, template, stack } : [];
  });
  const [only, ...others] = selectNamedStacks(guessed, name);
  if (only === undefined || others.length === 0) return only?.stack;
  throw new UserError('InvalidOption', `The name ${name} fits several stacks`, {
    hint: `Specify one of ${[only, ...others].map((one) => one.name).join(', ')}.`,
  });
}

/** Returns the named stack or the only one, falling back to a deleted stack. */
export function selectStack(reader: StateReader, name: string | undefined): Stack {
  const isRoot = ({ parentId }: Stack) => parentId === undefined;
  const deleted = listAllStacks(reader.worlds).filter(
    (stack) => stack.deletedAtMs !== null && isRoot(stack),
  );
  const stacks = listLiveStacks(reader);
  if (name !== undefined) {
    const exists = stacks.some(({ stackName }) => stackName === name);
    const lastDeleted = deleted.findLast(({ stackName }) => stackName === name);
    return exists || lastDeleted === undefined ? requireStack(reader, name) : lastDeleted;
  }
  const roots = stacks.filter(isRoot);
  const [only = deleted.at(-1), ...others] = roots;
  if (only === undefined) {
    throw new UserError('UnknownStack', 'There is no stack to explain', {
      hint: 'Deploy a stack first, or specify a saved result with --result.',
    });
  }
  if (others.length === 0) return only;
  const names = roots.map(({ stackName }) => stackName);
  throw new UserError(
    'InvalidOption',
    `A stack name is required because there are ${roots.length} stacks`,
    {
      hint: `Specify one of ${names.join(', ')}.`,
    },
  );
}

/** The world holds the events of an operation until it, or that of its root stack, has ended. */
export function findPendingRecord(
  { worlds }: Pick<StateReader, 'worlds'>,
  stack: Stack,
  id: OperationId,
): EventRecord | undefined {
  const world = worlds.find(({ engine }) => engine.stacks[stack.stackId] === stack);
  const entries = world?.record.entries.filter(
    (event) => 'operationId' in event && event.operationId === id,
  );
  return entries?.length ? { entries, folds: {}, appended: entries.length } : undefined;
}

export function readLastRecord(
  { worlds, store }: StateReader,
  stack: Stack,
): { readonly world: World; readonly record: EventRecord } {
  const world = worlds.find(({ engine }) => engine.stacks[stack.stackId] === stack);
  const operation = getLatestOperation(stack);
  const record =
    stack.operation === null && operation !== undefined
      ? ((store.readRecord(operation.id) as EventRecord | undefined) ??
        findPendingRecord({ worlds }, stack, operation.id))
      : world?.record;
  if (world !== undefined && record !== undefined) return { world, record };
  throw new UserError('StateUnreadable', `No events are saved for stack ${stack.stackName}`, {
    hint: 'The record of its last operation is missing from the state directory. Deploy the stack again.',
  });
}
