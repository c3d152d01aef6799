// Service settings that the API reference or the AWS CDK forbids, but for which no rejection has
// been observed (ECS rule 1.206). They are accepted and reported as warnings.

import { isObject, type JsonObject } from '../../../base/common/index.ts';
import { toKnownNumber } from '../../resources/index.ts';
import { validateLinearSettings } from './deployment-strategy-rules.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  getMember,
  isSpecified,
  isUnresolvedIntrinsic,
  list,
  toPropertyName,
} from './request-values.ts';

const CONNECT = 'serviceConnectConfiguration';
const STRATEGY_SETTINGS = { linearConfiguration: 'LINEAR', canaryConfiguration: 'CANARY' };

/** @param definition - the request that registers the service's task definition, if it is known */
export function findForbiddenServiceSettings(
  request: JsonObject,
  definition: JsonObject | undefined,
): readonly EcsRequestError[] {
  return [
    ...(validateLinearSettings(request).length > 0 ? [] : checkStrategy(request)),
    ...checkEarlySuccess(request),
    ...checkServiceConnect(request, definition),
    ...checkVolumes(request),
  ];
}

function checkStrategy({
  deploymentConfiguration: settings,
}: JsonObject): readonly EcsRequestError[] {
  const strategy = asResolvedString(getMember(settings, 'strategy') ?? 'ROLLING');
  return Object.entries(STRATEGY_SETTINGS).flatMap(([member, needed]) => {
    const value = getMember(settings, member);
    return errorIf(
      isObject(value) && !isUnresolvedIntrinsic(value) && (strategy ?? needed) !== needed,
      `${toPropertyName(member)} is set with the ${strategy} strategy`,
      ['deploymentConfiguration', member],
      `The API reference allows it only with ${needed}. Remove it, or set Strategy to ${needed}.`,
    );
  });
}

function checkEarlySuccess({
  deploymentConfiguration: settings,
  schedulingStrategy,
}: JsonObject): readonly EcsRequestError[] {
  const criteria = getMember(settings, 'earlySuccessCriteria');
  const percent = toKnownNumber(getMember(criteria, 'healthyPercent')) ?? 100;
  const stated = getMember(settings, 'minimumHealthyPercent');
  const minimum = toKnownNumber(stated ?? (schedulingStrategy === 'DAEMON' ? 0 : 100)) ?? 0;
  if (String(getMember(criteria, 'enable')) !== 'true') return [];
  const at = ['deploymentConfiguration', 'earlySuccessCriteria'];
  const strategy = asResolvedString(getMember(settings, 'strategy')) ?? 'ROLLING';
  const missing = ['healthyPercent', 'sourceServiceRevisionCleanup'].find(
    (member) => !isSpecified(getMember(criteria, member)),
  );
  return [
    ...errorIf(
      strategy !== 'ROLLING',
      `Early success criteria are enabled with the ${strategy} strategy`,
      [...at, 'enable'],
      'The API reference allows them only with ROLLING. Remove EarlySuccessCriteria.',
    ),
    ...errorIf(
      missing !== undefined,
      `The early success criteria have no ${toPropertyName(missing ?? '')}`,
      at,
      'The API reference requires HealthyPercent and SourceServiceRevisionCleanup. Set both.',
    ),
    ...errorIf(
      percent < minimum,
      `The HealthyPercent of the early success criteria is below the MinimumHealthyPercent of ${minimum}`,
      [...at, 'healthyPercent'],
      `The API reference requires at least that value. Set HealthyPercent to ${minimum} or more.`,
    ),
  ];
}

function checkServiceConnect(
  request: JsonObject,
  definition: JsonObject | undefined,
): readonly EcsRequestError[] {
  const settings = request[CONNECT];
  const mappings = list(definition?.['containerDefinitions']).flatMap(({ portMappings }) =>
    list(portMappings),
  );
  return [
    ...errorIf(
      isSpecified(getMember(getMember(settings, 'accessLogConfiguration'), 'format')) &&
        !isSpecified(getMember(settings, 'logConfiguration')),
      'Service Connect has access logs but no log configuration',
      [CONNECT, 'accessLogConfiguration'],
      'The API reference requires one. Add LogConfiguration to ServiceConnectConfiguration.',
    ),
    ...list(getMember(settings, 'services')).flatMap(({ portName, timeout }, index) =>
      errorIf(
        isSpecified(getMember(timeout, 'perRequestTimeoutSeconds')) &&
          mappings.some(({ name, appProtocol }) => name === portName && !isSpecified(appProtocol)),
        `Port ${portName} has a request timeout but no AppProtocol`,
        [CONNECT, 'services', index, 'timeout', 'perRequestTimeoutSeconds'],
        'The API reference allows only an idle timeout for TCP. Set AppProtocol on the port mapping, or remove PerRequestTimeoutSeconds.',
      ),
    ),
  ];
}

function checkVolumes({ volumeConfigurations }: JsonObject): readonly EcsRequestError[] {
  return list(volumeConfigurations).flatMap(({ managedEBSVolume: volume }, index) =>
    errorIf(
      isSpecified(getMember(volume, 'volumeInitializationRate')) &&
        !isSpecified(getMember(volume, 'snapshotId')),
      'A volume has an initialization rate but no snapshot',
      ['volumeConfigurations', index, 'managedEBSVolume', 'volumeInitializationRate'],
      'The API reference allows it only with SnapshotId. Remove VolumeInitializationRate.',
    ),
  );
}
