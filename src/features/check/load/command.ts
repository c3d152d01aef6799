import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { BaseRevision } from './base-revision.ts';

/** What every stage of one check starts from. */
export interface Command {
  readonly workspace: Workspace;
  readonly loaded: LoadedProject;
  readonly base: BaseRevision | undefined;
  readonly request: CheckRequest;
  readonly outdir: string;
  /** What an earlier pass of the check read from the account. */
  readonly facts?: Scenario | undefined;
}
