/** Restates findings in the terms of a CDK app: construct paths, properties and calls. */

export { ConstructTree, type SynthesizedStack } from './construct-tree.ts';
export { translateFindings } from './translate.ts';
