/** An assumption about one named thing, which decides the outcome if it is false. */
export interface DecisiveAssumption {
  /** The sentence, as in `assumptions`. */
  readonly text: string;
  /**
   * - `stored-value`: an SSM parameter or a secret.
   * - `handler`: a custom resource whose function was not run.
   * - `dependency`: another resource that tasks need.
   */
  readonly kind: 'stored-value' | 'handler' | 'dependency';
  /** The option of `deploy` that checks it, if there is one. */
  readonly option?: '--from-aws' | '--run-functions';
}

/** A part of the AWS account that was not checked. It does not affect the verdict. */
export interface UncheckedFact {
  /** For example, `listener <ARN>`. */
  readonly subject: string;
  readonly reason: string;
  /** The IAM action to grant, if a read was denied. Several are separated by commas. */
  readonly action?: string;
}
