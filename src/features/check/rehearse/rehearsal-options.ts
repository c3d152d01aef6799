// Validates the commands of a rehearsal, and chooses its environment.

import { UserError } from '../../../base/common/index.ts';
import { type LoadedProject, loadEnvironment } from '../../../deploy/project/load-project.ts';
import { type CheckRequest, DEFAULTS } from '../../../deploy/requests/index.ts';
import { findDefaultName, isSameName, namesEnvironment } from '../../../input/discovery/index.ts';
import { validateOptions } from '../../stacks/index.ts';

/**
 * Returns a request that uses Docker and simulates all stacks, because the rehearsal needs them.
 *
 * @throws UserError if another option contradicts the commands
 */
export function resolveRehearsal(request: CheckRequest): CheckRequest {
  const { test, beforeUpdate, testTimeoutMs, fromAws, runtime = 'docker' } = request;
  const hasBase = (request.base ?? request.baseAssembly) !== undefined;
  validateOptions({
    ...DEFAULTS.deploy,
    target: '.',
    runtime,
    ...(test !== undefined && { test }),
    ...(beforeUpdate !== undefined && { beforeUpdate }),
    ...(testTimeoutMs !== undefined && { testTimeoutMs }),
    ...(hasBase && { base: '' }),
  });
  if (fromAws)
    throw new UserError(
      'InvalidOption',
      'A check with --test or --before-update cannot have --from-aws',
      {
        hint: 'Run two checks: one that reads the account, and one with the commands.',
      },
    );
  const { environment, ...others } = request;
  const own = { runtime, onlyAffected: false };
  return request.allEnvironments && environment !== undefined
    ? { ...others, ...own, rehearsedEnvironment: environment }
    : { ...request, ...own };
}

/**
 * Production comes last, because the outside URLs of an environment reach its containers.
 *
 * @throws UserError if the project lacks the environment that the request names
 */
export async function selectRehearsedEnvironment(
  loaded: LoadedProject,
  request: CheckRequest,
): Promise<CheckRequest> {
  const { project, files } = loaded;
  const { rehearsedEnvironment: given, environment, ...others } = request;
  if (environment !== undefined || project.selectedBy !== undefined) return request;
  const names = project.deployments.map((one) => one.environment);
  const find = (wanted: string | undefined): string | undefined =>
    wanted &&
    (names.find((name) => isSameName(name, wanted)) ??
      names.find((name) => namesEnvironment(name, wanted)));
  const asked =
    given && (find(given) ?? (await loadEnvironment(loaded, given, others)).project.environment);
  // `check --init` makes production the default, because a check of one environment prefers it.
  const preferred = [find(findDefaultName(files.directory, request.config)), project.environment];
  const chosen =
    asked ?? [...preferred, ...names].find((name) => name && !namesEnvironment(name, 'production'));
  return chosen === undefined || chosen === project.environment
    ? others
    : { ...others, rehearsedEnvironment: chosen };
}
