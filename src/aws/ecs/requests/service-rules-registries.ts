import { asText, type JsonObject } from '../../../base/common/index.ts';
import type { NetworkMode } from '../../task-runtime/index.ts';
import { ecsFailures } from '../failures.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, isSpecified, list } from './request-values.ts';
import { validateContainerReference } from './service-rules-load-balancers.ts';

const SRV_PORT_MESSAGE =
  "When specifying a value for serviceRegistries that is configured to use a type 'SRV' DNS record, you must also enter a value for either 'port' or the 'containerName' and 'containerPort' combination, but not both.";
/** Matches `!GetAtt Registry.Arn`; `Ref` returns only the ID. */
const REGISTRY_ARN = /^arn:[\w-]+:servicediscovery:[^:]*:[^:]*:service\/./;

/** See ECS rules 1.53, 1.65, 1.93, 1.95. */
export function validateServiceRegistries(request: JsonObject): readonly EcsRequestError[] {
  const registries = list(request['serviceRegistries']);
  const path = ['serviceRegistries'];
  return [
    ...errorIf(
      registries.length > 0 && request['launchType'] === 'EXTERNAL',
      'Service registries are not supported for external launch type.',
      path,
    ),
    ...errorIf(registries.length > 1, 'service registries can have at most 1 items', path),
    ...registries.flatMap(({ registryArn, port, containerName, containerPort }, index) => {
      const arn = asResolvedString(registryArn);
      const isArn = arn === undefined || REGISTRY_ARN.test(arn);
      return [
        ...errorIf(!isArn, ecsFailures.invalidRegistryArn.create({ arn: String(arn) }), [
          ...path,
          index,
          'registryArn',
        ]),
        ...errorIf(
          isSpecified(port) && isSpecified(containerName) && isSpecified(containerPort),
          `${SRV_PORT_MESSAGE} Registry: ${arn}`,
          [...path, index, 'port'],
        ),
      ];
    }),
  ];
}

/** Reuses AWS's wording for load balancers (ECS rules 1.31, 7.15). */
export function validateRegistryContainers(
  request: JsonObject,
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  return list(request['serviceRegistries']).flatMap(({ containerName }, index) =>
    validateContainerReference(containers, containerName, [
      'serviceRegistries',
      index,
      'containerName',
    ]),
  );
}

/**
 * Checks a service registry against its DNS record types and the task's network mode, in the API's
 * order (ECS rules 1.66, 1.93 to 1.96).
 */
export function validateRegistryRecords(
  registry: JsonObject,
  records: readonly string[],
  networkMode: NetworkMode,
): readonly EcsRequestError[] {
  const { containerName, containerPort, port } = registry;
  const path = ['serviceRegistries', 0];
  const suffix = ` Registry: ${asText(registry['registryArn'])}`;
  const hasContainerPort = isSpecified(containerName) && isSpecified(containerPort);
  const usesHostNetwork = networkMode === 'host' || networkMode === 'bridge';
  const address = records.find((type) => type === 'A' || type === 'AAAA');
  return [
    ...errorIf(
      usesHostNetwork && !hasContainerPort,
      "When specifying 'host' or 'bridge' for networkMode, values for 'containerName' and 'containerPort' must be specified from the task definition.",
      path,
    ),
    ...errorIf(
      usesHostNetwork && address !== undefined,
      ecsFailures.dnsRecordUnsupported.create({ type: String(address) }),
      path,
    ),
    ...errorIf(
      records.includes('SRV') && hasContainerPort === isSpecified(port),
      SRV_PORT_MESSAGE,
      path,
    ),
    ...errorIf(
      address !== undefined && !records.includes('SRV') && isSpecified(containerPort),
      "The values specified for serviceRegistries do not require a value for 'containerPort'. Remove the value and retry.",
      path,
    ),
  ].map((error) => ({ ...error, message: error.message + suffix }));
}
