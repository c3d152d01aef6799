/** A 1-based position in a file. `file` is the path as the user specified it. */
export interface SourceSpan {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The end of the key and its value, or of the key alone if the value needs more lines. */
  readonly endLine?: number;
  /** The column after the last character. Columns count UTF-16 code units. */
  readonly endColumn?: number;
  /** The source line, so that it can be displayed without reading the file again. */
  readonly lineText: string;
}
