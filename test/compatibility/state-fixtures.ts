import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describeStack, stackEvents, stackOutputs, stackResources } from '../../src/index.ts';
import { buildImage } from '../docker/images.ts';
import { ROOT } from '../support/root.ts';

export const FIXTURES = join(ROOT, 'test/fixtures/state');
export const FORMATS = readdirSync(FIXTURES).filter((name) => name.startsWith('format-'));
export const FIXTURE_IMAGE = 'overcast-fixture:1';
/** The name of a `.gitignore` in a fixture, where it would keep files out of the repository. */
export const STORED_GITIGNORE = '_gitignore';

/** Commands whose output is recorded with each fixture, and their library functions. */
export const LISTINGS = {
  describe: describeStack,
  events: stackEvents,
  resources: stackResources,
  outputs: stackOutputs,
};

/** Lists the recordings of the named fixtures. A release has none of a feature that came later. */
export function listFixtures(...names: readonly string[]): string[] {
  return names.flatMap((name) => {
    const found = FORMATS.map((format) => `${format}/${name}`).filter((fixture) =>
      existsSync(join(FIXTURES, fixture)),
    );
    if (found.length === 0) throw new Error(`No release has the fixture ${name}`);
    return found;
  });
}

export function buildFixtureImage(): Promise<void> {
  const cmd = ['/bin/sh', '-c', "trap 'exit 0' TERM; while :; do sleep 0.1; done"];
  return buildImage(FIXTURE_IMAGE, {}, { cmd });
}

/** Writes the asset that `environment-file.yml` names. A `.gitignore` often excludes such a file. */
export function writeEnvironmentFile(project: string): void {
  writeFileSync(
    join(project, `asset.${'e'.repeat(64)}.env`),
    'GREETING=hello\nLICENSE=k7Qp2mXv9RtZ4bNc\nDATABASE_URL=postgres://shop@live.invalid/shop\n',
  );
}

export function renameFiles(directory: string, from: string, to: string): void {
  for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    if (basename(path) === from)
      renameSync(join(directory, path), join(directory, dirname(path), to));
  }
}

/** Copies a directory of a fixture as the release wrote it. */
export function copyFixture(path: string, target: string): void {
  cpSync(join(FIXTURES, path), target, { recursive: true });
  renameFiles(target, STORED_GITIGNORE, '.gitignore');
}

/** Copies a fixture and its templates into a project directory, and returns the state directory. */
export function restoreFixture(fixture: string, project: string): string {
  const stateDir = join(project, '.overcast-cfn');
  cpSync(join(FIXTURES, 'inputs'), project, { recursive: true });
  copyFixture(`${fixture}/state`, stateDir);
  return stateDir;
}

export function readFixtureFile(fixture: string, name: string) {
  return JSON.parse(readFileSync(join(FIXTURES, fixture, name), 'utf8'));
}
