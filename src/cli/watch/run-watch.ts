import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { observeInputs, UserError } from '../../base/common/index.ts';
import { relative } from '../../base/host/index.ts';
import type { DeployRequest } from '../../features/index.ts';
import { sanitizeText } from '../../output/render/index.ts';
import type { CliContext } from '../app.ts';
import { EXIT_INTERRUPTED } from '../exit-codes.ts';
import type { DeployFlags } from '../flags.ts';
import { printError } from '../print-result.ts';
import type { DisplayedProgress } from '../progress.ts';
import type { Terminal } from '../terminal.ts';
import { resolveAppSources } from './app-sources.ts';
import { createChangeDetector } from './change-detector.ts';
import { isWithin } from './source-filter.ts';
import { createSourceWatcher } from './source-watcher.ts';

/** Also the time without changes after which a run starts. */
const POLL_MS = 100;

/** Connects one run to the watch. */
export interface WatchedRun {
  /** Lets a change interrupt the run. */
  wrap(progress: DisplayedProgress): DisplayedProgress;
  /** Whether the inputs have changed since the run started. */
  isOutdated(): boolean;
  /** Whether it has made way for a one-off task. It is repeated after the task, and observes the containers then. */
  isPaused(): boolean;
  /** Whether it is that repetition. */
  isResumed(): boolean;
  onObserving(hasTask: () => boolean): () => void;
  /** The files whose change started the run, if each is in the context of a build, and in no asset. */
  listImageEdits(): readonly string[] | undefined;
  /** Forgets those files, because the assembly now has their changes. */
  onSynthesized(): void;
}

/** Implements `--watch`: calls `run` now and after every change, until Ctrl-C. */
export async function runWatch(
  given: Pick<DeployRequest, 'target' | 'app' | 'builds'>,
  flags: Pick<DeployFlags, 'report' | 'stateDir' | 'follow' | 'inPlace' | 'outputsFile'>,
  { argv, terminal, setExitCode }: CliContext,
  run: (watched: WatchedRun) => Promise<void>,
  nameNextRun: () => string = () => 'again',
): Promise<void> {
  const note = (text: string) => terminal.stderr.write(`${sanitizeText(text)}\n`);
  const request = resolveAppSources(given);
  const hasApp = request.app !== undefined;
  if (!hasApp && existsSync(join(request.target, 'manifest.json')))
    note(
      `note: ${request.target} is an assembly, so an edit of the app or its assets needs a new synthesis. To synthesize after each edit, pass the directory of cdk.json`,
    );
  const reports = (flags.report ?? []).flatMap(({ file }) => file ?? []);
  const outputs = [
    ...reports,
    ...(flags.outputsFile ? [flags.outputsFile] : []),
    ...(hasApp ? [request.target] : []),
  ];
  const detector = createChangeDetector(outputs);
  const buildDirectories = Object.values(request.builds ?? {});
  const onEvent = detector.touch;
  // Other commands write the state.
  const ignored = isWithin(flags.stateDir, '.') ? outputs : [...outputs, flags.stateDir];
  const sources = createSourceWatcher({
    hasApp,
    buildDirectories,
    outputs: ignored,
    onEvent,
    note,
  });
  const changed = new Set<string>();
  const directories = {
    builds: buildDirectories.map((one) => resolve(one)),
    assets: [] as string[],
  };
  /** Those since the last run that was not canceled. */
  let edits: readonly string[] = [];
  let isStopped = false;
  let hasInputs = false;
  /** Interrupts the current run, or ends the wait for a change. */
  let wake: (() => void) | undefined;
  let stopWaiting: (() => void) | undefined;
  /** Set during an observation period, and during the pause that ends one. */
  let hasTask: (() => boolean) | undefined;
  let isPaused = false;
  let isResumed = false;
  const timer = setInterval(() => {
    if (!isPaused && hasTask?.()) {
      isPaused = true;
      wake?.();
    }
    const isFirst = changed.size === 0;
    for (const file of detector.poll()) changed.add(file);
    if (isFirst && changed.size > 0) wake?.();
  }, POLL_MS);
  const removals = [
    observeInputs({
      forget: detector.forget,
      // The settings in `cdk.json` decide about the directories in the project.
      async addAssetDirectory(directory) {
        directories.assets.push(directory);
        if (!isWithin('.', directory)) await sources.add(directory);
      },
      async addBuildDirectory(directory) {
        if (argv[0] !== 'deploy') return;
        if (!directories.builds.includes(resolve(directory)))
          directories.builds.push(resolve(directory));
        await sources.add(directory);
      },
      add(file) {
        hasInputs = true;
        detector.add(file);
      },
    }),
    // During a run, the progress display also receives the signal and interrupts it.
    terminal.onSignal('SIGINT', () => {
      isStopped = true;
      stopWaiting?.();
    }),
  ];
  const watched: WatchedRun = {
    isOutdated: () => changed.size > 0,
    isPaused: () => isPaused,
    isResumed: () => isResumed,
    onObserving(test) {
      hasTask = test;
      return () => {
        if (!isPaused) hasTask = undefined;
      };
    },
    onSynthesized() {
      edits = [];
    },
    listImageEdits() {
      const isIn = (all: readonly string[], file: string) => all.some((one) => isWithin(one, file));
      return edits.every((one) => isIn(directories.builds, one) && !isIn(directories.assets, one))
        ? edits
        : undefined;
    },
    wrap: (progress) => ({
      ...progress,
      interruptible(interrupt, what) {
        progress.interruptible(interrupt, what);
        wake = interrupt;
        if (isStopped || changed.size > 0) interrupt();
      },
    }),
  };
  try {
    while (!isStopped) {
      await sources.refresh();
      edits = [...edits, ...[...changed].map((file) => resolve(file))];
      changed.clear();
      try {
        await run(watched);
      } catch (error) {
        // No change to a file can correct an error that occurs before any is read.
        if (!(error instanceof UserError) || !hasInputs) throw error;
        printError(error, terminal);
      }
      isResumed = false;
      if (isPaused) {
        wake = undefined;
        note('Pausing the observation period while a one-off task runs');
        while (!isStopped && hasTask?.()) await sleep(POLL_MS);
        [isPaused, hasTask] = [false, undefined];
        isResumed = !isStopped && changed.size === 0;
        if (isResumed) continue;
      }
      if (isStopped) return setExitCode(flags.follow || flags.inPlace ? 0 : EXIT_INTERRUPTED);
      if (changed.size === 0) {
        edits = [];
        await new Promise<void>((resolve) => {
          wake = resolve;
          stopWaiting = resolve;
          const rest = flags.inPlace ? ' and leave the stack running' : '';
          note(`\nWatching for changes. Press Ctrl-C to exit${rest}.`);
        });
      }
      wake = undefined;
      if (isStopped) break;
      // A deployment keeps the output of its containers on the screen.
      const isCheck = argv[0] === 'check';
      if (isCheck) clearScreen(terminal);
      note(
        `\n${describeChanges([...changed])}; ${isCheck ? 'checking' : 'deploying'} ${nameNextRun()}\n`,
      );
    }
    setExitCode(0);
  } finally {
    clearInterval(timer);
    for (const remove of removals) remove();
    await sources.close();
  }
}

/** Keeps the scrollback. */
function clearScreen({ stdout, stderr, env }: Terminal): void {
  if (stdout.isTTY && stderr.isTTY && env['TERM'] !== 'dumb')
    (stderr.unguarded ?? stderr).write('\x1b[2J\x1b[H');
}

function describeChanges([first = '', ...others]: readonly string[]): string {
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `${relative('.', first)}${more} changed`;
}
