import type { TaskBacking } from '../backing/service.ts';
import type { ContainerValues } from '../values.ts';

/** Returns a container's values with the variables and replacements of the backing services. */
export function applyBacking(
  values: ContainerValues,
  name: string,
  region: string,
  backing: TaskBacking,
): ContainerValues {
  const defaults = {
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    ...backing.environment[name],
  };
  const replacements = backing.replacements.filter(({ container }) => container === name);
  const localize = (text: string) =>
    replacements.reduce((result, { from, to }) => result.split(from).join(to), text);
  return {
    ...values,
    environment: [
      ...listDefaultVariables(defaults, values.environment),
      ...values.environment.map(localize),
    ],
    entryPoint: values.entryPoint.map(localize),
    command: values.command.map(localize),
  };
}

/** Omits the variables that the container definition sets. */
function listDefaultVariables(
  defaults: { readonly [name: string]: string },
  environment: readonly string[],
): readonly string[] {
  return Object.entries(defaults)
    .filter(([name]) => !environment.some((variable) => variable.startsWith(`${name}=`)))
    .map(([name, value]) => `${name}=${value}`);
}

/**
 * Docker requires a CMD or CMD-SHELL prefix (ECS rule 6.30). A single command line needs a shell.
 * Anything else runs directly, because the image may not have one.
 */
export function toHealthCheckTest(command: readonly string[]): string[] {
  const [first = ''] = command;
  if (/^CMD(-SHELL)?$/.test(first)) return [...command];
  return [command.length === 1 && /\s/.test(first) ? 'CMD-SHELL' : 'CMD', ...command];
}
