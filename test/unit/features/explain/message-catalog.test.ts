// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listFailures } from '../../../../src/analysis/evidence/failure-details.ts';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { SERVICE_EVENT_FAILURES } from '../../../../src/base/events/index.ts';
import {
  APP_RUNNER_MESSAGES,
  CONTAINER_OUTPUT,
  DEPLOYMENT_ERRORS,
  EVENT_PATTERNS,
  GAPS,
  HOST_ERRORS,
  listWordings,
  PLACEMENT_REFUSALS,
  PULL_ERRORS,
  START_ERROR_PATTERNS,
  START_ERRORS,
  STATUS_REASONS,
  TEXT_GAP,
} from '../../../../src/base/messages/index.ts';
import { explainEvidence } from '../../../../src/features/index.ts';
import { listSeeds, SEEDS } from '../../../support/seeds.ts';

type Entry = RegExp | string | { readonly pattern: RegExp };

/** Fills the gaps of each wording with values that its pattern accepts. */
function listSamples(entry: Entry): readonly string[] {
  const message = typeof entry === 'object' && 'pattern' in entry ? entry.pattern : entry;
  const fill = (wording: string, name: string) =>
    wording
      .replace(new RegExp(GAPS, 'g'), (gap) => (gap.includes(TEXT_GAP) ? ' ink-7 ' : name))
      .replace(/ +/g, ' ');
  return listWordings(message).flatMap(
    (wording) =>
      ['ink7', '80', 'INK', '0a1b'.repeat(8)]
        .map((name) => fill(wording, name))
        .find((text) => typeof message === 'string' || message.test(text)) ?? [],
  );
}

const TABLES: readonly (readonly [frame: string, entries: readonly Entry[]])[] = [
  [
    'Resource handler returned message: "%" (RequestToken: 0a1b, HandlerErrorCode: InvalidRequest)',
    [...listFailures().map(({ template }) => template), ...STATUS_REASONS],
  ],
  ['(service ink) was unable to place a task. Reason: %.', PLACEMENT_REFUSALS],
  [
    '(service ink) was unable to place a task because no container instance met all of its requirements. The closest matching (container-instance 0a1b) %.',
    SERVICE_EVENT_FAILURES.slice(4).map(({ template }) => template),
  ],
  ['(service ink) %.', SERVICE_EVENT_FAILURES.slice(0, 4).map(({ template }) => template)],
  ['(service ink) (task 0a1b) %.', EVENT_PATTERNS.map(([pattern]) => pattern)],
  ['CannotPullContainerError: %', PULL_ERRORS],
  [
    'ResourceInitializationError: unable to pull secrets or registry auth: %',
    [...START_ERRORS, ...HOST_ERRORS, ...START_ERROR_PATTERNS.map(([pattern]) => pattern)],
  ],
  ['[AppRunner] %', Object.values(APP_RUNNER_MESSAGES)],
  ['%', [...CONTAINER_OUTPUT, ...DEPLOYMENT_ERRORS]],
];
const PREFIXES = [
  '',
  '      ',
  '\t',
  '> ',
  '  │ ',
  '2026-01-05T10:00:00.1234567Z ',
  'web-1  | ',
  'copilot/ink/0a1b2c3d ',
  'Jan  5 10:00:00 host ink[7]: ',
  'deploy\tRun\t2026-01-05T10:00:00Z ',
  '[10:00:00] ',
];

async function findCause(standardInput: string) {
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  const { code, hint = '' } = result.diagnosis.find(({ severity }) => severity === 'error') ?? {};
  // A break inside a name can change how it is quoted.
  return `${code} ${hint.replace(/\s/g, '')}`;
}

test('each message of the catalog has one cause with any line breaks, indentation and log prefixes', async () => {
  const entries = TABLES.flatMap(([frame, list]) =>
    list.map((entry) => listSamples(entry).map((text) => frame.replace('%', () => text.trim()))),
  );
  const failures: string[] = [];
  for (const seed of listSeeds(Math.ceil((entries.length * SEEDS) / 200))) {
    const random = seedRandom(`catalog-${seed}`);
    const pick = (list: readonly string[] = []) => list[nextInt(random, list.length)] ?? '';
    const message = pick(entries[seed % entries.length]);
    const prefix = pick(PREFIXES);
    const lines: string[] = [];
    for (let at = 0; at < message.length; at += lines.at(-1)?.length ?? 0)
      lines.push(message.slice(at, at + 1 + nextInt(random, Math.min(60, message.length))));
    const text = lines
      .filter((line) => line.trim())
      .map((line) => prefix + pick(['', '  ', '    ']) + line.trim())
      .join(pick(['\n', '\r\n']));
    const [expected, actual] = [await findCause(message), await findCause(text)];
    if (actual !== expected)
      failures.push(
        `SEED=${seed} ${JSON.stringify(text)}: ${actual.slice(0, 40)}, not ${expected.slice(0, 40)}`,
      );
  }
  assert.equal(failures.length, 0, failures.join('\n'));
});
