import type { Path } from '../../base/common/index.ts';
import type { TracedInput } from '../../input/language/index.ts';
import {
  type AreaCoverage,
  type ChecklistStatus,
  combineCoverage,
  type Proof,
  type ProofArea,
  type ResultDocument,
  type StackResult,
} from '../../output/result/index.ts';
import { type AssumingReport, mapTopics } from './assumptions.ts';

/** What the account shows about a deployed stack and its nested stacks. */
export interface StackCoverage {
  readonly areas: readonly AreaCoverage[];
  readonly services: readonly {
    /** The logical ID, after those of any nested stacks. */
    readonly path: string;
    /** Whether the task definition is neither in a stack nor in a file of the project. */
    readonly lacksDefinition: boolean;
    /** Applies only with containers. */
    readonly start: ChecklistStatus;
  }[];
  /** The nested stacks without a template that are new, or whose file the project should have. */
  readonly missingTemplates?: readonly string[];
  /** The images of its services that did not run and that no scenario describes. */
  readonly unknownImages: readonly UnknownImage[];
  /** Whether a role, a network or instances are outside the stacks. */
  readonly usesExternalResources: boolean;
  readonly isRealTime: boolean;
}

export interface UnknownImage {
  readonly image: string;
  /** `private` images need credentials, and `invented` ones exist in no registry. */
  readonly source: 'build' | 'public' | 'private' | 'invented';
  readonly hasDockerfile: boolean;
  readonly isLinux: boolean;
}

/** A generated image that a container runtime was given for a service. */
export interface PlaceholderImage {
  /** The stack whose model has the image at `path`. */
  readonly stackName: string;
  readonly path: Path;
  /** The container, or the service that describes it. */
  readonly name: string;
  readonly image: string;
  /** The inputs that it stands in for. */
  readonly inputs: readonly TracedInput[];
  readonly service: { readonly stackName: string; readonly logicalId: string };
}

interface CoveredReport extends AssumingReport {
  readonly coverage?: StackCoverage;
}

/** With containers, only the AWS prediction evaluates these. */
const PREDICTED_AREAS: readonly ProofArea[] = ['permissions', 'network'];

/** Combines the proofs of deployments that `check` made in separate accounts. */
export function mergeProofs(
  results: readonly Pick<ResultDocument, 'proof' | 'stacks'>[],
): Pick<ResultDocument, 'proof'> {
  const proofs = results.flatMap(({ proof }) => proof ?? []);
  if (proofs.length === 0 || results.some(({ proof, stacks }) => !proof && stacks.length > 0))
    return {};
  const kinds = proofs.flatMap(({ assumptionKinds }) => Object.entries(assumptionKinds));
  // `check` can only change the runtime, and does so for every account that runs something.
  const steps = results
    .filter(({ stacks }) => stacks.some(runsContainers))
    .map(({ proof }) => proof?.next);
  const isShared = steps.every((step) => step?.options[0] === '--runtime');
  const next = steps.find((step) => step?.command === undefined) ?? steps[0];
  const areas = combineCoverage(proofs.flatMap((proof) => proof.areas));
  return {
    proof: { areas, assumptionKinds: Object.fromEntries(kinds), ...(isShared && next && { next }) },
  };
}

function runsContainers({ services, appRunnerServices = [] }: StackResult): boolean {
  return appRunnerServices.length > 0 || services.some(({ runningCount }) => runningCount > 0);
}

/** Returns undefined unless the result is stable. */
export function buildProof(
  { verdict, inventions }: ResultDocument,
  reports: readonly CoveredReport[],
): Proof | undefined {
  if (verdict !== 'stable' || reports.length === 0) return undefined;
  const kinds = mapTopics(reports);
  const assumed = new Set<string>(kinds.values());
  const areas = combineCoverage(reports.flatMap(listAreas)).map((item): AreaCoverage => {
    const { area, status, reasons } = item;
    if (status === 'unchecked' && reasons.length === 0) return { ...item, reasons: ['no service'] };
    if (area === 'requests' && status !== 'unchecked' && inventions.length > 0)
      return { area, status: 'partial', reasons: [...reasons, 'with placeholder values'] };
    if (status !== 'checked') return item;
    return assumed.has(area) ? { area, status: 'partial', reasons: ['with assumptions'] } : item;
  });
  return { areas, assumptionKinds: Object.fromEntries(kinds) };
}

function listAreas({ coverage, result }: CoveredReport): readonly AreaCoverage[] {
  const { areas = [], isRealTime = false } = coverage ?? {};
  if (!isRealTime || result.onAws !== undefined) return areas;
  return areas.map((item) =>
    PREDICTED_AREAS.includes(item.area)
      ? { area: item.area, status: 'unchecked', reasons: ['no AWS prediction'] }
      : item,
  );
}
