import type { JsonValue, Path, SourceSpan } from '../../base/common/index.ts';
import type { ParseWarning } from './parse-warnings.ts';

/** Parsed data with source locations, or the first syntax error. */
export type DocumentParseResult =
  | {
      readonly body: JsonValue;
      readonly warnings: readonly ParseWarning[];
      locate(path: Path): SourceSpan;
    }
  | { readonly problem: string; readonly span: SourceSpan };
