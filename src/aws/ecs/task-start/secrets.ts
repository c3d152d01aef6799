import { listSecretCalls } from '../../iam/index.ts';
import { findParameterKey, getParameter, isAssumedParameter } from '../../ssm/index.ts';
import { asResolvedString, getMember, list } from '../requests/request-values.ts';
import {
  assumeActorEffect,
  createMissingFailure,
  listTaskContainers,
  locateInDefinition,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkKeyEnabled, resolveEncryption } from './keys.ts';
import { checkTaskEgress } from './network.ts';
import { checkExecutionRole } from './permissions.ts';
import {
  checkBareSecretName,
  checkParameterArnSlashes,
  checkSecretArnFormat,
  describeEmptyReference,
  type SecretUsage,
} from './secret-names.ts';
import { checkSecretAccess, type RequiredSecret } from './secret-values.ts';

const RETRIEVAL_FAILED =
  'ResourceInitializationError: unable to pull secrets or registry auth: execution resource retrieval failed:';
const RETRIED = 'service call has been retried 1 time(s):';
const NO_SECRET = `${RETRIEVAL_FAILED} unable to retrieve secret from asm: ${RETRIED}`;

/**
 * Container and log driver secrets are fetched before images are pulled (ECS rules 6.130, 6.132).
 */
export function checkContainerSecrets(task: TaskStartContext): readonly TaskStartFailure[] {
  return listTaskContainers(task).flatMap(({ container, name, path }) => {
    const entries = list(container['secrets']).map((secret, index) => ({
      secret,
      path: [...path, 'Secrets', index, 'ValueFrom'],
    }));
    const logSecrets = list(getMember(container['logConfiguration'], 'secretOptions')).map(
      (secret, index) => ({
        secret,
        path: [...path, 'LogConfiguration', 'SecretOptions', index, 'ValueFrom'],
      }),
    );
    return [...entries, ...logSecrets].flatMap(({ secret, path: at }) => {
      const valueFrom = asResolvedString(secret['valueFrom']);
      if (valueFrom === undefined) return [];
      const reference = {
        container: name,
        valueFrom,
        at,
        use: `${secret['name']} in container ${name}`,
      };
      if (valueFrom === '') return describeEmptyReference(task, reference, RETRIEVAL_FAILED);
      if (!valueFrom.includes(':secretsmanager:')) return checkParameter(task, reference);
      const malformed = checkSecretArnFormat(task, reference, NO_SECRET);
      return malformed.length > 0
        ? malformed
        : checkSecretAccess(task, toRequiredSecret(reference));
    });
  });
}

/** `valueFrom` is a secret ARN, optionally followed by a JSON key, stage and version. */
function toRequiredSecret({ valueFrom, ...reference }: SecretUsage): RequiredSecret {
  const parts = valueFrom.split(':');
  const secret = parts.slice(0, 7).join(':');
  const key = parts[7] ?? '';
  return {
    ...reference,
    secret,
    version: { stage: parts[8] ?? '', id: parts[9] ?? '' },
    findMissingKey: (keys) => (key === '' || keys.includes(key) ? undefined : key),
    formatReason: (error) =>
      `${NO_SECRET} failed to fetch secret ${secret} from secrets manager: ${error}`,
    formatMissingKey: () =>
      `${NO_SECRET} retrieved secret from Secrets Manager did not contain json key ${key}`,
  };
}

function checkParameter(
  task: TaskStartContext,
  reference: SecretUsage,
): readonly TaskStartFailure[] {
  const { container, valueFrom, use, at } = reference;
  const step: StartStep = {
    container,
    before: 'pull',
    purpose: `to read ${valueFrom} for ${use}`,
    use,
    formatReason: (error) =>
      `${RETRIEVAL_FAILED} unable to retrieve secrets from ssm: ${RETRIED} ${error}`,
  };
  const { account, assume } = task;
  // The ARN always has a slash before the name; the name itself may not.
  const inArn = /:parameter(\/(.+))$/.exec(valueFrom);
  const [name = valueFrom, bareName = name] = inArn?.slice(1) ?? [];
  const key = findParameterKey(account.ssm, name) ?? findParameterKey(account.ssm, bareName);
  const calls = listSecretCalls(task.env, valueFrom, resolveEncryption(task, key));
  const failures = [
    ...checkTaskEgress(task, 'ssm', step, calls.slice(0, 1)), // KMS is called indirectly.
    ...checkExecutionRole(task, calls, step),
    ...checkKeyEnabled(task, key, step, (arn) => `InvalidKeyId: ${arn} is disabled.`),
  ];
  const exists = [name, bareName].some(
    (candidate) => getParameter(account.ssm, account.other, candidate) !== undefined,
  );
  const missing = step.formatReason(`invalid ssm parameters: ${name}`);
  const misnamed = exists
    ? []
    : checkBareSecretName(task, reference, failures[0]?.reason ?? missing);
  const first = [
    ...checkParameterArnSlashes(task, reference, failures[0]),
    ...misnamed,
    ...failures,
  ].slice(0, 1);
  if (first.length > 0 || exists) return first;
  const claim = `SSM parameter ${name} exists and has a valid value`;
  if (assumeActorEffect(task, { kind: 'parameter', names: [name, bareName] }, claim)) return [];
  if (isAssumedParameter(account.ssm, account.other, name)) {
    assume(claim, 'stored-value');
    return [];
  }
  return [
    createMissingFailure(step, {
      reason: missing,
      text: `SSM parameter ${name} does not exist (needed for ${use})`,
      sharedCause: `SSM parameter ${name}`,
      use,
      hint: "Create the parameter in the service's region before you deploy.",
      at: locateInDefinition(task, at),
    }),
  ];
}

/**
 * Registry credentials are a JSON secret with `username` and `password`.
 *
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/private-auth.html
 */
export function checkRegistryCredentials(task: TaskStartContext): readonly TaskStartFailure[] {
  return listTaskContainers(task).flatMap(({ container, name, path }) => {
    const credentials = container['repositoryCredentials'];
    const secret = asResolvedString(getMember(credentials, 'credentialsParameter'));
    if (!secret) return [];
    const errorPrefix = `${RETRIEVAL_FAILED} unable to get registry auth from asm: ${RETRIED}`;
    return checkSecretAccess(task, {
      container: name,
      secret,
      use: `the registry credentials of container ${name}`,
      at: [...path, 'RepositoryCredentials', 'CredentialsParameter'],
      formatReason: (error) =>
        `${errorPrefix} asm fetching secret from the service for ${secret}: ${error}`,
      findMissingKey: (keys) => {
        const entries = keys.map((key) => key.toLowerCase()); // Keys are case-insensitive.
        return ['username', 'password'].find((key) => !entries.includes(key));
      },
      formatMissingKey: (key) =>
        `${errorPrefix} asm fetching ${key}: AuthorizationData is malformed, empty field`,
    });
  });
}
