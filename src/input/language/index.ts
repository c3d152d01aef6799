/**
 * The CloudFormation template language. `compile` evaluates parameters, conditions, mappings, rules
 * and intrinsic functions. `resolve` evaluates the remaining references once resources exist.
 */

export { describeMissingCapabilities, getRequiredCapabilities } from './capabilities.ts';
export { tryOrCollect } from './collect-errors.ts';
export { compile } from './compile.ts';
export { isSynthesized } from './compile-resources.ts';
export type {
  CompiledTemplate,
  CompileInputs,
  EnclosingStack,
  ExpandedStack,
  GeneratedPlaceholder,
  IncludedFile,
  ParentStackResource,
  PlaceholderChoice,
  PlaceholderTable,
  StackOutputReference,
  Substitutions,
  TemplateLookups,
  UnknownValue,
} from './compile-types.ts';
export { expandStack, NO_SOURCES, type TemplateSources } from './expansion/expand-stack.ts';
export {
  isFullyExpanded,
  type StackEntry,
  type StackFrame,
  type StackReader,
  type StackView,
  viewStack,
  viewTemplate,
  walkStack,
} from './expansion/view-stack.ts';
export type { DynamicReference } from './intrinsics/dynamic-references.ts';
export { replaceDynamicReferences } from './intrinsics/dynamic-references.ts';
export { parseIntrinsic } from './intrinsics/functions.ts';
export { findLateReferences, type LateReference } from './intrinsics/late-references.ts';
export { KNOWN_AFTER_APPLY } from './intrinsics/no-value.ts';
export { hasLateReference, resolve } from './intrinsics/resolve.ts';
export { packageLocalPaths } from './local-paths.ts';
export type {
  InputRead,
  OutputModel,
  ParameterModel,
  ReferenceResolver,
  ResourceModel,
  StackModel,
} from './model.ts';
export {
  isInventedImage,
  selectInventedRepositories,
  traceImages,
} from './origins/image-inputs.ts';
export {
  findInventedContainerValues,
  type InventedContainerValues,
  listInventedValues,
} from './origins/invented-values.ts';
export { listSsmReads } from './origins/ssm-reads.ts';
export {
  getModelValue,
  listValueSources,
  type StackModels,
  startsWithPath,
  type TracedInput,
  type TracedModel,
  type TracedResource,
  traceInput,
  traceValue,
} from './origins/trace.ts';
export { isPublicParameter } from './parameters/assumed-ssm.ts';
export { findConstraintViolation } from './parameters/constraints.ts';
export {
  PARAMETER_KEYS,
  type ParameterDeclaration,
  readParameters,
} from './parameters/declarations.ts';
export type { NoEchoValues } from './parameters/no-echo.ts';
export {
  appendDigest,
  createPendingToken,
  findToken,
  hasDigest,
  hasPendingToken,
  indexNoEchoValues,
  maskNoEcho,
  maskNoEchoDeep,
  revealTokens,
  stripDigest,
} from './parameters/no-echo.ts';
export { compileAllowedPattern } from './parameters/pattern.ts';
export type { ParameterReference } from './parameters/references.ts';
export {
  createPartialEvaluator,
  type PartialEvaluator,
  type PartialOptions,
  type PartialText,
  toUnknownText,
} from './partial.ts';
export { type AttributeDefault, addAttributePlaceholders } from './placeholders/attributes.ts';
export { generateCandidates } from './placeholders/candidates.ts';
export { inferEnvironmentFromMappings } from './placeholders/environment.ts';
export { findFormerNames } from './placeholders/former-names.ts';
export { createFakeArn } from './placeholders/ids.ts';
export { fillImageGaps, GAP, isImageToken } from './placeholders/images.ts';
export { listReferencedNames } from './placeholders/influence.ts';
export { getValueFormat, readPlaceholderTable } from './placeholders/known-values.ts';
export {
  BLUE_GREEN_TRANSFORM_HINT,
  declaresBlueGreen,
  listBlueGreenHooks,
} from './sections/hooks.ts';
export { SNAPSHOT_IGNORING_TYPES, SNAPSHOT_TYPES } from './sections/policies.ts';
export { isCustomType, isModuleType, RESOURCE_KEYS } from './sections/resources.ts';
export { TOP_LEVEL } from './sections/sections.ts';
export { createModelPathMapper, toSourcePath } from './source-path.ts';
export { summarizeTemplate } from './summarize.ts';
