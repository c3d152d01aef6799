// Finds the stack of the evidence among the files that the user named, or in the working directory.

import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { isObject, type JsonValue, UserError } from '../../../base/common/index.ts';
import { resolve, runWithOverlays } from '../../../base/host/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { restoreCharacters } from '../../../deploy/targets/lost-characters.ts';
import { openTargets, type StackTarget } from '../../../deploy/targets/targets.ts';
import type { ResultDocument } from '../../../output/result/index.ts';
import { matchesRedacted } from '../../account/index.ts';
import { type CheckableStack, loadSingleStackCheck } from '../../check/index.ts';
import { findNamedRole } from './denied-role.ts';
import { findMismatch, type StackClues } from './match-stack.ts';

export type StackSelection =
  | { readonly kind: 'none' }
  | { readonly kind: 'unused'; readonly reason: string }
  | {
      readonly kind: 'several';
      readonly stacks: readonly CheckableStack[];
      readonly reason: string;
    }
  | { readonly kind: 'selected'; readonly stack: CheckableStack };

export const NO_FILES: StackSelection = { kind: 'none' };
const STACKS_CHECKED = 10;

interface WantedTemplate {
  /** The file that the user named. */
  readonly file: string | undefined;
  /** The template of the operation, if the evidence has it. A stack that is only found must have the same. */
  readonly deployed: JsonValue | undefined;
}

/** @param request - Without a `directory`, the working directory is searched */
export async function selectStack(
  request: CheckRequest,
  clues: StackClues,
  { file, deployed }: WantedTemplate,
): Promise<StackSelection> {
  const { directory: given } = request;
  // These directories hold everything else too, so a search could take minutes.
  if (given === undefined && [resolve(homedir()), dirname(resolve('.'))].includes(resolve('.')))
    return {
      kind: 'unused',
      reason: 'The home and root directories are not searched for templates',
    };
  const place = given ?? 'the working directory';
  const reject = (reason: string): StackSelection => ({ kind: 'unused', reason });
  try {
    const open = await loadSingleStackCheck();
    const { stacks: all, problems } = await open(request, clues.stackName);
    const isFile = file !== undefined;
    const stacks = all.filter(
      ({ target }) => !isFile || resolve(target.template.file) === resolve(file),
    );
    const named = stacks.filter(({ target }) => target.stackName === clues.stackName);
    const candidates = named.length > 0 ? named : stacks;
    const isChosen = isFile || (given !== undefined && stacks.length === 1);
    const mismatches = candidates.map(
      ({ target }) =>
        findMismatch(target, clues, isChosen) ??
        (given ? undefined : compareTemplates(target, deployed)),
    );
    const matching = candidates.filter((_, index) => mismatches[index] === undefined);
    const fitting = preferNamed(matching, clues);
    const [stack, other] = fitting;
    if (stack && !other) return { kind: 'selected', stack };
    if (other) {
      const checked = fitting.slice(0, STACKS_CHECKED);
      const names = checked.map(({ target }) => target.stackName).join(', ');
      const reason = `${fitting.length} stacks of ${place} fit the evidence. Of ${names}, only faults that fit it are shown. Select one with --stack-name or --template`;
      return { kind: 'several', stacks: checked, reason };
    }
    if (problems[0]) return reject(problems[0]);
    if (candidates.length === 1)
      return reject(
        `${candidates[0]?.target.template.file} does not match the evidence: ${mismatches[0]}`,
      );
    return candidates.length > 0 || given
      ? reject(`No stack of ${place} matches the evidence`)
      : reject('The working directory has no template with a container service');
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return reject(`Cannot check ${place}: ${error.message}`);
  }
}

/** Keeps the stacks that the evidence points to. A clue that fits none of them rejects none. */
function preferNamed(
  stacks: readonly CheckableStack[],
  { serviceNames, role, account }: StackClues,
): readonly CheckableStack[] {
  const tests: readonly ((target: StackTarget) => boolean)[] = [
    // CloudFormation starts a generated name with that of its stack.
    ({ stackName }) => serviceNames.some((name) => name.startsWith(`${stackName}-`)),
    (target) => role !== undefined && findNamedRole(role, target) !== undefined,
    ({ stackName }) => role?.startsWith(`${stackName}-`) === true,
    ({ place, unsetEnvFields }) =>
      place.accountId === account && !unsetEnvFields?.includes('accountId'),
  ];
  return tests.reduce((left, test) => {
    const named = left.filter(({ target }) => test(target));
    return named.length > 0 ? named : left;
  }, stacks);
}

function compareTemplates(
  { template }: StackTarget,
  templateBody: JsonValue | undefined,
): string | undefined {
  if (typeof templateBody !== 'string' && !isObject(templateBody)) return undefined;
  const restored =
    typeof templateBody === 'string' ? restoreCharacters(templateBody, template) : templateBody;
  const [deployed] = openTargets(
    { target: 'deployed', templateBody: restored, stacks: [], parameterOverrides: {} },
    undefined,
  ).stacks;
  return deployed && matchesRedacted(deployed.template.body, template.body)
    ? undefined
    : 'it differs from the deployed template';
}

/** Checks a template that was read from the account, as the only file of a project. */
export async function checkDeployedTemplate(
  { template, parameters }: StackTarget,
  request: CheckRequest,
): Promise<CheckedFiles | undefined> {
  const open = await loadSingleStackCheck();
  const { file, text } = template;
  return runWithOverlays({ [resolve(file)]: text }, [], async () => {
    const [stack] = (await open({ ...request, directory: file, isolated: true }, undefined)).stacks;
    return stack && { stack, result: await stack.check(parameters) };
  });
}

export interface CheckedFiles {
  readonly stack: CheckableStack;
  readonly result: ResultDocument;
}
