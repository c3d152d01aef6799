import type { ValidateRequest } from '../../deploy/requests/index.ts';
import { runCdkApp } from '../../deploy/targets/cdk-app.ts';
import { readScenario } from '../../deploy/targets/targets.ts';
import { matchesStack, openAssembly, selectStacks } from '../../input/assembly/index.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

export interface AppStacksRequest
  extends Pick<
    ValidateRequest,
    | 'app'
    | 'context'
    | 'allowAppCredentials'
    | 'stacks'
    | 'account'
    | 'region'
    | 'scenario'
    | 'note'
  > {
  /** Also lists the stacks that depend on the selected ones, as `cdk destroy` does. */
  readonly includesDependents?: boolean;
}

export interface AppStack {
  readonly stackName: string;
  /** The name that the CDK CLI uses, including the stage: `Prod/Web`. */
  readonly displayName: string;
  /** Null for an environment-agnostic stack. */
  readonly account: string | null;
  readonly region: string | null;
}

/** Runs the CDK app of the working directory, and lists its stacks in deployment order. */
export async function runListAppStacks(request: AppStacksRequest): Promise<readonly AppStack[]> {
  const scenario = readScenario(request.scenario);
  const { account = scenario?.account, region = scenario?.region, stacks: names = [] } = request;
  return withTemporaryDirectory(async (outdir) => {
    const options = { ...request, directory: '.', outdir, account, region, skipsStaging: true };
    const assembly = openAssembly((await runCdkApp({ ...options, isRequested: true })).directory);
    const named = selectStacks(assembly, names).filter(
      (stack) => names.length === 0 || names.some((name) => matchesStack(stack, name)),
    );
    const selected = new Set(named.map(({ id }) => id));
    for (const { id, dependencies } of request.includesDependents ? assembly.stacks : []) {
      if (dependencies.some((other) => selected.has(other))) selected.add(id);
    }
    return assembly.stacks
      .filter(({ id }) => selected.has(id))
      .map((stack) => ({
        stackName: stack.stackName,
        displayName: stack.displayName,
        account: stack.account ?? null,
        region: stack.region ?? null,
      }));
  });
}
