// What `deploy --from-aws` and `check --from-aws` have in common.

import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import {
  type AccountOptions,
  type AccountReader,
  openAccountReader,
  ReadError,
  shareReads,
} from '../../base/sdk/index.ts';
import type { ResolvedDeploy } from '../../deploy/requests/index.ts';
import { isFolder } from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { createPatientReader } from './patient-reader.ts';

export const EMPTY_SCENARIO: Scenario = { parameters: {}, images: {}, world: {}, notFollowed: [] };

/** The account showed which dependencies exist, but not what its secrets contain. */
export function addReadAssumption<
  Result extends Pick<ResultDocument, 'assumptions' | 'decisiveAssumptions'>,
>(
  { decisiveAssumptions = [], ...result }: Result,
  { account, region }: Scenario,
): Omit<Result, 'decisiveAssumptions'> & Pick<ResultDocument, 'decisiveAssumptions'> {
  const local = `This deployment is local and changed nothing on AWS. Account ${account} in ${region} stays as it was read`;
  const open = decisiveAssumptions.flatMap((assumption) => {
    const { text, kind, option } = assumption;
    if (option !== '--from-aws') return assumption;
    return kind === 'dependency' ? [] : { text, kind };
  });
  const assumptions = [...new Set([...open.map(({ text }) => text), local, ...result.assumptions])];
  return { ...result, assumptions, ...(open.length > 0 && { decisiveAssumptions: open }) };
}

export function validateReadOptions(request: ResolvedDeploy): void {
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

/** Opens a reader that outlasts throttling, and sends no request twice. */
export async function openFactsReader(
  { openAccountReader: open = openAccountReader, pollIntervalMs }: Workspace,
  options: AccountOptions & Pick<ResolvedDeploy, 'note'>,
): Promise<AccountReader> {
  return createPatientReader(shareReads(await open(options)), {
    note: options.note,
    pollIntervalMs,
  });
}

export async function readAccountId(reader: AccountReader): Promise<string> {
  try {
    return (await reader.read('sts', 'GetCallerIdentity', {})).Account ?? '';
  } catch (error) {
    throw error instanceof ReadError ? error.toUserError('the account ID') : error;
  }
}
