// Runs `deploy --watch`, in which each edit prints only what is new.

import type { DeployRequest, Outcome, Progress } from '../../features/index.ts';
import { sanitizeText } from '../../output/render/index.ts';
import type { App, CliContext } from '../app.ts';
import type { DeployFlags } from '../flags.ts';
import type { DisplayedProgress } from '../progress.ts';
import { createEditHistory } from './edit-history.ts';
import { showMergedLogs } from './merged-logs.ts';
import { runWatch, type WatchedRun } from './run-watch.ts';

type Deploy = (
  app: App,
  progress: Progress & Pick<DeployRequest, 'watchSession'>,
) => Promise<Outcome>;

/** Returns undefined if there is nothing to print. */
type Operation = (app: App, progress: DisplayedProgress) => Promise<Outcome | undefined>;

export async function watchDeployment(
  request: Pick<DeployRequest, 'target' | 'app' | 'builds'>,
  flags: DeployFlags,
  context: CliContext,
  deploy: Deploy,
  display: (operation: Operation) => Promise<unknown>,
): Promise<void> {
  const isInPlace = flags.inPlace === true;
  const isBrief = flags.output === 'text' && !flags.verbose;
  const history = createEditHistory();
  const notes = new Map<string, number>();
  let edit = 0;
  let wasPaused = false;
  let setup: string | undefined;
  let current: WatchedRun | undefined;
  const watchSession = {
    isInPlace,
    onVersions: history.onVersions,
    listImageEdits: () => current?.listImageEdits(),
    onSynthesized: () => current?.onSynthesized(),
    onObserving: (hasTask: () => boolean) => current?.onObserving(hasTask) ?? (() => undefined),
  };
  const omitKnownNotes = (progress: Progress): Progress => ({
    ...progress,
    note(text, kind) {
      if (text.startsWith('note: ') && !notes.has(text)) notes.set(text, edit);
      progress.note?.(text, isBrief && (notes.get(text) ?? edit) < edit ? 'detail' : kind);
    },
  });
  const omitKnownStep = (outcome: Outcome): Outcome => {
    const { setup: step, ...result } = outcome.result;
    const isKnown = setup === JSON.stringify(step);
    setup = JSON.stringify(step);
    return isBrief && isKnown && step ? { ...outcome, result } : outcome;
  };
  const watching = runWatch(
    request,
    flags,
    context,
    async (watched) => {
      if (wasPaused && !watched.isResumed()) history.end('canceled');
      if (!watched.isResumed()) edit = history.begin();
      current = watched;
      let end: Parameters<typeof history.end>[0] = 'failed';
      await display(async (app, progress) => {
        const outcome = await deploy(app, {
          ...omitKnownNotes(watched.wrap(progress)),
          watchSession,
        });
        if (watched.isPaused()) return undefined;
        if (outcome.result.verdict === 'stable') end = 'passed';
        if (outcome.interrupted) end = 'canceled';
        return outcome.interrupted && watched.isOutdated() ? undefined : omitKnownStep(outcome);
      });
      wasPaused = watched.isPaused();
      if (wasPaused) return;
      const serving = history.end(end);
      if (isInPlace && serving && !flags.quiet)
        context.terminal.stderr.write(`${sanitizeText(serving)}\n`);
    },
    () => (isInPlace ? `edit ${edit + 1}` : 'again'),
  );
  if (!isInPlace) return watching;
  const end = new AbortController();
  await Promise.all([
    watching.finally(() => end.abort()),
    showMergedLogs(flags, context, end.signal, () => edit),
  ]);
}
