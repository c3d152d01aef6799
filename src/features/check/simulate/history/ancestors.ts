// Reads the commits before a base, once for all environments and trials of a command.

import { mkdirSync } from 'node:fs';
import { memoize, UserError } from '../../../../base/common/index.ts';
import { join } from '../../../../base/host/index.ts';
import type { LoadedProject } from '../../../../deploy/project/load-project.ts';
import { type CheckRequest, omitProgress } from '../../../../deploy/requests/index.ts';
import {
  type History,
  isDocument,
  listAncestors,
  listRevertedAncestors,
  mayBeInput,
  readHistory,
} from '../../../../input/discovery/index.ts';
import { type BaseRevision, readBaseRevision } from '../../load/base-revision.ts';

/** What the searches of a command have learned so far. */
interface Knowledge {
  /** Each is an ancestor, followed by the templates for which it cannot stand in. */
  readonly unusable: Set<string>;
}

/** The ancestors of one environment's base. The lists have the latest first. */
export interface Ancestors extends Knowledge {
  /** Those that were read so far. */
  readonly opened: readonly BaseRevision[];
  list(hasApp: boolean): readonly string[];
  /** Lists those back to the earliest commit that the change undoes. */
  listReverted(hasApp: boolean): readonly string[];
  /** Whether a shallow clone lacks some of them. */
  isCut(): boolean;
  /** Returns undefined if the commit cannot be read. */
  open(commit: string): BaseRevision | undefined;
}

interface Shared extends Knowledge {
  readonly environment: string | undefined;
  getHistory(): History;
  read(commit: string): BaseRevision | undefined;
}

const commands = new WeakMap<BaseRevision['sources'], Shared>();

/** The first call for a base must be that of the command's first environment. */
export function createAncestors(
  base: BaseRevision,
  head: LoadedProject,
  request: CheckRequest,
  outdir: string,
): Ancestors {
  const shared = commands.get(base.sources) ?? share(base, head, request, outdir);
  commands.set(base.sources, shared);
  const { environment, getHistory, read, ...knowledge } = shared;
  const opened: BaseRevision[] = [];
  // Any source file can change what an app synthesizes.
  const selectInputs = (hasApp: boolean) => (path: string) =>
    hasApp ? !isDocument(path) : mayBeInput(path);
  return {
    ...knowledge,
    opened,
    list: (hasApp) => listAncestors(getHistory(), selectInputs(hasApp)),
    listReverted: memoize((hasApp: boolean) =>
      listRevertedAncestors(getHistory(), base.files, head.files, selectInputs(hasApp)),
    ),
    isCut: () => getHistory().isCut,
    open: memoize((commit: string) => {
      const copy = read(commit);
      const ancestor =
        request.environment === environment ? copy?.pairFirst?.(head) : copy?.select(head, request);
      if (ancestor) opened.push(ancestor);
      return ancestor;
    }),
  };
}

function share(
  { revision, isGiven }: BaseRevision,
  head: LoadedProject,
  request: CheckRequest,
  outdir: string,
): Shared {
  let history: History | undefined = isGiven && { revision, commits: [], isCut: false };
  const copy = (commit: string) => {
    const directory = join(outdir, commit);
    mkdirSync(directory, { recursive: true });
    try {
      return readBaseRevision(commit, head, omitProgress(request, 'interruptible'), directory);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      request.note?.(`base: An earlier commit cannot be used. ${error.message}`);
      return undefined;
    }
  };
  return {
    environment: request.environment,

    unusable: new Set(),
    getHistory() {
      history ??= readHistory(revision);
      return history;
    },
    read: memoize(copy),
  };
}
