/** AWS Secrets Manager: secret lookup, JSON keys and generated values. */
export { findAttachedDatabase } from './connection.ts';
export type { SecretsState, SecretVersion } from './secrets.ts';
export {
  ANY_SUFFIX,
  createSecretsState,
  describeMissingStage,
  describeUnreadKey,
  findMissingStage,
  findSecretArn,
  findSecretEncryption,
  findSecretMetadata,
  getSecretKeys,
  getSecretString,
  hasSecretSuffix,
  isMisreadPartialArn,
  listSecretNameCandidates,
  readSecretKey,
} from './secrets.ts';
