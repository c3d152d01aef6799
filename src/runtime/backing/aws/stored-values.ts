// Reads the secrets and parameters that deployments have given to the emulator, so that they can be masked.

import { asText, getAtPath } from '../../../base/common/index.ts';
import { BackingError } from '../../containers/index.ts';
import type { EmulatorState } from '../../world/index.ts';
import { createEmulatorClient } from './client.ts';
import { MOTO_PORT } from './moto.ts';

type PublishedPorts = {
  readonly [port: string]: readonly { HostPort: string }[] | null | undefined;
};

/** Omits a value that the emulator does not have, or does not return. No container can read it then either. */
export async function readStoredValues(
  { accountId, created }: EmulatorState,
  ports: PublishedPorts,
): Promise<readonly { readonly name: string; readonly value: string }[]> {
  const origin = `http://127.0.0.1:${ports[`${MOTO_PORT}/tcp`]?.[0]?.HostPort}`;
  const { signal } = new AbortController();
  const reads = Object.values(created).map(async ({ kind, name, region }) => {
    if (kind !== 'secret' && kind !== 'parameter') return [];
    const client = createEmulatorClient(origin, { accountId, region }, signal);
    try {
      const answer = await (kind === 'secret'
        ? client.callJson('secretsmanager', 'GetSecretValue', { SecretId: name })
        : client.callJson('ssm', 'GetParameter', { Name: name, WithDecryption: true }));
      const value = asText(answer['SecretString'] ?? getAtPath(answer, ['Parameter', 'Value']));
      return value === undefined ? [] : [{ name, value }];
    } catch (error) {
      if (error instanceof BackingError) return [];
      throw error;
    }
  });
  return (await Promise.all(reads)).flat();
}
