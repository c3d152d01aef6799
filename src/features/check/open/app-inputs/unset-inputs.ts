// An app can succeed without an input, and write `undefined` or `None` into a stack instead.

import type { Origin } from '../../../../base/common/index.ts';
import { type AppInput, isSameInput, type Supplied } from '../../../../deploy/project/supplied.ts';
import { readMisses } from '../../../../deploy/targets/cdk/observer.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { type ProjectApp, splitWords } from '../../../../input/discovery/index.ts';
import type { OpenedPart } from '../opened-part.ts';
import type { AppRun } from './app-run.ts';
import { canSupply, listRequired, listUnset, mentions, removeRepeats } from './find-suspects.ts';
import { MISSING_WORD } from './synthesize-app.ts';

/** A text without spaces, because prose and code have these words too. */
const GAP = new RegExp(`"([^"\\s]{0,150})(${MISSING_WORD})([^"\\s]{0,150})"`, 'g');
/** This much of the text before a missing value identifies its place in the source. */
const LEAD_LENGTH = 8;

/** Sets `unsetInputs` for each stack that visibly lacks a value after the app's latest run. */
export function markUnsetInputs(
  opened: OpenedPart,
  { options, getHints }: AppRun,
  { commands = [], suppliedVariables = [] }: ProjectApp,
  { values }: Supplied,
): OpenedPart {
  const misses = readMisses(`${options.outdir}.observer`).filter(({ isOwn }) => isOwn);
  if (misses.length === 0) return opened;
  const passed = [...suppliedVariables, ...commands.flatMap(({ computed }) => computed)];
  const isPassed = ({ name }: AppInput) => passed.includes(name);
  const mark = (stack: StackTarget): StackTarget => {
    const gaps = [...`"${stack.stackName}" ${stack.template.text}`.matchAll(GAP)].filter(
      (gap) => !isLiteral(gap, getHints().source),
    );
    if (gaps.length === 0) return stack;
    const { source } = getHints();
    const leads = new Set(gaps.flatMap(([, before = '']) => before.slice(-LEAD_LENGTH) || []));
    const code = [...leads].flatMap((lead) => listInsertions(lead, source)).join(' ');
    const words = splitWords(code);
    const countShared = ({ name }: AppInput) =>
      splitWords(name).filter((word) => word !== 'env' && words.includes(word)).length;
    const unsetInputs = removeRepeats([
      ...listUnset(misses, source).filter((one) => isPassed(one) || mentions(code, one.name)),
      ...listRequired(misses, source),
    ])
      .filter((input) => canSupply(input) && !values.some((one) => isSameInput(one, input)))
      .sort((a, b) => Number(isPassed(b)) - Number(isPassed(a)) || countShared(b) - countShared(a))
      .map(({ kind, name }): Origin => ({ kind: 'assumed', input: kind, name }));
    return { ...stack, unsetInputs };
  };
  const groups = opened.groups.map((group) => ({ ...group, stacks: group.stacks.map(mark) }));
  return { ...opened, groups };
}

/** Whether the source has the whole text, or a string that ends in the word and is not compared. */
function isLiteral([, before, word, after]: RegExpMatchArray, source: string): boolean {
  const text = `${before}${word}${after}`;
  const quoted = new RegExp(`(?<![=!]= ?)["']${word}["']|[-:/.]${word}["'\`]`);
  return (text !== word && source.includes(text)) || quoted.test(source);
}

/** Lists the expressions that the source inserts after a text. */
function listInsertions(lead: string, source: string): readonly string[] {
  const pattern = new RegExp(`${RegExp.escape(lead)}(?:\\$?\\{|["'] ?\\+ ?)([^\\s}]+)`, 'g');
  return [...source.matchAll(pattern)].map(([, code = '']) => code);
}
