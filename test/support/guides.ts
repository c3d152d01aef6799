/** Compares the output that a guide shows with what the product prints. */
import assert from 'node:assert/strict';
import { findCodeBlocks, readPage } from '../unit/docs/pages.ts';

/** The guides whose examples need a server or another program, each with the test that runs them. */
export const GUIDE_TESTS = {
  'aws-calls': 'test/docker/shop.test.ts',
  'build-images': 'test/docker/shop.test.ts',
  'check-images': 'test/unit/docs/guides.test.ts',
  'ci-with-docker-and-aws': 'test/docker/check.test.ts',
  'company-network': 'test/unit/docs/guides.test.ts',
  databases: 'test/docker/shop.test.ts',
  docker: 'test/docker/shop.test.ts',
  editors: 'test/editors/neovim.test.ts',
  'first-project': 'test/docker/first-use.test.ts',
  'front-ends': 'test/docker/front-ends.test.ts',
  kubernetes: 'test/kubernetes/commands.test.ts',
  'load-balancers': 'test/docker/shop.test.ts',
  'migrate-from-app-runner': 'test/integration/migrate/assess.test.ts',
  'one-off-tasks': 'test/docker/shop.test.ts',
  'sign-in': 'test/docker/sign-in.test.ts',
  'smoke-tests': 'test/docker/shop.test.ts',
  serve: 'test/unit/docs/guides.test.ts',
  'service-discovery': 'test/docker/shop.test.ts',
  'unit-tests': 'test/unit/docs/guides.test.ts',
};

type Guide = keyof typeof GUIDE_TESTS;

/** A line with only `…` stands for any lines. Within a line, `…` stands for any text. */
export function matchesShown(shown: string, printed: string): boolean {
  const pattern = shown
    .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    .replace(/^ *…\n/gm, '(?:.*\\n)*?')
    .replaceAll('…', '.*');
  return new RegExp(`^${pattern}$`).test(printed);
}

/** Splits a command into words. A word with spaces has quotes. */
export function splitCommand(line: string): string[] {
  return [...line.matchAll(/(["'])(.*?)\1|\S+/g)].map(([word, , quoted]) => quoted ?? word);
}

/** Runs each command of a guide's `console` blocks. `run` gets the arguments and returns the output. */
export async function assertGuideCommands(
  guide: Guide,
  run: (args: string[]) => string | Promise<string>,
): Promise<void> {
  for (const example of readBlocks(guide, 'console').flatMap((body) => body.split(/^(?=\$ )/m))) {
    const [line = '', ...shown] = example.split('\n');
    assert.match(line, /^\$ overcast-cfn /);
    assertShown(guide, shown.join('\n'), await run(splitCommand(line).slice(2)));
  }
}

/** Compares the first `text` block of a guide whose output comes from no command. */
export function assertGuideText(guide: Guide, printed: string): void {
  assertShown(guide, readBlocks(guide, 'text')[0] ?? '', printed);
}

function readBlocks(guide: Guide, wanted: string): string[] {
  const blocks = findCodeBlocks(readPage(`docs/guides/${guide}.md`));
  const bodies = blocks.flatMap(({ language, body }) => (language === wanted ? body : []));
  assert(bodies.length > 0, `${guide}.md has no ${wanted} block`);
  return bodies;
}

/** Local ports and real durations differ between runs. */
function assertShown(guide: Guide, shown: string, printed: string): void {
  const general = shown.replace(/(?<=127\.0\.0\.1:)\d+|(?<= (?:after|in) )[\d.]+ s\b/g, '…');
  assert(
    matchesShown(general, printed),
    `${guide}.md shows:\n${shown}\nThe output is:\n${printed}`,
  );
}
