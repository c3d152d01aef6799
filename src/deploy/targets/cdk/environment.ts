// Chooses the account and Region that a CDK app receives. The CDK CLI takes them from credentials.

import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  DEFAULT_ACCOUNT,
  DEFAULT_REGION,
  type Environment,
  isError,
  type JsonObject,
  toEnvironmentKey,
  UserError,
} from '../../../base/common/index.ts';

export interface RequestedEnvironment {
  readonly account?: string | undefined;
  readonly region?: string | undefined;
  /** Applies if nothing else names a Region. */
  readonly profileRegion?: string | undefined;
}

export interface EnvironmentChoice {
  readonly environment: Environment;
  /** `cache` and `variables` mean that they supplied at least one of the two values. */
  readonly source: 'options' | 'variables' | 'cache' | 'default';
  /** A short phrase. */
  readonly reason: string;
  /** The other environments with cached lookups that the options and variables allow. */
  readonly alternatives: readonly Environment[];
}

const ACCOUNT_IN_KEY = /(?<=:account=)\d{12}(?=:|$)/;
const REGION_IN_KEY = /(?<=:region=)[a-z]{2,4}(?:-[a-z]+)+-\d+(?=:|$)/;

/**
 * Options override the variables. What both leave open comes from the cached lookups, if
 * these agree on it.
 *
 * @throws UserError `InvalidOption` if a variable is malformed
 */
export function chooseEnvironment(
  requested: RequestedEnvironment,
  variables: NodeJS.ProcessEnv,
  context: JsonObject,
): EnvironmentChoice {
  const account = requested.account ?? readVariable(variables, 'CDK_DEFAULT_ACCOUNT');
  const regionName = findRegionVariable(variables);
  const region = requested.region ?? (regionName && variables[regionName]);
  const cached = listCachedEnvironments(context).filter(
    (other) =>
      other.accountId === (account ?? other.accountId) && other.region === (region ?? other.region),
  );
  const environment = {
    accountId: account ?? findShared(cached, 'accountId') ?? DEFAULT_ACCOUNT,
    region: region ?? findShared(cached, 'region') ?? requested.profileRegion ?? DEFAULT_REGION,
  };
  const chosen = { environment, alternatives: [] };
  if (cached.length > 1) {
    const reason = 'lookups are cached for several environments';
    return { environment, source: 'default', reason, alternatives: cached };
  }
  if (cached.length === 1 && (account === undefined || region === undefined)) {
    return { ...chosen, source: 'cache', reason: 'the environment of the cached lookups' };
  }
  const names = [
    ...(account === requested.account ? [] : ['CDK_DEFAULT_ACCOUNT']),
    ...(region === requested.region ? [] : [regionName]),
  ];
  if (names.length > 0) {
    return { ...chosen, source: 'variables', reason: `from ${names.join(' and ')}` };
  }
  if (region === undefined && requested.profileRegion !== undefined) {
    return { ...chosen, source: 'variables', reason: 'the Region of the AWS profile' };
  }
  return (account ?? region) === undefined
    ? { ...chosen, source: 'default', reason: 'the default' }
    : { ...chosen, source: 'options', reason: 'as requested' };
}

/** Lists the variables of an app whose values in `environment` the user did not name. */
export function listChosenVariables(
  environment: Environment,
  requested: RequestedEnvironment,
  variables: NodeJS.ProcessEnv,
): readonly string[] {
  const account = requested.account ?? readVariable(variables, 'CDK_DEFAULT_ACCOUNT');
  const regionName = findRegionVariable(variables);
  const region =
    requested.region ?? (regionName && variables[regionName]) ?? readProfileRegion(variables);
  return [
    ...(account === environment.accountId ? [] : ['CDK_DEFAULT_ACCOUNT']),
    ...(region === environment.region ? [] : ['CDK_DEFAULT_REGION']),
  ];
}

/**
 * Lists the alternatives that would answer the most of the lookups that the app missed. The list
 * is empty if none answers any, as for an app that sets its own environment.
 */
export function listFittingEnvironments(
  { environment, alternatives }: EnvironmentChoice,
  missingKeys: readonly string[],
  context: JsonObject,
): readonly Environment[] {
  const counts = alternatives.map(({ accountId, region }) => {
    const moved = missingKeys.map((key) =>
      key
        .replace(ACCOUNT_IN_KEY, (used) => (used === environment.accountId ? accountId : used))
        .replace(REGION_IN_KEY, (used) => (used === environment.region ? region : used)),
    );
    return moved.filter((key) => Object.hasOwn(context, key)).length;
  });
  const most = Math.max(1, ...counts);
  return alternatives.filter((_, index) => counts[index] === most);
}

/** The CDK CLI derives `CDK_DEFAULT_REGION` from the first of these that is set. */
const REGION_VARIABLES = [
  'AWS_REGION',
  'AMAZON_REGION',
  'AWS_DEFAULT_REGION',
  'AMAZON_DEFAULT_REGION',
];

/** Other tools accept names such as `local` in the general variables, so those are skipped. */
function findRegionVariable(variables: NodeJS.ProcessEnv): string | undefined {
  if (readVariable(variables, 'CDK_DEFAULT_REGION') !== undefined) return 'CDK_DEFAULT_REGION';
  return REGION_VARIABLES.find((name) => isRegion(variables[name]));
}

function isRegion(text = ''): boolean {
  return VARIABLES.CDK_DEFAULT_REGION[0].test(text);
}

/** Reads the Region of the selected profile, or else of the default one, as the CDK CLI does. */
export function readProfileRegion(variables: NodeJS.ProcessEnv): string | undefined {
  const file = variables['AWS_CONFIG_FILE'] || join(homedir(), '.aws', 'config');
  if (!isReadableFile(file)) return undefined;
  const sections = readFileSync(file, 'utf8').split(/^\s*\[(?:profile\s+)?/m);
  const profile = variables['AWS_PROFILE'] || variables['AWS_DEFAULT_PROFILE'] || 'default';
  return [profile, 'default']
    .map((name) => sections.find((section) => section.startsWith(`${name}]`)) ?? '')
    .map((section) => /^region\s*=\s*([\w-]+)/m.exec(section)?.[1])
    .find(isRegion);
}

function isReadableFile(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return statSync(file).isFile();
  } catch (error) {
    if (isError(error) && 'syscall' in error) return false;
    throw error;
  }
}

export function formatEnvironmentOptions({ accountId, region }: Environment): string {
  return `--account ${accountId} --region ${region}`;
}

/** A key has the form `vpc-provider:account=111122223333:…:region=eu-west-1:…`. */
export function listCachedEnvironments(context: JsonObject): readonly Environment[] {
  const found = Object.keys(context).flatMap((key) => {
    const accountId = ACCOUNT_IN_KEY.exec(key)?.[0];
    const region = REGION_IN_KEY.exec(key)?.[0];
    return accountId === undefined || region === undefined ? [] : [{ accountId, region }];
  });
  return [...new Map(found.map((entry) => [toEnvironmentKey(entry), entry])).values()];
}

function findShared(all: readonly Environment[], field: keyof Environment): string | undefined {
  const [first, ...others] = new Set(all.map((environment) => environment[field]));
  return others.length === 0 ? first : undefined;
}

const VARIABLES = {
  CDK_DEFAULT_ACCOUNT: [/^\d{12}$/, 'an account ID with 12 digits'],
  CDK_DEFAULT_REGION: [/^[a-z]{2,4}(-[a-z]+)+-\d+$/, 'a Region such as us-east-1'],
} as const;

function readVariable(variables: NodeJS.ProcessEnv, name: keyof typeof VARIABLES) {
  const value = variables[name] || undefined;
  const [pattern, expected] = VARIABLES[name];
  if (value === undefined || pattern.test(value)) return value;
  throw new UserError('InvalidOption', `${name} is not ${expected}`, {
    hint: 'Correct or unset the environment variable.',
  });
}
