import type { EpochMs } from '../base/common/index.ts';
import type { Progress } from '../features/index.ts';
import {
  formatEventLine,
  isFailureEvent,
  renderTreeFrame,
  sanitizeText,
} from '../output/render/index.ts';
import { EXIT_INTERRUPTED } from './exit-codes.ts';
import type { RunFlags } from './flags.ts';
import { localizeCommands } from './invocation.ts';
import { createLiveTree, type LiveTree } from './live-tree.ts';
import { detectColorLevel, type Terminal } from './terminal.ts';

type RecordedEvents = Parameters<NonNullable<Progress['recorded']>>[0];

export interface ProgressDisplay {
  readonly progress: Required<Progress>;
  /** Removes the live tree and the signal handlers. Call it before printing the result. */
  end(): void;
}

type ProgressMode = 'tree' | 'events' | 'errors' | 'none';
type ProgressFlags = Pick<RunFlags, 'progress' | 'output' | 'quiet'>;

export function createProgressDisplay(terminal: Terminal, flags: ProgressFlags): ProgressDisplay {
  const mode = selectProgressMode(flags, terminal);
  const tree = mode === 'tree' ? createLiveTree(terminal) : undefined;
  const printLine = (text: string) => printAbove(tree, terminal, `${text}\n`);
  const events = createEventPrinter(mode, flags, terminal);
  const signals = createSignalHandlers(terminal, printLine, tree);

  return {
    progress: {
      note: (text) => {
        if (!flags.quiet) printLine(localizeCommands(text, terminal));
      },
      recorded: events,
      view(snapshot) {
        const { stderr, env } = terminal;
        tree?.show(() =>
          renderTreeFrame(snapshot(), {
            width: stderr.columns,
            height: Math.max(1, stderr.rows - 1),
            color: detectColorLevel(stderr, env),
          }),
        );
      },
      output({ task, container, text }) {
        for (const line of sanitizeText(text).split('\n')) {
          printLine(`${task.slice(0, 8)} ${container} | ${line}`);
        }
      },
      interruptible: signals.interruptible,
    },
    end() {
      signals.remove();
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
  { output }: ProgressFlags,
  { stdout, stderr, env }: Terminal,
): (recorded: RecordedEvents, hasMultipleStacks: boolean) => void {
  const color = detectColorLevel(stderr, env);
  let sinceMs: EpochMs | undefined;
  return (recorded, namesStacks) => {
    for (const event of recorded) {
      sinceMs ??= event.atMs;
      if (output === 'jsonl') stdout.write(`${JSON.stringify(event)}\n`);
      if (mode !== 'events' && !(mode === 'errors' && isFailureEvent(event))) continue;
      const line = formatEventLine(event, { sinceMs, color, namesStacks });
      if (line !== undefined) stderr.write(`${line}\n`);
    }
  };
}

/** The first Ctrl-C stops the run gracefully. The second exits immediately. */
function createSignalHandlers(
  terminal: Terminal,
  printLine: (text: string) => void,
  tree: LiveTree | undefined,
) {
  let interrupt: (() => void) | undefined;
  let interruptAction = '';
  let isInterrupted = false;
  const removals: (() => void)[] = [];
  const exit = (code: number) => {
    tree?.end();
    terminal.exit(code);
  };
  const onInterrupt = () => {
    if (isInterrupted || interrupt === undefined) return exit(EXIT_INTERRUPTED);
    isInterrupted = true;
    printLine(`Interrupted: ${interruptAction}. Press Ctrl-C again to exit immediately.`);
    interrupt();
  };
  return {
    interruptible(handler: () => void, action: string): void {
      interrupt = handler;
      interruptAction = action;
      isInterrupted = false;
      if (removals.length > 0) return;
      removals.push(terminal.onSignal('SIGINT', onInterrupt));
      // A handler runs only between steps, whereas the default action ends even a busy process. One
      // is needed only to restore the cursor, and in process 1, which has no default action.
      if (tree === undefined && process.pid !== 1) return;
      removals.push(
        // Shell convention: 128 plus the signal number.
        terminal.onSignal('SIGTERM', () => exit(143)),
        terminal.onSignal('SIGHUP', () => exit(129)),
      );
    },
    remove(): void {
      for (const removal of removals.splice(0)) removal();
    },
  };
}
