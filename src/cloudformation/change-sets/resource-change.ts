/** The DescribeChangeSet format, with IncludePropertyValues (CloudFormation rule C5). */
export interface ResourceChange {
  readonly PolicyAction?: PolicyAction;
  readonly Action: 'Add' | 'Modify' | 'Remove' | 'Import';
  readonly LogicalResourceId: string;
  readonly PhysicalResourceId?: string;
  readonly ResourceType: string;
  /** Whether the resource is replaced. Only present for `Modify`. */
  readonly Replacement?: Replacement;
  readonly Scope: readonly ChangedAttribute[];
  readonly Details: readonly ChangeDetail[];
  /** A JSON string with `Properties` and the resource attributes that the template sets. */
  readonly BeforeContext?: string;
  readonly AfterContext?: string;
}

export type Replacement = 'True' | 'False' | 'Conditional';

type RemovalAction = 'Delete' | 'Retain' | 'Snapshot';
export type PolicyAction = RemovalAction | `ReplaceAnd${RemovalAction}`;

export type ChangedAttribute =
  | 'Properties'
  | 'Metadata'
  | 'CreationPolicy'
  | 'UpdatePolicy'
  | 'DeletionPolicy'
  | 'UpdateReplacePolicy'
  | 'Tags';

/** A changed target has one detail per cause (CloudFormation rule C8). */
export interface ChangeDetail {
  readonly Target: ChangeTarget;
  /** `Static` changes are definite; `Dynamic` ones are determined during deployment. */
  readonly Evaluation: 'Static' | 'Dynamic';
  readonly ChangeSource:
    | 'DirectModification'
    | 'ParameterReference'
    | 'ResourceReference'
    | 'ResourceAttribute'
    | 'Automatic';
  /** A parameter name, a logical ID, or an attribute such as `Topic.TopicName`. */
  readonly CausingEntity?: string;
}

export interface ChangeTarget {
  readonly Attribute: ChangedAttribute;
  /** The name of the top-level property. */
  readonly Name?: string;
  readonly RequiresRecreation: 'Never' | 'Conditionally' | 'Always';
  /** A JSON pointer relative to the resource, such as `/Properties/Environment/Variables/MODE`. */
  readonly Path?: string;
  /** Arrays and objects are serialized as JSON. */
  readonly BeforeValue?: string;
  readonly AfterValue?: string;
  readonly AttributeChangeType?: 'Add' | 'Modify' | 'Remove';
}
