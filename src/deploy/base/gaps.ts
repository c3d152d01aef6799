// Says what an incomplete base means for a stack. Equal templates then do not show that nothing changed.

import { isWithin, resolve } from '../../base/host/index.ts';
import type { BaseGap } from '../../input/discovery/index.ts';
import {
  markUnchecked,
  type ResultDocument,
  type UncheckedStatus,
} from '../../output/result/index.ts';
import { readsFiles } from '../targets/nested-template.ts';
import type { StackTarget } from '../targets/targets.ts';

export function markIncompleteBase(
  result: ResultDocument,
  gaps: readonly BaseGap[],
): ResultDocument {
  const { base } = result;
  const unreproduced = gaps.map(({ text }) => text);
  return base && gaps.length > 0 ? { ...result, base: { ...base, unreproduced } } : result;
}

/** Returns a status if the base's version of the stack, or of its images, can depend on a missing part. */
export function findDecisiveGap(
  gaps: readonly BaseGap[],
  { fromAssembly, template }: StackTarget,
  runsImages: boolean,
): UncheckedStatus | undefined {
  const hasTemplate = (submodule: string): boolean =>
    isWithin(submodule, resolve(template.file)) || readsFiles(template.text);
  const gap = gaps.find(
    ({ remedy, submodule, isOfApp, template: reader }) =>
      remedy !== undefined &&
      (reader === undefined
        ? fromAssembly ||
          (runsImages && !isOfApp) ||
          (submodule !== undefined && hasTemplate(submodule))
        : reader === resolve(template.file)),
  );
  return gap?.remedy === undefined
    ? undefined
    : markUnchecked('base', INCOMPLETE, gap.remedy, 'acceptance');
}

const INCOMPLETE = 'the base is incomplete, so its changes are unknown';

/** The status of an unchanged stack whose base lacks only what seldom decides a template, such as a built asset. */
export const MINOR_GAP: UncheckedStatus = markUnchecked(
  'base',
  INCOMPLETE,
  'Synthesize the base as your pipeline does, and run "overcast-cfn check --base-assembly <directory>".',
  'nothing',
);
