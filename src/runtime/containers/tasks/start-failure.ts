import type { ContainerDefinition, LocalProblem } from '../../../aws/task-runtime/index.ts';
import { type Redaction, redactValues } from '../../../base/common/index.ts';
import type { DriverContext, TrackedTask } from '../context.ts';
import type { ContainerStartFailure } from '../state.ts';
import {
  type ResolvedContainerValues,
  resolveContainerValues,
  type UnresolvedSecret,
} from '../values.ts';

/** An expected start failure. Any other error means a lost daemon or a bug. */
export class ContainerStartError extends Error {
  readonly failure: ContainerStartFailure;

  constructor(failure: ContainerStartFailure) {
    super(failure.reason);
    this.failure = failure;
  }

  /** Returns a copy without the secret values that the daemon quoted. */
  redact(hidden: readonly Redaction[]): ContainerStartError {
    const { onlyHere, ...failure } = this.failure;
    const redact = (text: string) => redactValues(text, hidden);
    return new ContainerStartError({
      ...failure,
      reason: redact(failure.reason),
      ...(onlyHere && { onlyHere: { text: redact(onlyHere.text), hint: redact(onlyHere.hint) } }),
    });
  }
}

export function createStartError(
  container: string,
  reason: string,
  onlyHere?: LocalProblem,
  portTaken = false,
): ContainerStartError {
  return new ContainerStartError({ container, reason, portTaken, ...(onlyHere && { onlyHere }) });
}

/** The image may run on AWS, but its local variant needs emulation. */
export function createExecFormatFailure(
  container: string,
  image: string,
  platform: string,
): ContainerStartFailure {
  return {
    container,
    reason: `CannotStartContainerError: exec format error: the image is for ${platform}`,
    portTaken: false,
    onlyHere: {
      text: `Container ${container} uses an image for ${platform}, but this machine cannot run it`,
      hint: `Install emulation (tonistiigi/binfmt), or replace the image with --image ${image}=<image>.`,
    },
  };
}

const NO_SECRETS = 'ResourceInitializationError: unable to pull secrets or registry auth:';

/** A secret, parameter or NoEcho value was not supplied, or a secret lacks the requested key. */
export function createUnresolvedValueError(
  container: string,
  { unknown: name, lacksKey: key, isMade = false }: UnresolvedSecret,
): ContainerStartError {
  if (isMade) {
    const reason = `${NO_SECRETS} retrieved secret from Secrets Manager did not contain json key ${key}`;
    return createStartError(container, reason);
  }
  const reason = `${NO_SECRETS} unable to retrieve ${name}`;
  if (key === undefined) {
    return createStartError(container, reason, {
      text: `Container ${container} needs the value of ${name}, which is not available locally`,
      hint: 'Provide secrets and SSM parameters with --secrets-file, and NoEcho parameters with --parameter-overrides. A NoEcho value of another stack can be in that file, under any name.',
    });
  }
  return createStartError(container, `${reason}: its secret has no key ${key}`, {
    text: `Container ${container} needs key ${key}, which is missing from the local secret (${name})`,
    hint: 'Add the key to the secret in --secrets-file, or change ValueFrom to an existing key.',
  });
}

export function requireValues(
  context: DriverContext,
  { task }: TrackedTask,
  definition: ContainerDefinition,
): ResolvedContainerValues {
  const values = resolveContainerValues(task, definition, context.values);
  if ('unknown' in values) throw createUnresolvedValueError(definition.name, values);
  context.values.conceal?.(task, definition, values);
  return values;
}
