import { isDeepStrictEqual } from 'node:util';
import { viewTemplate } from '../../language/index.ts';
import { COPY_FOLDER } from '../template-uses.ts';
import { isAttachingType } from './attachments.ts';
import { type linkNames, mayShareEnvironment } from './names.ts';
import type { linkOutputs } from './outputs.ts';
import type { Pattern } from './patterns.ts';
import { isStated } from './precedence.ts';
import type { Selection } from './providers.ts';
import { getPath } from './providers.ts';
import type { Claim, SharedName, StackInterface } from './stack-interface.ts';

// Finds the stacks that add to what a service uses, although the service needs no value of theirs.

/** Like a copy, such a template is no part of any environment. */
const SPARE_TEMPLATE = /(^|\/)runbooks?\/|[-_.](old|bak|example|sample)\.\w+$/i;

/** What a stack would be linked to. */
export interface StackLinks {
  readonly selection: Selection;
  readonly outputs: ReturnType<typeof linkOutputs>;
  readonly byName: ReturnType<typeof linkNames>;
}

/** A stack with a service of its own is checked in any case. A nested template belongs to its parent. */
export function listAttachable(all: readonly StackInterface[]): readonly StackInterface[] {
  const nested = new Set(all.flatMap((one) => one.nestedTexts));
  const found = all.filter(
    (one) =>
      !one.parsed.hasService &&
      !one.parsed.isUnused &&
      !one.parsed.stack.unread &&
      (isStated(one) || !nested.has(one.parsed.template.text)) &&
      (one.parents.length > 0 ||
        one.parentParameters.length > 0 ||
        one.names.some(({ relation }) => relation === 'extends')),
  );
  return found.filter((one) => !found.some((other) => isCopyOf(one, other)));
}

/** A template that nothing deploys is a copy of a deployed one that has one of its attachments. */
function isCopyOf(copy: StackInterface, original: StackInterface): boolean {
  const listAttachments = ({ parsed }: StackInterface): readonly string[] =>
    viewTemplate(parsed.template)
      .listResources()
      .flatMap(({ type, logicalId }) => (isAttachingType(type) ? `${type} ${logicalId}` : []));
  if (isStated(copy) || !isStated(original)) return false;
  const taken = listAttachments(original);
  return listAttachments(copy).some((one) => taken.includes(one));
}

/**
 * Lists the stacks whose resources a stack adds to. Commands that deploy such a stack would deploy
 * the addition too. A policy for a named role is the exception: an administrator often deploys it.
 */
export function listExtendedStacks(
  stack: StackInterface,
  { selection, outputs, byName }: StackLinks,
): readonly StackInterface[] {
  const isParent = (need: SharedName): boolean =>
    stack.parents.some((one) => isDeepStrictEqual(one, need));
  const linked = [
    // A default that names another stack belongs to another environment.
    ...selection.matches.filter(({ covered, cost }) => cost < 2 && covered.some(isParent)),
    ...outputs.links.filter(
      (one) => !one.isGuess && stack.parentParameters.includes(one.parameter),
    ),
  ].filter(
    ({ provider }) =>
      !stack.parsed.isElsewhere && (isStated(stack) || provider.parsed.deployment === undefined),
  );
  return [...linked, ...byName.links.filter(({ relation }) => relation === 'extends')].map(
    ({ provider }) => provider,
  );
}

/** Whether a stack can be deployed beside others. A placeholder for a port or a priority could collide. */
export function mayJoin(
  stack: StackInterface,
  others: readonly StackInterface[],
  resolve: (pattern: Pattern) => Pattern,
): boolean {
  const collides = (a: Claim, b: Claim): boolean => {
    if (a.what !== b.what) return false;
    const [own, other] = [a, b].map(({ pattern }) => resolve(pattern ?? ''));
    return a.isName ? own === other : !/^\d+ \d+$/.test(`${own} ${other}`);
  };
  const isSpare = (one: StackInterface): boolean =>
    [COPY_FOLDER, SPARE_TEMPLATE].some((path) => path.test(getPath(one)));
  return others.every(
    (other) =>
      mayShareEnvironment(stack, other) &&
      (isStated(stack) || !isSpare(stack) || isSpare(other)) &&
      !other.claims.some((claim) => stack.claims.some((own) => collides(own, claim))),
  );
}
