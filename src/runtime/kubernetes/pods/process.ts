import type { V1Container, V1EnvVar, V1Probe } from '@kubernetes/client-node';
import type { ContainerDefinition, HealthCheck } from '../../../aws/task-runtime/index.ts';
import { SECOND_MS } from '../../../base/common/index.ts';
import { type ContainerValues, toHealthCheckTest } from '../../containers/index.ts';
import { addUnavailable, type Differences } from './differences.ts';

/** Stores a value in the task's Secret, and returns a reference to it. */
export type SecretWriter = (value: string) => { readonly name: string; readonly key: string };

export interface ProcessValues {
  readonly resolved: ContainerValues;
  /** With the variables and replacements of the backing services. */
  readonly local: ContainerValues;
}

/** Printable ASCII. Before version 1.32, Kubernetes accepts even less. */
const VARIABLE_NAME = /^[ -~]+$/;

/** The kubelet expands `$(NAME)` and reduces `$$` to `$` in variables, commands and probes. */
function escapeDollars(text: string): string {
  return text.split('$').join('$$');
}

/** Returns the command that the kubelet runs as a container's health check. */
export function readProbeCommand(container: V1Container | undefined): string[] | undefined {
  return container?.readinessProbe?.exec?.command?.map((word) => word.split('$$').join('$'));
}

/** Text counts as secret if resolving changed it. It reaches the container through a variable. */
export function toProcess(
  definition: ContainerDefinition,
  { resolved, local }: ProcessValues,
  store: SecretWriter,
  differences: Differences,
): Pick<V1Container, 'command' | 'args' | 'env' | 'readinessProbe'> {
  const env = toVariables(definition, { resolved, local }, store, differences);
  const hide = (value: string): string => {
    const secretKeyRef = store(value);
    const name = `OVERCAST_CFN_${secretKeyRef.key}`;
    env.push({ name, valueFrom: { secretKeyRef } });
    return name;
  };
  const toWords = (field: 'entryPoint' | 'command') =>
    local[field].map((word, index) =>
      resolved[field][index] === definition[field][index]
        ? escapeDollars(word)
        : `$(${hide(word)})`,
    );
  const entryPoint = toWords('entryPoint');
  const words = toWords('command');
  // In Docker, an entry point of one empty string removes that of the image.
  const isReset = entryPoint.length === 1 && entryPoint[0] === '';
  const [command, args] = isReset ? [words, []] : [entryPoint, words];
  const { healthCheck } = definition;
  const check = healthCheck && toProbeCommand(definition, local.healthCommand, hide, differences);
  return {
    ...(command.length > 0 && { command }),
    ...(args.length > 0 && { args }),
    env,
    ...(healthCheck && check && { readinessProbe: toProbe(healthCheck, check) }),
  };
}

function toVariables(
  { name: container, environment }: ContainerDefinition,
  { resolved, local }: ProcessValues,
  store: SecretWriter,
  differences: Differences,
): V1EnvVar[] {
  const declared = new Set(environment.map(({ name, value }) => `${name}=${value}`));
  const addedCount = local.environment.length - resolved.environment.length;
  const byName = new Map<string, { readonly value: string; readonly isSecret: boolean }>();
  for (const [index, variable] of local.environment.entries()) {
    const [name = '', ...parts] = variable.split('=');
    const original = resolved.environment[index - addedCount];
    const isSecret = original !== undefined && !declared.has(original);
    byName.set(name, { value: parts.join('='), isSecret });
  }
  return [...byName].flatMap(([name, { value, isSecret }]): V1EnvVar[] => {
    if (!VARIABLE_NAME.test(name)) {
      addUnavailable(differences, {
        container,
        name: `the variable ${JSON.stringify(name)}`,
        reason: 'Kubernetes accepts only names in printable ASCII',
      });
      return [];
    }
    return isSecret
      ? [{ name, valueFrom: { secretKeyRef: store(value) } }]
      : [{ name, value: escapeDollars(value) }];
  });
}

/** The kubelet does not expand variables from Secrets in a probe, so a shell has to. */
function toProbeCommand(
  { name: container, healthCheck }: ContainerDefinition,
  command: readonly string[],
  hide: (value: string) => string,
  differences: Differences,
): string[] {
  const [form, ...words] = toHealthCheckTest(command);
  const full = form === 'CMD' ? words : ['/bin/sh', '-c', ...words];
  if (command.every((word, index) => word === healthCheck?.command[index])) return full;
  if (form === 'CMD') {
    addUnavailable(differences, {
      container,
      name: 'a health check that runs directly',
      reason: 'the check contains a secret value, which a probe can read only with /bin/sh',
      symptom: '/bin/sh"',
      explainsAnyCheck: true,
      hint: 'Add /bin/sh to the image, or run the stack with --runtime docker.',
    });
  }
  return ['/bin/sh', '-c', `exec ${full.map((word) => `"$${hide(word)}"`).join(' ')}`];
}

/** The engine applies the start period, which a readiness probe does not have. */
function toProbe({ intervalMs, timeoutMs, retries }: HealthCheck, command: string[]): V1Probe {
  return {
    exec: { command: command.map(escapeDollars) },
    periodSeconds: Math.ceil(intervalMs / SECOND_MS),
    timeoutSeconds: Math.ceil(timeoutMs / SECOND_MS),
    failureThreshold: retries,
  };
}
