/** Utilities shared by all modules. Contains no AWS service behavior. */

export type { Acceptance, AcceptanceKey } from './acceptance.ts';
export { assert, assertDefined, assertNever } from './assert.ts';
export { appendChoices, formatChoices, suggestChoices } from './choices.ts';
export type { CidrBlock } from './cidr-block.ts';
export { containsBlock, parseCidrBlock, pickAddress, pickHost } from './cidr-block.ts';
export type { Clock, ClockWait, WakeSource } from './clock.ts';
export { systemClock, virtualClock } from './clock.ts';
export {
  type ContainerEntries,
  type ContainerEntry,
  type ContainerPlace,
  createTestServer,
  listContainerKeys,
  MAX_SCALE,
  mergeContainerEntries,
  type PreStartCommand,
  TEST_LOGIN,
  type TestServer,
} from './container-entries.ts';
export { type DeclaredContainer, listContainerDefinitions, listContainers } from './containers.ts';
export { containsWord } from './contains-word.ts';
export { addMarkedColor, escapeControlCharacters } from './control-characters.ts';
export { computeDigest } from './digest.ts';
export { isDotenvFile } from './dotenv-file.ts';
export {
  findErrorLines,
  findFinalError,
  findSpeaker,
  listLoggedErrors,
  namesSetting,
  quoteError,
  summarizeOutput,
  truncateOutput,
} from './error-lines.ts';
export type { DetailedFailure, FailureDetail, FailureFormat, FailureParser } from './failure.ts';
export { defineFailure, withBlockers, withDetail } from './failure.ts';
export { findDeep } from './find-deep.ts';
export type { DueEntry, DueHeap } from './heap.ts';
export { createHeap, delayDue, peekDueMs, popDue, pushDue } from './heap.ts';
export { askAboutName, type Help, type Hint, joinHelp, toHelp } from './help.ts';
export type {
  Brand,
  ClusterArn,
  DeploymentId,
  Environment,
  EnvironmentKey,
  LogicalId,
  OperationId,
  ServiceArn,
  StackId,
  TaskDefinitionArn,
  TaskId,
} from './identifiers.ts';
export {
  DEFAULT_ACCOUNT,
  DEFAULT_REGION,
  extractName,
  formatArn,
  getPartition,
  getUrlSuffix,
  parseEnvironmentKey,
  parseServiceHost,
  toEnvironmentKey,
} from './identifiers.ts';
export { isImageMetadataParameter } from './image-parameters.ts';
export { isImageReference } from './image-reference.ts';
export {
  forgetInputs,
  type InputObserver,
  observeInputs,
  reportAssetDirectory,
  reportBuildDirectory,
  reportInput,
} from './input-files.ts';
export { createInputSizeError, MAX_INPUT_BYTES } from './input-limit.ts';
export { isError } from './is-error.ts';
export type { JsonObject, JsonValue, Path } from './json.ts';
export {
  ATTACHMENT,
  asNonEmptyString,
  asNumber,
  asString,
  asText,
  collectAtPath,
  copyJson,
  filterObjects,
  formatJsonValue,
  getAtPath,
  getMember,
  getMemberInAnyCase,
  getOwnMember,
  isObject,
  isScalar,
  jsonEquals,
  keepAttachment,
  mapPairs,
  mapStrings,
  mapTexts,
  parseGoBool,
  parseObject,
  parsePointer,
  pickMembers,
  replaceAtPath,
  setMember,
  splitNames,
  toArray,
  toObject,
  toPointer,
  toStringMap,
  toStrings,
  toValuePath,
  wrapInArray,
} from './json.ts';
export { createLimiter, type Limiter } from './limiter.ts';
export {
  canMatchPattern,
  findLiteralParts,
  isAlwaysRejected,
  measureLiteralParts,
} from './literal-parts.ts';
export {
  DATA_HOST,
  EMULATED_SERVICES,
  findServerName,
  formatServerImage,
  isServerImage,
  isServerType,
  runsAs,
  SERVER_NAMES,
  SERVERS,
  type ServerName,
  type ServerRow,
  selectServer,
} from './local-servers.ts';
export {
  DATABASE_PARTS,
  type DatabaseReference,
  formatDatabaseReference,
  isNamedResource,
  type LocalBucket,
  type LocalNeed,
  type LocalParameter,
  type LocalSettings,
  listDatabaseReferences,
  listStackNames,
  type ResourcePlace,
  replaceDatabaseReferences,
  toKeyPrefix,
} from './local-settings.ts';
export { escapeLogCommands } from './log-commands.ts';
export {
  isLikelyPassword,
  listLabeledSecrets,
  MASK,
  maskOutput,
  maskValues,
  selectLongValues,
} from './mask-output.ts';
export { memoize, memoizeWeakly } from './memoize.ts';
export type { NetworkHop } from './network-hop.ts';
export { omitUndefined } from './omit-undefined.ts';
export { OPEN_FILES_ASSUMPTION } from './open-files.ts';
export {
  describeOrigin,
  indexOrigins,
  isAppInput,
  isGuess,
  type Origin,
  type Origins,
  type StandIn,
  toInputKey,
} from './origin.ts';
export { listPipelineTokens, replacePipelineTokens } from './pipeline-tokens.ts';
export {
  containsPlaceholder,
  getPlaceholderIpv6Block,
  PLACEHOLDER_IPV6_BLOCK,
  PLACEHOLDER_IPV6_RANGE,
  PLACEHOLDER_REGISTRY,
  UNKNOWN_PART,
} from './placeholders.ts';
export { normalizePlatform } from './platform.ts';
export { CONFIG_FILES, SKIP_PLUGIN_VARIABLE } from './product-names.ts';
export type { ProjectChoice } from './project-choice.ts';
export type { Queue } from './queue.ts';
export { createQueue, dequeue, enqueue, getNextWakeMs } from './queue.ts';
export type { RandomState } from './random.ts';
export {
  ALPHANUMERIC,
  DIGITS,
  deriveSeed,
  HEX,
  nextHex32,
  nextInt,
  nextString,
  nextUint32,
  nextUuid,
  seedRandom,
} from './random.ts';
export { isDistinctive, type Redaction, redactValues } from './redact.ts';
export { enableRegExpFallback } from './regexp-fallback.ts';
export { digestSecret } from './secret-digests.ts';
export {
  isSecretName,
  isSettingName,
  mayBeCutShort,
  mayHoldSecret,
  mayNameSecret,
  namesSecretVariable,
  SECRET_WORD,
  toWords,
} from './secret-names.ts';
export { findSecretStep, type SecretStep } from './secret-steps.ts';
export { EXTENDED_TIMEOUT_MS, getServiceTimeoutMs } from './service-timeout.ts';
export {
  ECS_DAEMON,
  ECS_DAEMON_DEFINITION,
  EXPRESS_SERVICE,
  isContainerServiceType,
  isEcsServiceType,
  STACK_TYPE,
} from './service-types.ts';
export {
  chainCommands,
  formatCommandLine,
  formatExport,
  quotePosixWord,
  quoteShellWord,
  selectForShell,
  substituteOutput,
} from './shell.ts';
export type { SourceSpan } from './source-span.ts';
export { listDefiniteCodes, matchesStatusCode } from './status-codes.ts';
export { flattenText, joinParts, splitIntoParts } from './string-parts.ts';
export { escapeSub, parseSub, parseSubArgument } from './sub-parser.ts';
export type { Symptom } from './symptom.ts';
export {
  createTemporaryDirectory,
  createTemporaryDirectoryError,
  explainFullDisk,
} from './temporary-files.ts';
export {
  decodeText,
  encodeTextLike,
  hasNullLetters,
  NULL_LETTERS,
  requireDecoded,
} from './text-encoding.ts';
export type { EpochMs } from './time.ts';
export {
  addMs,
  HOUR_MS,
  MINUTE_MS,
  parseDurationMs,
  SECOND_MS,
  SIMULATION_START_MS,
  toIsoDuration,
  toRfc3339,
} from './time.ts';
export { scaleTimeout } from './timeout-factor.ts';
export type { UserErrorCode, UserErrorDetails } from './user-error.ts';
export {
  computeEditDistance,
  ignoreUserError,
  isMisspelling,
  suggestName,
  UserError,
} from './user-error.ts';
export { type Note, type NoteKind, REMINDER_MS, reportWait, SILENT_WAIT_MS } from './waits.ts';
export { matchesGlob, matchesWildcard } from './wildcards.ts';
export { reportWork, WORK_CHANNEL, type Work } from './work.ts';
