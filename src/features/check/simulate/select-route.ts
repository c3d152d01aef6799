// Chooses, from the mode of a run, how its groups are deployed and how their services are started.

import type { ResolvedDeploy } from '../../../deploy/requests/index.ts';
import { mapSecretSteps } from '../../stacks/index.ts';
import { acceptsNothing } from '../load/acceptances.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import { toCheckedProject } from '../open/local-project.ts';
import type { OpenedEnvironment, RunMode } from '../open/open-environment.ts';
import type { GroupStarter } from './starts/start-services.ts';
import { findEarlierRevisions } from './update/earlier-revisions.ts';
import { createGroupDeployer, type GroupDeployer } from './update/run-group.ts';
import { type Change, createGroupUpdater, type GroupUpdater } from './update/update-group.ts';

export type LocalInputs = Parameters<typeof createGroupDeployer>[2];

export interface Route {
  readonly deploy: GroupDeployer;
  /** Set if containers run apart from the deployment. */
  readonly starter?: GroupStarter;
  /** Set if there is an earlier version to compare with. */
  readonly updater?: GroupUpdater;
  /** Set if there is a base. */
  readonly change?: Change;
}

export async function selectRoute(opened: OpenedEnvironment, inputs: LocalInputs): Promise<Route> {
  const {
    mode,
    shared,
    scenario,
    command: { workspace, request },
  } = opened;
  const isDocker = shared.runtime === 'docker';
  if (request.startsEach) {
    const { prepareSimulation, createGroupStarter } = await import('./starts/start-services.ts');
    const simulated = await prepareSimulation(workspace, shared);
    const deploy = createGroupDeployer(workspace, simulated ?? shared, inputs);
    return { deploy, starter: createGroupStarter(opened) };
  }
  if (mode.kind === 'creation' || (mode.base === undefined && !isDocker)) {
    const local = isDocker ? toCheckedProject(opened) : undefined;
    const deploy = createGroupDeployer(workspace, shared, { ...inputs, scenario }, local);
    if (!isDocker) return { deploy };
    return {
      deploy,
      starter: (await import('./starts/start-services.ts')).createGroupStarter(opened),
    };
  }
  if (!isDocker) return routeUpdate(opened, mode, shared, inputs);
  const { prepareSimulation, createGroupStarter } = await import('./starts/start-services.ts');
  const simulated = await prepareSimulation(workspace, shared);
  const route = await routeUpdate(opened, mode, simulated ?? shared, inputs);
  // Without a daemon, the change is rejected as it is without a base, which is not at fault.
  return simulated
    ? { ...route, starter: createGroupStarter(opened, route.updater) }
    : { ...route, deploy: createGroupDeployer(workspace, shared, inputs) };
}

async function routeUpdate(
  { command: { workspace, loaded, request }, groups }: OpenedEnvironment,
  mode: Exclude<RunMode, { kind: 'creation' }>,
  options: ResolvedDeploy,
  inputs: LocalInputs,
): Promise<Route & { readonly updater: GroupUpdater }> {
  const toChange = (base: BaseRevision): Change => ({
    base,
    earlier: findEarlierRevisions(base, loaded, request),
    groups,
    request,
    failsOnErrors: () => acceptsNothing(loaded, request),
    secretSteps: mapSecretSteps(
      () => loaded.files,
      groups.flatMap(({ stacks }) => stacks),
    ),
  });
  if (mode.kind === 'revision') {
    const change = toChange(mode.base);
    const updater = await createGroupUpdater(workspace, options, inputs, change);
    return { deploy: updater.deploy, updater, change };
  }
  const { createAccountUpdater, createDeployedUpdater } = await import(
    './update/update-account.ts'
  );
  const change = mode.base && toChange(mode.base);
  const updater = change
    ? await createAccountUpdater(workspace, options, mode.facts, change)
    : createDeployedUpdater(workspace, options, mode.facts);
  return { deploy: updater.deploy, updater, ...(change && { change }) };
}
