/** A part of a base that could not be reproduced. */
export interface BaseGap {
  /** A sentence without its period. */
  readonly text: string;
  /** The step that settles it. Absent if the part seldom decides a template, such as a built asset. */
  readonly remedy?: string;
  /** Set if only a CDK app reads the part. */
  readonly isOfApp?: true;
  /** The directory in the work tree, if the part is a submodule. */
  readonly submodule?: string;
  /** The file in the work tree, if only that template reads the part. */
  readonly template?: string;
}

const TWO_ASSEMBLIES =
  'Synthesize each version as your pipeline does, for example the base in a checkout from "git worktree add ../base <revision>". Then run "overcast-cfn check --assembly cdk.out --base-assembly ../base/cdk.out --only-new".';

/** Describes a base whose app runs with code or packages of the work tree. */
export function toAppGap(text: string, step?: string): BaseGap {
  return { text, remedy: step ? `${step} Or: ${TWO_ASSEMBLIES}` : TWO_ASSEMBLIES, isOfApp: true };
}
