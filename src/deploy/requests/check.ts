import type { CheckCache, HostOptions } from '../../base/host/index.ts';
import type { AwsAccess, CommonOptions, Progress } from './common.ts';
import type { DeployRequest, WarningOptions } from './operations.ts';
import type { Purpose } from './purpose.ts';

/** Options for `check`. They override the project's configuration. */
export interface CheckRequest
  extends Pick<CommonOptions, 'region' | 'account' | 'scenario'>,
    Pick<
      DeployRequest,
      'dockerfiles' | 'images' | 'predict' | 'onlyNew' | 'strict' | 'allowAppCredentials'
    >,
    Pick<DeployRequest, 'tags' | 'runFunctions' | 'checkImages' | 'importExistingResources'>,
    Pick<
      DeployRequest,
      'secretsFile' | 'roleArn' | 'publish' | 'awsEndpoint' | 'timing' | 'stabilizeTimeoutMs'
    >,
    Pick<DeployRequest, 'test' | 'beforeUpdate' | 'testTimeoutMs'>,
    AwsAccess,
    HostOptions,
    WarningOptions,
    Progress {
  /**
   * The directory of a project, a template or a cloud assembly. The project around a template or an
   * assembly still supplies the configuration and the Dockerfiles. @default '.'
   */
  readonly directory?: string;
  /**
   * With Docker: how long a task must keep running after its start. Above the default, it is also
   * how long a wrong answer to a health check may last. @default - 30000, or 40000 without health checks
   */
  readonly startWatchMs?: number;
  /** @internal Further arguments of the command, if `directory` names a template. */
  readonly otherTemplates?: readonly string[];
  /** @internal The templates that the arguments named, relative to the project. */
  readonly templates?: readonly string[];
  /** The configuration file. @default - `overcast-cfn.yml` in the directory, if it exists */
  readonly config?: string;
  /**
   * A cloud assembly to check instead of the project's stacks and apps, or one for each stage. The
   * configuration still applies, with the environment that has the name of the stage. @default - none
   */
  readonly assembly?: string | { readonly [stage: string]: string };
  /** @internal The only app to check, relative to the project. A revision has its own version of it. */
  readonly committedAssembly?: string;
  /** The assemblies that `assembly` updates, in the same form. A stage without one is new. @default - none */
  readonly baseAssembly?: string | { readonly [stage: string]: string };
  /**
   * The environment to select from the configuration or the parameter files. With `allEnvironments`,
   * the one in which `beforeUpdate` and `test` run. @default - none
   */
  readonly environment?: string;
  /** @internal The environment of the rehearsal, unless it is the first. */
  readonly rehearsedEnvironment?: string;
  /** Checks every environment. Otherwise, one is checked, and with `base` all that the change affects. @default false */
  readonly allEnvironments?: boolean;
  /** Parameter values. Each goes to the stacks that declare it, and one must. @default {} */
  readonly parameterOverrides?: { readonly [name: string]: string };
  /**
   * Replaces the discovered parameter file of a named template, or else of each stack that declares
   * one of its names. @default - none
   */
  readonly parametersFile?: string;
  /** Context values for CDK apps. @default {} */
  readonly context?: { readonly [key: string]: string };
  /**
   * Whether CDK apps run. If false, no program of the project runs: an app is read from its existing
   * assembly, or is reported as not checked. @default true
   */
  readonly synthesize?: boolean;
  /** @internal False in the servers, so that a base whose locked packages differ is incomplete. */
  readonly installsPackages?: false;
  /**
   * From `createCheckCache`. Stacks whose inputs are those of the previous call are not deployed
   * again, and report no events. The result is the same. @default - none
   */
  readonly cache?: CheckCache;
  /** @internal With `cache`, also reuses stacks within an account. Generated IDs and times can then differ. */
  readonly reusesStacks?: true;
  /** Where tasks run. `docker` builds the images whose Dockerfiles are known. @default - `docker` with `test` or `beforeUpdate`, otherwise `simulation` */
  readonly runtime?: 'simulation' | 'docker';
  /** A Git revision to deploy first, so that the work tree is checked as an update. @default - none */
  readonly base?: string;
  /**
   * With a base and `onlyNew`: simulates only the stacks that the change can affect, and those that
   * they need. The others and their old findings are left out, and `project.unaffectedStacks` names
   * them. @default false
   */
  readonly onlyAffected?: boolean;
  /** Lifts the limit on the searches for causes, fixes and further warnings, as `--verbose` does. @default false */
  readonly exhaustive?: boolean;
  /** @internal With `onlyAffected`: the stacks that count as changed. */
  readonly requiredStacks?: readonly string[];
  /** @internal Checks no other environment besides the first. */
  readonly focusedEnvironment?: string;
  /** @internal Takes a valid base as deployed, without a look at its history. */
  readonly keepsBase?: true;
  /** @internal Of the conditions that the project does not state, tries only these. */
  readonly conditions?: readonly string[];
  /** Reads the deployed stacks and what they refer to from an AWS account, and checks an update of them. @default false */
  readonly fromAws?: boolean;
  /** With `fromAws`: a file that receives what was read, as a scenario. @default - none */
  readonly saveScenario?: string;
  /** @internal Sets `inputs` on each root stack of the result. */
  readonly describesInputs?: true;
  /** @internal Why the stacks are deployed, if not for `check` itself. */
  readonly purpose?: Purpose;
  /** Command-line arguments for the suggested next command to repeat. @default - none */
  readonly command?: readonly string[];
  /** @internal Simulates the creation, and starts one task of each service, as a check with a base would. */
  readonly startsEach?: true;
  /** @internal Adds `sources` to the outcome. */
  readonly quotesSources?: true;
  /** @internal The output has one block for all places of a mistake, so only the first needs a cause. */
  readonly foldsRepeats?: true;
}

/** Whether the check rolls the change out in containers, and runs commands against it. */
export function hasRehearsal({
  test,
  beforeUpdate,
}: Pick<CheckRequest, 'test' | 'beforeUpdate'>): boolean {
  return (test ?? beforeUpdate) !== undefined;
}
