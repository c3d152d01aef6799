/** A 1-based position in a file. `file` is the path as the user specified it. */
export interface SourceSpan {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The source line, so that it can be displayed without reading the file again. */
  readonly lineText: string;
}
