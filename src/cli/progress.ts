import type { EpochMs } from '../base/common/index.ts';
import type { Progress } from '../features/index.ts';
import {
  formatEventLine,
  isFailureEvent,
  isMilestone,
  renderTreeFrame,
  sanitizeText,
} from '../output/render/index.ts';
import type { RunFlags } from './flags.ts';
import { localizeCommands } from './invocation.ts';
import { createLiveTree, type LiveTree } from './live-tree.ts';
import { createSignalHandlers, type SignalPolicy } from './signals.ts';
import { detectColorLevel, type Terminal } from './terminal.ts';

export type DisplayedProgress = Progress & Required<Omit<Progress, 'recorded' | 'step'>>;

export interface ProgressDisplay {
  readonly progress: DisplayedProgress;
  /** Removes the live tree and the signal handlers. Call it before printing the result. */
  end(): void;
}

type ProgressMode = 'tree' | 'events' | 'errors' | 'none';
type ProgressFlags = Pick<RunFlags, 'progress' | 'output' | 'quiet'>;

export function createProgressDisplay(
  terminal: Terminal,
  flags: ProgressFlags,
  policy: SignalPolicy,
): ProgressDisplay {
  const mode = selectProgressMode(flags, terminal);
  const tree = mode === 'tree' ? createLiveTree(terminal) : undefined;
  const printLine = (text: string) => printAbove(tree, terminal, `${text}\n`);
  const events = createEventPrinter(mode, flags, terminal);
  const signals = createSignalHandlers(terminal, printLine, () => tree?.end(), {
    ...policy,
    hidesCursor: tree !== undefined,
  });

  return {
    progress: {
      note: (text) => {
        if (!flags.quiet) printLine(localizeCommands(text, terminal));
      },
      // Events are masked on their way here, which is wasted if none is printed.
      ...((flags.output === 'jsonl' || mode === 'events' || mode === 'errors') && {
        recorded: events,
      }),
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
      signals.end();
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
  { output, progress }: ProgressFlags,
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
      if (isShort && !isMilestone(event)) continue;
      const line = formatEventLine(event, { sinceMs, color, namesStacks });
      if (line !== undefined) stderr.write(`${line}\n`);
    }
  };
}
