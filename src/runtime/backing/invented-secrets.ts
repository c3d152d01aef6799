import type { WorkloadSpec } from '../../aws/task-runtime/index.ts';
import type { ServiceArn } from '../../base/common/index.ts';
import type { TaskAdditions } from '../containers/index.ts';
import type { BackingContext } from './context.ts';

/** Lists the placeholders of a task as assumptions, and as possible causes of its failure. */
export function describeInventedSecrets(
  { values }: Pick<BackingContext, 'values'>,
  { owner, taskDefinition, containers }: WorkloadSpec,
): TaskAdditions {
  const holder = owner ?? (taskDefinition as string as ServiceArn); // Selects the account.
  const used = containers.flatMap((container) =>
    (values.listInvented?.(holder, container) ?? []).map((one) => ({ container, ...one })),
  );
  return {
    assumed: used.map(
      ({ name }) =>
        `The real value of ${name} works like its placeholder (to pass it, use --secrets-file)`,
    ),
    unavailable: used.map(({ container, name, ...placeholder }) => ({
      placeholder: { kind: 'secret', ...placeholder },
      container: container.name,
      name: `the value of ${name}`,
      reason: 'it is outside the project, so the container got a placeholder',
      hint: 'Pass a working value with --secrets-file, in the format {"<name>": "<value>"}.',
    })),
  };
}
