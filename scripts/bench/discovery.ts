// Measures project discovery among 100,000 files, and with scripts that are hard to read.
import assert from 'node:assert/strict';
import { discoverProject, listProjectFiles } from '../../src/input/discovery/index.ts';
import { type Cases, createDirectory, getRuns, measureCall, measureInTurns } from './harness.ts';
import { SOURCE_EXTENSIONS, walkTree, write, writeTree } from './projects.ts';

const MIXES = {
  'source files, 20% JSON and YAML': SOURCE_EXTENSIONS,
  'only JSON and YAML': ['json', 'yml'],
};

const DEPLOY = 'aws cloudformation deploy --stack-name web --template-file web.yml\n';
/** All but the first are below the size limit for scripts. */
const SCRIPTS: Record<string, [file: string, text: string]> = {
  'a script of 4 MB': ['up.sh', 'echo 1234\n'.repeat(400_000)],
  'many commands': ['up.sh', 'echo 1234\n'.repeat(24_000)],
  'one long line': ['up.sh', 'a '.repeat(120_000)],
  'deep nesting': ['up.sh', '"$('.repeat(80_000)],
  'nested loops': ['up.sh', `${'for a in 1 2 3; do '.repeat(30)}ls${'; done'.repeat(30)}`],
  'recursive functions': ['up.sh', 'f() { g; g; }; g() { f; f; ./up.sh; }; f'],
  'a value that doubles': ['up.sh', `A=x\n${'A=$A$A\n'.repeat(100)}`],
  'many Make targets': [
    'Makefile',
    Array.from({ length: 9000 }, (_, index) => `t${index}: t${index + 1}\n\tcdk ls\n`).join(''),
  ],
};

const WALK = 'a bare walk of 100,000 files';
const MAX_RATIO = 8;
const cases: Cases = {};

function addCase(title: string, root: string): void {
  write(root, 'web.yml', 'Resources:\n  Web:\n    Type: AWS::ECS::Service\n');
  const discover = () => assert.equal(discoverProject(listProjectFiles(root)).stacks.length, 1);
  cases[title] = () => measureCall(discover);
}

for (const [title, extensions] of Object.entries(MIXES)) {
  const root = createDirectory();
  writeTree(root, extensions, '{"a": 1}');
  const patterns = Array.from({ length: 100 }, (_, index) => `*.log${index}\nout${index}/\n`);
  write(root, '.gitignore', patterns.join(''));
  cases[WALK] ??= () => measureCall(() => walkTree(root));
  addCase(title, root);
}
for (const [title, [file, text]] of Object.entries(SCRIPTS)) {
  const root = createDirectory();
  write(root, file, DEPLOY + text);
  addCase(title, root);
}
const { compare } = await measureInTurns(getRuns(5), cases);
for (const title of Object.keys({ ...MIXES, ...SCRIPTS }))
  compare(title, WALK, 'wallMs', MAX_RATIO);
