import type { Blocker } from '../report.ts';
import { findDecisionBlockers, findSourceBlockers } from './blockers.ts';
import { buildModel } from './build-model.ts';
import { type Decisions, findUnanswered, listQuestions } from './decisions.ts';
import { EXPRESS_BLOCKERS, evaluateExpressFit, type FitCheck } from './express.ts';
import type { TranslatedService } from './model.ts';
import { listNotes } from './notes.ts';
import type { Source } from './source.ts';

export interface Translation {
  readonly serviceName: string;
  /** Absent if there are blockers or missing decisions. */
  readonly model?: TranslatedService | undefined;
  readonly blockers: readonly Blocker[];
  readonly missingDecisions: readonly Blocker[];
  /** Answered keys that do not apply to this service. They have no effect. */
  readonly unusedDecisions: readonly string[];
  /** What changes or does not move. Contains no environment values. */
  readonly notes: readonly string[];
  readonly expressFit?: readonly FitCheck[];
}

/** Translates an App Runner service, or lists everything that prevents it. */
export function translateService(
  source: Source,
  decisions: Decisions,
  target: 'fargate' | 'express' | 'rebuild' = 'fargate',
): Translation {
  const questions = listQuestions(source, decisions);
  const applies = (name: string) => questions.some(({ key }) => key === name);
  const answers: Decisions = Object.fromEntries(
    Object.entries({ ...source.known, ...decisions }).filter(([key]) => applies(key)),
  );
  const blockers = [
    ...source.blockers,
    ...findSourceBlockers(source, {
      digest: answers.image_digest,
      isRebuild: target === 'rebuild',
    }),
    ...findDecisionBlockers(source, answers),
  ];
  const common = {
    serviceName: source.Service.ServiceName,
    unusedDecisions: Object.keys(decisions).filter((key) => !applies(key)),
  };
  if (target === 'express') {
    const expressFit = evaluateExpressFit(source, answers);
    return {
      ...common,
      blockers: [...EXPRESS_BLOCKERS, ...blockers],
      missingDecisions: [],
      notes: [],
      expressFit,
    };
  }
  // A missing digest is among the blockers, under the name of the service's field.
  const missingDecisions = findUnanswered(questions, answers).filter(
    ({ key }) => key !== 'image_digest',
  );
  const isBlocked = blockers.length > 0 || missingDecisions.length > 0;
  const model = isBlocked ? undefined : buildModel(source, answers);
  return { ...common, model, blockers, missingDecisions, notes: [...listNotes(source, answers)] };
}
