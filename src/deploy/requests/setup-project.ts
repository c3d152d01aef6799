import type { SetupHints } from '../../input/discovery/index.ts';
import type { StackEntry } from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';

/** What test servers and the advice after a failed start read of a project. */
export interface SetupProject {
  /** Includes those that nothing deploys. */
  readonly templates: readonly (Pick<Template, 'file' | 'body'> & {
    /** Set if a setting can name the stack. */
    readonly stackName?: string;
    listResources(): readonly StackEntry[];
  })[];
  /** The configuration, whether or not it exists. */
  readonly configFile: string;
  /** Set if only some stacks of an app are known. */
  readonly isPartial?: boolean;
  readHints(): SetupHints;
}
