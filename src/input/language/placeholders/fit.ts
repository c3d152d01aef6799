// Adjusts a placeholder until every place at which it arrives accepts it.

import { assertNever, UNKNOWN_PART } from '../../../base/common/index.ts';
import type { Flow, Step } from './flows.ts';
import { createFakeId } from './ids.ts';
import type { FittingContext } from './property-use.ts';
import { ANY_VALUE, createRequirement, type FlowValue, type Requirement } from './requirements.ts';

interface Constraint {
  readonly steps: readonly Step[];
  readonly requirement: Requirement;
}

/** Lists are not extended beyond this. */
const ITEMS_MAX = 256;

/**
 * Returns the value if it fits. A use that no value suits together with the earlier ones is left
 * out, so that the deployment reports it.
 *
 * @param seed - Keeps the replacements for two placeholders apart
 */
export function fitValue(
  value: string,
  flows: readonly Flow[],
  seed: string,
  context: FittingContext,
): string {
  let kept: readonly Constraint[] = [];
  let best = value;
  for (const flow of flows) {
    // A list needs the selected item even if the destination accepts none.
    for (const requirement of [createRequirement(flow, context), ANY_VALUE]) {
      const constraint = { steps: flow.steps, requirement };
      const all = [constraint, ...kept];
      const found = accepts(constraint, best) ? best : findReplacement(best, all, seed);
      if (found === undefined) continue;
      best = found;
      kept = all;
      break;
    }
  }
  return best;
}

function findReplacement(
  value: string,
  constraints: readonly Constraint[],
  seed: string,
): string | undefined {
  const tried = new Set([value, '']);
  for (const constraint of constraints) {
    for (const candidate of suggest(constraint, value, seed).map(String)) {
      if (tried.has(candidate)) continue;
      tried.add(candidate);
      if (constraints.every((one) => accepts(one, candidate))) return candidate;
    }
  }
  return undefined;
}

function accepts({ steps: [step, ...steps], requirement }: Constraint, value: FlowValue): boolean {
  const isOpen = String(value).includes(UNKNOWN_PART);
  if (step === undefined) return isOpen || requirement.accepts(value);
  // An attribute that is selected from stands for a list of any length.
  if (step.kind === 'select' && typeof value === 'string') return true;
  const next = applyStep(step, value);
  return next === undefined ? isOpen : accepts({ steps, requirement }, next);
}

/** Returns undefined if the selected item does not exist. */
function applyStep(step: Step, value: FlowValue): FlowValue | undefined {
  switch (step.kind) {
    case 'embed':
      return step.texts.join(String(value));
    case 'split':
      return String(value).split(step.delimiter);
    case 'join':
      return [value].flat().join(step.delimiter);
    case 'select':
      return value[step.index];
    default:
      return assertNever(step);
  }
}

/** Takes the suggestions of the destination back through the functions. */
function suggest(
  { steps: [step, ...steps], requirement }: Constraint,
  value: FlowValue,
  seed: string,
): readonly FlowValue[] {
  if (step === undefined) return suggestItems(requirement, value, seed);
  const inner = (next: FlowValue | undefined, nextSeed = seed) =>
    suggest({ steps, requirement }, next ?? '', nextSeed);
  switch (step.kind) {
    case 'embed': {
      const [before = '', after = ''] = step.texts;
      const parts = inner(applyStep(step, value))
        .map(String)
        .filter((text) => text.startsWith(before) && text.endsWith(after))
        .map((text) => text.slice(before.length, text.length - after.length));
      return [...parts, ...inner(value)];
    }
    case 'split':
      return inner(applyStep(step, value)).map((list) => [list].flat().join(step.delimiter));
    case 'join':
      return inner(applyStep(step, value)).map((text) =>
        typeof value === 'string' ? text : String(text).split(step.delimiter),
      );
    case 'select': {
      if (step.index >= ITEMS_MAX) return [];
      const list = extendList([value].flat(), step.index + 1);
      const items = inner(list[step.index], toItemSeed(seed, step.index));
      return [list, ...items.map((item) => list.with(step.index, String(item)))];
    }
    default:
      return assertNever(step);
  }
}

function suggestItems(requirement: Requirement, value: FlowValue, seed: string) {
  if (typeof value === 'string') return requirement.suggest(value, seed);
  return [0, 1, 2].flatMap((more) => {
    const list = extendList(value, value.length + more);
    const options = list.map((item, at) => requirement.suggest(item, toItemSeed(seed, at)));
    const replaced = (options[0] ?? []).map((first, rank) =>
      options.map((some) => some[rank] ?? first),
    );
    return [list, ...replaced];
  });
}

function toItemSeed(seed: string, index: number): string {
  return index === 0 ? seed : `${seed} ${index + 1}`;
}

/** Repeats the last item, except that IDs stay distinct. */
function extendList(list: readonly string[], length: number): readonly string[] {
  const last = list.at(-1) ?? '';
  const prefix = /^(subnet|sg)-/.exec(last)?.[1];
  return Array.from(
    { length: Math.max(length, list.length) },
    (_, at) => list[at] ?? (prefix ? createFakeId(prefix, toItemSeed(last, at)) : last),
  );
}
