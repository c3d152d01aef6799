import type { ContainerDefinition, WorkloadOwner } from '../../aws/task-runtime/index.ts';
import type { EnvironmentKey, Redaction } from '../../base/common/index.ts';
import { findUserCredentials, replaceCredentials } from '../../base/host/index.ts';
import type { ContainerTask } from './state.ts';
import { selectImage } from './task-plan.ts';

/** A secret or an SSM parameter outside the stacks that is taken to exist. */
export interface AssumedValue {
  readonly kind: 'secret' | 'parameter';
  /** Its name or ARN. */
  readonly key: string;
  readonly value: string;
}

/** Resolves secrets and placeholders, whose values are never persisted. */
export interface SecretResolver {
  /** Replaces all placeholders in a string, or names one that cannot be resolved. */
  reveal(owner: WorkloadOwner | null, text: string): string | UnresolvedSecret;
  secret(owner: WorkloadOwner | null, valueFrom: string): string | UnresolvedSecret;
  /** Masks the secrets that a container has, in all that the command shows or saves. */
  conceal?(task: ContainerTask, definition: ContainerDefinition, values: GivenValues): void;
  /** @param masksAll - Also masks the long secrets, for output that is not diagnosed */
  mask?(text: string, masksAll?: boolean): string;
  /** Lists the values of `--secrets-file` and of NoEcho parameters that the command has. */
  listGiven?(): readonly string[];
  /** Whether an option or the configuration supplies a secret, in place of the stacks. */
  isGiven?(owner: WorkloadOwner, valueFrom: string): boolean;
  /** The names and ARNs that `--secrets-file` has. */
  readonly givenKeys?: readonly string[];
  /** Lists the secrets and SSM parameters outside the stacks that are taken to exist. */
  listAssumed?(env: EnvironmentKey): readonly AssumedValue[];
  /** Lists the secrets and SSM parameters for which a container gets a made-up value. */
  listInvented?(
    owner: WorkloadOwner | null,
    container: ContainerDefinition,
  ): readonly InventedValue[];
}

export interface InventedValue {
  readonly name: string;
  /** Omitted if the value is in a command. */
  readonly variable?: string;
  readonly value: string;
}

export interface UnresolvedSecret {
  readonly unknown: string;
  /** The requested JSON key, if the secret is known but lacks it. */
  readonly lacksKey?: string;
  /** Whether a stack created the secret, in which case the key is also missing on AWS. */
  readonly isMade?: boolean;
}

export interface ResolvedContainerValues extends ContainerValues {
  /** The image reference without secret values. */
  readonly shownImage: string;
  /** Whether `--image` or the configuration overrides the image. */
  readonly isReplaced: boolean;
  /** Values to redact from daemon errors. */
  readonly hidden: readonly Redaction[];
}

/** Placeholders are also redacted separately, because the daemon may quote part of a string. */
const PLACEHOLDER = /\{\{resolve:[^{}]+\}\}/g;

/** Returns the resolved values, or the first reference that cannot be resolved. */
export function resolveContainerValues(
  task: ContainerTask,
  definition: ContainerDefinition,
  source: SecretResolver,
): ResolvedContainerValues | UnresolvedSecret {
  // The owner only selects the account, which a task definition's ARN does as well.
  const owner = task.spec.owner ?? (task.spec.taskDefinition as string as WorkloadOwner);
  const unknown: UnresolvedSecret[] = [];
  const hidden: Redaction[] = [];
  // A CDK app or a parameter can copy them into a task definition.
  const credentials = findUserCredentials(process.env);
  const track = (shown: string, value: string | UnresolvedSecret): string => {
    if (typeof value !== 'string') unknown.push(value);
    else if (value !== shown) hidden.push({ value, shown });
    return typeof value === 'string' ? replaceCredentials(value, credentials) : '';
  };
  const reveal = (text: string) => {
    const parts = text.match(PLACEHOLDER) ?? [];
    const resolved = track(text, source.reveal(owner, text));
    for (const part of parts) if (part !== text) track(part, source.reveal(owner, part));
    return resolved;
  };
  const environment = [
    ...definition.environment.map(({ name, value }) => `${name}=${reveal(value)}`),
    ...definition.secrets.map(
      ({ name, valueFrom }) => `${name}=${track(valueFrom, source.secret(owner, valueFrom))}`,
    ),
  ];
  // A local image runs even if the name of its image is stored outside the project.
  const { kept, ...latest } = task.owner;
  const isLocal = ['given', 'built'].includes(selectImage({ owner: latest }, definition).source);
  const isNamed = !isLocal || typeof source.reveal(owner, definition.image) === 'string';
  const image = isNamed ? reveal(definition.image) : definition.image;
  const entryPoint = definition.entryPoint.map(reveal);
  const command = definition.command.map(reveal);
  const healthCommand = definition.healthCheck?.command.map(reveal) ?? [];
  // The template shows these anyway, and advice must be able to quote them.
  const written = [definition.image, ...definition.entryPoint, ...definition.command].map((text) =>
    text.replace(PLACEHOLDER, ' '),
  );
  const selected = selectImage(task, definition, image);
  const named = selectImage({ ...task, owner: latest }, definition, image);
  const override = ['given', 'configured'].includes(named.source) ? named.name : undefined;
  return (
    unknown[0] ?? {
      image: (selected.source === 'kept' && selected.id) || selected.name,
      environment,
      entryPoint,
      command,
      healthCommand,
      shownImage: override ?? definition.image,
      isReplaced: override !== undefined,
      hidden: hidden.filter(({ value }) => !written.some((text) => text.includes(value))),
    }
  );
}

export type GivenValues = Pick<ContainerValues, 'environment' | 'entryPoint' | 'command'>;

/** Container values with all secrets and placeholders resolved. */
export interface ContainerValues {
  readonly image: string;
  readonly environment: readonly string[]; // NAME=value
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  /** Empty if the container has no health check. */
  readonly healthCommand: readonly string[];
}
