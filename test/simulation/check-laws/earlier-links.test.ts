// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { checkPullRequest, createChooser, listNewCodes } from '../../support/generated-project.ts';
import {
  BREAKING_LINK_CHANGES,
  HARMLESS_LINK_CHANGES,
  type LinkChange,
} from '../../support/scripted-changes.ts';
import {
  applyEdits,
  CONNECTION_NAMES,
  createScriptedProject,
} from '../../support/scripted-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const CHANGES = [...BREAKING_LINK_CHANGES, ...HARMLESS_LINK_CHANGES];

describe('a change is checked against the links of the base', () => {
  for (const seed of listSeeds(Math.ceil((SEEDS / 400) * CHANGES.length))) {
    // The first seeds take every other change, and the next ones the rest.
    const index = (seed * 2 + Math.floor((seed * 2) / CHANGES.length)) % CHANGES.length;
    const change = CHANGES[index] as LinkChange;
    const isBreaking = BREAKING_LINK_CHANGES.includes(change);
    test(`${change.name} ${isBreaking ? 'is blocked' : 'passes'} (SEED=${seed})`, (t) => {
      const { one } = createChooser(seed);
      const { alone = one(CONNECTION_NAMES), setup = [], edits } = change;
      const base = createScriptedProject(alone, ...setup);
      const { code, result } = checkPullRequest(t, base, applyEdits(base, edits));
      const codes = listNewCodes(result);
      assert.deepEqual([code !== 0, codes.length > 0], [isBreaking, isBreaking], `${codes}`);
    });
  }
});
