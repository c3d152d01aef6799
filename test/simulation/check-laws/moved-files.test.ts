// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { TIERS } from '../../support/generated-application.ts';
import {
  checkPullRequest,
  createChooser,
  generateProject,
  listNewCodes,
  moveFile,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

describe('a nested template that leaves its place', () => {
  for (const seed of listSeeds(SEEDS / 50)) {
    const { one, anyLayout } = createChooser(seed);
    const layout = { ...anyLayout(), link: 'nesting' } as const;
    const part = { name: 'shop', layout };
    const base = generateProject(part);
    const key = one([TIERS[0], ...layout.cuts, ...(layout.nesting === 'deep' ? ['group'] : [])]);
    const target = one([`${key}-stack.json`, `stacks/${key}.json`, undefined]);
    const broken = moveFile(base, `shop/${key}.json`, target && `shop/${target}`);
    const label = `${key} to ${target}, ${JSON.stringify(layout)}`;

    test(`blocks the change if its parent keeps the path (SEED=${seed})`, (t) => {
      const { code, result } = checkPullRequest(t, base, broken);
      assert.notEqual(code, 0, label);
      const lost = result.diagnosis.filter((it) => it.code === 'INPUT-UNUSABLE' && it.introduced);
      assert.deepEqual(
        lost.map(({ where }) => where?.lineText.includes(`"${key}.json"`)),
        [true],
        label,
      );
    });

    test(`does not block its return, or a move that its parent follows (SEED=${seed})`, (t) => {
      const moved = generateProject({ ...part, paths: { [key]: target ?? 'other.json' } });
      const [before, after] = seed % 2 === 0 ? [broken, base] : [base, moved];
      const { code, result } = checkPullRequest(t, before, after);
      assert.deepEqual([listNewCodes(result), code], [[], 0], label);
    });
  }
});
