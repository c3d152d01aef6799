/** What `check` found in a project. */
export interface ProjectSummary {
  /** The directory as it was specified. */
  readonly directory: string;
  /** The name that `--environment` selected, if any. */
  readonly environment?: string;
  readonly choices: readonly ProjectChoiceResult[];
}

/** A decision that `check` made, or declined to make. */
export interface ProjectChoiceResult {
  /** A `file` could not be read. */
  readonly kind:
    | 'configuration'
    | 'app'
    | 'template'
    | 'parameters'
    | 'dependency'
    | 'dockerfile'
    | 'file';
  /** The file, stack, import or container that the decision is about. */
  readonly subject: string;
  /** Null if the subject was skipped, or if several candidates fit and none was used. */
  readonly chosen: string | null;
  /** The other candidates. */
  readonly alternatives?: readonly string[];
  readonly reason: string;
}
