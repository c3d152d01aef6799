// Identifies the values that a task gets from `--secrets-file` and from the secrets of its stacks, without saving them.

import type { WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import { asText, digestSecret, getOwnMember } from '../../../base/common/index.ts';
import type { ContainerTask, SecretResolver } from '../../containers/index.ts';
import { parseFileReference } from '../../variables/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';
import { listFileVariables } from './environment-files.ts';
import { createResolver } from './resolver.ts';

const REFERENCE = /\{\{resolve:[^{}]+\}\}/g;

interface GivenSecret {
  readonly container: string;
  /** Empty if the value is in a command. */
  readonly variable: string;
  readonly value: string;
}

/** Returns an empty string if the task gets none. */
export function digestGivenSecrets(
  world: World,
  known: SensitiveValues,
  { spec, local = {} }: Pick<ContainerTask, 'spec' | 'local'>,
): string {
  // The file can supply a variable that was withheld.
  const passed = Object.entries(local).flatMap(([container, { withheld = [] }]) =>
    withheld.flatMap((variable) => {
      const value = asText(getOwnMember(known.secrets, variable));
      return value === undefined ? [] : { container, variable, value };
    }),
  );
  // A key of the file outranks a test server.
  const hasServer = Object.values(local).some(({ serverVariables }) => serverVariables);
  const keys = hasServer ? Object.keys(known.secrets).sort() : [];
  const given = [...listGivenSecrets(world, known, spec), ...passed, ...keys];
  return given.length === 0 ? '' : digestSecret(spec.owner ?? '', 'secrets', JSON.stringify(given));
}

/** Identifies the secrets and SSM parameters of the stacks that ECS passes to a task when it starts. */
export function digestStackSecrets(world: World, { owner, containers }: WorkloadSpec): string {
  const source = createResolver([world], { hidden: {}, secrets: {} });
  const values = containers
    .flatMap(({ secrets }) => secrets.map(({ valueFrom }) => source.secret(owner, valueFrom)))
    .filter((value) => typeof value === 'string');
  return owner && values.length > 0
    ? digestSecret(owner, 'stack secrets', JSON.stringify(values))
    : '';
}

function listGivenSecrets(
  world: World,
  { secrets }: SensitiveValues,
  spec: WorkloadSpec,
): readonly GivenSecret[] {
  const { owner, containers } = spec;
  if (owner === null || Object.keys(secrets).length === 0) return [];
  const withFile = createResolver([world], { hidden: {}, secrets });
  const withoutFile = createResolver([world], { hidden: {}, secrets: {} });
  return containers.flatMap(({ name: container, ...definition }) => {
    const read = (
      variable: string,
      resolve: (source: SecretResolver) => ReturnType<SecretResolver['secret']>,
    ): readonly GivenSecret[] => {
      const value = resolve(withFile);
      const isGiven = typeof value === 'string' && value !== resolve(withoutFile);
      return isGiven ? [{ container, variable, value }] : [];
    };
    const readText = (variable: string, text: string): readonly GivenSecret[] =>
      (text.match(REFERENCE) ?? []).flatMap((one) =>
        read(variable, (from) => from.reveal(owner, one)),
      );
    const { environment, entryPoint, command, healthCheck } = definition;
    return [
      // The file can supply a variable of an environment file that the task has left out.
      ...[
        ...definition.secrets.filter(({ valueFrom }) => !parseFileReference(valueFrom)),
        ...listFileVariables(world, spec, container).variables,
      ].flatMap(({ name, valueFrom }) => read(name, (from) => from.secret(owner, valueFrom))),
      ...environment.flatMap(({ name, value }) => readText(name, value)),
      ...[...entryPoint, ...command, ...(healthCheck?.command ?? [])].flatMap((text) =>
        readText('', text),
      ),
    ];
  });
}
