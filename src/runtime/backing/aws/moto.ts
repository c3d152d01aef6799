import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS, reportWait, SECOND_MS } from '../../../base/common/index.ts';
import type { BackingHost } from '../../containers/index.ts';
import {
  type BackingContainer,
  type BackingContainerSpec,
  BackingError,
  issueCertificate,
} from '../../containers/index.ts';
import type { EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { getPublicAuthority } from '../data/launcher.ts';
import { identifyAuthority } from '../data/start-server.ts';
import { type EmulatorAddress, sendRequest } from './client.ts';
import { buildObserverSettings, CERTIFICATE_PATH, hasObserver, hasTls } from './observer.ts';
import { awaitRestoredData, DATA_PATH, SAVE_TIMEOUT_MS } from './persistence.ts';
import { listCertificateHosts } from './variables.ts';

export const MOTO_IMAGE = 'motoserver/moto:5.2.7';
export const MOTO_PORT = 5000;
const START_TIMEOUT_MS = 2 * MINUTE_MS;
const POLL_MS = 100;

/** Starts moto's server for one account, and resolves when it responds. */
export async function startMoto(
  context: BackingContext,
  key: string,
  state: EmulatorState,
): Promise<EmulatorAddress> {
  const { plain, observed } = describeMoto(context.host, key, state);
  try {
    return await startServer(context, state, observed);
  } catch (error) {
    // A replacement may lack Python or moto's package, and need its own entry point.
    if (!(error instanceof BackingError) || plain.image === MOTO_IMAGE) throw error;
    return startServer(context, state, plain);
  }
}

/**
 * Makes the server save its data and exit.
 *
 * @returns false if it cannot save, and therefore keeps running
 * @throws BackingError if the save fails
 */
export async function saveMoto({ host, progress }: BackingContext, key: string): Promise<boolean> {
  if (host.volumes === undefined) return false;
  return reportWait(progress, 'the AWS mock to save its data', host.volumes.save(key));
}

export function describeMoto(
  { cluster }: BackingHost,
  key: string,
  { accountId, images }: Pick<EmulatorState, 'accountId' | 'images'>,
): Record<'plain' | 'observed', BackingContainerSpec> {
  const image = images[MOTO_IMAGE] ?? MOTO_IMAGE;
  const plain: BackingContainerSpec = {
    key,
    image,
    revision: accountId,
    environment: [
      `MOTO_ACCOUNT_ID=${accountId}`,
      'MOTO_ALLOW_NONEXISTENT_REGION=true',
      'MOTO_DISABLE_GLOBAL_CORS=true', // Otherwise any web page could read the secrets.
    ],
    aliases: [key],
    listens: [MOTO_PORT],
    ports: [{ port: MOTO_PORT, address: '127.0.0.1' }],
  };
  const saving = { volumes: { [DATA_PATH]: key }, saveSeconds: SAVE_TIMEOUT_MS / SECOND_MS };
  return { plain, observed: { ...plain, ...buildObserverSettings(key), ...(!cluster && saving) } };
}

/** A running container is kept with its data, whether or not it has the observer. */
async function startServer(
  context: BackingContext,
  state: EmulatorState,
  spec: BackingContainerSpec,
): Promise<EmulatorAddress> {
  const { host, progress, world, worlds } = context;
  const { key, image } = spec;
  const container = await host.ensureContainer(spec);
  if (container.isNew) delete state.certified;
  const local = `http://127.0.0.1:${container.ports[`${MOTO_PORT}/tcp`]?.[0]?.HostPort}`;
  const starting = waitForResponse(container, local, image, host.closing);
  await reportWait(progress, 'the AWS mock to start', starting);
  if (!host.cluster) {
    const restoring = awaitRestoredData(state, container, local, host.closing);
    await reportWait(progress, 'the AWS mock to restore its data', restoring);
  }
  // Unlike the address, the name survives a restart of the emulator.
  const remote = `http://${key}:${MOTO_PORT}`;
  const isObserved = await hasObserver(local, host.closing);
  const found = { local, remote, address: container.address, isAlias: true, isObserved } as const;
  if (!isObserved || host.cluster || !(await hasTls(local, host.closing))) return found;
  const authority = await getPublicAuthority(context);
  const names = listCertificateHosts([...worlds, world]);
  const certifiedBy = identifyAuthority(authority);
  if (state.certifiedBy !== certifiedBy || names.some((name) => !state.certified?.includes(name))) {
    const { certificate, key: privateKey } = await issueCertificate(authority, names);
    await container.write([
      { path: CERTIFICATE_PATH, content: certificate + authority.chain + privateKey },
    ]);
    state.certified = names;
    state.certifiedBy = certifiedBy;
  }
  return { ...found, authority: authority.certificate };
}

async function waitForResponse(
  container: BackingContainer,
  origin: string,
  image: string,
  closing: AbortSignal,
): Promise<void> {
  const untilMs = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    try {
      await sendRequest(`${origin}/moto-api/`, closing);
      return;
    } catch (error) {
      if (!(error instanceof BackingError) || performance.now() > untilMs) throw error;
    }
    if (!(await container.isRunning()))
      throw new BackingError(`${image} exited at startup: ${await container.readLog(1)}`);
    await sleep(POLL_MS, undefined, { signal: closing });
  }
}
