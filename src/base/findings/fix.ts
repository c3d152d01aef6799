import type { SourceSpan } from '../common/index.ts';
import type { Verdict } from './verdict.ts';

/** A change to the source of a CDK app. */
export interface CdkChange {
  /**
   * `properties` are merged into the construct's props, a `statement` follows its creation, and an
   * `id` replaces its construct ID.
   */
  readonly kind: 'properties' | 'statement' | 'id' | 'dockerfile';
  /** The construct that the app creates, such as `Web/Api`. */
  readonly constructPath: string;
  readonly summary: string;
  /** Source of the app or the Dockerfile, if known. `<…>` marks a value that only you know. */
  readonly code?: string;
  /** The language of `code`. If absent, the code is TypeScript, without its types for a JavaScript app. */
  readonly language?: 'python' | 'typescript';
  /** The language of the app, if it is known. */
  readonly appLanguage?: 'typescript' | 'javascript' | 'python' | 'java' | 'dotnet' | 'go';
  /** The change in words. Set if `code` is not in the language of the app. */
  readonly description?: string;
  /** `code` in Java, C# or Go, for an app in that language. */
  readonly appCode?: string;
  /** Where the app creates the construct whose properties or ID change, or the one that contains it. */
  readonly appSource?: Pick<SourceSpan, 'file' | 'line' | 'column'>;
  /** The kind of change: a class with its property or method, such as `Connections.allowFrom`. */
  readonly recipe?: string;
  /**
   * Whether code of this kind is tested with the real CDK in TypeScript and Python. The code is a
   * verified fix only if this is true for every change, and the finding has a `fix`.
   */
  readonly recipeVerified?: boolean;
  /** The construct path that each variable in `code` stands for. */
  readonly variables?: { readonly [name: string]: string };
}

/** A template change that resolved the problem in a trial deployment. */
export interface Fix {
  readonly summary: string;
  /** A JSON Patch for the template. A path that ends in `-` appends to a list. */
  readonly patch: readonly { readonly op: 'add'; readonly path: string; readonly value: unknown }[];
  /**
   * The change as a unified diff of the source file. If it starts with `diff --git`, `git apply`
   * accepts it in the working directory of the command.
   */
  readonly diff: string;
  /**
   * Set if the fix corrects a spelling, or completes or undoes a change, in any kind of file. `patch` may then be empty.
   * Offsets count the UTF-16 code units of the unchanged file, without a byte order mark.
   */
  readonly textEdits?: readonly {
    readonly offset: number;
    readonly before: string;
    readonly after: string;
  }[];
  /** The SHA-256 digest of the text to which `textEdits` apply. */
  readonly textDigest?: string;
  /**
   * Set if the edits could show a secret. `patch` is then empty, and `textEdits` and `parameters` are
   * omitted. `applyFix` still writes the fix, if it receives the result object of the call.
   */
  readonly withheld?: true;
  /** Set by `check --base` if the fix restores a value of the base, which drops that change. */
  readonly dropsChange?: true;
  /** The file to change, if it is not the file of the finding. */
  readonly file?: string;
  /** Parameter values to pass to the next deployment. */
  readonly parameters?: { readonly [name: string]: string };
  /** The outcome of the trial deployment. */
  readonly tried: {
    readonly verdict: Verdict;
    readonly status: string | null;
    /** Set if the update has no changes, so that `status` is that of the base. */
    readonly unchanged?: true;
  };
}

/** A change with which the stack stabilized in a trial deployment, but that may not work on AWS. */
export interface SuggestedFix extends Fix {
  /** Why the fix is not verified. */
  readonly reason: string;
}

/** Returns the hunks of a fix's diff. */
export function omitDiffHeaders(diff: string): string {
  return diff.replace(/^diff --git .*\n.*\n/, '');
}
