import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { getMember, UserError } from '../../base/common/index.ts';
import { type AccountReader, openAccountReader, ReadError } from '../../base/sdk/index.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import { findDeployedStack } from '../../deploy/targets/deployed-targets.ts';
import { openApp } from '../../deploy/targets/open-app.ts';
import {
  isFolder,
  readScenario,
  resolveStackName,
  type StackTarget,
} from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { readFacts, saveScenario } from '../account/index.ts';
import type { Deploy } from './deploy-ephemeral.ts';
import { deployOnFacts } from './deploy-on-facts.ts';

/** Implements `deploy --from-aws`. The store of the given workspace is never opened. */
export async function deployFromAws(
  workspace: Workspace,
  request: ResolvedDeploy,
  deploy: Deploy,
): Promise<Outcome> {
  validateOptions(request);
  let reader: AccountReader | undefined;
  try {
    const own = readScenario(request.scenario);
    const open = workspace.openAccountReader ?? openAccountReader;
    reader = await open({ ...request, region: request.region ?? own?.region });
    const { region } = reader;
    const account = await readAccountId(reader);
    const targets = await openApp({ account: own?.account ?? account, ...request, region }, own);
    for (const stack of targets.stacks) validateEnvironment(stack, account, region);
    const scenario = await readFacts(reader, { ...EMPTY, ...own, account, region }, targets.stacks);
    const notes = [
      `Read account ${account} in ${region} with read-only calls`,
      ...targets.stacks.map((stack) => describeBase(stack, scenario)),
      ...targets.notes,
    ];
    if (request.saveScenario !== undefined) {
      await saveScenario(request.saveScenario, scenario, targets.stacks);
      notes.push(`Saved the facts to ${request.saveScenario}. Use them with --scenario.`);
    }
    const { result, interrupted } = await deployOnFacts(
      workspace,
      request,
      { ...targets, notes, scenario },
      deploy,
    );
    const local = `This deployment is local and changed nothing on AWS. Account ${account} in ${region} stays as it was read`;
    return { interrupted, result: addReadAssumption(result, local) };
  } catch (error) {
    if (error instanceof UserError && error.code === 'AccountUnreadable') throw error;
    return buildRejectedOutcome(error, resolveStackName(request), request.seed ?? 0);
  } finally {
    reader?.close();
  }
}

const EMPTY: Scenario = { parameters: {}, images: {}, world: {}, notFollowed: [] };

/** The account showed which dependencies exist, but not what its secrets contain. */
function addReadAssumption(
  { decisiveAssumptions = [], ...result }: ResultDocument,
  local: string,
): ResultDocument {
  const open = decisiveAssumptions.flatMap((assumption) => {
    const { text, kind, option } = assumption;
    if (option !== '--from-aws') return assumption;
    return kind === 'dependency' ? [] : { text, kind };
  });
  const assumptions = [...new Set([...open.map(({ text }) => text), local, ...result.assumptions])];
  return { ...result, assumptions, ...(open.length > 0 && { decisiveAssumptions: open }) };
}

function validateOptions(request: ResolvedDeploy): void {
  const { base, runtime, execute, saveScenario: file } = request;
  const reject = (message: string, hint: string) => {
    throw new UserError('InvalidOption', message, { hint });
  };
  if (base !== undefined)
    reject('Cannot use --base with --from-aws', 'The deployed stack is the base. Remove --base.');
  if (runtime !== 'auto' && runtime !== 'simulation')
    reject(
      `Cannot use --runtime ${runtime} with --from-aws`,
      'Facts from AWS apply to the simulation only. Remove one of the options.',
    );
  if (!execute)
    reject(
      'Cannot use --no-execute with --from-aws',
      'The deployment is local and saves no state. Remove --no-execute.',
    );
  if (file === undefined) return;
  if (
    file === '' ||
    isFolder(file) ||
    !statSync(dirname(file), { throwIfNoEntry: false })?.isDirectory()
  )
    reject(
      `--save-scenario: cannot write to "${file}"`,
      'Specify a file in an existing directory.',
    );
  const inputs = [request.target, request.scenario, request.parametersFile];
  if (inputs.some((input) => typeof input === 'string' && resolve(input) === resolve(file)))
    reject(`--save-scenario would overwrite the input ${file}`, 'Specify another file.');
}

async function readAccountId(reader: AccountReader): Promise<string> {
  try {
    return (await reader.read('sts', 'GetCallerIdentity', {})).Account ?? '';
  } catch (error) {
    throw error instanceof ReadError ? error.toUserError('the account ID') : error;
  }
}

function validateEnvironment(
  { stackName, place }: StackTarget,
  account: string,
  region: string,
): void {
  if (place.accountId === account && place.region === region) return;
  throw new UserError(
    'InvalidOption',
    `Stack ${stackName} is for account ${place.accountId} in ${place.region}, but --from-aws reads account ${account} in ${region}`,
    {
      hint: 'Select its environment with --profile and --region, and list only the stacks of one environment.',
    },
  );
}

function describeBase({ stackName }: StackTarget, { world }: Scenario): string {
  if (findDeployedStack(world, stackName) !== undefined)
    return `Stack ${stackName} is deployed, so this is an update of it`;
  if (getMember(world['unread'], 'stacks') !== undefined)
    return `Stack ${stackName} is tried as a new stack, because a deployed stack could not be read`;
  return `No deployed version of stack ${stackName} was found, so it is created (check the stack name)`;
}
