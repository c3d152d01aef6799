// The base is the control: it starts under the same conditions, and is known to work on AWS.

import type { ServiceStart, StartFailure } from '../../../deploy/requests/index.ts';
import { selectBlamedStandIns, type TaskStandIn } from '../../../runtime/containers/index.ts';
import { isSameFailure } from './same-failure.ts';

/**
 * - `new`: the change causes the failure.
 * - `stand-in`: the failure can come from something that only the change needs, and that is not real here.
 * - `old`: the base fails in the same way.
 * - `different`: the base fails in another way.
 * - `no-control`: the base has no such service, or did not run.
 */
export type StartJudgment =
  | { readonly kind: 'healthy' | 'new' | 'old' | 'different' | 'no-control' }
  | { readonly kind: 'stand-in'; readonly standIns: readonly TaskStandIn[] }
  | { readonly kind: 'not-started'; readonly isOld: boolean };

type Start = Pick<ServiceStart, 'outcome' | 'obstacle' | 'failure' | 'standIns' | 'faultyInputs'>;

/** The exit codes of a program that is missing or not executable. */
const PROGRAM_EXIT_CODES = [126, 127];
const DATABASE_WORD = /sql|database|postgres|psycopg|\b(?:db|pg|pq|redis|valkey)\b/i;

/** Decides what the start of a changed service shows (`docs/guides/check.md`). */
export function judgeStart(change: Start, base: Start | undefined): StartJudgment {
  const { failure, obstacle } = change;
  if (change.outcome === 'healthy') return { kind: 'healthy' };
  if (failure === undefined)
    return { kind: 'not-started', isOld: !!obstacle && base?.obstacle?.kind === obstacle.kind };
  if (base === undefined || base.outcome === 'not-started') return { kind: 'no-control' };
  if (base.failure?.kind === 'build' && failure.kind !== 'build') return { kind: 'no-control' };
  // A base that ran is a control for the build, however its container ended.
  if (failure.kind === 'build' && base.failure?.kind !== 'build') return { kind: 'new' };
  if (base.failure) return { kind: isSameFailure(failure, base.failure) ? 'old' : 'different' };
  // The base had the real values of a resource that the change breaks.
  if (change.faultyInputs?.some((id) => !base.faultyInputs?.includes(id)))
    return { kind: 'no-control' };
  const standIns = listSuspects(failure, change).filter((one) => !base.standIns.some(isLike(one)));
  return standIns.length > 0 ? { kind: 'stand-in', standIns } : { kind: 'new' };
}

/** A variable that had a stand-in in the healthy base can have one under another name too. */
function isLike({ kind, name, container, variable }: TaskStandIn) {
  return (old: TaskStandIn): boolean =>
    old.kind === kind &&
    (old.name === name ||
      (variable !== undefined && old.variable === variable && old.container === container));
}

/** A local database lacks more than tables, such as users, extensions and TLS. */
function listSuspects(failure: StartFailure, { standIns }: Start): readonly TaskStandIn[] {
  if (failure.kind === 'start' || PROGRAM_EXIT_CODES.includes(failure.exitCode ?? 0)) return [];
  const blamed = selectBlamedStandIns(failure, standIns);
  const namesDatabase = failure.output.some((line) => DATABASE_WORD.test(line));
  return standIns.filter(
    (one) => blamed.includes(one) || (one.kind === 'database' && namesDatabase),
  );
}
