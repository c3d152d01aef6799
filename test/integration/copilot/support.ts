import type { TestContext } from 'node:test';
import { describeHandlerEffect, type RecordedEvent } from '../../../src/base/events/index.ts';
import type { DeployRequest } from '../../../src/deploy/requests/index.ts';
import { loadWorlds } from '../../../src/deploy/workspace/transaction.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDelete } from '../../../src/features/stacks/delete.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { COPILOT_CAPABILITIES, COPILOT_ENV_STACK } from '../../support/copilot.ts';
import { createStackFolder } from '../../support/stack-folder.ts';

/** Runs commands on one account and collects what handlers changed. */
export function openAccount(t: TestContext, workspace = createWorkspace()) {
  const { write } = createStackFolder(t);
  const effects: string[] = [];
  const recorded = (events: readonly RecordedEvent[]) => {
    for (const event of events) {
      if (event.type === 'handler-effects')
        effects.push(...event.effects.map(describeHandlerEffect));
    }
  };
  const findEnv = () =>
    loadWorlds(workspace.store)
      .flatMap(({ engine }) => Object.values(engine.stacks))
      .find(({ stackName }) => stackName === COPILOT_ENV_STACK);
  return {
    workspace,
    write,
    findEnv,
    takeEffects: () => effects.splice(0),
    getParameter: (name: string) => findEnv()?.model.parameters[name]?.shown,
    hasResource: (logicalId: string) => logicalId in (findEnv()?.resources ?? {}),
    async deploy(stackName: string, template: object, options: Partial<DeployRequest> = {}) {
      const target = write(`${stackName}.json`, template);
      const request = { target, stackName, capabilities: COPILOT_CAPABILITIES, recorded };
      return (await runDeploy(workspace, { ...request, predict: false, ...options })).result;
    },
    remove: async (...stackNames: string[]) =>
      (await runDelete(workspace, { stackNames, recorded })).result,
  };
}
