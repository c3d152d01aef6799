import { assertDefined } from '../../../base/common/index.ts';
import type { InventedValue, SecretResolver } from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';
import { listAssumedValues } from './assumed-values.ts';
import { concealContainerValues } from './container-secrets.ts';
import { revealReferences } from './database-references.ts';
import { inventSecret, toInvention } from './invented-secrets.ts';
import { createResolver } from './resolver.ts';
import { listGivenValues, maskPrinted } from './saved-output.ts';
import { describeSecret } from './secret-reference.ts';

/**
 * Resolves NoEcho values, secrets and parameters for containers. Earlier worlds take precedence.
 */
export function createValueSource(
  worlds: readonly World[],
  known: SensitiveValues,
): SecretResolver {
  const source = createInventingResolver(worlds, known);
  const world = assertDefined(worlds[0], 'the tasks have a world');
  return {
    ...source,
    conceal(task, definition, values) {
      const invented = [...(known.invented?.values() ?? [])].map(({ value }) => value);
      concealContainerValues(worlds, task, definition, values, invented);
    },
    mask: (text, masksAll = false) => maskPrinted(world, text, masksAll),
    listGiven: () => listGivenValues(known),
    isGiven(owner, valueFrom) {
      const stated = createResolver(worlds, { hidden: known.hidden, secrets: {} });
      return source.secret(owner, valueFrom) !== stated.secret(owner, valueFrom);
    },
  };
}

function createInventingResolver(worlds: readonly World[], known: SensitiveValues): SecretResolver {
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
