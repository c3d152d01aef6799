// The calls about the data that moto's container saves in its volume.

import { setTimeout as sleep } from 'node:timers/promises';
import {
  type JsonObject,
  MINUTE_MS,
  parseObject,
  reportWait,
  toArray,
} from '../../../base/common/index.ts';
import { type BackingContainer, BackingError } from '../../containers/index.ts';
import type { EmulatedResourceId, EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { sendRequest } from './client.ts';

export const DATA_PATH = '/overcast-cfn/data';
/** The data of a bucket or table on its way to or from a volume. */
export const TRANSFER_FILE = `${DATA_PATH}/data.zip`;
export const SAVE_TIMEOUT_MS = 5 * MINUTE_MS;

const START_PATH = '/moto-api/overcast-cfn/start';
const STORES_PATH = '/moto-api/overcast-cfn/stores';
const PRIVATE_PATH = '/moto-api/overcast-cfn/private';
const [ACCEPTED, RESTORING] = [202, 503];
const POLL_MS = 50;

/** Resolves when the data is back. The server reports each of its starts once. */
export async function awaitRestoredData(
  state: EmulatorState,
  { isNew }: BackingContainer,
  origin: string,
  closing: AbortSignal,
): Promise<void> {
  const ask = () => sendRequest(`${origin}${START_PATH}`, closing, { method: 'POST' });
  let answer = await ask();
  while (answer.status === RESTORING)
    answer = await sleep(POLL_MS, undefined, { signal: closing }).then(ask);
  state.savesData = answer.status === ACCEPTED;
  const start = state.savesData ? parseObject(answer.body) : undefined;
  if (state.savesData ? start === undefined : !isNew) return;
  delete state.certified;
  const created = Object.values(state.created);
  // A restored resource lacks the settings of its template, which must not overwrite what the application wrote.
  const written = toArray(start?.['values']);
  for (const resource of created)
    if (!written.includes(`${resource.kind} ${resource.region} ${resource.name}`))
      delete resource.digest;
  const lost = start?.['wasUsed']
    ? toArray(start['lost']).map(String)
    : created
        .filter(({ kind, volume }) => volume !== null && /^(bucket|table|queue)$/.test(kind))
        .map(({ kind, name }) => `the contents of ${kind} ${name}`);
  recordLosses(state, lost);
  // The bucket can be back at an earlier version of a file, which is then no change of the application.
  for (const { files = {} } of lost.some((one) => one.includes('objects')) ? created : [])
    for (const key of Object.keys(files)) Object.assign(files, { [key]: '' });
}

/** Names the values that the server must not save, even if the application writes them. It keeps them in memory. */
export async function declarePrivateValues(
  origin: string,
  values: readonly string[],
  closing: AbortSignal,
): Promise<void> {
  const request = { method: 'PUT', body: JSON.stringify({ values }) };
  await sendRequest(`${origin}${PRIVATE_PATH}`, closing, request);
}

export function recordLosses(state: EmulatorState, lost: readonly string[]): void {
  if (lost.length > 0) state.lost = [...new Set([...(state.lost ?? []), ...lost])];
}

/** An emulator that version 0.9.0 started saves only all of its data at once. */
export async function hasStoreActions(origin: string, closing: AbortSignal): Promise<boolean> {
  const request = { method: 'PUT', body: '{}' };
  return (await sendRequest(`${origin}${STORES_PATH}/check`, closing, request)).status === ACCEPTED;
}

/**
 * `export` writes the transfer file, and `import` reads it. `remove` also removes what was saved.
 *
 * @throws BackingError if the action fails
 */
export async function callStoreAction(
  { context, origin }: { readonly context: BackingContext; readonly origin: string },
  action: 'export' | 'import' | 'remove',
  { kind, name, region }: EmulatedResourceId,
): Promise<JsonObject> {
  const { status, body } = await reportWait(
    context.progress,
    `the AWS mock to ${action} ${kind} ${name}`,
    sendRequest(`${origin}${STORES_PATH}/${action}`, context.host.closing, {
      method: 'PUT',
      body: JSON.stringify({ kind, name, region }),
      timeout: SAVE_TIMEOUT_MS,
    }),
  );
  const answer = (status === ACCEPTED && parseObject(body)) || { failure: `HTTP status ${status}` };
  if (answer['failure'] === undefined) return answer;
  throw new BackingError(`the ${action} failed: ${answer['failure']}`);
}
