// Implements `check --from-aws`. What is read becomes a scenario, so a saved one takes the same path.

import { UserError } from '../../../base/common/index.ts';
import { existsSync } from '../../../base/host/index.ts';
import type { ResolvedDeploy } from '../../../deploy/requests/index.ts';
import { readText } from '../../../deploy/targets/read-text.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { getDeclarations } from '../../../deploy/workspace/stored-parameters.ts';
import type { Project } from '../../../input/discovery/index.ts';
import { SAVED_HEADER, type Scenario } from '../../../input/scenario/index.ts';
import {
  EMPTY_SCENARIO,
  openFactsReader,
  readAccountId,
  readFacts,
  saveScenario,
  validateReadOptions,
} from '../../account/index.ts';
import type { Command } from '../load/command.ts';
import { openAccountBase } from './account-base.ts';
import { formatPlace, selectEnvironment } from './deployed-stacks.ts';
import type { OpenedPart } from './open-app.ts';

export { addReadAssumption } from '../../account/index.ts';

/**
 * Opens the project for the account of the credentials, and reads what its stacks need from there.
 *
 * @param own - The user's scenario. It takes precedence.
 * @throws UserError if an option is invalid, or the account cannot be read or has none of the stacks
 */
export async function openWithAccount(
  { workspace, base, request: options }: Command,
  project: Project,
  request: ResolvedDeploy,
  own: Scenario | undefined,
  open: (scenario: Scenario) => Promise<{ readonly opened: OpenedPart }>,
): Promise<{ readonly opened: OpenedPart; readonly scenario: Scenario }> {
  const { note, saveScenario: file } = request;
  validateReadOptions({ ...request, runtime: 'simulation' });
  if (file !== undefined) requireReplaceable(file);
  const reader = await openFactsReader(workspace, {
    ...request,
    region: request.region ?? project.region ?? findCommonRegion(project) ?? own?.region,
  });
  try {
    const place = { account: await readAccountId(reader), region: reader.region };
    const given = { ...EMPTY_SCENARIO, ...own, ...place };
    const { opened } = await open(given);
    const all = opened.groups.flatMap(({ stacks }) => stacks);
    const selected = selectEnvironment(opened.groups, given);
    const groups = selected.map(({ stacks }) => stacks);
    const [first] = all;
    if (first !== undefined && groups.length === 0) throw createEnvironmentError(first, place);
    const bases = base && (await openAccountBase(base, selected, options, given));
    const earlier = [...(bases?.groups.values() ?? [])].map(({ stacks }) => stacks);
    const scenario = await readFacts(reader, given, groups, {
      earlier,
      listsAbsent: true,
      roleArn: request.roleArn,
    });
    note?.(`Read account ${place.account} in ${place.region} with read-only calls`);
    if (own?.world['stacks'] !== undefined)
      note?.('The stacks under world.stacks of the scenario were not read again');
    if (file !== undefined && first !== undefined) {
      await saveScenario(file, keepDeclaredValues(scenario, all), [...all, ...earlier.flat()]);
      note?.(`Saved the facts to ${file}. Use them with --scenario.`);
    }
    return { opened, scenario };
  } finally {
    reader.close();
  }
}

/** A project has many inputs, so no file is replaced that an earlier run did not write. */
function requireReplaceable(file: string): void {
  const text = existsSync(file) ? readText(file, 'Specify another file.') : '';
  if (text === '' || text.startsWith(SAVED_HEADER)) return;
  throw new UserError(
    'InvalidOption',
    `--save-scenario would overwrite ${file}, which is not a saved scenario`,
    {
      hint: 'Specify another file.',
    },
  );
}

function findCommonRegion({ stacks }: Project): string | undefined {
  const [region, ...others] = new Set(stacks.map((stack) => stack.region));
  return others.length === 0 ? region : undefined;
}

function createEnvironmentError(
  { stackName, place }: StackTarget,
  { account, region }: { readonly account: string; readonly region: string },
): UserError {
  const message = `No stack of the project is for account ${account} in ${region}, which --from-aws reads`;
  return new UserError('InvalidOption', message, {
    hint: `Stack ${stackName} is for ${formatPlace(place)}. Select that with --profile and --region, or other settings with --environment.`,
  });
}

/** A value for a template that was not read could be that of a NoEcho parameter. */
function keepDeclaredValues(scenario: Scenario, stacks: readonly StackTarget[]): Scenario {
  const declared = Object.entries(scenario.parameters).filter(([name]) =>
    stacks.some((stack) => Object.hasOwn(getDeclarations(stack), name)),
  );
  return { ...scenario, parameters: Object.fromEntries(declared) };
}
