/** What other features use of the commands that change stacks. */

export { deployOnce, runDeploy, validateOptions } from './deploy.ts';
export {
  deployEphemeral,
  describeRemovedStack,
  type OpenedInputs,
  updateBase,
} from './deploy-ephemeral.ts';
export { deployOnFacts } from './deploy-on-facts.ts';
export { receiveSignals, withTemporaryDirectory } from './temporary-directory.ts';
