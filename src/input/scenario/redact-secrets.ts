import { isObject, type JsonObject, type JsonValue, parseObject } from '../../base/common/index.ts';

/**
 * Makes `world` safe to persist. A secret is reduced to its JSON keys (or null), and SecureString
 * values are cleared. The values do not affect the simulation.
 */
export function redactScenarioSecrets(world: JsonObject): JsonObject {
  const { secrets, ssm } = world;
  return {
    ...world,
    ...(isObject(secrets) ? { secrets: mapMembers(secrets, listSecretKeys) } : {}),
    ...(isObject(ssm) ? { ssm: mapMembers(ssm, redactSecureString) } : {}),
  };
}

function mapMembers(object: JsonObject, transform: (value: JsonValue) => JsonValue): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, transform(value)]),
  );
}

function listSecretKeys(secret: JsonValue): JsonValue {
  if (secret === true) return secret;
  const content = typeof secret === 'string' ? parseObject(secret) : secret;
  return isObject(content) ? Object.keys(content) : null;
}

function redactSecureString(parameter: JsonValue): JsonValue {
  if (!isObject(parameter) || parameter['type'] !== 'SecureString') return parameter;
  const { versions } = parameter;
  const earlier = Array.isArray(versions) ? versions.map(() => '') : versions;
  return {
    ...parameter,
    value: '',
    ...(isObject(earlier) ? { versions: mapMembers(earlier, () => '') } : {}),
    ...(Array.isArray(earlier) ? { versions: earlier } : {}),
  };
}
