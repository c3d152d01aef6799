import { formatArn, type ServiceArn } from '../../../base/common/index.ts';
import type { ContainerTask } from '../../containers/index.ts';
import { BackingError, toBackingKey } from '../../containers/index.ts';
import type { EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { createBucketFiller } from './bucket-files.ts';
import { createEmulatorClient, type EmulatorAddress } from './client.ts';
import { createMotoConnector, type EmulatorConnection } from './connect-moto.ts';
import { listAssumedResources, listGivenResources } from './given-values.ts';
import { readRequests } from './observer.ts';
import { declarePrivateValues } from './persistence.ts';
import {
  deleteObsoleteResources,
  type ReconcileContext,
  type ResourceFailure,
  reconcileResources,
} from './reconcile.ts';
import { type EmulatedResource, listEmulatedResources, omitSameNames } from './resources.ts';
import { assignCalls } from './task-calls.ts';
import { connectToUserEndpoint } from './user-endpoint.ts';
import { listQueueUrlReplacements, toEndpointVariables } from './variables.ts';

export type EmulatorStatus =
  | { readonly address: EmulatorAddress; readonly failures: readonly ResourceFailure[] }
  | { readonly unavailable: string };

/** One emulator, for the duration of a command. */
export interface Emulator {
  /**
   * Starts it if necessary, and gives it the deployment's current resources.
   *
   * @param isComplete - the stacks no longer change
   */
  update(isComplete?: boolean): Promise<EmulatorStatus>;
  /** Deletes the resources that the deployment no longer has, and creates nothing. */
  cleanUp(): Promise<void>;
  /**
   * Releases the buckets and tables that their resources no longer use, while no task needs it.
   *
   * @param isEnding - it is about to be removed, so the data of all that remain moves to their volumes
   */
  release(isEnding: boolean): Promise<void>;
  /** Gives each running task the calls that it has made, or only one that is stopping. */
  collectCalls(only?: ContainerTask): Promise<void>;
  isStarting(): boolean;
}

export function toEmulatorKey(accountId: string, endpoint = ''): string {
  return toBackingKey('aws', `${accountId} ${endpoint}`);
}

export function createEmulator(context: BackingContext, state: EmulatorState): Emulator {
  const { host, progress } = context;
  const { accountId, endpoint } = state;
  const key = toEmulatorKey(accountId, endpoint);
  const present = new Set<string>();
  const noted = new Set<string>();
  const note = (text: string) => {
    if (!noted.has(text)) progress.note?.(`note: ${text}`);
    noted.add(text);
  };
  const noteFailures = (failures: readonly ResourceFailure[]) => {
    for (const { resource, reason } of failures)
      note(`The ${resource.kind} ${resource.name} is out of date in the AWS mock: ${reason}`);
  };
  const listDeployed = () => listEmulatedResources([...context.worlds, context.world], accountId);
  const listDesired = (): readonly EmulatedResource[] => {
    const deployed = listDeployed();
    const given = omitSameNames(state.given ?? [], deployed);
    return [
      ...deployed,
      ...given.map((one) => ({ ...one, properties: { Type: 'String', Value: '' } })),
    ];
  };
  const stored = new Set<string>();
  const isGiven = (resource: EmulatedResource): boolean =>
    omitSameNames(
      [resource],
      listGivenResources(
        context.values.givenKeys ?? [],
        { accountId, region: resource.region },
        [],
      ),
    ).length === 0;
  const createContext = ({ local, remote }: EmulatorAddress): ReconcileContext => ({
    state,
    present,
    createClient: (region) => createEmulatorClient(local, { accountId, region }, host.closing),
    // An earlier file's value is stored only once, so it does not become a placeholder.
    reveal: (resource) =>
      resource.properties['Value'] === '' && !isGiven(resource)
        ? listAssumedResources(context.values, { accountId, region: resource.region }, []).find(
            (one) => omitSameNames([resource], [one.resource]).length === 0,
          )?.value
        : revealValue(context, accountId, remote, resource),
    takeNewValue(resource) {
      const isNew = isGiven(resource) && !stored.has(resource.arn);
      stored.add(resource.arn);
      return isNew;
    },
    save() {
      host.closing.throwIfAborted();
      context.save();
    },
  });
  const connectToMoto = createMotoConnector(context, key, state);
  let address: EmulatorAddress | undefined;
  let isFilled = false;
  let startFailure: EmulatorStatus | undefined;
  const fillBuckets = createBucketFiller(context, state, note);
  const update = async (isComplete: boolean): Promise<EmulatorStatus> => {
    const previous = address;
    const { started, stores }: EmulatorConnection =
      endpoint === undefined
        ? await connectToMoto(false)
        : { started: address ?? (await connectToUserEndpoint(host, key, endpoint, state)) };
    address = started;
    // A restarted container is empty, and has another port.
    if (address.local !== previous?.local) {
      present.clear();
      state.urls = { local: address.local, remote: Object.values(toEndpointVariables(address)) };
      progress.note?.(`AWS calls from containers go to ${address.local}`, 'setting');
    }
    const given = endpoint === undefined ? (context.values.listGiven?.() ?? []) : [];
    if (given.length > 0) state.hasGivenValues = true;
    if (given.length > 0 && state.savesData)
      await declarePrivateValues(address.local, given, host.closing);
    const reconciling = { ...createContext(address), ...(stores && { stores }) };
    const failures = await reconcileResources(reconciling, listDesired());
    noteFailures(failures);
    if (endpoint === undefined) await fillBuckets(address.local, isComplete);
    isFilled = true;
    return { address, failures };
  };
  let latest: Promise<unknown> = Promise.resolve();
  let pending = 0;
  const serialize = <T>(action: () => Promise<T>): Promise<T> => {
    pending += 1;
    const next = Promise.allSettled([latest]).then(action);
    latest = next;
    return next.finally(() => {
      pending -= 1;
    });
  };
  const reportUnavailable = (error: unknown): EmulatorStatus => {
    if (!(error instanceof BackingError)) throw error;
    note(`The AWS mock is unavailable: ${error.message}`);
    const status = { unavailable: error.message };
    if (address === undefined) startFailure = status; // Later tasks do not wait for it again.
    present.clear();
    return status;
  };
  return {
    update: (isComplete = false) =>
      serialize(async () => startFailure ?? update(isComplete).catch(reportUnavailable)),
    cleanUp: () =>
      serialize(async () => {
        if (endpoint === undefined) return; // The container is removed as a whole.
        const reconciling = createContext({ local: endpoint, remote: endpoint });
        await deleteObsoleteResources(reconciling, listDeployed()).then(
          noteFailures,
          reportUnavailable,
        );
      }),
    release: (isEnding) =>
      serialize(async () => {
        if (startFailure !== undefined) return;
        try {
          const { started, stores } = await connectToMoto(isEnding);
          const reconciling = { ...createContext(started), ...(stores && { stores }) };
          noteFailures(await deleteObsoleteResources(reconciling, listDesired()));
        } catch (error) {
          reportUnavailable(error);
        }
      }),
    async collectCalls(only) {
      if (!address?.isObserved) return;
      try {
        const requests = await readRequests(address.local, host.closing);
        const { createClient } = createContext(address);
        await assignCalls(
          context,
          { accountId, resources: listDeployed(), createClient, only },
          requests,
        );
      } catch (error) {
        if (!(error instanceof BackingError)) throw error;
        note(`The AWS calls of containers were not checked: ${error.message}`);
      }
    },
    isStarting: () => pending > 0 && !isFilled,
  };
}

function revealValue(
  { values }: BackingContext,
  accountId: string,
  origin: string,
  { kind, name, arn, region }: EmulatedResource,
): string | undefined {
  // The resolver finds the account and Region in the ARN of a service.
  const owner = formatArn('ecs', { accountId, region }, 'service') as ServiceArn;
  const value = values.secret(
    owner,
    kind === 'secret' || values.givenKeys?.includes(arn) ? arn : name,
  );
  if (typeof value !== 'string') return undefined;
  return listQueueUrlReplacements([region], accountId, origin).reduce(
    (text, { from, to }) => text.replaceAll(from, () => to),
    value,
  );
}
