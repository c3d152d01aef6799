/** A CDK cloud assembly. File paths start with the directory passed to `openAssembly`. */
export interface Assembly {
  /** All stacks, including those of nested assemblies, in dependency order. */
  readonly stacks: readonly StackArtifact[];
  /** Dummy values that stand in for missing context lookups. */
  readonly dummies: readonly string[];
  /** The context providers of those lookups. */
  readonly missingLookups: readonly string[];
  /** Warnings about missing parts of the assembly. */
  readonly notes: readonly string[];
}

/** A stack of an assembly (CloudFormation rule K3). */
export interface StackArtifact {
  /** The artifact ID, which is unique across nested assemblies. */
  readonly id: string;
  readonly stackName: string;
  /** The name that the CDK CLI uses, including the stage: `Prod/Web`. */
  readonly displayName: string;
  readonly templateFile: string;
  /** Construct metadata. Older CDK versions do not write this file. */
  readonly metadataFile?: string;
  readonly parameters: { readonly [name: string]: string };
  /**
   * Values for legacy asset parameters, if the template declares them (CloudFormation rule K13).
   */
  readonly assetParameters: { readonly [name: string]: string };
  readonly tags: { readonly [key: string]: string };
  /** Omitted for an environment-agnostic stack (CloudFormation rule K5). */
  readonly account?: string;
  readonly region?: string;
  /** The role that CloudFormation assumes. It can contain pseudo parameters. */
  readonly executionRole?: string;
  /** Artifact IDs of direct stack dependencies. */
  readonly dependencies: readonly string[];
  /** Files to upload, including nested templates. */
  readonly files: { readonly [objectKey: string]: FileAsset };
  /** Images to build (CloudFormation rule K8). */
  readonly images: { readonly [imageTag: string]: ImageAsset };
}

export interface FileAsset {
  readonly hash: string;
  /** Omitted if an executable generates the file. */
  readonly path?: string;
  readonly packaging: 'file' | 'zip';
}

export interface ImageAsset {
  readonly hash: string;
  /** The construct path: `Service/TaskDef/web/AssetImage`. Older CDK versions omit it. */
  readonly name?: string;
  /** Can contain `${AWS::AccountId}` and `${AWS::Region}` (CloudFormation rule K7). */
  readonly repositoryName: string;
  /** The build context. Omitted if an executable builds the image. */
  readonly directory?: string;
  readonly dockerFile: string; // relative to `directory`
  readonly target?: string;
  readonly buildArgs: { readonly [name: string]: string };
  readonly platform?: string; // linux/arm64
  /** Further options of `docker build`, such as `--network=host`. */
  readonly buildOptions?: readonly string[];
}
