/** What other features use of the commands that change stacks. */

export type { Deploy, OpenedInputs, Versions } from './base-runs.ts';
export { simulateContinued } from './continued-stacks.ts';
export { deployOnce, runDeploy } from './deploy.ts';
export { listNames, listWithDependencies, omitInvalid } from './deploy-base.ts';
export {
  deployEachStack,
  describeAssumedStack,
  joinResults,
  lacksRuntime,
  omitStacks,
} from './deploy-each-stack.ts';
export {
  deployEphemeral,
  describeRemovedStack,
  runEphemeral,
} from './deploy-ephemeral.ts';
export { deployOnFacts } from './deploy-on-facts.ts';
export { validateOptions } from './deploy-options.ts';
export { fitRevisions } from './deploy-placeholders.ts';
export { formatNames } from './names/name-errors.ts';
export { type LinkedService, listLinkedServices } from './needed-services.ts';
export { listNestedPath } from './nested-path.ts';
export { observeStarts } from './observe-starts.ts';
export { findStatedDefinition, replaceRejectedServices } from './rejected-services.ts';
export { identifySimulation } from './reuse-key.ts';
export { createFaultLookup } from './service-faults.ts';
export { receiveSignals, withTemporaryDirectory } from './temporary-directory.ts';
export { type ComparedUpdate, updateBase } from './update-base.ts';
