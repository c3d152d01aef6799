/** The types of the result document and the functions that build it. */

export { toAppRunnerResult } from './apprunner-services.ts';
export {
  buildStackResult,
  buildUnchangedResult,
  buildUndeployedResult,
  type FindingWithCandidates,
  getWorstVerdict,
  type ServiceInspection,
  type StackResultInput,
  toFailureFields,
  toFindingResult,
} from './build.ts';
export type { ChangeResult, ChangesDocument, RolloutPlan, StackChanges } from './changes.ts';
export { buildEmptyChanges, buildStackChanges, toPreviewResult } from './changes.ts';
export type {
  DeleteHandler,
  DeletionDependent,
  DeletionDocument,
  DeletionResource,
  DeletionStack,
  ResourceAddress,
  UnmanagedDeletion,
} from './deletion.ts';
export type {
  AppRunnerServiceResult,
  CdkChange,
  ClusterLocation,
  ContainerResult,
  DeploymentResult,
  EvidenceResult,
  FailureResult,
  Finding,
  Fix,
  InventionSummary,
  PathStep,
  Position,
  Prediction,
  ResourceResult,
  ResultDocument,
  RuntimeSummary,
  ServiceEventResult,
  ServiceResult,
  StackEventResult,
  StackResult,
  TaskResult,
  Verdict,
} from './document.ts';
export { formatParameterOverrides, VERDICTS } from './document.ts';
export { buildListenerResults } from './listeners.ts';
export { buildPrediction } from './prediction.ts';
export { addRisks, isUpdateCost } from './risks.ts';
