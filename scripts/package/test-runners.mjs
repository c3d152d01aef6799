// Runs one passing and one failing test in CommonJS projects with the settings of `cdk init`.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createProject, ROOT, runNode, TYPESCRIPT_5, TYPESCRIPT_7 } from './project.mjs';

const TESTS = readFileSync(join(ROOT, 'test/fixtures/package/stack.test.ts.txt'), 'utf8');
/** These are large, so they are linked from this repository instead of downloaded. */
const LINKED = ['aws-cdk-lib', 'constructs', 'typescript', '@types/node'].map((name) =>
  join(ROOT, 'node_modules', name),
);
const COMPILER_OPTIONS = {
  target: 'ES2022',
  module: 'NodeNext',
  moduleResolution: 'NodeNext',
  lib: ['es2022'],
  strict: true,
  skipLibCheck: true,
  isolatedModules: true,
  noEmit: true,
};
/** Older projects ignore `exports`. */
const OLDER_OPTIONS =
  '--module commonjs --moduleResolution node --target es2020 --lib es2020 --strict --skipLibCheck --noEmit';
const OLDER_PROGRAM = `import { UserError } from 'overcast-cfn';
import 'overcast-cfn/jest';
import 'overcast-cfn/vitest';
import { simulate } from 'overcast-cfn/testing';
export const verdict = simulate('a.yml').then((result) => result.verdict, UserError.toString);`;

export async function checkJest(directory, tarball) {
  const files = {
    'tsconfig.json': createTsconfig('jest'),
    'jest.config.js': "module.exports = { transform: { '\\\\.ts$': 'ts-jest' }, cache: false };",
    'test/stack.test.ts': `import 'overcast-cfn/jest';\nconst runner = jest;\n${TESTS}`,
    'test/globals.ts': "import { expect } from '@jest/globals';\nexpect({}).toStabilize();",
    'older.ts': OLDER_PROGRAM,
  };
  const packages = ['jest@30.5.2', 'ts-jest@29.4.16', '@types/jest@30.0.0'];
  await createProject(directory, files, ['--ignore-scripts', tarball, ...packages, ...LINKED]);
  await runNode(
    directory,
    TYPESCRIPT_5,
    'older.ts',
    ...OLDER_OPTIONS.split(' '),
    '--types',
    'jest',
  );
  await checkTests(directory, 'node_modules/jest/bin/jest.js', '--json');
}

export async function checkVitest(directory, tarball) {
  const imports = `import 'overcast-cfn/vitest';
import { expect, test, vi as runner } from 'vitest';`;
  const files = { 'tsconfig.json': createTsconfig(), 'test/stack.test.ts': `${imports}\n${TESTS}` };
  await createProject(directory, files, ['--ignore-scripts', tarball, 'vitest@5.1.2', ...LINKED]);
  await checkTests(directory, 'node_modules/vitest/vitest.mjs', 'run', '--reporter=json');
}

function createTsconfig(...types) {
  return { compilerOptions: { ...COMPILER_OPTIONS, types: ['node', ...types] }, include: ['test'] };
}

/** Both runners write the same report format. */
async function checkTests(directory, ...command) {
  await runNode(directory, TYPESCRIPT_7);
  await assert.rejects(runNode(directory, ...command, '--outputFile=report.json'), { code: 1 });
  const report = readFileSync(join(directory, 'report.json'), 'utf8');
  const [passing, failing] = JSON.parse(report).testResults[0].assertionResults;
  assert.deepEqual([passing?.status, failing?.status], ['passed', 'failed'], report);
  assert.match(failing.failureMessages[0], /Expected the deployment to stabilize.*OUT-OF-MEMORY/s);
}
