import type { NoEchoValues } from '../../input/language/index.ts';

/** Values that exist only for the duration of a command and are never persisted. */
export interface SensitiveValues {
  /** The values behind NoEcho placeholders. */
  hidden: NoEchoValues;
  /** Secrets and SSM parameters from `--secrets-file`, by name or ARN. */
  readonly secrets: { readonly [name: string]: string };
}
