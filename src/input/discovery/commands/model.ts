// The commands of a project, as plain data. Paths are relative to the project and use `/`.

import type { UnreadFile } from '../model.ts';

export interface ProjectCommands {
  /** The commands of one entry point are adjacent and in execution order. */
  readonly commands: readonly ProjectCommand[];
  /** The files that a script loads with `source`. */
  readonly sourced: ReadonlySet<string>;
  /** The files that deploy a stack in a way that no reader follows. */
  readonly unreadDeployers: readonly string[];
  /** The files that were skipped, in whole or in part. */
  readonly unread: readonly UnreadFile[];
}

/**
 * A program that the project runs, or a workflow step that uses an action. Shell builtins that only
 * change the shell's state are left out. A call of a function, script or Make target of the project
 * is replaced by the commands that it runs.
 */
export interface ProjectCommand {
  /** Where the command is written. */
  readonly file: string;
  readonly line: number;
  /** All commands of one entry point share this object. */
  readonly entry: EntryPoint;
  /** The working directory. Undefined if it is unknown or depends on where a user starts. */
  readonly directory: string | undefined;
  /** The possible working directories, starting with the most likely one. */
  readonly directories: readonly string[];
  /** The expanded words, without assignments and redirections. Empty for an action. */
  readonly words: readonly string[];
  /** For each word, the origin of each `UNKNOWN` in it. */
  readonly origins: readonly (readonly UnknownOrigin[])[];
  /** The environment variables that the project sets for the command. */
  readonly variables: CommandTexts;
  /** Whether it runs only under a condition whose result is unknown. */
  readonly isConditional: boolean;
  /** The files that earlier commands changed, each with a text that was replaced. An empty text stands for any. */
  readonly edits?: readonly { readonly path: string; readonly replaced: string }[] | undefined;
  /** The files that other jobs have given to its job. */
  readonly received?: readonly Handover[] | undefined;
  /** The `id` of the workflow step that runs it. */
  readonly stepId?: string | undefined;
  readonly action?: ActionCall | undefined;
  /** Set if the file is malformed. The command was then recovered from its text. */
  readonly unread?: UnreadFile | undefined;
}

/** What a user or a CI service starts. A script or target that another one calls is not listed again. */
export interface EntryPoint {
  /** The commands of a `declared` entry point stand for the stacks of CodePipeline or Sceptre. */
  readonly kind: 'script' | 'make' | 'package' | 'workflow' | 'buildspec' | 'job' | 'declared';
  readonly file: string;
  /** The file name of a script or build spec, or the name of a target, package script or job. */
  readonly name: string;
}

/** Files that a CI service copies from one job to another: artifacts, a workspace or a cache. */
export interface Handover {
  /** A file, a directory or a pattern, relative to `from` and to `to`. */
  readonly path: string;
  /** The directory of the files in the job that saves them. Default: the project. */
  readonly from?: string;
  /** The directory of the files in the job that receives them. Default: the project. */
  readonly to?: string;
}

export interface ActionCall {
  /** Without the version, such as `docker/build-push-action`. */
  readonly name: string;
  /** The values under `with`. */
  readonly inputs: CommandTexts;
}

export type CommandTexts = { readonly [name: string]: CommandText };

export interface CommandText {
  readonly text: string;
  /** The origin of each `UNKNOWN` in the text. */
  readonly origins: readonly UnknownOrigin[];
}

export type UnknownOrigin =
  /** The output of a command substitution. A pipeline has several commands. */
  | { readonly kind: 'output'; readonly commands: readonly ProjectCommand[] }
  /** A variable that the project does not set, or whose text is withheld. The name of an argument is its number. */
  | { readonly kind: 'variable'; readonly name: string }
  /** A workflow expression, such as `steps.network.outputs.VpcId` or `secrets.TOKEN`. */
  | { readonly kind: 'expression'; readonly expression: string }
  /** The absolute path of the project, as at the start of `$PWD`. */
  | { readonly kind: 'root' }
  /** Anything else, such as a variable whose value depends on a condition. */
  | { readonly kind: 'other' };
