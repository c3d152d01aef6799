import type { Account } from '../../../aws/account/index.ts';
import { findSecretArn } from '../../../aws/secretsmanager/index.ts';
import { getParameter } from '../../../aws/ssm/index.ts';
import { toEnvironmentKey } from '../../../base/common/index.ts';
import { readPlaceholderTable } from '../../../input/language/index.ts';
import type { World } from '../../world/index.ts';
import type { InventedSecret } from '../sensitive-values.ts';
import { getSecretName, parseValueFrom, type SecretReference } from './secret-reference.ts';

/** 32 letters and digits are valid as a database user, a password and most signing keys. */
const PLACEHOLDER = 'overcastplaceholder0000000000000';

/**
 * Makes up the value of a secret or parameter outside the stacks. Returns undefined for one that a
 * stack defines, because a value that it lacks here is missing on AWS too.
 */
export function inventSecret(
  { service, id, key }: SecretReference,
  accounts: readonly Account[],
  worlds: readonly World[],
): string | undefined {
  const isDefined = accounts.some(({ ssm, other }) =>
    service === 'ssm'
      ? getParameter(ssm, other, id.replace(/:\d+$/, ''))
      : findSecretArn(other, id),
  );
  if (isDefined) return undefined;
  if (service === 'ssm') return findTemplateValue(id, accounts, worlds) ?? PLACEHOLDER;
  const keys = key === undefined ? listNamedKeys(id, worlds) : [];
  if (keys.length === 0) return PLACEHOLDER;
  return JSON.stringify(Object.fromEntries(keys.map((name) => [name, PLACEHOLDER])));
}

/** A container gets the placeholder that a template of its account has for the same parameter. */
function findTemplateValue(
  name: string,
  accounts: readonly Account[],
  worlds: readonly World[],
): string | undefined {
  return (
    worlds
      .flatMap((world) =>
        Object.values(world.engine.stacks).filter(({ place }) =>
          accounts.some((one) => one === world.accounts[toEnvironmentKey(place)]),
        ),
      )
      .map(({ model }) => readPlaceholderTable(model))
      // An ARN always has a slash before the name.
      .map((table) => table[`ssm ${name}`] ?? table[`ssm ${name.replace(/^\//, '')}`])
      .find(Boolean)
  );
}

/** @param value - What `inventSecret` returned. Each key of a JSON secret has the same placeholder. */
export function toInvention(secret: SecretReference, value: string): InventedSecret {
  const name = getSecretName(secret);
  return secret.service === 'ssm'
    ? { kind: 'ssm', name, value }
    : { kind: 'secret', name, value: PLACEHOLDER };
}

/** A secret of which any container reads a key is a JSON object. */
function listNamedKeys(id: string, worlds: readonly World[]): readonly string[] {
  return worlds
    .flatMap(({ docker }) => Object.values(docker))
    .flatMap(({ tasks }) => Object.values(tasks))
    .flatMap(({ spec }) => spec.containers.flatMap(({ secrets }) => secrets))
    .map(({ valueFrom }) => parseValueFrom(valueFrom))
    .flatMap((secret) => (secret.id === id ? (secret.key ?? []) : []));
}
