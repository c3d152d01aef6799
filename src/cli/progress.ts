import type { EpochMs, Note } from '../base/common/index.ts';
import type { Progress } from '../features/index.ts';
import {
  formatEventLine,
  isFailureEvent,
  isMilestone,
  renderTreeFrame,
  sanitizeText,
  truncateText,
} from '../output/render/index.ts';
import type { RunFlags } from './flags.ts';
import { localizeCommands } from './invocation.ts';
import { createLiveTree, type LiveTree } from './live-tree.ts';
import { createRepeatLimit } from './repeated-output.ts';
import { createSignalHandlers, type SignalPolicy } from './signals.ts';
import { detectColorLevel, type Terminal } from './terminal.ts';
import { createWaitLog } from './wait-log.ts';

export type DisplayedProgress = Progress & Required<Omit<Progress, 'recorded' | 'step'>>;

export interface ProgressDisplay {
  readonly progress: DisplayedProgress;
  /** Removes the live tree and the signal handlers. Call it before printing the result. */
  end(): void;
}

type ProgressMode = 'tree' | 'events' | 'errors' | 'none';
type ProgressFlags = Pick<RunFlags, 'progress' | 'output' | 'quiet' | 'verbose'> & {
  readonly follow?: boolean;
  readonly watch?: boolean;
  /** Set for a check, whose many simulations have no progress of use. A terminal shows its current step. */
  readonly showsOnlySteps?: boolean;
  /** Set for a check with containers, whose stack events are only simulated. */
  readonly omitsEvents?: boolean;
};

const QUICK_CHECK_MS = 2_000;

export function createProgressDisplay(
  terminal: Terminal,
  flags: ProgressFlags,
  policy: SignalPolicy,
): ProgressDisplay {
  const selected = selectProgressMode(flags, terminal);
  const mode = flags.showsOnlySteps ? 'none' : selected;
  const startMs = terminal.nowMs();
  const tree = selected === 'tree' ? createLiveTree(terminal) : undefined;
  const printLine = (text: string) => printAbove(tree, terminal, `${text}\n`);
  const events = createEventPrinter(flags.omitsEvents ? 'none' : mode, flags, terminal);
  const limitRepeats = flags.watch && !flags.verbose ? createRepeatLimit() : undefined;
  const showsAll =
    flags.verbose ||
    flags.progress === 'events' ||
    (flags.showsOnlySteps && !tree && flags.output.startsWith('json'));
  const log = createWaitLog(
    printLine,
    terminal.nowMs,
    mode === 'events' && !flags.follow && !flags.watch,
  );
  let status: readonly string[] = [];
  let delayed: NodeJS.Timeout | undefined;
  let frame = (): readonly string[] => [];
  const paint = (): void => tree?.show(() => [...frame(), ...status]);
  const paintIfSlow = (): void =>
    terminal.nowMs() - startMs < QUICK_CHECK_MS ? undefined : paint();
  const note: Note = (given, kind) => {
    const text = localizeCommands(given, terminal);
    const isMuted = flags.quiet && kind !== 'fallback';
    if (isMuted || (kind === 'detail' && !showsAll) || (kind === 'status' && !tree)) return;
    const isWait = kind === 'status' || (kind === 'wait' && !showsAll);
    const wasShown = status.length > 0;
    status = isWait
      ? [truncateText(sanitizeText(text).replaceAll('\n', ' '), terminal.stderr.columns)]
      : [];
    if (isWait && flags.showsOnlySteps) {
      // A simulation keeps the timer from firing, and a synthesis reports no further step.
      delayed ??= setInterval(paintIfSlow, QUICK_CHECK_MS / 4).unref();
      return paintIfSlow();
    }
    if (isWait) return tree ? paint() : log.wait(text);
    printLine(text);
    log.touch();
    if (wasShown && !flags.showsOnlySteps) paint();
  };
  const signals = createSignalHandlers(terminal, printLine, () => tree?.end(), {
    ...policy,
    hidesCursor: tree !== undefined,
  });

  return {
    progress: {
      note,
      step: note,
      // Events are masked on their way here, which is wasted if none is printed.
      ...((flags.output === 'jsonl' || mode === 'events' || mode === 'errors') && {
        recorded: events,
      }),
      view(snapshot) {
        if (mode !== 'tree') return;
        const { stderr, env } = terminal;
        frame = () =>
          renderTreeFrame(snapshot(), {
            width: stderr.columns,
            height: Math.max(1, stderr.rows - 1 - status.length),
            color: detectColorLevel(stderr, env),
          });
        paint();
      },
      output({ task, container, text }) {
        for (const line of sanitizeText(text).split('\n')) {
          const shown = limitRepeats ? limitRepeats(`${task} ${container}`, line) : line;
          if (shown !== undefined) printLine(`${task.slice(0, 8)} ${container} | ${shown}`);
        }
      },
      interruptible: signals.interruptible,
    },
    end() {
      signals.end();
      log.end();
      clearInterval(delayed);
      tree?.end();
    },
  };
}

/** `auto` adds nothing to brief output, or to JSON lines on a terminal, which already show progress. */
export function selectProgressMode(
  { progress, output, quiet }: ProgressFlags,
  terminal: Terminal,
): ProgressMode {
  const { stdout, stderr, env } = terminal;
  const canPaint = stderr.isTTY && env['TERM'] !== 'dumb';
  if (progress === 'auto') {
    if (quiet || output === 'brief' || (output === 'jsonl' && stdout.isTTY)) return 'none';
    return canPaint && !env['CI'] ? 'tree' : 'events';
  }
  return progress === 'tree' && !canPaint ? 'events' : progress;
}

function printAbove(tree: LiveTree | undefined, { stderr }: Terminal, text: string): void {
  if (tree === undefined) stderr.write(text);
  else tree.print(text);
}

/** Writes events as JSON lines to stdout and as text to stderr, depending on the flags. */
function createEventPrinter(
  mode: ProgressMode,
  { output, progress, verbose, follow }: ProgressFlags,
  { stdout, stderr, env }: Terminal,
): NonNullable<Progress['recorded']> {
  const color = detectColorLevel(stderr, env);
  let sinceMs: EpochMs | undefined;
  return (recorded, namesStacks, hasContainers) => {
    const isShort = progress === 'auto' && hasContainers;
    for (const event of recorded) {
      sinceMs ??= event.atMs;
      if (output === 'jsonl') stdout.write(`${JSON.stringify(event)}\n`);
      if (mode !== 'events' && !(mode === 'errors' && isFailureEvent(event))) continue;
      // Notes report the changes of containers, and the result has their failures. It never comes while services are followed.
      if (isShort && !((verbose || follow) && isMilestone(event))) continue;
      const line = formatEventLine(event, { sinceMs, color, namesStacks });
      if (line !== undefined) stderr.write(`${line}\n`);
    }
  };
}
