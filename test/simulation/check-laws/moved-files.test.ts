// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { TIERS } from '../../support/generated-application.ts';
import {
  checkPullRequest,
  createChooser,
  type Files,
  generateProject,
  listNewCodes,
  moveFile,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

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

describe('a nested template that the work tree lacks', () => {
  const CHILD = JSON.stringify({ Resources: createServiceResources() });
  const createParent = (TemplateURL: string) =>
    JSON.stringify({
      Resources: { Web: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL } } },
    });
  const PARENT = { 'main.json': createParent('./web.json') };
  const BASE = { ...PARENT, 'web.json': CHILD };
  const PACKAGE = 'aws cloudformation package --template-file main.json --s3-bucket templates\n';
  const STAGES = Object.fromEntries(
    ['dev', 'prod'].flatMap((name) =>
      Object.entries(BASE).map(([path, text]) => [`envs/${name}/${path}`, text]),
    ),
  );
  const CASES: readonly (readonly [name: string, base: Files, head: Files, passes: boolean])[] = [
    ['the base lacks it too', PARENT, { ...PARENT, 'NOTES.md': 'Text' }, true],
    ['Git ignores it', BASE, { ...PARENT, '.gitignore': 'web.json\n' }, true],
    ['a script writes it', BASE, { ...PARENT, 'ship.sh': `render > web.json\n${PACKAGE}` }, true],
    [
      'a program of the script names it',
      BASE,
      { ...PARENT, 'ship.sh': `python build.py\n${PACKAGE}`, 'build.py': 'save("web.json")' },
      true,
    ],
    [
      'a script writes something else',
      BASE,
      { ...PARENT, 'ship.sh': `date > "$LOG"\n${PACKAGE}` },
      false,
    ],
    [
      'a script only uploads it',
      BASE,
      { ...PARENT, 'ship.sh': `aws s3 cp web.json s3://templates/\n${PACKAGE}` },
      false,
    ],
    ['its parent moves away', BASE, moveFile(BASE, 'main.json', 'infra/main.json'), false],
    ['its path is misspelled', BASE, { ...BASE, 'main.json': createParent('./wbe.json') }, false],
    ['it is for another environment', STAGES, moveFile(STAGES, 'envs/dev/web.json'), false],
  ];
  for (const [name, base, head, passes] of CASES) {
    test(`${passes ? 'does not block' : 'blocks'} the change if ${name}`, (t) => {
      const { code, result } = checkPullRequest(t, base, head);
      assert.equal(code === 0, passes, `${listNewCodes(result)}`);
    });
  }
});
