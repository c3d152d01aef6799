import {
  asNumber,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { ecsFailures } from '../failures.ts';
import { validateBounds } from './deployment-strategy-rules.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, getMember, isSpecified, list } from './request-values.ts';
import { FARGATE_PROVIDERS } from './strategy-items.ts';

const STRATEGY = 'capacityProviderStrategy';
/** `1.4` is undocumented, but published commands use it. */
const PLATFORM_VERSIONS = ['LATEST', '1.4.0', '1.4', '1.3.0', '1.2.0', '1.1.0', '1.0.0'];
const WINDOWS_VERSIONS = ['LATEST', '1.0.0'];
const NO_PLATFORM = 'The specified platform does not exist.';

/** A capacity provider strategy takes precedence over the launch type. */
export function runsOnFargate(request: JsonObject): boolean {
  if (!isSpecified(request[STRATEGY])) return request['launchType'] === 'FARGATE';
  return list(request[STRATEGY]).some(({ capacityProvider }) => isFargate(capacityProvider));
}

/** Mixing Fargate and Auto Scaling group providers is reported first (ECS rule 7.14). */
export function mixesProviders(request: JsonObject): boolean {
  return isMixed(list(request[STRATEGY]));
}

export function getLaunchPath(request: JsonObject): Path {
  return [isSpecified(request[STRATEGY]) ? STRATEGY : 'launchType'];
}

function isFargate(provider: JsonValue | undefined): boolean {
  return FARGATE_PROVIDERS.includes(asResolvedString(provider) ?? '');
}

const LAUNCH_TYPE_CONFLICT =
  'Specifying both a launch type and capacity provider strategy is not supported. Remove one and try again.';

/**
 * Rejects a launch type combined with a strategy on creation. An update that sets a strategy
 * switches to it (ECS rules 1.30, 1.59).
 */
export function validateLaunchType(request: JsonObject): readonly EcsRequestError[] {
  const both = list(request[STRATEGY]).length > 0 && isSpecified(request['launchType']);
  return errorIf(both, LAUNCH_TYPE_CONFLICT, [STRATEGY]);
}

/**
 * Validates the strategy of a service, task or cluster (ECS rules 1.61, 1.62, 7.12, 7.14). The
 * number of providers is reported as a quota (ECS rule 9.4).
 */
export function validateCapacityStrategy(
  request: JsonObject,
  field = STRATEGY,
): readonly EcsRequestError[] {
  const items = list(request[field]);
  const withBase = items.filter(({ base }) => (asNumber(base) ?? 0) > 0).length;
  return [
    ...items.flatMap((item, index) => validateStrategyItem(item, [field, index])),
    ...errorIf(
      withBase > 1,
      'There are multiple capacity providers in the specified capacity provider strategy with a base value defined',
      [field],
    ),
    ...errorIf(
      haveNoWeight(items),
      'There are no capacity providers in the capacity provider strategy with a weight value greater than zero',
      [field],
    ),
    ...errorIf(
      isMixed(items), // AWS's wording has not been observed.
      'A capacity provider strategy cannot contain both Fargate and Auto Scaling group capacity providers.',
      [field],
      'Use either FARGATE and FARGATE_SPOT or Auto Scaling group providers. To use both kinds, create a second service.',
    ),
  ];
}

/** See ECS rule 7.12. AWS's wording has not been observed. */
function validateStrategyItem(
  { weight, base }: JsonObject,
  path: Path,
): readonly EcsRequestError[] {
  return [
    ...validateBounds(weight, [...path, 'weight'], 0, 1000),
    ...validateBounds(base, [...path, 'base'], 0, 100_000).map((error) => ({
      ...error,
      message: `The specified base value '${base}' is invalid. Specify an integer between 0 and 100000 and try again.`,
    })),
  ];
}

/** Accepts a single provider without a weight, which AWS is not known to reject (ECS rule 1.62). */
function haveNoWeight(items: readonly JsonObject[]): boolean {
  const [first] = items;
  if (first === undefined || !items.every(({ weight = 0 }) => weight === 0)) return false;
  return items.length > 1 || first['weight'] === 0;
}

function isMixed(items: readonly JsonObject[]): boolean {
  const others = items.filter(({ capacityProvider }) => !isFargate(capacityProvider));
  const isKnown = ({ capacityProvider: provider }: JsonObject) =>
    asResolvedString(provider) !== undefined || isResourceRef(provider);
  return others.length > 0 && others.length < items.length && others.every(isKnown);
}

/** Parameters are already resolved, so a `Ref` is a template resource and never Fargate. */
function isResourceRef(provider: JsonValue | undefined): boolean {
  return isObject(provider) && Object.keys(provider).join().toLowerCase() === 'ref';
}

const PUBLIC_IP_HINT =
  'Tasks on EC2 instances cannot have a public IP. Remove AssignPublicIp, or run the service on Fargate.';

/** Tasks on EC2 instances cannot have a public IP (ECS rule 1.90). */
export function validatePublicIp(request: JsonObject): readonly EcsRequestError[] {
  const steps = ['networkConfiguration', 'awsvpcConfiguration', 'assignPublicIp'];
  const isEnabled = steps.reduce<JsonValue | undefined>(getMember, request) === 'ENABLED';
  const onInstances = request['launchType'] === 'EC2' && !isSpecified(request[STRATEGY]);
  const failure = ecsFailures.publicIpUnsupported.create();
  const fixes = [[{ path: steps, value: 'DISABLED' }]];
  return errorIf(isEnabled && onInstances, failure, steps, PUBLIC_IP_HINT, fixes);
}

/** The version must exist, and applies only to Fargate (ECS rules 1.45, 1.81). */
export function validatePlatformVersion(request: JsonObject): readonly EcsRequestError[] {
  const { platformVersion, launchType } = request;
  const path = ['platformVersion'];
  const version = asResolvedString(platformVersion);
  if (version === undefined || version === '') return [];
  if (launchType === 'EC2' && !isSpecified(request[STRATEGY])) {
    const message = 'The platform version must be null when specifying an EC2 launch type.';
    return [{ message, path, hint: 'Only Fargate has platform versions. Remove PlatformVersion.' }];
  }
  if (!runsOnFargate(request)) return [];
  // Whether 1.0.0 is retired depends on the operating system.
  if (/^1\.[1-3]\.0$/.test(version)) return rejectRetiredVersion(version);
  if (PLATFORM_VERSIONS.includes(version.toUpperCase())) return [];
  return rejectVersion(NO_PLATFORM, `Fargate has no platform version ${version}.`);
}

/** See ECS rule 1.139. AWS's wording has not been observed. */
function rejectRetiredVersion(version: string): readonly EcsRequestError[] {
  return rejectVersion(
    `Fargate platform version ${version} is retired.`,
    'Linux versions before 1.4.0 cannot start new tasks.',
  );
}

function rejectVersion(message: string, cause: string): readonly EcsRequestError[] {
  const path = ['platformVersion'];
  const hint = `${cause} Set PlatformVersion to LATEST.`;
  const fixes = [[{ path, value: 'LATEST' }]];
  return [{ message, path, hint, fixes, code: 'PlatformUnknownException' }];
}

/** Windows has its own platform versions and cannot use Fargate Spot (ECS rules 1.81, 1.140). */
export function validateOperatingSystem(
  request: JsonObject,
  { runtimePlatform }: JsonObject,
): readonly EcsRequestError[] {
  const system = asResolvedString(getMember(runtimePlatform, 'operatingSystemFamily') ?? 'LINUX');
  if (system === undefined || !runsOnFargate(request)) return [];
  const version = asResolvedString(request['platformVersion']) || 'LATEST';
  if (!system.startsWith('WINDOWS'))
    return version === '1.0.0' ? rejectRetiredVersion(version) : [];
  if (!WINDOWS_VERSIONS.includes(version.toUpperCase())) {
    return rejectVersion(NO_PLATFORM, 'The only platform version for Windows is 1.0.0.');
  }
  const items = list(request[STRATEGY]);
  const spot = items.findIndex(
    ({ capacityProvider, weight, base }) =>
      capacityProvider === 'FARGATE_SPOT' &&
      (items.length === 1 || (asNumber(weight) ?? 0) + (asNumber(base) ?? 0) > 0),
  );
  return errorIf(
    spot >= 0, // AWS's wording has not been observed.
    'The FARGATE_SPOT capacity provider does not support Windows tasks.',
    [STRATEGY, spot, 'capacityProvider'],
    'Use only the FARGATE capacity provider for this service.',
  );
}
