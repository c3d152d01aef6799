import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import {
  addMs,
  assertDefined,
  type EpochMs,
  type JsonObject,
  parseDurationMs,
  systemClock,
} from '../../src/base/common/index.ts';
import { createRecord, type RecordedEvent } from '../../src/base/events/index.ts';
import {
  type ControllerConfig,
  createControllers,
} from '../../src/deploy/execution/controllers.ts';
import { createRunner } from '../../src/deploy/execution/run-operation.ts';
import type { OperationOutcome } from '../../src/deploy/outcomes/stack-outcome.ts';
import type { Session } from '../../src/deploy/workspace/transaction.ts';
import { type ImageBehavior, parseScenario } from '../../src/input/scenario/index.ts';
import { dockerBackend } from '../../src/runtime/backends/docker/backend.ts';
import { createInbox } from '../../src/runtime/loop/inbox.ts';
import { runUntil } from '../../src/runtime/loop/loop.ts';
import { createContainerWorld, type World } from '../../src/runtime/world/index.ts';
import type { Archive } from '../support/archive.ts';
import {
  callStep,
  createIdShortener,
  formatEnding,
  formatServices,
  type Step,
} from '../support/story.ts';
import { createSession, createTestTransaction, deployText, REGISTRY } from '../support/world.ts';
import { removeLabeled } from './docker-cli.ts';
import { buildImage, removeImage, tagImage } from './images.ts';

/** The parts of a story's result that are independent of runtime and timing. */
export interface StoryOutcome {
  /** The verdict, status, reason and findings. */
  readonly ending: readonly string[];
  /** Distinct service event messages. */
  readonly messages: readonly string[];
  /** The final service state. Empty if the story has no such section. */
  readonly service: string;
}

const NO_SECRETS = { hidden: {}, secrets: {} };
const WAIT_LIMIT_MS = 60_000;

export function readExpectedOutcome({ files }: Archive): StoryOutcome {
  const sections = new Map(files);
  const timelines = files.filter(([name]) => name.startsWith('timeline of '));
  return {
    ending: normalizeEnding(
      `${sections.get('ending') ?? ''}${sections.get('ending of the update') ?? ''}`,
    ),
    messages: normalizeEvents(timelines.flatMap(([, text]) => text.split('\n'))),
    service: sections.get('service') ?? '',
  };
}

/** After the last step, waits for the expected outcome or a timeout. */
export async function runStoryInDocker(
  story: Archive,
  expected: StoryOutcome,
): Promise<StoryOutcome> {
  const files = new Map(story.files);
  const world = createContainerWorld('docker', randomUUID(), Date.now() as EpochMs);
  const session = createSession(world);
  const images = await buildStoryImages(story, world);
  try {
    const template = assertDefined(files.get('template.yml'), 'a story has a template');
    const options = parse(files.get('options.yml') ?? '{}') as JsonObject;
    // The story's images are real here, so only the account is described.
    const { world: account } = parse(files.get('scenario.yml') ?? '{}') as JsonObject;
    const described = account === undefined ? {} : { scenario: JSON.stringify({ world: account }) };
    const shorten = createIdShortener();
    const earlier: string[] = [];
    const endings: string[] = [];
    const deploy = async (text: string) => {
      const ended = await deployText(session, text, {
        ...options,
        ...described,
        images: images.names,
      });
      earlier.push(...listServiceEvents(world));
      for (const event of world.record.entries)
        if (event.type === 'ecs-service') shorten(event.message);
      endings.push(formatEnding(ended, shorten));
      return ended;
    };
    const update = files.get('update.yml');
    const created = await deploy(template);
    const ended = update === undefined ? created : await deploy(update);
    const ending = normalizeEnding(endings.join(''));
    const steps = parse(files.get('steps.yml') ?? '[]') as Step[];
    const service = () => (files.has('service') ? formatServices(session, shorten) : '');
    const messages = () =>
      [...new Set([...earlier, ...listServiceEvents(world)])].sort((a, b) => a.localeCompare(b));
    const hasSeen = (wanted: readonly string[]) => {
      const all = messages();
      return wanted.every((item) => all.includes(item));
    };
    await runSteps(session, steps, {
      hasReached: (ms) => hasSeen(listEventsBefore(ms, files.get('timeline of the steps') ?? '')),
      isDone: () => service() === expected.service && hasSeen(expected.messages),
    });
    const outcome = { ending, messages: messages(), service: service() };
    await remove(session, ended);
    return outcome;
  } finally {
    await removeLabeled(`overcast-cfn.state-id=${world.home}`);
    await images.remove();
  }
}

/** A wait ends as soon as its events have occurred, because Docker's speed depends on the machine. */
async function runSteps(
  session: Session,
  steps: readonly Step[],
  { hasReached, isDone }: { hasReached(storyMs: number): boolean; isDone(): boolean },
) {
  const { world } = session;
  if (steps.length === 0) return;
  world.record = createRecord();
  const inbox = createInbox();
  const { stateDir, store } = createTestTransaction(session).workspace;
  const connection = await dockerBackend.open({
    ...session,
    worlds: [],
    stateDir,
    journal: store.journal,
    inbox,
    known: NO_SECRETS,
    progress: {},
  });
  const stabilizing = {
    limitMs: 0,
    isSet: false,
    giveUpOn: 'nothing',
    pollIntervalSeconds: 1,
  } as const;
  const config: ControllerConfig = { registry: REGISTRY, stabilizing };
  const waitUntil = async (until: () => boolean) => {
    const end = addMs(Date.now() as EpochMs, WAIT_LIMIT_MS);
    const alarm = { step: () => undefined, nextDueMs: () => end, hasExternalWork: () => true };
    const controllers = [...createControllers(world, config, connection), alarm];
    await runUntil((now) => now.nowMs >= end || until(), world, {
      controllers,
      clock: systemClock,
      inbox,
    });
  };
  try {
    let storyMs = 0;
    for (const step of steps) {
      if ('wait' in step) {
        storyMs += assertDefined(parseDurationMs(step.wait), 'a wait is a duration');
        await waitUntil(() => hasReached(storyMs));
      } else callStep(world, step);
    }
    await waitUntil(isDone);
  } finally {
    await connection.close();
  }
}

async function remove(session: Session, { stack }: OperationOutcome): Promise<void> {
  if (stack.status === 'ROLLBACK_COMPLETE') return; // no resources remain
  const runner = createRunner(createTestTransaction(session), {}, NO_SECRETS, {});
  try {
    await runner.run(session, { type: 'delete', stack }, 1);
  } finally {
    await runner.close();
  }
}

/** Builds uniquely named images that behave as the scenario describes. */
async function buildStoryImages({ files }: Archive, world: World) {
  const scenario = parseScenario(
    new Map(files).get('scenario.yml') ?? 'images: {}',
    'scenario.yml',
  );
  const text = files.map(([, section]) => section).join('\n');
  const written = [...text.matchAll(/[Ii]mage: '?([a-z]+:\d+)/g)].map(([, item = '']) => item);
  const references = [...Object.keys(scenario.images), ...written];
  const names: { [from: string]: string } = {};
  const gone = new AbortController();
  const built: Promise<string | undefined>[] = [];
  const run = randomUUID().slice(0, 8);
  for (const reference of new Set(references)) {
    const behavior = scenario.images[reference];
    const failedPulls = behavior?.pull?.filter((answer) => answer !== 'ok').length ?? 0;
    const canBePulled = behavior?.pull?.includes('ok') !== false;
    const name = `${failedPulls > 0 ? `${registry()}/` : ''}story-${run}/${reference}`;
    names[reference] = name;
    if (failedPulls === 0) built.push(buildStoryImage(name, behavior));
    else if (canBePulled) {
      // The next pull follows within a second, which is enough to tag an image but not to build it.
      const hidden = `${name}-hidden`;
      built.push(buildStoryImage(hidden, behavior));
      const reveal = () => built.push(tagImage(hidden, name).then(() => name));
      void waitForFailures(world, failedPulls, gone.signal).then(reveal, () => undefined);
    }
  }
  await Promise.all(built);
  return {
    names,
    async remove() {
      gone.abort();
      for (const name of await Promise.all(built)) if (name !== undefined) await removeImage(name);
    },
  };
}

async function buildStoryImage(name: string, behavior: ImageBehavior | undefined): Promise<string> {
  await buildImage(name, {}, { cmd: ['/bin/sh', '-c', buildScript(behavior)] });
  return name;
}

/** A program exits without its delay, so that a busy daemon still reports it before the task settles. */
function buildScript(behavior: ImageBehavior | undefined): string {
  const output = (behavior?.output ?? []).map((line) => `echo '${line}'; `).join('');
  const { exits } = behavior ?? {};
  if (exits !== undefined) return `${output}exit ${exits.code}`;
  return `${output}trap 'exit 0' TERM; while :; do sleep 0.1; done`;
}

async function waitForFailures(world: World, count: number, gone: AbortSignal): Promise<void> {
  const isFailure = ({ type }: RecordedEvent) => type === 'ecs-task-stopped';
  while (world.record.entries.filter(isFailure).length < count)
    await sleep(50, undefined, { signal: gone });
}

function registry(): string {
  return assertDefined(
    process.env['OVERCAST_TEST_REGISTRY'],
    'OVERCAST_TEST_REGISTRY names a registry',
  );
}

/** Removes durations, assumptions and finding titles. */
function normalizeEnding(text: string): readonly string[] {
  return text
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('assumed: '))
    .map((line) =>
      normalize(line.replace(/ {2}after PT\S+$/, '')).replace(/^([A-Z-]+ {2}\S+) .*/, '$1'),
    );
}

function listServiceEvents({ record }: World): readonly string[] {
  return normalizeEvents(
    record.entries.map((event) => (event.type === 'ecs-service' ? event.message : '')),
  );
}

/** The lines of a timeline start with minutes and seconds. */
function listEventsBefore(ms: number, timeline: string): readonly string[] {
  return normalizeEvents(
    timeline.split('\n').filter((line) => {
      const [, minutes, seconds] = /^(\d+):([\d.]+) /.exec(line) ?? [];
      return (Number(minutes) * 60 + Number(seconds)) * 1000 < ms;
    }),
  );
}

/** Extracts distinct service events, without IDs or runtime-specific text. */
function normalizeEvents(lines: readonly string[]): readonly string[] {
  const messages = lines.flatMap(
    (line) => /^(?:[\d:.]+ {2})?(\(service \w+\) .*)/.exec(line)?.[1] ?? [],
  );
  const whole = messages.filter((line) => !line.includes('times so far'));
  return [...new Set(whole.map(normalize))].sort((a, b) => a.localeCompare(b));
}

function normalize(text: string): string {
  return (
    text
      // Batch sizes depend on timing.
      .replace(/has (started|stopped) \d+ (running )?tasks: .*/, 'has $1 tasks')
      .replace(/ecs-svc\/\d+/g, 'ecs-svc/#')
      .replace(/CannotPullContainerError: .*/, 'CannotPullContainerError')
      .replace(/endpoint .* failed: port/, 'endpoint … failed: port')
      .replace('failed to set up container networking: ', '') // Docker 28 adds this.
  );
}
