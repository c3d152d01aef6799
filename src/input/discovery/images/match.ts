import { type ImageEvidence, type ImageMatch, listCandidates } from './candidates.ts';
import type { StackContainer } from './containers.ts';
import { guessFromNames } from './guessed-builds.ts';
import { mayBeBuilt } from './names.ts';
import { findStatedBuild } from './stated-builds.ts';

/** Finds the Dockerfiles that fit a container by the strongest evidence that there is. */
export function matchImage(
  container: StackContainer,
  evidence: ImageEvidence,
): ImageMatch | undefined {
  if (container.isUnread || !mayBeBuilt(container)) return undefined;
  const candidates = listCandidates(container, evidence);
  return (
    findStatedBuild(container, candidates, evidence) ??
    guessFromNames(container, candidates, evidence)
  );
}
