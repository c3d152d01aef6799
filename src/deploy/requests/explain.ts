import type { HostOptions } from '../../base/host/index.ts';
import type { AwsAccess, CommonOptions, Progress } from './common.ts';
import type { ValidateRequest } from './operations.ts';
import type { Outcome } from './outcomes.ts';

/** Options for `explain` and `printScenario`. */
export interface ExplainRequest extends CommonOptions, Pick<Progress, 'note'> {
  /** A stack name or ID. @default - the only stack */
  readonly stack?: string;
  /** A saved result document to explain instead of a stack. @default - none */
  readonly resultFile?: string;
}

/** Options for `explainEvidence`. Parameters without a value get placeholders. */
export interface EvidenceRequest
  extends CommonOptions,
    Pick<Progress, 'note'>,
    Pick<ValidateRequest, 'parameterOverrides' | 'parametersFile'> {
  /**
   * The template, cloud assembly or project directory that was deployed to AWS.
   * @default - the template in the evidence, or the matching one of the working directory
   */
  readonly template?: string;
  /** Whether to look for the template in the working directory. @default true */
  readonly project?: boolean;
  /** Files or directories with the output of AWS describe calls. `-` stands for `standardInput`. */
  readonly evidence: readonly string[];
  /** The text of the evidence file `-`. */
  readonly standardInput?: string;
  /** The stack's name on AWS. @default - from the evidence, otherwise from the file name */
  readonly stackName?: string;
  /** @internal The MCP server uses it with `standardInput`. It does not apply to evidence files. */
  readonly host?: HostOptions;
}

/** Options for `explainFromAws`. */
export interface AwsExplainRequest
  extends AwsAccess,
    Pick<CommonOptions, 'region' | 'scenario'>,
    Pick<EvidenceRequest, 'project'>,
    Pick<ValidateRequest, 'parameterOverrides' | 'parametersFile'>,
    Pick<Progress, 'note'> {
  /** The name or ID of the stack on AWS. A deleted stack requires its ID. */
  readonly stack: string;
  /** The root stack's template, cloud assembly or project directory. @default - the deployed template */
  readonly template?: string;
  /** Whether to wait until the operation ends or can no longer succeed. @default false */
  readonly watch?: boolean;
  /** The time between reads with `watch`. @default 10000 */
  readonly pollIntervalMs?: number;
  /** A directory in which to save the evidence for `explainEvidence`. @default - none */
  readonly save?: string;
}

/** Options for `explainService`. */
export interface ServiceExplainRequest
  extends AwsAccess,
    Pick<AwsExplainRequest, 'region' | 'note' | 'pollIntervalMs' | 'save'> {
  /** `<cluster>/<name>`, `<cluster>/<ARN>` or the ARN of an ECS service. An ARN sets the Region. */
  readonly service: string;
  /** Whether to wait until the latest deployment completes or can no longer succeed. @default false */
  readonly watch?: boolean;
}

/** The outcome of `explainFromAws` and `explainService`. */
export interface AwsOutcome extends Outcome {
  /** Whether the operation completed, every read succeeded, and no failure was found. */
  readonly succeeded: boolean;
}
