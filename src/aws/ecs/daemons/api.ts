import { asText, type JsonObject } from '../../../base/common/index.ts';
import { getRequestClusterName } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { invalidParameter } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import { findActiveProvider } from '../instances/capacity-strategy.ts';
import { listProviderNames } from './daemon.ts';
import { createDaemon, deleteDaemon, findDaemon, updateDaemon } from './operations.ts';
import {
  deleteDaemonTaskDefinition,
  describeDaemonTaskDefinition,
  listDaemonTaskDefinitions,
  registerDaemonTaskDefinition,
  requireDaemonDefinition,
} from './task-definitions.ts';
import {
  describeDaemon,
  describeDaemonDeployments,
  describeDaemonRevisions,
  listDaemonDeployments,
  listDaemonSummaries,
  summarizeDaemon,
} from './views.ts';

export const DAEMON_OPERATIONS = {
  registerDaemonTaskDefinition,
  describeDaemonTaskDefinition,
  listDaemonTaskDefinitions,
  deleteDaemonTaskDefinition,
  createDaemon(context: EcsContext, request: JsonObject): JsonObject {
    const { clusterArn: cluster } = request;
    getRequestClusterName(context, cluster === undefined ? {} : { cluster });
    assertReferencesExist(context, request);
    const created = createDaemon(context, request);
    created.daemon.isPolled = true;
    return summarizeDaemon(created);
  },
  updateDaemon(context: EcsContext, request: JsonObject): JsonObject {
    assertClusterExists(context, request);
    if (findDaemon(context, request['daemonArn'])?.status === 'ACTIVE')
      assertReferencesExist(context, request);
    return summarizeDaemon(updateDaemon(context, request));
  },
  deleteDaemon(context: EcsContext, request: JsonObject): JsonObject {
    assertClusterExists(context, request);
    return summarizeDaemon(deleteDaemon(context, request));
  },
  describeDaemon,
  listDaemons: listDaemonSummaries,
  listDaemonDeployments,
  describeDaemonDeployments,
  describeDaemonRevisions,
};

function assertClusterExists(context: EcsContext, { daemonArn }: JsonObject): void {
  getRequestClusterName(context, { cluster: asText(daemonArn)?.split('/').at(-2) ?? '' });
}

/** Only a template may refer to resources that are assumed to exist. */
function assertReferencesExist(context: EcsContext, request: JsonObject): void {
  if (listProviderNames(request).some((name) => findActiveProvider(context, name) === undefined))
    throw invalidParameter(ecsFailures.capacityProviderNotFound.create());
  requireDaemonDefinition(context, asText(request['daemonTaskDefinitionArn']) ?? '');
}
