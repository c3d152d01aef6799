import { type Command, CommanderError } from 'commander';
import { UserError } from '../../../src/base/common/index.ts';
import {
  toAwsExplainRequest,
  toEvidenceRequest,
  toExplainRequest,
} from '../../../src/cli/explain-requests.ts';
import type { DeployFlags, ExplainFlags } from '../../../src/cli/flags.ts';
import * as requests from '../../../src/cli/requests.ts';
import { toCheckRequest } from '../../../src/cli/run-check.ts';
import { toServiceExplainRequest } from '../../../src/cli/service-request.ts';
import { expandVariadicOptions } from '../../../src/cli/variadic-options.ts';
import { createWholeProgram } from '../../../src/cli/whole-program.ts';
import { validateWarningOptions } from '../../../src/deploy/pipeline/warning-policy.ts';
import { DEFAULTS, type ResolvedDeploy } from '../../../src/deploy/requests/index.ts';
import { validateReadOptions } from '../../../src/features/account/index.ts';
import { validateOptions as validateServeOptions } from '../../../src/features/serve/run-serve.ts';
import { validateOptions } from '../../../src/features/stacks/index.ts';
import { validateKubernetesOptions } from '../../../src/runtime/backends/cluster-options.ts';
import { fakeTerminal } from '../cli/fakes.ts';

/** Ends the parser before the action of a command starts. */
class Parsed extends Error {}

const refuseToRun = () => Promise.reject(new Error('The command must not run'));

export const PROGRAM = createWholeProgram({
  argv: [],
  terminal: fakeTerminal(),
  loadApp: refuseToRun,
  loadValidate: refuseToRun,
  setExitCode: () => undefined,
}).hook('preAction', (program, command) => {
  if (command.parent === program) VALIDATORS[command.name()]?.(command);
  throw new Parsed();
});

/** Returns why the CLI rejects the arguments. It parses them and checks for conflicts, but runs nothing. */
export function findRejection(argv: readonly string[]): string | undefined {
  try {
    PROGRAM.parse(expandVariadicOptions(argv), { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? undefined : error.message;
    if (error instanceof UserError) return error.message;
    if (!(error instanceof Parsed)) throw error;
  }
  return undefined;
}

/** In a CDK project, the target is optional. */
const listTargets = ({ args }: Command) => (args.length > 0 ? args : ['cdk.out']);

const VALIDATORS: { readonly [name: string]: (command: Command) => unknown } = {
  deploy(command) {
    const flags = command.opts<DeployFlags>();
    if (requests.toExecuteRequest(command.args, flags) !== undefined) return;
    validateDeployment(requests.toDeployRequest(listTargets(command), flags));
  },
  check(command) {
    const request = toCheckRequest('.', command.opts());
    // `check` reads the account for a simulation of the work tree.
    const { base, ...own } = request;
    validateDeployment(request.fromAws ? { ...own, runtime: 'simulation' } : request);
  },
  validate: (command) => requests.toValidateRequest(listTargets(command), command.opts()),
  diff: (command) => requests.toDiffRequest(listTargets(command), command.opts()),
  delete: (command) => requests.toDeleteRequest(command.args, command.opts()),
  serve: (command) => validateServeOptions(command.opts()),
  explain(command) {
    const [stack] = command.args;
    const flags = command.opts<ExplainFlags>();
    const remote = toServiceExplainRequest(stack, flags) ?? toAwsExplainRequest(stack, flags);
    if (remote === undefined) toEvidenceRequest(stack, flags);
    toExplainRequest(stack, flags);
  },
};

function validateDeployment({ stackPolicy, ...options }: Partial<ResolvedDeploy>): void {
  // The files that a command names do not exist, so the policy is not read.
  const request = { ...DEFAULTS.deploy, target: '.', ...options };
  validateOptions(request);
  validateKubernetesOptions(request);
  validateWarningOptions(request);
  if (request.fromAws) validateReadOptions(request);
}
