import { runMasked } from '../../deploy/masking/masked-call.ts';
import { describesAccount } from '../../deploy/pipeline/unread-facts.ts';
import type { DeployRequest, Outcome, WorkspaceRequest } from '../../deploy/requests/index.ts';
import { readBytes } from '../../deploy/targets/read-text.ts';
import { isFolder, readScenario } from '../../deploy/targets/targets.ts';
import { createWorkspace } from '../../deploy/workspace/workspace.ts';
import { openAssembly } from '../../input/assembly/index.ts';
import { runDeploy } from './deploy.ts';

/**
 * Simulates a deployment in a new account that exists only in memory.
 *
 * @throws UserError if a path or the scenario is wrong. As a result, such a mistake would satisfy
 *   a test that expects a failure.
 */
export function deployInMemory(request: WorkspaceRequest<DeployRequest>): Promise<Outcome> {
  return runMasked(request, runInMemory);
}

async function runInMemory(request: WorkspaceRequest<DeployRequest>): Promise<Outcome> {
  const scenario = readScenario(request.scenario);
  if (request.templateBody === undefined) validatePath(request.target);
  if (request.base !== undefined && request.baseTemplateBody === undefined)
    validatePath(request.base);
  const workspace = createWorkspace();
  // Only an update reads what an earlier deployment saved.
  const isUpdate = request.base !== undefined || describesAccount(scenario);
  const discard = () => undefined;
  const store = { ...workspace.store, ...(!isUpdate && { commit: discard, saveResult: discard }) };
  return runDeploy({ ...workspace, store }, { ...request, runtime: 'simulation' });
}

function validatePath(path: string): void {
  if (isFolder(path)) openAssembly(path);
  else
    readBytes(
      path,
      'Specify a template file or a cloud assembly, relative to the working directory.',
    );
}
