import type { ActorSubject } from '../../aws/actors/index.ts';
import type { JsonObject, JsonValue, Path, SourceSpan } from '../../base/common/index.ts';
import type { FindingCode, RawFinding } from '../../base/findings/index.ts';
import type { CompiledTemplate, StackModel } from '../../input/language/index.ts';
import type { CheckedResource, ImageKnowledge, LintResource } from './check-resources.ts';

/**
 * The points at which commands run rules.
 *
 * - `request`: every command that submits a template.
 * - `preflight`, then `template`: `validate`, and `diff` and `deploy` when they explain a failure.
 *   Every resource counts as new.
 * - `advice`: `check`, for the warnings of those rules that no operation shows.
 * - `validate`: `validate` only, taking the saved state into account.
 * - `rejected`: `validate`, on the literal properties of a template that does not compile.
 * - `plan`: every planned deployment, whatever its outcome.
 * - `changes`: like `plan`, but reported only for resources that the deployment changes.
 */
export type LintPass =
  'request' | 'preflight' | 'template' | 'advice' | 'validate' | 'rejected' | 'plan' | 'changes';

export interface LintRule {
  /** `<service>/<name>`, by which its tests name it. */
  readonly id: string;
  readonly code: FindingCode;
  readonly severity: RawFinding['severity'];
  /** Selects `context.targets`. The rule is skipped if the stack has none of the listed types. */
  readonly resourceTypes: readonly string[] | 'any';
  /** Whether the rule sees an Express service as the service and task definition it stands for. */
  readonly expandsExpress?: true;
  /** Whether `resources` and `model` include what the stack uses in other stacks. `targets` never do. */
  readonly spansStacks?: true;
  /** A race that creation cannot lose is not reported, unless deletion can lose it. */
  readonly racesOnDelete?: true;
  readonly appliesOn: readonly LintPass[];
  /** The documentation or bug report that shows AWS behaves this way. */
  readonly source: string;
  check(context: LintContext): readonly LintProblem[];
}

/** A problem reported by a rule. `code` and `severity` default to those of the rule. */
export interface LintProblem
  extends Partial<
    Pick<
      RawFinding,
      | 'code'
      | 'severity'
      | 'evidence'
      | 'remedies'
      | 'data'
      | 'key'
      | 'message'
      | 'meant'
      | 'symptom'
      | 'relation'
      | 'harm'
      | 'awaited'
    >
  > {
  /** The path from the template root. It determines the finding's resource and location. */
  readonly path?: Path | undefined;
  /** The source location, for a problem without a path. */
  readonly span?: SourceSpan | undefined;
  /** For a race: how long the prerequisite can be late without failing the stack. Defaults to 0. */
  readonly toleranceSeconds?: number;
  readonly title: string;
  readonly hint: string;
}

/** A template, and what the command knows about its deployment. */
export interface LintInput
  extends ImageKnowledge,
    Pick<
      CompiledTemplate,
      | 'template'
      | 'locate'
      | 'preflightError'
      | 'preflightFailure'
      | 'preflightHint'
      | 'preflightPath'
      | 'preflightSpan'
    > {
  /** Whether a plan also gets the warnings of the `advice` pass. */
  readonly givesAdvice?: boolean;
  readonly model: LintModel;
  /** Set by `runLintPass`. */
  readonly pass?: LintPass;
  /** Schema validation results, in the passes that validate properties. */
  readonly checked?: readonly CheckedResource[];
  /** The capabilities that the request acknowledges. */
  readonly capabilities?: readonly string[];
  readonly fromAssembly?: boolean;
  /** Whether containers really run, which makes inference unnecessary. */
  readonly runsContainers?: boolean;
  /** Returns the model with the resources that it uses in other deployed stacks. */
  readonly getLinkedModel?: () => LintModel;
  /** Replaces `checked` for the rules that read that model. */
  readonly linkedChecks?: readonly CheckedResource[];
  readonly otherStacks?: readonly OtherStack[];
  /** Returns the properties that a resource of this or another stack was last deployed with. */
  readonly findResolved?: (resource: LintResource) => JsonObject | undefined;
  /** Whether the deployment creates or replaces the resource. Defaults to true. */
  readonly isNew?: (resource: LintResource) => boolean;
  /** Returns the properties of the resource in the saved stack, if `validate` finds one. */
  readonly findDeployed?: (resource: LintResource) => JsonObject | undefined;
  /** The entries of the change set, if there is one. */
  readonly changes?: readonly LintChange[];
  /** Whether the deployment moves an existing service to a new target group. */
  readonly hasNewTargetGroup?: (service: LintResource) => boolean;
  /** Returns the former value of a list or object property that the update removes. */
  readonly findRemovedValue?: (resource: LintResource, path: Path) => JsonValue | undefined;
  /** Whether a scenario or another stack determines the container instances. */
  readonly hasKnownInstances?: boolean;
  /** That of the stack, if the command has one. */
  readonly region?: string;
  /** Whether the log group is known either to exist or not to exist. */
  readonly isLogGroupKnown?: (name: string) => boolean;
  /** Where the containers under the root stack sent their logs before the update. */
  readonly earlierLogs?:
    | readonly { readonly container: string; readonly group: string }[]
    | undefined;
  /** Whether an actor of a deployed stack may have changed the subject before the service started. */
  readonly hasDeployedActor?: (service: LintResource, subject: ActorSubject) => boolean;
}

export interface LintContext extends LintInput {
  /** All resources of the stack, in template order. */
  readonly resources: readonly LintResource[];
  /** The resources that match the rule's `resourceTypes`. */
  readonly targets: readonly LintResource[];
  readonly checked: readonly CheckedResource[];
  readonly isNew: (resource: LintResource) => boolean;
}

/** A stack model. For a template that does not compile, only the resources are available. */
export interface LintModel
  extends Partial<
    Pick<StackModel, 'conditions' | 'outputs' | 'capabilities' | 'invented' | 'origins'>
  > {
  readonly resources: { readonly [logicalId: string]: LintResource };
}

/** Another top-level or nested stack deployed by the same command. */
export interface OtherStack {
  readonly stackName: string;
  /** The top-level stack that contains it, or its own name. */
  readonly rootName: string;
  /** Whether the stack being checked has the same root, so that one operation deploys both. */
  readonly sharesRoot: boolean;
  readonly resources: readonly LintResource[];
  /** Whether the stack is created after the one being checked. */
  readonly isCreatedLater: boolean;
  /** The resources that the command created in it. */
  readonly created: readonly { readonly logicalId: string; readonly physicalId: string | null }[];
}

export interface LintChange {
  readonly logicalId: string;
  readonly type: string;
  /** `Add`, `Modify`, `Remove` or `Import`, as in a change set. */
  readonly action: string;
  /** False if the resource changes only if a value that it refers to does. */
  readonly isDefinite: boolean;
  readonly isReplaced: boolean;
  /** The properties that the template changes. */
  readonly properties?: readonly string[];
}
