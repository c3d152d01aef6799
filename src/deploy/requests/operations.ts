import type { CallSignal } from '../../base/host/index.ts';
import type { TestResult } from '../../output/result/index.ts';
import type { KubernetesOptions } from '../../runtime/backends/cluster-options.ts';
import type { AwsAccess, CommonOptions, Progress } from './common.ts';

export type { KubernetesOptions };

/** Options that decide which warnings are reported and whether they fail the command. */
export interface WarningOptions {
  /** With `warning`, a stable result that has warnings sets `failedOnWarnings`. With `error`, an outage passes. */
  readonly failOn?: 'error' | 'warning';
  /** The codes of warnings and notes to suppress. The verdict does not change. @default [] */
  readonly ignore?: readonly string[];
}

/** Options for `validate`. */
export interface ValidateRequest extends CommonOptions, WarningOptions, Pick<Progress, 'note'> {
  /** A template, a cloud assembly, the directory of a `cdk.json`, or `-` for `standardInput`. */
  readonly target: string;
  /** A command that synthesizes a CDK app into `target` first. @default - no app is run */
  readonly app?: string;
  /** Context values for the CDK app, which override `cdk.json`. @default {} */
  readonly context?: { readonly [key: string]: string };
  /**
   * Gives AWS credentials to every run of a CDK app. Otherwise, a base, a further stage and a run with
   * a value that you did not set get none, because an app can write to AWS. @default false
   */
  readonly allowAppCredentials?: boolean;
  /** The template text if `target` is `-`. @default '' */
  readonly standardInput?: string;
  /** The stacks to select from a cloud assembly. @default - all stacks */
  readonly stacks?: readonly string[];
  /** The stack name for a template file. @default - the file name without its extension */
  readonly stackName?: string;
  /** Parameter values, which override `parametersFile` and the scenario. @default {} */
  readonly parameterOverrides?: { readonly [name: string]: string };
  /** A JSON file of parameter values in an AWS CLI format. @default - none */
  readonly parametersFile?: string;
  /** Acknowledged capabilities, such as `CAPABILITY_IAM`. @default [] */
  readonly capabilities?: readonly string[];
  /** The path of the Dockerfile of an image or container, to infer its behavior. @default {} */
  readonly dockerfiles?: { readonly [image: string]: string };
  /** Generate placeholders for missing parameters, imports and image tokens. @default false */
  readonly invent?: boolean;
  /** Images for the tokens that a pipeline replaces, such as `IMAGE_URI`. @default {} */
  readonly images?: { readonly [from: string]: string };
}

/** Options for `diff`. */
export interface DiffRequest extends ValidateRequest {
  /** Use the settings that `check` uses for the target in this environment. @default - only its images */
  readonly environment?: string;
  /** Use the settings of this configuration file, as `check` does. @default - only its images */
  readonly config?: string;
  /** A JSON file as for `create-change-set --resources-to-import`. @default - none */
  readonly resourcesToImport?: string;
  /** Import named resources that already exist instead of creating them. @default false */
  readonly importExistingResources?: boolean;
  /** Stack tags. @default - the stack's current tags */
  readonly tags?: { readonly [key: string]: string };
}

interface OperationOptions extends CommonOptions, Progress {
  /** Also simulate the operation with AWS timing. Makes no calls to AWS. @default true */
  readonly predict?: boolean;
  /** How long a service may take to stabilize. @default - 3 or 36 hours as on AWS, or 10 minutes with containers */
  readonly stabilizeTimeoutMs?: number;
}

interface RolloutOptions extends OperationOptions {
  /** Stop at a proven hang, or with containers at a likely one. @default - true with containers */
  readonly failFast?: boolean;
}

/** Options for `deploy`. */
/** @internal What the runs of one `deploy --watch` share. */
export interface WatchSession {
  /**
   * Called when only the observation period is left. Returns a function to call at its end.
   *
   * @param hasTask - Whether a one-off task needs the state, or still has it
   */
  onObserving?(hasTask: () => boolean): () => void;
  /** Whether a new version gets all requests once it serves. */
  readonly isInPlace: boolean;
  /** The changed files since the previous run, if each is a source of an image and of no asset. */
  listImageEdits(): readonly string[] | undefined;
  /** Says that the assembly has those changes, even if the deployment is then canceled. */
  onSynthesized(): void;
  /** Receives a text for each service that identifies the version of its latest tasks. */
  onVersions(versions: ReadonlyMap<string, string>): void;
}

export interface DeployRequest extends RolloutOptions, DiffRequest, AwsAccess, KubernetesOptions {
  /** @internal */
  readonly watchSession?: WatchSession;
  /** @internal Adds `sources` to the outcome. */
  readonly quotesSources?: true;
  /** The action to take if stack creation fails. @default 'ROLLBACK' */
  readonly onFailure?: 'ROLLBACK' | 'DO_NOTHING' | 'DELETE';
  /** Keep the resources of a failed operation. @default false */
  readonly disableRollback?: boolean;
  /** The timeout for stack creation. @default - none */
  readonly timeoutInMinutes?: number;
  /** A JSON stack policy file, which applies from the next update. @default - unchanged */
  readonly stackPolicy?: string;
  /** Prevent the stack from being deleted. @default - unchanged, or false for a new stack */
  readonly terminationProtection?: boolean;
  /**
   * Where tasks run. `auto` uses Docker if all images are available or can be built, and never
   * Kubernetes. @default 'auto'
   */
  readonly runtime?: 'auto' | 'simulation' | 'docker' | 'kubernetes';
  /** Replacements for image tokens and, with containers, for any image of the template. @default {} */
  readonly images?: { readonly [from: string]: string };
  /** Containers only: the directory from which to build an image of the template. @default {} */
  readonly builds?: { readonly [image: string]: string };
  /**
   * Kubernetes only: the repository prefix to which built images are pushed, such as
   * `registry.example.com/team`. An existing stack keeps its own. @default - none
   */
  readonly registry?: string;
  /** Containers only: the address on which host ports are published. @default '127.0.0.1' */
  readonly publish?: string;
  /**
   * Containers only: the URL of an emulator that receives the containers' AWS calls, or `default` for
   * one in a container. An existing stack keeps its own. @default 'default'
   */
  readonly awsEndpoint?: string;
  /** Containers only: a JSON file with the values of secrets and SSM parameters. @default - none */
  readonly secretsFile?: string;
  /** Containers only: keep scheduling tasks and streaming output until interrupted. @default false */
  readonly follow?: boolean;
  /** The scheduler's timing preset. An existing stack keeps its own. @default 'local' */
  readonly timing?: 'local' | 'aws';
  /**
   * State that the stacks exist on AWS, so that the faults of a first creation are warnings. A stack
   * keeps this until it is set to false.
   */
  readonly assumeExisting?: boolean;
  /**
   * Containers only: the number of tasks for services whose `DesiredCount` is 0, by the logical ID of
   * the service or the name of a container. A stack keeps it until it is set to 0.
   */
  readonly scale?: { readonly [name: string]: number };
  /** A shell command or a callback that runs once the services answer. A callback fails by throwing or by returning false. Requires containers. */
  readonly test?: string | ((context: SmokeTestContext) => unknown);
  /**
   * Like `test`, but runs once `base` serves, so that the update meets the data that it creates.
   * Requires `base`, and makes Docker the default runtime.
   */
  readonly beforeUpdate?: string | ((context: SmokeTestContext) => unknown);
  /** @internal Takes the place of `beforeUpdate` if the change is created, because `test` can need its data. */
  readonly beforeTest?: DeployRequest['beforeUpdate'];
  /** How long `test` and `beforeUpdate` may each take. @default 600000 */
  readonly testTimeoutMs?: number;
  /** @internal Receives the result of `test`. */
  onTested?(result: TestResult): void;
  /** A JSON file that receives the outputs by stack, as with `cdk deploy`. With containers, they have local URLs. */
  readonly outputsFile?: string;
  /** Run Node.js custom resource handlers instead of assuming success. @default false */
  readonly runFunctions?: boolean;
  /** Ask each image's registry for its manifest and configuration. @default false */
  readonly checkImages?: boolean;
  /** Containers with `predict`: watch tasks without health checks up to this age. 0 watches no task at all. @default 40000 */
  readonly watchMs?: number;
  /** Containers only: how long a task with health checks must keep running. @default - as long as AWS waits for it, and at least the shorter of 30 seconds and `watchMs` */
  readonly startWatchMs?: number;
  /** @internal Set for a pasted line of the AWS CLI, which drops the overrides of undeclared parameters. */
  readonly ignoresUndeclared?: true;
  /** The random seed. @default - the stack's stored seed, or one derived from its name */
  readonly seed?: number;
  /** Delete the stacks afterward, whatever the outcome. @default false */
  readonly remove?: boolean;
  /** Use a throwaway account: ignore `stateDir`, and remove all containers. @default false */
  readonly ephemeral?: boolean;
  /**
   * The Git revision, template or cloud assembly to deploy first, so that `target` is an update. A
   * path that exists takes precedence. With `app`, it can be another checkout of the CDK project.
   * Implies `ephemeral`. @default - none
   */
  readonly base?: string;
  /** Fail only on findings that the base does not have. Without a base, all are new. @default false */
  readonly onlyNew?: boolean;
  /** Also fail on warnings, and on each unchecked entry of `checklist` that is not waived. @default false */
  readonly strict?: boolean;
  /** The reasons why subjects of `checklist` may stay unchecked with `strict`. @default {} */
  readonly waivers?: { readonly [subject: string]: string };
  /** Parameter values for the base only, which override all others. @default {} */
  readonly baseParameters?: { readonly [name: string]: string };
  /**
   * Read what the template refers to, and the deployed stack as the base, from an AWS account. The
   * deployment stays local. Implies `ephemeral`. @default false
   */
  readonly fromAws?: boolean;
  /** With `fromAws`: a file that receives what was read, as a scenario. @default - none */
  readonly saveScenario?: string;
  /**
   * The ARN of the role that deploys on AWS. `fromAws` checks its permissions.
   *
   * @default - the role of the cloud assembly or of the deployed stack
   */
  readonly roleArn?: string;
  /** Set to false to only store a change set. @default true */
  readonly execute?: boolean;
  /** The name of the stored change set. @default - generated, and reported through `note` */
  readonly changeSet?: string;
  /** Command-line arguments to store for `explain --apply` to repeat. @default - none */
  readonly command?: readonly string[];
}

/** Options for `executeChangeSet`. */
export interface ExecuteRequest
  extends RolloutOptions,
    WarningOptions,
    Pick<DeployRequest, 'watchMs' | 'strict'> {
  /** The name of the stored change set. */
  readonly changeSet: string;
  /** The stack that it belongs to. */
  readonly stackName: string;
  /** Keep the resources of a failed operation. @default - as stored in the change set */
  readonly disableRollback?: boolean;
}

/** Options for `deleteStacks`, which ignores `stabilizeTimeoutMs`. */
export interface DeleteRequest
  extends OperationOptions,
    Pick<ValidateRequest, 'stackName' | 'parameterOverrides' | 'parametersFile'> {
  /** Delete from a copy of the account, and return the consequences in `deletion`. @default false */
  readonly dryRun?: boolean;
  /**
   * The stacks to delete, in any order. With `dryRun`, the first can be a template file or cloud
   * assembly, to which `stackName`, `parameterOverrides` and `parametersFile` apply.
   */
  readonly stackNames: readonly string[];
  /** Logical IDs to keep. Valid only for stacks in DELETE_FAILED. @default [] */
  readonly retainResources?: readonly string[];
  /**
   * Also remove the local data that `Retain` and `Snapshot` policies keep, including that of earlier
   * stacks with these names. Data that another stack uses stays. @default false
   */
  readonly volumes?: boolean;
}

/** Options for `rollBack` and `continueRollback`. */
export interface RollbackRequest extends RolloutOptions {
  /** The stack to roll back. */
  readonly stackName: string;
  /** Failed resources for `continueRollback` to skip, as `Id` or `NestedStack.Id`. @default [] */
  readonly resourcesToSkip?: readonly string[];
}

/** What the callback of a smoke test receives. */
export interface SmokeTestContext {
  /** The outputs of all stacks, with local URLs. One that could lead to the live site is absent. */
  readonly outputs: { readonly [key: string]: string };
  /** The outputs and the local URLs of each stack. The URL for a browser is first. */
  readonly stacks: readonly {
    readonly stackName: string;
    readonly outputs: { readonly [key: string]: string };
    readonly urls: readonly string[];
  }[];
  /** The emulator's address, dummy keys and the outputs, as environment variables. `process.env` is not changed. */
  readonly env: { readonly [name: string]: string };
  /** An `AbortSignal` for the timeout and for an interrupt. */
  readonly signal: CallSignal;
}
