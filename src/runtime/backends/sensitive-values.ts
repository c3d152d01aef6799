import type { ContainerEntries, JsonObject, LocalSettings } from '../../base/common/index.ts';
import type { NoEchoValues } from '../../input/language/index.ts';

/** Values that exist only for the duration of a command and are never persisted. */
export interface SensitiveValues {
  /** The values behind NoEcho placeholders. */
  hidden: NoEchoValues;
  /** Secrets and SSM parameters from `--secrets-file`, by name or ARN. */
  readonly secrets: { readonly [name: string]: string };
  /** Without `--secrets-file`, the values that running tasks got from it are unknown. */
  readonly hasSecretsFile?: true;
  /** The SSM parameters that a CDK app has looked up. The file and the stacks take precedence. */
  readonly lookedUp?: { readonly [name: string]: string };
  /** If set, values that no stack or file defines get placeholders, which are collected here. */
  readonly invented?: Map<string, InventedSecret>;
  /** The entries of the configuration. Undefined if the command reads none. */
  readonly containers?: ContainerEntries | undefined;
  /** Its other settings for containers. The file takes precedence over their secrets. */
  readonly local?: LocalSettings | undefined;
  /** Undefined if the command reads no project, or only some stacks of an app. */
  readonly project?: ProjectEvidence | undefined;
}

/** What the files of a project show about the servers of its containers. */
export interface ProjectEvidence {
  /** Returns the scheme of the URL that an example file gives a variable. */
  findScheme(variable: string): string | undefined;
  /** Lists the resources of all its stacks. */
  listResources(): readonly { readonly type: string; readonly properties: JsonObject }[];
}

/** The placeholder of a secret or SSM parameter. */
export interface InventedSecret {
  readonly kind: 'ssm' | 'secret';
  readonly name: string;
  readonly value: string;
}
