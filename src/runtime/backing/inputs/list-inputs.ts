// The table of what the containers of a task get here, and where each value comes from.

import type { ContainerDefinition, WorkloadOwner } from '../../../aws/task-runtime/index.ts';
import { memoizeWeakly } from '../../../base/common/index.ts';
import type { StackModel } from '../../../input/language/index.ts';
import { parseTemplate } from '../../../input/template/index.ts';
import type { ContainerTask, UnavailableDependency } from '../../containers/index.ts';
import { findStackResource, listAbsentVariables } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { listInventedValues } from './invented-values.ts';
import { type TracedSetting, traceSettings } from './traced-settings.ts';

/** What each origin is called in the output. */
const ORIGINS = {
  template: 'from the template',
  resource: 'from a local resource',
  user: 'from you',
  server: 'from an empty test server',
  invented: 'invented',
  withheld: 'withheld as possibly live',
  condition: 'left out by a condition',
} as const;

/** A value that is made of several inputs has a row for each that is invented. */
export interface ContainerInput {
  readonly container: string;
  /** Undefined for a part of the command. */
  readonly variable: string | undefined;
  readonly origin: keyof typeof ORIGINS;
  /** Set if AWS gives the container something else, which can explain a failure. */
  readonly lack?: UnavailableDependency;
  /** A sentence for the result's assumptions. */
  readonly assumed?: string;
}

type Context = Pick<BackingContext, 'world' | 'values'>;
type Task = Pick<ContainerTask, 'spec' | 'local'>;

export function listInputs(context: Context, task: Task): readonly ContainerInput[] {
  const { spec, local } = task;
  const settings = traceSettings(context.world, spec).filter(
    ({ container, variable = '' }) => !local?.[container.name]?.testVariables.includes(variable),
  );
  const lacking = [
    ...listWithheld(task),
    ...listAddedServers(task),
    ...listInventedSecrets(context, task),
    ...listInventedValues(context.world, settings).map((lack) => toRow('invented', lack)),
  ];
  const supplied = spec.containers
    .flatMap((definition) => listSupplied(context, task, definition, settings))
    .filter(({ container, variable }) =>
      lacking.every((one) => one.container !== container || one.variable !== variable),
    );
  return [...supplied, ...lacking];
}

export function listLacks(inputs: readonly ContainerInput[]): readonly UnavailableDependency[] {
  return inputs.flatMap(({ lack }) => lack ?? []);
}

/** Returns a line for each container. It has only names, because any value can be a secret. */
export function describeInputs(context: Context, task: Task): readonly string[] {
  const inputs = [...listInputs(context, task), ...listAbsent(context, task)];
  return task.spec.containers.flatMap(({ name }) => {
    const parts = Object.entries(ORIGINS).flatMap(([origin, text]) => {
      const names = inputs
        .filter((one) => one.container === name && one.origin === origin)
        .map(({ variable }) => variable ?? 'a part of its command');
      return names.length > 0 ? `${[...new Set(names)].join(', ')} (${text})` : [];
    });
    return parts.length > 0 ? `Inputs of container ${name}: ${parts.join('; ')}` : [];
  });
}

function toRow(origin: ContainerInput['origin'], lack: UnavailableDependency): ContainerInput {
  return { container: lack.container ?? '', variable: lack.placeholder?.variable, origin, lack };
}

/** The owner only selects the account, which a task definition's ARN does as well. */
function getHolder({ spec }: Task): WorkloadOwner {
  return spec.owner ?? (spec.taskDefinition as string as WorkloadOwner);
}

function listWithheld({ local = {} }: Task): readonly ContainerInput[] {
  return Object.entries(local).flatMap(([container, { withheld = [] }]) =>
    withheld.map((name) =>
      toRow('withheld', {
        container,
        name: name.includes(' ') ? name : `the value of ${name}`,
        isWithheld: true,
        reason: 'it is withheld, because it could reach a live system',
        hint: 'Give it a test value in overcast-cfn.yml or with --secrets-file.',
        placeholder: { kind: 'value', ...(!name.includes(' ') && { variable: name }) },
      }),
    ),
  );
}

/** Nobody has stated that an empty server will do, so it explains what a placeholder would. */
function listAddedServers({ local = {} }: Task): readonly ContainerInput[] {
  return Object.entries(local).flatMap(([container, { serverVariables = [] }]) =>
    serverVariables.map((variable) =>
      toRow('server', {
        container,
        name: `the real server of ${variable}`,
        reason: 'it got an empty test server',
        hint: 'Prepare that server with preStart in overcast-cfn.yml, or give the variable another test value.',
        placeholder: { kind: 'value', variable },
      }),
    ),
  );
}

function listInventedSecrets({ values }: Context, task: Task): readonly ContainerInput[] {
  return task.spec.containers.flatMap((container) =>
    (values.listInvented?.(getHolder(task), container) ?? []).map(({ name, ...placeholder }) => ({
      ...toRow('invented', {
        placeholder: { kind: 'secret', ...placeholder },
        container: container.name,
        name: `the value of ${name}`,
        reason: 'it is outside the project, so the container got a placeholder',
        hint: 'Pass a working value with --secrets-file, in the format {"<name>": "<value>"}.',
      }),
      assumed: `The real value of ${name} works like its placeholder (to pass it, use --secrets-file)`,
    })),
  );
}

function listSupplied(
  { values }: Context,
  task: Task,
  definition: ContainerDefinition,
  settings: readonly TracedSetting[],
): readonly ContainerInput[] {
  const { name: container, environment, secrets } = definition;
  const { testVariables = [] } = task.local?.[container] ?? {};
  const findOrigin = (variable: string, valueFrom?: string): ContainerInput['origin'] => {
    if (testVariables.includes(variable)) return 'user';
    if (valueFrom !== undefined)
      return values.isGiven?.(getHolder(task), valueFrom) ? 'user' : 'resource';
    const { inputs = [], readsResource } =
      settings.find((one) => one.container === definition && one.variable === variable) ?? {};
    if (inputs.some(({ origin }) => origin?.kind === 'given' && origin.input === 'parameter'))
      return 'user';
    return readsResource || inputs.some(({ input }) => !input.startsWith('parameter '))
      ? 'resource'
      : 'template';
  };
  return [
    ...environment.map(({ name }) => ({ container, variable: name, origin: findOrigin(name) })),
    ...secrets.map(({ name, valueFrom }) => ({
      container,
      variable: name,
      origin: findOrigin(name, valueFrom),
    })),
  ];
}

const readTemplate = memoizeWeakly(({ body, conditions }: StackModel) =>
  body && Object.keys(conditions).length > 0
    ? parseTemplate(body.processed ?? body.original, 'template').body
    : {},
);

/** The variables of an environment file that could be live are withheld too. */
function listAbsent({ world }: Context, { spec, local = {} }: Task): readonly ContainerInput[] {
  const found = findStackResource(world, ({ physicalId }) => physicalId === spec.taskDefinition);
  const resource = found?.stack.model.resources[found.resource.logicalId];
  const absent =
    found && resource ? listAbsentVariables(readTemplate(found.stack.model), resource) : [];
  return spec.containers.flatMap(({ name: container }, position) => [
    ...(local[container]?.omittedVariables ?? []).map(
      (variable) => ({ container, variable, origin: 'withheld' }) as const,
    ),
    ...absent
      .filter(({ index }) => index === position)
      .map(({ name }) => ({ container, variable: name, origin: 'condition' }) as const),
  ]);
}
