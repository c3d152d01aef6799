/**
 * The overcast-cfn commands as a library (`docs/reference/library.md`).
 *
 * A failed or rejected deployment is reported in the result document. Invalid options throw a
 * `UserError` with a message, a hint and, if known, a source location.
 */

export type { SourceSpan } from './base/common/index.ts';
export type {
  ApiServer,
  AppliedFix,
  AwsExplainRequest,
  AwsOutcome,
  CheckCache,
  CheckRequest,
  CommonOptions,
  DeleteOutcome,
  DeleteRequest,
  DeployRequest,
  DiffOutcome,
  DiffRequest,
  DoctorItem,
  DoctorRequest,
  EvidenceRequest,
  ExecuteRequest,
  ExplainRequest,
  KubernetesOptions,
  Listing,
  Outcome,
  Progress,
  ReadOptions,
  RollbackRequest,
  ServeRequest,
  ServiceExplainRequest,
  ValidateRequest,
} from './features/index.ts';
export {
  applyFix,
  check,
  containerLogs,
  continueRollback,
  createCheckCache,
  deleteStacks,
  deploy,
  describeStack,
  diff,
  doctor,
  executeChangeSet,
  explain,
  explainEvidence,
  explainFromAws,
  explainService,
  listServices,
  listStacks,
  listTasks,
  printScenario,
  rollBack,
  serve,
  stackEvents,
  stackOutputs,
  stackResources,
  UserError,
  validate,
} from './features/index.ts';
export {
  type BriefFinding,
  type BriefFix,
  type BriefOptions,
  type BriefResult,
  formatBrief,
  toBriefResult,
} from './output/render/index.ts';
export type {
  ChangesDocument,
  ChecklistEntry,
  DeletionDocument,
  FindingResult as Finding,
  LocalVolume,
  ResultDocument,
  SkippedStack,
  StackResult,
  Verdict,
} from './output/result/index.ts';
