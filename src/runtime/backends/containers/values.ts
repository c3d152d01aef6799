import type { InventedValue, SecretResolver } from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';
import { listAssumedValues } from './assumed-values.ts';
import { revealReferences } from './database-references.ts';
import { inventSecret, toInvention } from './invented-secrets.ts';
import { createResolver } from './resolver.ts';
import { describeSecret } from './secret-reference.ts';

/**
 * Resolves NoEcho values, secrets and parameters for containers. Earlier worlds take precedence.
 */
export function createValueSource(
  worlds: readonly World[],
  known: SensitiveValues,
): SecretResolver {
  const { invented } = known;
  if (invented === undefined) return createResolver(worlds, known, revealReferences);
  const create = (report?: (name: string, value: string) => void) =>
    createResolver(worlds, known, revealReferences, (secret, accounts) => {
      const value = inventSecret(secret, accounts, worlds);
      if (value === undefined) return undefined;
      const name = describeSecret(secret);
      const invention = toInvention(secret, value);
      invented.set(name, invention);
      report?.(name, invention.value);
      return value;
    });
  return {
    ...create(),
    listAssumed: (env) => listAssumedValues(worlds, env),
    listInvented(owner, { environment, secrets, entryPoint, command, healthCheck }) {
      const list = (read: (resolver: SecretResolver) => unknown, variable?: string) => {
        const found: InventedValue[] = [];
        read(create((name, value) => found.push({ name, value, ...(variable && { variable }) })));
        return found;
      };
      return [
        ...environment.flatMap(({ name, value }) => list((one) => one.reveal(owner, value), name)),
        ...[...entryPoint, ...command, ...(healthCheck?.command ?? [])].flatMap((text) =>
          list((one) => one.reveal(owner, text)),
        ),
        ...secrets.flatMap(({ name, valueFrom }) =>
          list((one) => one.secret(owner, valueFrom), name),
        ),
      ];
    },
  };
}
