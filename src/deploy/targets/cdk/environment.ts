// Chooses the account and Region that a CDK app receives. The CDK CLI takes them from credentials.

import {
  DEFAULT_ACCOUNT,
  DEFAULT_REGION,
  type Environment,
  type JsonObject,
  toEnvironmentKey,
  UserError,
} from '../../../base/common/index.ts';

export interface RequestedEnvironment {
  readonly account?: string | undefined;
  readonly region?: string | undefined;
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
 * Options override the CDK's variables. What both leave open comes from the cached lookups, if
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
  const region = requested.region ?? readVariable(variables, 'CDK_DEFAULT_REGION');
  const cached = listCachedEnvironments(context).filter(
    (other) =>
      other.accountId === (account ?? other.accountId) && other.region === (region ?? other.region),
  );
  const environment = {
    accountId: account ?? findShared(cached, 'accountId') ?? DEFAULT_ACCOUNT,
    region: region ?? findShared(cached, 'region') ?? DEFAULT_REGION,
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
    ...(region === requested.region ? [] : ['CDK_DEFAULT_REGION']),
  ];
  if (names.length > 0) {
    return { ...chosen, source: 'variables', reason: `from ${names.join(' and ')}` };
  }
  return (account ?? region) === undefined
    ? { ...chosen, source: 'default', reason: 'the default' }
    : { ...chosen, source: 'options', reason: 'as requested' };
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

const ALIASES = {
  accountId: [
    'AWS_ACCOUNT_ID',
    'AWS_ACCOUNT',
    'AWS_DEFAULT_ACCOUNT',
    'CDK_DEPLOY_ACCOUNT',
    'CDK_ACCOUNT',
    'ACCOUNT_ID',
  ],
  region: ['AWS_REGION', 'AWS_DEFAULT_REGION', 'CDK_DEPLOY_REGION', 'CDK_REGION', 'REGION'],
} as const;

/** Returns the other variables from which apps read their environment, unless they are set. */
export function listUnsetAliases(
  environment: Environment,
  variables: NodeJS.ProcessEnv,
): { readonly [name: string]: string } {
  const entries = (['accountId', 'region'] as const).flatMap((field) =>
    ALIASES[field].map((name) => [name, environment[field]] as const),
  );
  return Object.fromEntries(entries.filter(([name]) => variables[name] === undefined));
}

export function formatEnvironmentOptions({ accountId, region }: Environment): string {
  return `--account ${accountId} --region ${region}`;
}

/** A key has the form `vpc-provider:account=111122223333:…:region=eu-west-1:…`. */
function listCachedEnvironments(context: JsonObject): readonly Environment[] {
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
