import type {
  JsonObject,
  JsonValue,
  LogicalId,
  Origins,
  Path,
  SourceSpan,
} from '../../base/common/index.ts';

/**
 * A template evaluated with its parameters. It is plain data, persisted with the stack.
 *
 * Functions that depend on a resource, such as `{ Ref: 'Cluster' }`, remain in place. These late
 * references are resolved once the resource exists.
 */
export interface StackModel {
  readonly description?: string;
  readonly parameters: { readonly [name: string]: ParameterModel };
  readonly conditions: { readonly [name: string]: boolean };
  /** In template order. Excludes resources whose condition is false. */
  readonly resources: { readonly [logicalId: LogicalId]: ResourceModel };
  readonly outputs: { readonly [name: string]: OutputModel };
  /** Names of the exports that the template imports. */
  readonly imports: readonly string[];
  /** Required capabilities, such as CAPABILITY_IAM. */
  readonly capabilities: readonly string[];
  /** Placeholders that their text identifies. They are exempt from format validation. */
  readonly invented?: readonly string[];
  /** Placeholders for attributes that may be unknown, by a name such as `Lookup.Port`. */
  readonly inventedAttributes?: { readonly [name: string]: string };
  /** Absent if the template reads no input, and in earlier releases. */
  readonly origins?: StackOrigins;
  /** Salts the digests of NoEcho values in place of the stack ID, if the stack was created in place of another one. */
  readonly digestSalt?: string;
  /** The template's text, for GetTemplate. Earlier releases did not store it. */
  readonly body?: { readonly original: string; readonly processed?: string };
}

/** Where the inputs of a stack come from, and which values read them. */
export interface StackOrigins {
  /** Lacks the exports and outputs of deployed stacks, and tokens that are not replaced. */
  readonly inputs: Origins;
  readonly reads: readonly InputRead[];
  /** Written by release 0.9.0, and no longer read. */
  readonly lateValues?: { readonly [input: string]: string };
  /** For a template that fails before any resource is created: what each message depends on. */
  readonly rejections?: { readonly [message: string]: readonly string[] };
}

export interface InputRead {
  /** The key of the input, such as `parameter Size`. */
  readonly input: string;
  /**
   * A value in the model. A list item that a condition removes is `-`, a resource of a loop is `*`,
   * and a resource that is not created is `['Absent', type]`.
   */
  readonly path: Path;
  /** Set if the input only selects the value. */
  readonly isCondition?: true;
}

export interface ParameterModel {
  readonly type: string;
  /** The display value: the supplied or default value, or `****` for NoEcho. */
  readonly shown: string;
  /** For NoEcho parameters, a token replaces each string so that the model contains no secrets. */
  readonly value: string | readonly string[];
  readonly noEcho: boolean;
  /** Set if it has `AllowedValues`, so that even a chosen value is a real one. */
  readonly isClosed?: true;
}

export interface ResourceModel {
  readonly logicalId: LogicalId;
  readonly type: string;
  readonly properties: JsonObject; // may contain late references
  /** Explicit and implicit dependencies, deduplicated, in order of appearance. */
  readonly dependsOn: readonly LogicalId[];
  /** The dependencies that `DependsOn` names. Absent if there are none, and in earlier releases. */
  readonly explicitDependsOn?: readonly LogicalId[];
  readonly metadata?: JsonValue;
  readonly deletionPolicy: 'Delete' | 'Retain' | 'RetainExceptOnCreate' | 'Snapshot';
  /** Defaults to Delete, but an explicit Delete counts as a change (CloudFormation rule T42). */
  readonly updateReplacePolicy?: 'Delete' | 'Retain' | 'Snapshot';
  readonly creationPolicy?: JsonValue;
  readonly updatePolicy?: JsonValue;
  readonly source: SourceSpan; // location of the logical ID
  readonly constructPath?: string; // Metadata."aws:cdk:path"
  /** Set if the CDK wrote the template, but no construct path. */
  readonly isFromCdk?: true;
  /** Set for a module with `--invent`: its unknown resources are assumed to deploy. */
  readonly isAssumed?: true;
}

export interface OutputModel {
  readonly value: JsonValue; // may contain late references
  readonly exportName?: string;
  readonly description?: string;
}

/** Resolves late references to resources that exist. */
export interface ReferenceResolver {
  ref(logicalId: LogicalId): JsonValue;
  getAtt(logicalId: LogicalId, attribute: string): JsonValue;
  /** Whether `getAtt`, or `ref` if there is no attribute, returns a placeholder because the real value is unknown. */
  isPlaceholder(logicalId: LogicalId, attribute?: string): boolean;
}
