/** Assigns the requests that an emulator received to the tasks that made them. */
import {
  type EnvironmentKey,
  parseEnvironmentKey,
  parseObject,
} from '../../../base/common/index.ts';
import { type ContainerTask, resolveContainerValues } from '../../containers/index.ts';
import type { BackingContext } from '../context.ts';
import { type CallScope, toApplicationCall } from './actions.ts';
import type { ObservedRequest } from './observer.ts';
import type { EmulatedResource } from './resources.ts';

/** A shorter value would match ordinary words. */
const MIN_SECRET_LENGTH = 6;

/** Saves the distinct calls of each running task of an account, for the report to evaluate. */
export async function assignCalls(
  context: BackingContext,
  { accountId, resources }: Omit<CallScope, 'conceal'>,
  requests: readonly ObservedRequest[],
): Promise<void> {
  const nowMs = Date.now();
  const tasks = Object.entries(context.world.docker)
    .filter(([key]) => parseEnvironmentKey(key as EnvironmentKey).accountId === accountId)
    .flatMap(([, state]) => Object.values(state.tasks))
    .filter(({ phase, spec }) => phase === 'up' && spec.hasCredentials);
  const hasOtherKeys = requests.some(({ address }) => address !== undefined);
  for (const task of tasks) {
    const addresses = hasOtherKeys ? await listAddresses(context, task) : [];
    // An earlier task may have had the same address.
    const sinceMs = Math.min(
      ...Object.values(task.containers).map((one) => one.startedAtMs ?? nowMs),
    );
    const own = requests.filter(({ task: id, address, ageMs }) =>
      address === undefined
        ? id === task.spec.task
        : addresses.includes(address) && nowMs - ageMs >= sinceMs - START_REPORT_MS,
    );
    if (own.length === 0) continue;
    const secrets = listSecrets(context, task, resources);
    const conceal = (text: string) =>
      secrets.reduce((rest, secret) => rest.replaceAll(secret, '*'), text);
    const calls = own.map((request) =>
      toApplicationCall(request, { accountId, resources, conceal }),
    );
    task.awsCalls = [...new Map(calls.map((call) => [JSON.stringify(call), call])).values()];
  }
}

/** How long a container may run before its start is recorded. */
const START_REPORT_MS = 2_000;

/**
 * Code that signs with a made-up key is taken to use the task's role, unless the task definition
 * passes keys, which belong to someone else.
 */
async function listAddresses(
  { host }: BackingContext,
  { spec }: ContainerTask,
): Promise<readonly (string | undefined)[]> {
  const { task, containers, networkMode } = spec;
  const hasKeys = containers
    .flatMap(({ environment, secrets }) => [...environment, ...secrets])
    .some(({ name }) => /ACCESS_?KEY|KEY_?ID/i.test(name));
  if (hasKeys) return [];
  if (networkMode === 'awsvpc') return [await host.findAddress({ task })];
  if (networkMode !== 'bridge') return [];
  return Promise.all(containers.map(({ name }) => host.findAddress({ task, container: name })));
}

/** Lists the hidden values of a task and the secrets that it could have read, longest first. */
function listSecrets(
  { values }: BackingContext,
  task: ContainerTask,
  resources: readonly EmulatedResource[],
): readonly string[] {
  const passed = task.spec.containers.flatMap((container) => {
    const resolved = resolveContainerValues(task, container, values);
    return 'hidden' in resolved ? resolved.hidden.map(({ value }) => value) : [];
  });
  const stored = resources
    .filter(({ kind }) => kind === 'secret')
    .map(({ arn }) => values.secret(task.spec.owner, arn));
  return [...passed, ...stored]
    .filter((value) => typeof value === 'string')
    .flatMap((value) => [value, ...Object.values(parseObject(value) ?? {}).map(String)])
    .filter((value) => value.length >= MIN_SECRET_LENGTH)
    .sort((a, b) => b.length - a.length);
}
