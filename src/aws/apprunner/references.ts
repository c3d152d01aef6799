/** How services use VPC connectors, configurations and ingress connections. */
import {
  type DetailedFailure,
  formatArn,
  type JsonObject,
  withBlockers,
} from '../../base/common/index.ts';
import { findResource, listResourcesOfType, toKnownNumber } from '../resources/index.ts';
import type { AppRunnerContext } from './context.ts';
import { apprunnerFailures } from './failures.ts';
import { resolveRevision } from './identifiers.ts';
import { TYPES } from './model.ts';
import { readConnector, readString } from './settings.ts';

export const DEFAULT_SCALING = { MaxConcurrency: 100, MinSize: 1, MaxSize: 25 } as const;

export function getDefaultScalingArn(context: AppRunnerContext): string {
  return context.state.defaultScaling ?? getBuiltInScalingArn(context);
}

export function getBuiltInScalingArn({ env }: AppRunnerContext): string {
  const id = '1'.padStart(32, '0');
  return formatArn('apprunner', env, `autoscalingconfiguration/DefaultConfiguration/1/${id}`);
}

/** A service stays on the revision that was the latest when it was configured. */
export function pinScalingRevision({ account }: AppRunnerContext, request: JsonObject): JsonObject {
  const arn = readString(request, ['AutoScalingConfigurationArn']);
  const pinned = arn && resolveRevision(account.other, TYPES.scaling, arn);
  return pinned ? { ...request, AutoScalingConfigurationArn: pinned } : request;
}

/** A configuration outside the account is assumed to have the default size. */
export function getMinSize({ account }: AppRunnerContext, settings: JsonObject): number {
  const arn = readString(settings, ['AutoScalingConfigurationArn']) ?? '';
  const size = toKnownNumber(findResource(account.other, TYPES.scaling, arn)?.['MinSize']);
  return Math.max(size ?? DEFAULT_SCALING.MinSize, 1);
}

/** Returns the services that use a connector or configuration, or a service's ingress connections. */
export function listUsers({ state, account }: AppRunnerContext, arn: string): readonly string[] {
  const usesResource = (settings: JsonObject) => {
    const tracing = readString(settings, [
      'ObservabilityConfiguration',
      'ObservabilityConfigurationArn',
    ]);
    return [
      readConnector(settings),
      settings['AutoScalingConfigurationArn'],
      tracing && resolveRevision(account.other, TYPES.observability, tracing),
    ].includes(arn);
  };
  const services = Object.values(state.services).filter(
    ({ status, active, latest, progress }) =>
      status !== 'DELETED' &&
      (usesResource(active.settings) || (progress !== null && usesResource(latest.settings))),
  );
  const connections = listResourcesOfType(account.other, TYPES.ingress).filter(
    ([, model]) => model['ServiceArn'] === arn,
  );
  return [...services.map((service) => service.arn), ...connections.map(([id]) => id)];
}

export function checkUnused(context: AppRunnerContext, arn: string): DetailedFailure | undefined {
  const users = listUsers(context, arn);
  const [user] = users;
  if (user === undefined) return undefined;
  const { message, detail } = apprunnerFailures.inUse.create({ resource: arn, user });
  const hint = `Delete ${user}, or update it so that it no longer uses this resource. Then delete again.`;
  return withBlockers({ message, detail: { ...detail, hint } }, users);
}
