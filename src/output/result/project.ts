import type { ProjectChoice } from '../../base/common/index.ts';
import type { Verdict } from '../../base/findings/index.ts';

/** What `check` found in a project. */
export interface ProjectSummary {
  /** The directory as it was specified. */
  readonly directory: string;
  /** The name that `--environment` selected, if any. */
  readonly environment?: string;
  readonly choices: readonly ProjectChoiceResult[];
  /** With a base: the changed files that no simulation covers, relative to `directory`. */
  readonly uncheckedChanges?: readonly {
    readonly file: string;
    readonly reason: string;
    /** Set if the file is part of an image that was not started. */
    readonly isApplication?: true;
  }[];
  /** With `onlyAffected`: the root stacks that were not simulated, because the change cannot affect them. */
  readonly unaffectedStacks?: readonly string[];
  /** With a base and Docker: the services of the simulated stacks, and which of them ran. */
  readonly services?: readonly ServiceStartResult[];
  /** Every environment of the project. Absent if it has none. */
  readonly deployments?: readonly DeploymentSummary[];
}

/** What `check` did with one service of a change. */
export interface ServiceStartResult {
  /** The root stack. */
  readonly stackName: string;
  /** Follows the logical IDs of any nested stacks, as in `Tenant/Web`. */
  readonly logicalId: string;
  /** Set if `check` simulated several environments. */
  readonly environment?: string;
  /** Whether the change can affect how its tasks start. */
  readonly affected: boolean;
  /** Whether a task of the change was started. An affected service can need an unaffected one. */
  readonly started: boolean;
  /** Absent if no start was needed. */
  readonly outcome?: 'healthy' | 'failed' | 'not-started';
  /** The outcome of the base's version, which is tried only if that of the change is not healthy. */
  readonly baseOutcome?: 'healthy' | 'failed' | 'not-started';
}

/** What `check` did with one environment. */
export interface DeploymentSummary {
  readonly environment: string;
  /** Where the project names it, relative to the project's directory. */
  readonly statedIn: { readonly file: string; readonly line?: number };
  /** An `unaffected` environment has the same inputs in the base, and was not simulated. */
  readonly state: 'checked' | 'unaffected' | 'not-checked';
  /** The worst verdict of its checked stacks. */
  readonly verdict?: Verdict;
  /** Why all or part of it was left out, although the command asked for it. */
  readonly reason?: string;
}

/** A decision that `check` made, or declined to make. */
export interface ProjectChoiceResult extends ProjectChoice {}

/** What the text of `check` needs to know about files, beyond the result document. */
export interface ProjectSources {
  /** The text of the lines that findings point to, by `file:line`. */
  readonly lines: ReadonlyMap<string, string>;
  /** The names that the result gives to directories that existed only during the check. */
  readonly temporaryDirectories: readonly string[];
}
