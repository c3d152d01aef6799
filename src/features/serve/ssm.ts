import type { Account } from '../../aws/account/index.ts';
import { findResource, listResourcesOfType } from '../../aws/resources/index.ts';
import { getLatestVersion, getParameter, STANDARD_MAX_LENGTH } from '../../aws/ssm/index.ts';
import {
  type Environment,
  filterObjects,
  formatArn,
  type JsonObject,
  pickMembers,
  toStrings,
} from '../../base/common/index.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { readEnvironment } from './account-view.ts';
import type { LiveAccount } from './live-account.ts';
import { ApiError, getPage, type ServiceHandlers } from './protocol/index.ts';

const PARAMETER = 'AWS::SSM::Parameter';

/** Stands for the ciphertext of a SecureString parameter, whose value is never saved. */
const CIPHERTEXT = '****';

/** Reads the parameters of stacks and of the scenario. No other parameter is assumed to exist. */
export function createSsmHandlers(live: LiveAccount): ServiceHandlers {
  return {
    GetParameter: (input, request) =>
      readEnvironment(live, request, (account) => {
        const env = live.getEnvironment(request);
        const parameter = readParameter(account, env, String(input.Name), input);
        if (parameter !== undefined) return { Parameter: parameter };
        throw createReadError(account, env, String(input.Name));
      }),
    GetParameters: (input, request) =>
      readEnvironment(live, request, (account) => {
        const env = live.getEnvironment(request);
        const names = toStrings(input.Names);
        const parameters = names.map((name) => readParameter(account, env, name, input));
        return {
          Parameters: parameters.filter((parameter) => parameter !== undefined).sort(compareNames),
          InvalidParameters: names.filter((_name, index) => parameters[index] === undefined),
        };
      }),
    DescribeParameters: (input, request) =>
      readEnvironment(live, request, (account) => {
        const env = live.getEnvironment(request);
        const filters = [...filterObjects(input.ParameterFilters), ...filterObjects(input.Filters)];
        const tests = filters.map(parseFilter);
        const parameters = listNames(account)
          .flatMap((name) => describeParameter(account, env, name))
          .filter((parameter) => tests.every((test) => test(parameter)));
        const { items, nextToken = null } = getPage(parameters, {
          token: input.NextToken,
          size: Number(input.MaxResults ?? 10),
          errorCode: 'InvalidNextToken',
        });
        return { Parameters: items, NextToken: nextToken };
      }),
  };
}

function createReadError(account: Account, env: Environment, reference: string): ApiError {
  if (/^\/aws\/(?!service\/|reference\/)/.test(reference)) {
    const message = `No access to reserved parameter name: ${reference.slice(1)}.`;
    return new ApiError('AccessDeniedException', message);
  }
  const [, name, version] = /^(.*):(\d+)$/.exec(reference) ?? [];
  if (name === undefined || readParameter(account, env, name, {}) === undefined) {
    return new ApiError('ParameterNotFound', ''); // AWS sends no message.
  }
  const shown = name.replace(/^\/(?=[^/]+$)/, '');
  const message = `Systems Manager could not find version ${version} of ${shown}. Verify the version and try again.`;
  return new ApiError('ParameterVersionNotFound', message);
}

function compareNames({ Name: a }: JsonObject, { Name: b }: JsonObject): number {
  return Number(String(a) > String(b)) - Number(String(a) < String(b));
}

function listNames({ ssm, other }: Account): readonly string[] {
  const created = listResourcesOfType(other, PARAMETER).map(([name]) => name);
  return [...new Set([...Object.keys(ssm.parameters), ...created])].sort();
}

/** @param reference - A name or ARN, optionally followed by a version */
function readParameter(
  { ssm, other }: Account,
  env: Environment,
  reference: string,
  { WithDecryption: decrypts }: JsonObject,
): JsonObject | undefined {
  const selected = reference.replace(formatArn('ssm', env, 'parameter'), '');
  const parameter = getParameter(ssm, other, selected.trim());
  if (parameter === undefined) return undefined;
  const [name = '', version] = selected.split(':');
  const isSecure = parameter.type === 'SecureString';
  if (isSecure && decrypts === true) {
    throw new ApiError('AccessDeniedException', `overcast-cfn does not keep the value of ${name}.`);
  }
  return {
    Name: name,
    Type: parameter.type,
    Value: isSecure ? CIPHERTEXT : parameter.value,
    Version: Number(version ?? getLatestVersion(ssm, name.trim())),
    ...(version !== undefined && { Selector: `:${version}` }),
    ARN: formatArn('ssm', env, `parameter/${name.trim().replace(/^\//, '')}`),
    DataType: 'text',
  };
}

/** Returns the parameter's metadata, which has no value. */
function describeParameter(account: Account, env: Environment, name: string): JsonObject[] {
  const { Value: value, ...parameter } = readParameter(account, env, name, {}) ?? {};
  if (value === undefined) return [];
  const model = findResource(account.other, PARAMETER, name) ?? {};
  const needsAdvanced = String(value).length > STANDARD_MAX_LENGTH || 'Policies' in model;
  const Tier = model['Tier'] === 'Advanced' || needsAdvanced ? 'Advanced' : 'Standard';
  const details = maskNoEchoDeep(pickMembers(model, ['Description', 'AllowedPattern']));
  return [{ ...parameter, ...details, Tier }];
}

const isBelow = (name: string, path: string) => name.startsWith(path.replace(/\/?$/, '/'));

const FILTER_KEYS = ['Path', 'Name', 'Type', 'KeyId', 'Tier', 'DataType'];
const FILTER_OPTIONS = new Map<unknown, (actual: string, value: string) => boolean>([
  ['Equals', (actual, value) => actual === value],
  ['BeginsWith', (actual, value) => actual.startsWith(value)],
  ['Contains', (actual, value) => actual.includes(value)],
  ['Recursive', isBelow],
  ['OneLevel', (name, path) => isBelow(name, path) && !name.includes('/', path.length + 1)],
]);

function parseFilter({ Key, Option: option, Values: values }: JsonObject) {
  const key = String(Key);
  if (!FILTER_KEYS.includes(key) && !key.startsWith('tag:')) {
    const message = `The following filter key is not valid: ${key}. Valid filter keys include: [${FILTER_KEYS.join(', ')}].`;
    throw new ApiError('InvalidFilterKey', message);
  }
  if (key === 'KeyId' || key.startsWith('tag:')) {
    throw new ApiError(
      'InvalidFilterKey',
      'overcast-cfn does not support filters on keys or tags.',
    );
  }
  const matches = FILTER_OPTIONS.get(option ?? (key === 'Path' ? 'OneLevel' : 'Equals'));
  if (matches === undefined) {
    throw new ApiError('InvalidFilterOption', `The filter option ${option} is not valid.`);
  }
  const member = key === 'Path' ? 'Name' : key;
  return (parameter: JsonObject) =>
    toStrings(values).some((value) => matches(String(parameter[member]), value));
}
