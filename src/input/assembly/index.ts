/**
 * Reads the stacks, templates and assets of a CDK cloud assembly (CloudFormation rules K1 to K13).
 */
export { findAppLanguage } from './app-language.ts';
export { NoStacksError, openAssembly } from './assembly.ts';
export { isAssetCopy, isTemporaryCopy } from './assets.ts';
export { readConstructClasses, readConstructPaths } from './construct-classes.ts';
export { readConstructSources } from './construct-sources.ts';
export {
  type ContextSubnets,
  DUMMY_VALUES,
  readContextParameters,
  readContextSubnets,
} from './context-lookups.ts';
export { findApp } from './metadata.ts';
export type {
  Assembly,
  FileAsset,
  ImageAsset,
  StackArtifact,
} from './model.ts';
export { matchesStack, selectStacks } from './select.ts';
export { readSynthesisProblems, type SynthesisProblems } from './synthesis-problems.ts';
