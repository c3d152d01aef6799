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
