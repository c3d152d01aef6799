/** Simulates deployments in unit tests (`docs/guides/unit-tests.md`). */

export type { FindingCode } from '../base/findings/index.ts';
export { UserError } from '../features/index.ts';
export type {
  FindingResult as Finding,
  ResultDocument,
  StackResult,
  Verdict,
} from '../output/result/index.ts';
export type { SimulateInput } from './input.ts';
export {
  type ExpectedFailure,
  type MatcherOptions,
  matchers,
  type StackMatchers,
} from './matchers.ts';
export type { SimulateOptions } from './options.ts';
export type { ImageScenario, ProcessScenario, Scenario, WorldScenario } from './scenario.ts';
export { simulate } from './simulate.ts';
