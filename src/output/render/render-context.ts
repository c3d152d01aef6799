import type { ProjectSources } from '../result/index.ts';
import { type ColorLevel, createPaint, type Paint } from './paint.ts';
import { formatElapsed } from './time-text.ts';

/** What a result with one fault can leave to `--verbose` to fit a screen, least useful first. */
export const DETAILS = [
  'slowest-resource',
  'diff-context',
  'stopped-tasks',
  'further-evidence',
  'assumptions',
  'blank-lines',
  'source-line',
  'services',
  'diff',
] as const;

type Detail = (typeof DETAILS)[number];

export interface TextOptions {
  readonly color: ColorLevel;
  /** Show everything instead of one screen. */
  readonly verbose: boolean;
  /** The column to wrap at. Omit it for files and pipes. */
  readonly width?: number | undefined;
  readonly omits?: readonly Detail[] | undefined;
  /** Lines that say how to apply the verified fixes. They are never wrapped. */
  readonly fixOffers?: readonly string[] | undefined;
  /** @internal The lines of a CDK app that findings quote. */
  readonly sources?: ProjectSources | undefined;
}

/** State shared while one stack's report is rendered. */
export interface RenderContext {
  readonly verbose: boolean;
  readonly width: number | undefined;
  readonly omits: readonly Detail[];
  readonly sources?: ProjectSources | undefined;
  readonly paint: Paint;
  /** Text printed so far. A failure reason often recurs as an event and as evidence. */
  readonly printed: Set<string>;
  /** The diffs and the code printed so far. */
  readonly fixes: Set<string>;
  /** Set if no heading says which stack a finding belongs to. */
  readonly namesStack?: boolean;
  /** Construct names by logical ID, for a CDK stack. */
  readonly constructNames?: ReadonlyMap<string, string>;
  /** Removes the stack's own name from construct paths. */
  readonly shortenPaths: (text: string) => string;
  /** Formats a timestamp relative to the start of the operation. */
  elapsed(at: string): string;
}

export function createRenderContext(options: TextOptions, startedAt: string | null): RenderContext {
  return {
    verbose: options.verbose,
    width: options.width,
    omits: options.omits ?? [],
    sources: options.sources,
    paint: createPaint(options.color),
    printed: new Set(),
    fixes: new Set(),
    shortenPaths: (text) => text,
    elapsed(at) {
      const since = startedAt === null ? Number.NaN : Date.parse(at) - Date.parse(startedAt);
      return Number.isNaN(since) ? at : formatElapsed(since);
    },
  };
}
