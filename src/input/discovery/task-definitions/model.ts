// The task definition files that a project's pipelines deploy, as plain data.

import type { NamedValues } from '../model.ts';

/** A file of the project, and what a pipeline does to it before it registers the result. */
export interface TracedFile {
  readonly path: string;
  /** The texts that a command replaces. */
  readonly replaced: readonly string[];
  /** The names or indexes of the containers whose image a command sets. */
  readonly reimaged: readonly string[];
  /** Says why the registered definition cannot be derived from the file. */
  readonly obstacle?: string | undefined;
}

/** One deployment of a task definition file. Its texts can contain `UNKNOWN`. */
export interface TaskDefinitionUse extends TracedFile {
  /** The workflow, script, template or configuration that states it. */
  readonly source: string;
  /** The job, target or GitHub environment, which can name an environment. */
  readonly label: string;
  /** Undefined if the definition is only registered. */
  readonly service?: string | undefined;
  readonly cluster?: string | undefined;
  readonly isCodeDeploy?: true;
  /** The AWS CLI registers the file, and validates it more strictly than the deploy action. */
  readonly usesCli?: boolean;
  /** The container and port to which the AppSpec file routes traffic. */
  readonly listener?:
    | { readonly containerName: string; readonly containerPort: number }
    | undefined;
  /** The inputs of each step of `amazon-ecs-render-task-definition`, in order. */
  readonly renders: readonly NamedValues[];
}
