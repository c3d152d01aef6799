/** What a finding says that AWS or a container reports. `explain` compares it with the evidence. */
export interface Symptom {
  /** The port of a failed health check or connection. */
  readonly port?: number | string | undefined;
  /** The status codes of a failed health check. */
  readonly answer?: number | string | undefined;
  readonly exitCode?: number | null | undefined;
  /** The denied action. */
  readonly action?: string | undefined;
  /** The files, programs, hosts and actions that the error can name. */
  readonly names?: readonly string[] | undefined;
  /** The key that a secret lacks. */
  readonly jsonKey?: string | undefined;
  readonly missing?: 'log group' | 'secret' | 'parameter' | undefined;
  /** The words of AWS, if the finding has no `message`. */
  readonly error?: string | undefined;
}
