import type { AssumptionTopic } from '../../base/events/index.ts';

const PROOF_AREAS = [
  'requests',
  'permissions',
  'network',
  'capacity',
  'container-start',
  'health',
] as const;

/** A part of a deployment that can keep it from stabilizing (`docs/concepts/verdicts.md`). */
export type ProofArea = (typeof PROOF_AREAS)[number];

/** What a stable result proves. */
export interface Proof {
  /** One entry for each area. */
  readonly areas: readonly AreaCoverage[];
  /** What each assumption is about, by its text. Some have no kind. */
  readonly assumptionKinds: { readonly [text: string]: AssumptionTopic };
  /** Absent if no command would remove an unknown. */
  readonly next?: NextStep;
}

/** How far a run checked one area. */
export interface AreaCoverage {
  readonly area: ProofArea;
  readonly status: 'checked' | 'partial' | 'unchecked';
  /** Why the area is not fully checked, as phrases. */
  readonly reasons: readonly string[];
}

/** The value in `reasons` for a stack on which no operation ran. */
export const UNCHANGED = 'no changes';

/** The command that would remove the largest unknown. */
export interface NextStep {
  /** What the command does, such as `run the containers with Docker`. */
  readonly purpose: string;
  /** The arguments to add to the command that was run. */
  readonly options: readonly string[];
  /** The whole command, quoted for the user's shell. Absent if it is unknown or may contain a secret. */
  readonly command?: string;
}

/** Combines the coverage of services, stacks or runs. An area is checked only if it is in all. */
export function combineCoverage(parts: readonly AreaCoverage[]): readonly AreaCoverage[] {
  return PROOF_AREAS.map((area) => {
    const own = parts.filter((part) => part.area === area);
    const [{ status: first } = { status: 'unchecked' as const }] = own;
    return {
      area,
      status: own.every(({ status }) => status === first) ? first : 'partial',
      reasons: [...new Set(own.flatMap(({ reasons }) => reasons))],
    };
  });
}
