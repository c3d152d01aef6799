import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import type { BaseRevision } from './base-revision.ts';
import type { LoadedProject } from './load-project.ts';

/** What every stage of one check starts from. */
export interface Command {
  readonly workspace: Workspace;
  readonly loaded: LoadedProject;
  readonly base: BaseRevision | undefined;
  readonly request: CheckRequest;
  readonly outdir: string;
}
