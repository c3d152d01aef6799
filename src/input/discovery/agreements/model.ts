import type { Revision } from '../git-revision.ts';
import type { ProjectFiles } from '../model.ts';

/** Two versions of a directory. With `revision`, `base` is that commit and `head` its work tree. */
export interface SourceVersions {
  readonly base: ProjectFiles;
  readonly head: ProjectFiles;
  readonly revision?: Revision | undefined;
}

/** Something on which a task and its application must agree. */
export interface Term {
  readonly kind: 'path' | 'port' | 'variable';
  readonly value: string;
  /** Stays the same when the value is replaced: the use of a path or port, or a variable's content. */
  readonly role: string;
}

/** What one version of a service expects of the application in a container. */
export interface ContainerTerms<Item extends Term = Term> {
  readonly context: string;
  readonly dockerfile: string;
  readonly terms: readonly Item[];
  /** The entry point and command, which can pass a port or a path to the application. */
  readonly command: string;
  readonly hasEnvironmentFiles: boolean;
}

/** The state of one update. The deployment of the base fills `deployed`. */
export interface AgreementCheck {
  readonly versions: SourceVersions;
  readonly deployed: Map<string, ContainerTerms>;
}

/** A line without its comment. Line 0 has no text, and stands for the file's name. */
export interface SourceLine {
  readonly path: string;
  readonly line: number;
  readonly text: string;
  /** The next two lines. */
  readonly following?: string;
}

export interface SourceEdits {
  readonly paths: ReadonlySet<string>;
  readonly removed: readonly SourceLine[];
  readonly added: readonly SourceLine[];
}

/** The source of one image. `before` and `after` have the lines that contain a word of interest. */
export interface SourceChange extends Omit<SourceEdits, 'paths'> {
  readonly before: readonly SourceLine[];
  readonly after: readonly SourceLine[];
}

export interface Disagreement<Item extends Term = Term> {
  readonly old: Term;
  /** Undefined if the task lost a variable. */
  readonly next: Item | undefined;
  /** What the source has now. If it has nothing, `at` is a line of the base. */
  readonly found: string | undefined;
  readonly at: SourceLine;
}
