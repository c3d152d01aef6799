import type { EpochMs, JsonValue, LogicalId, Path, SourceSpan } from '../../base/common/index.ts';
import { toHelp } from '../../base/common/index.ts';
import type {
  BlockedConnection,
  ContainerDefinitionSummary,
  EventRecord,
  FailureCause,
  PreconditionFailure,
  ResourceEvent,
  ServiceView,
  StackEvent,
} from '../../base/events/index.ts';
import type { RawFinding } from '../../base/findings/index.ts';
import type { AppRunnerSnapshot } from './apprunner/service-snapshot.ts';
import type {
  FailedServiceSnapshot,
  ResourceSnapshot,
  ServiceFailureCause,
} from './ecs/service-snapshot.ts';

/** The record of an operation, with lookups into the stack and its template. */
export interface DiagnosisContext {
  readonly record: EventRecord;
  readonly isNested: boolean;
  /** Returns `<stack>/<logical ID>` for a resource of another stack. `findSource` accepts it. */
  findRemoteId?(type: string, physicalId: string): string | undefined;
  listOtherResources?(): readonly Pick<ResourceSnapshot, 'type' | 'physicalId' | 'properties'>[];
  findSource(logicalId: LogicalId): SourceSpan | undefined;
  /** The service as of the last wait that had ended by `atMs`. */
  findServiceView(logicalId: LogicalId, atMs: EpochMs): ServiceView | undefined;
  listPreconditionFailures(logicalId: LogicalId, atMs: EpochMs): readonly PreconditionFailure[];
  listBlockedConnections(logicalId: LogicalId, atMs: EpochMs): readonly BlockedConnection[];
  /** The resources that the operation had yet to create and that do not depend on `logicalId`. */
  listUnfinished(logicalId: LogicalId, atMs: EpochMs): readonly UnfinishedResource[];
  /** Whether a resource is created after another, because of a reference or `DependsOn`. */
  dependsOn(dependent: LogicalId, other: LogicalId): boolean;
  /** Returns an expression for a security group, if the template can refer to it. */
  referToGroup(physicalId: string): JsonValue | undefined;
  readonly isCdk: boolean;
  /** Logical IDs by physical ID, across all stacks. */
  readonly names: ReadonlyMap<string, string>;
  readonly resources: readonly ResourceSnapshot[];
  /** Returns undefined if the service's state is no longer known. */
  findServiceSnapshot(logicalId: LogicalId, atMs: EpochMs): FailedServiceSnapshot | undefined;
  /** Returns what is known about the image of an App Runner service. */
  describeAppRunnerImage(
    service: ResourceSnapshot,
    container: ContainerDefinitionSummary | null,
  ): Pick<AppRunnerSnapshot, 'behavior' | 'inference'>;
}

export type UnfinishedResource = Pick<ResourceSnapshot, 'logicalId' | 'type'>;

export type FailureEvent = (ResourceEvent | StackEvent) & { readonly cause: FailureCause };

/** Points a finding at a resource, or at one of its properties. */
export function locateResource(
  source: SourceSpan | undefined,
  logicalId: LogicalId,
  property?: Path,
): RawFinding['where'] {
  const path = ['Resources', logicalId, ...(property ? ['Properties', ...property] : [])];
  return source === undefined ? null : { ...source, path };
}

export function toCauseFinding(context: DiagnosisContext, cause: ServiceFailureCause): RawFinding {
  const { code, title, resource, path, hint, because, remedies, data, key, relation } = cause;
  return {
    code,
    title,
    severity: 'error',
    logicalId: resource.usedBy ?? resource.logicalId,
    where: locateResource(context.findSource(resource.logicalId), resource.logicalId, path),
    evidence: because === undefined ? [] : [{ source: 'inference', atMs: null, text: because }],
    ...(hint === undefined ? {} : toHelp({ hint, meant: cause.meant })),
    ...(cause.symptom && { symptom: cause.symptom }),
    ...(remedies === undefined ? {} : { remedies }),
    ...(key === undefined ? {} : { key }),
    ...(relation === undefined ? {} : { relation }),
    ...(data === undefined ? {} : { data }),
  };
}
