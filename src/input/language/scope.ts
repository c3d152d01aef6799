import type { JsonValue } from '../../base/common/index.ts';
import { getPartition, getUrlSuffix } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import type { CompileInputs, CompileReport, TemplateLookups } from './compile-types.ts';
import type { LinkedPath } from './linked-path.ts';
import type { ResolvedParameter } from './parameters/values.ts';
import type { TemplateSections } from './sections/sections.ts';

export interface Scope {
  readonly template: Template;
  readonly sections: TemplateSections;
  readonly inputs: CompileInputs;
  readonly lookups: TemplateLookups;
  readonly parameters: ReadonlyMap<string, ResolvedParameter>;
  readonly report: CompileReport;
  /**
   * Whether NoEcho parameters evaluate to real values instead of tokens. Only set this if the
   * result is neither persisted nor displayed (CloudFormation rule P17).
   */
  readonly revealNoEcho: boolean;
  /** Evaluates a condition, with memoization. */
  condition(name: string): boolean;
  /** Values that contain a late reference, tracked to avoid repeated searches. */
  readonly late: WeakSet<object>;
  /** Resources that the current value references, with the path of the first reference. */
  readonly dependencies: Map<string, LinkedPath>;
  /** Like `dependencies`, for resources whose condition is false (CloudFormation rule T29). */
  readonly absent: Map<string, LinkedPath>;
}

export function isDeferred(value: JsonValue | undefined, { late }: Pick<Scope, 'late'>): boolean {
  return typeof value === 'object' && value !== null && late.has(value);
}

/** Callers handle AWS::NoValue separately (CloudFormation rule F28). */
export function getPseudoParameter(name: string, inputs: CompileInputs): JsonValue | undefined {
  switch (name) {
    case 'AWS::AccountId':
      return inputs.accountId;
    case 'AWS::NotificationARNs':
      return [];
    case 'AWS::Partition':
      return getPartition(inputs.region);
    case 'AWS::Region':
      return inputs.region;
    case 'AWS::StackId':
      return inputs.stackId;
    case 'AWS::StackName':
      return inputs.ownName ?? inputs.stackName;
    case 'AWS::URLSuffix':
      return getUrlSuffix(inputs.region);
    default:
      return undefined;
  }
}
