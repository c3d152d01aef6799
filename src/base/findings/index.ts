/** The finding model and the catalog of codes, shared by lint, diagnosis and reports. */

export type { CauseKind, CreationFault, FindingData } from '../../rules/index.ts';
export {
  defineData,
  FINDING_CODES,
  type FindingCode,
  getPolicy,
  hasTrait,
  isFindingCode,
} from '../../rules/index.ts';
export { excuseFinding, hasExcuse, omitFixes } from './excuses.ts';
export {
  type Exemption,
  type ExemptionTarget,
  findExemption,
  isSuppressed,
  listWaivers,
  METADATA_KEY,
  NOT_CHECKED,
  readIgnoredCodes,
} from './exemptions.ts';
export {
  explainFindingCode,
  loadFindingExplanations,
  loadStandaloneExplanations,
  suggestFindingCode,
} from './explanations.ts';
export type { FindingDescription } from './finding.ts';
export {
  assignToStack,
  canFailCheck,
  type DeclaredNames,
  describeEdit,
  describeEdits,
  type Finding,
  type FindingEvidence,
  type FindingSite,
  type FindingSubject,
  type FixCandidate,
  findSpelling,
  hasWarningFix,
  isErrorFinding,
  listFailedResources,
  locateProperty,
  type RawFinding,
  toFindingTarget,
} from './finding.ts';
export { type CdkChange, type Fix, omitDiffHeaders, type SuggestedFix } from './fix.ts';
export {
  areFaultsKnown,
  type Fault,
  formatFault,
  identifyInStack,
  identifyProblem,
  identifyStatement,
  identifySubject,
  listFaults,
  mentionsWord,
  omitSuffixes,
} from './identity.ts';
export { describeImageHarm, fromDockerfile, imageFault, toFaultData } from './image-faults.ts';
export { creationOnly, idleService, nextTaskOnly } from './occasions.ts';
export {
  commonCause,
  deployedResource,
  endangeredServices,
  remoteNames,
  remoteResources,
} from './places.ts';
export { resolveRemoteResources } from './remote-resources.ts';
export { isSolvedBy } from './solved-findings.ts';
export { joinQuotedValues, listAwsWords } from './texts.ts';
export { VERDICTS, type Verdict } from './verdict.ts';
export { restoreEdits, withholdEdits } from './withheld-fixes.ts';
