// The secrets and parameters that an application reads through an SDK, but no stack defines.

import type { Environment } from '../../../base/common/index.ts';
import { formatArn, toArray, toEnvironmentKey } from '../../../base/common/index.ts';
import type { MissingValue, SecretResolver } from '../../containers/index.ts';
import type { EmulatedResourceId } from '../../world/index.ts';
import type { EmulatorClient } from './client.ts';
import { EmulatorResponseError } from './client.ts';
import type { ObservedRequest } from './observer.ts';
import { OPERATIONS } from './operations.ts';
import { isFound } from './reconcile.ts';

const NAME = /^[\w/+=.@-]{1,512}$/;
const SUFFIX = /-[A-Za-z\d]{6}$/;
const READ_KINDS = new Map<unknown, MissingValue['kind']>([
  ['GetSecretValue', 'secret'],
  ['GetParameter', 'parameter'],
  ['GetParameters', 'parameter'],
  ['GetParametersByPath', 'path'],
]);

/**
 * Lists what the keys of `--secrets-file` stand for. A name can be that of a secret or of a parameter.
 *
 * @param arns - Those that the task mentions. They decide the suffix of a secret's ARN
 */
export function listGivenResources(
  keys: readonly string[],
  env: Environment,
  arns: readonly string[],
): readonly EmulatedResourceId[] {
  const toParameter = (path: string, region: string): EmulatedResourceId => ({
    kind: 'parameter',
    name: path.replace(/^(?=[^/].*\/)/, '/'),
    arn: formatArn('ssm', { ...env, region }, `parameter/${path.replace(/^\//, '')}`),
    region,
  });
  return keys.flatMap((key): readonly EmulatedResourceId[] => {
    const [, , service, region = env.region, , resource = '', id = '', ...rest] = key.split(':');
    if (service === 'ssm') return [toParameter(resource.replace('parameter/', ''), region)];
    if (service === 'secretsmanager' && rest.length === 0)
      return [{ kind: 'secret', name: id.replace(SUFFIX, ''), arn: key, region }];
    if (!NAME.test(key)) return [];
    const partial = formatArn('secretsmanager', env, `secret:${key}`);
    const arn =
      arns.find((one) => one !== partial && one.replace(SUFFIX, '') === partial) ??
      `${partial}-AbCdEf`;
    const isParameterName = /^(?!\/?(aws|ssm))[\w/.-]+$/i.test(key);
    return [
      { kind: 'secret', name: key, arn, region },
      ...(isParameterName ? [toParameter(key, region)] : []),
    ];
  });
}

/** Lists what `--invent` assumes to exist, with the values that the templates get. */
export function listAssumedResources(
  values: SecretResolver,
  env: Environment,
  arns: readonly string[],
): readonly { readonly resource: EmulatedResourceId; readonly value: string }[] {
  return (values.listAssumed?.(toEnvironmentKey(env)) ?? []).flatMap(({ kind, key, value }) =>
    listGivenResources([key], env, arns).flatMap((resource) =>
      resource.kind === kind ? { resource, value } : [],
    ),
  );
}

/** Returns what a request reads, if the emulator lacks it. */
export async function findMissingValue(
  client: EmulatorClient,
  { operation, name: given = '', region }: ObservedRequest,
): Promise<MissingValue | undefined> {
  const kind = READ_KINDS.get(operation);
  const name = given.replace(/^arn:.*?:(secret:|parameter)/, '');
  if (kind === undefined || !NAME.test(name)) return undefined;
  const lookup =
    kind === 'path'
      ? client
          .callJson('ssm', 'GetParametersByPath', { Path: name, Recursive: true })
          .then(({ Parameters }) => toArray(Parameters).length > 0)
      : OPERATIONS[kind].describe(client, { kind, name: given, arn: given, region });
  // The emulator also refuses a name that is not valid.
  const exists = await isFound(lookup).catch((error: unknown) =>
    error instanceof EmulatorResponseError ? false : Promise.reject(error),
  );
  return exists ? undefined : { kind, name };
}
