import type { FindingCode, FindingData } from '../../rules/index.ts';
import type {
  EpochMs,
  Help,
  JsonValue,
  LogicalId,
  NetworkHop,
  Origin,
  Path,
  SourceSpan,
  Symptom,
} from '../common/index.ts';
import type { FailureCause } from '../events/index.ts';
import type { CdkChange, Fix, SuggestedFix } from './fix.ts';

/** A problem found by lint or diagnosis. `FindingResult` is its form in the result document. */
export interface Finding extends FindingDescription {
  readonly code: FindingCode;
  readonly appSource?: Pick<SourceSpan, 'file' | 'line' | 'column'>;
  /** The location to change, if it is in the template. */
  readonly where: FindingLocation | null;
  readonly evidence: readonly FindingEvidence[];
  /** The resources whose failure led to the finding. */
  readonly failedResources?: readonly string[];
  /** Untested fix candidates, smallest first. Stored change sets persist this key. */
  readonly remedies?: readonly FixCandidate[];
  /** What only some readers need. Each entry is declared by its owner, with `defineData`. */
  readonly data?: FindingData;
  /** The failure that the finding explains. */
  readonly cause?: FailureCause;
  /**
   * What is wrong at `where`, such as a port or an action. The default is the value there. A list
   * has one key for each fault, and an empty one says that the cause is unknown.
   */
  readonly key?: string | readonly string[];
  /** The message of AWS, a parser or a container, which identifies the finding like a key. */
  readonly message?: string;
  /** Set by the pipeline. */
  readonly site?: FindingSite;
  /** The findings that this one also stands for. */
  readonly merged?: readonly RawFinding[];
  /** What the problem is between, if its resource and location can differ from run to run. */
  readonly relation?: string;
  /** Set for a conflict: the other stacks that may have the value. */
  readonly rivals?: readonly string[];
}

/** The part of a finding that a result shows unchanged. */
export interface FindingDescription {
  /** Warnings and notes do not affect the verdict. */
  readonly severity: 'error' | 'warning' | 'note';
  readonly stackName: string;
  /** Null if the finding is about the stack as a whole. */
  readonly logicalId: string | null;
  /** The resource's construct path, if a CDK app synthesized the template. */
  readonly constructPath?: string;
  /** The language of the CDK app, if it is known. */
  readonly appLanguage?: NonNullable<CdkChange['appLanguage']>;
  readonly title: string;
  /** The inputs of the values that the finding is about. Absent if they are all literals. */
  readonly restsOn?: readonly Origin[];
  /** Set if the fault can only stop the first creation of the stack. Never set for an update. */
  readonly firstCreationOnly?: true;
  /** Set if a value must be stored in a secret of an earlier deployment before this stack is deployed. */
  readonly awaitsSecret?: true;
  /**
   * What a warning would cost: lost data, or tasks that fail for want of a manual step, for what the
   * files of their image show, or for what a start has shown. With a base, it fails `check` unless it has an `excuse`.
   */
  readonly harm?: 'data-loss' | 'manual-step' | 'image' | 'failed-start';
  /** Why the fault is not certain or does no harm, as a clause. */
  readonly excuse?: string;
  /** @internal The stated name of the secret or repository of a manual step, and the missing key. */
  readonly awaited?: { readonly name?: string; readonly key?: string };
  /** @internal The resources of other stacks that have the same warning. */
  readonly repeats?: readonly { readonly stackName: string; readonly logicalId: string | null }[];
  /** Set if the verdict stands, although the finding's code otherwise leaves it open. */
  readonly keepsVerdict?: true;
  /** Set if the stack completes, but a service's running tasks fail or its next task does not start. */
  readonly stopsTasks?: 'running' | 'next';
  /** Set with `stopsTasks` or `harm` if the service has a desired count of 0. */
  readonly hasNoTasks?: true;
  /** Set with `stopsTasks` if `deploy` watched a task and its replacements fail. */
  readonly keepsFailing?: true;
  /** Set if a container made the failing AWS call during a smoke test. */
  readonly causedByTest?: true;
  /** Set if `explain` found the fault in the files. The evidence shows its symptom, or only fits it. */
  readonly support?: 'confirmed' | 'consistent';
  /** @internal Only for `explain`. The logical IDs of the services that the fault can stop. */
  readonly affects?: readonly string[];
  /**
   * The stack that `where`, `constructPath` and the fix belong to, if it is not `stackName`. For
   * example, a database's security group endangers the stack of the service that it blocks.
   */
  readonly locatedIn?: string;
  /** For blocked traffic, the hops from the client to the destination. */
  readonly networkPath?: readonly NetworkHop[];
  /** For blocked traffic without a `networkPath`, the resource that stops it. */
  readonly blockedBy?: string;
  /** The cause and how to fix it. */
  readonly hint?: string;
  /** @internal The name that the hint asks about. */
  readonly meant?: string | undefined;
  /** @internal */
  readonly symptom?: Symptom | undefined;
  /** The AWS CLI command that frees a stack on AWS. It is also a line of `hint`. */
  readonly command?: string;
  readonly fix?: Fix;
  /** A change that needs review before you apply it. Never present together with `fix`. */
  readonly suggestedFix?: SuggestedFix;
  /** The changes to make in the CDK app. If `fix` is present, they replace its template change. */
  readonly cdkFix?: readonly CdkChange[];
}

/** The names that a stack declares, by scope. A scope is one property of a resource or of a type. */
export type DeclaredNames = ReadonlyMap<string, ReadonlySet<string>>;

/** What a stack's template has at the location of a finding. */
export interface FindingSite {
  /** The path, with the names of list items in place of their indexes. */
  readonly place: string;
  /** Empty unless the value is a scalar, a reference or a list of them. */
  readonly value: string;
  /** The value is a name that nothing else uses, so another name is another value. */
  readonly isLoneName: boolean;
  readonly names: readonly DeclaredNames[];
}

/** A finding of a rule, which does not know the stack's name. */
export type RawFinding = Omit<Finding, 'stackName'>;

export function assignToStack(
  finding: RawFinding,
  stackName: string,
  constructPath?: string,
): Finding {
  return { ...finding, stackName, ...(constructPath !== undefined && { constructPath }) };
}

/** Whether a candidate is worth trying although the stack is stable. */
export function hasWarningFix({ remedies = [] }: Finding): boolean {
  return remedies.some(({ succeedsIf }) => succeedsIf === 'fewer-findings');
}

/** Returns the spelling to try as a fix. A generated template is never corrected. */
export function findSpelling({
  meant,
  constructPath,
  severity,
}: Pick<Finding, 'constructPath' | 'severity'> & Pick<Help, 'meant'>): string | undefined {
  return constructPath !== undefined || severity === 'note' ? undefined : meant;
}

export function listFailedResources({
  failedResources = [],
  merged = [],
}: RawFinding): readonly string[] {
  return [...new Set([...failedResources, ...merged.flatMap(listFailedResources)])];
}

export function isErrorFinding({ severity }: Pick<Finding, 'severity'>): boolean {
  return severity === 'error';
}

/** Without `--strict`, no other finding fails a check. */
export function canFailCheck({
  severity,
  harm,
  excuse,
  stopsTasks,
}: Pick<Finding, 'severity' | 'harm' | 'excuse' | 'stopsTasks'>): boolean {
  return (
    severity === 'error' || stopsTasks !== undefined || (harm !== undefined && excuse === undefined)
  );
}

export interface FixCandidate {
  /** An imperative phrase, such as "Assign a public IP to each task". */
  readonly summary: string;
  /** Values to set, by path from the template root. A final `-` appends to a list. */
  readonly edits: readonly { readonly path: Path; readonly value: JsonValue }[];
  /**
   * A candidate succeeds if the stack stabilizes. With `fewer-findings`, it is also tried for a
   * warning about a stable stack, and succeeds if fewer findings of that code remain.
   */
  readonly succeedsIf?: 'fewer-findings';
  /** Why a successful trial does not verify the change, such as "the startup time is unknown". */
  readonly caveat?: string;
}

export interface FindingLocation extends SourceSpan {
  /** From the template root. */
  readonly path: Path;
}

export interface FindingEvidence {
  readonly source:
    | 'stack-event'
    | 'service-event'
    | 'task'
    | 'container-log'
    | 'build-log'
    | 'template'
    | 'inference';
  readonly atMs: EpochMs | null;
  readonly text: string;
}

/** The resource that a finding is about. */
export interface FindingSubject {
  readonly logicalId: LogicalId;
  readonly type: string;
  /** Resolves a path from the template root to its source location. */
  locate(path: Path): SourceSpan;
}

export function locateProperty({ logicalId, locate }: FindingSubject, path: Path): FindingLocation {
  const steps = ['Resources', logicalId, 'Properties', ...path];
  return { ...locate(steps), path: steps };
}

/** Derives a finding's resource and location from a position in the template. */
export function toFindingTarget(
  span: SourceSpan | undefined,
  path: Path = [],
): Pick<RawFinding, 'logicalId' | 'where'> {
  const [section, logicalId] = path;
  return {
    logicalId: section === 'Resources' && typeof logicalId === 'string' ? logicalId : null,
    where: span === undefined ? null : { ...span, path },
  };
}

/** Summarizes a fix candidate. Structured values are left to the diff. */
export function describeEdits(edits: FixCandidate['edits']): string {
  const summary = edits
    .map(({ path, value }) => {
      const last = path.at(-1);
      const name = typeof last === 'number' ? `${path.at(-2)}[${last}]` : last;
      return typeof value === 'object' ? `change ${name}` : `set ${name} to ${value}`;
    })
    .join(' and ');
  return summary.charAt(0).toUpperCase() + summary.slice(1);
}

export function describeEdit(path: Path, value: JsonValue): string {
  return describeEdits([{ path, value }]);
}
