// Decides which stack a command means, and which values it gives that stack.

import { basename, extname } from 'node:path';
import {
  DEFAULT_ACCOUNT,
  DEFAULT_REGION,
  type Environment,
  indexOrigins,
  type Origin,
  type Origins,
} from '../../base/common/index.ts';
import { existsSync, join, resolve } from '../../base/host/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { toDisplayPath } from './display-path.ts';
import { readParameters } from './parameters-file.ts';

/** A saved stack with this name decides the fields that are unset. See `locateStack`. */
export interface StackIdentity {
  readonly stackName: string;
  readonly place: Environment;
  /** The fields of `place` that have only their defaults. */
  readonly unsetEnvFields?: readonly (keyof Environment)[];
}

export interface StackValues {
  readonly parameters: { readonly [name: string]: string };
  /** Where the inputs come from, unless the options give them. */
  readonly origins?: Origins;
  /** Parameters that take an output of another stack. */
  readonly parameterSources?: {
    readonly [parameter: string]: {
      readonly stack: string;
      readonly output: string;
      /** Further outputs of the stack, which form a list with the first. */
      readonly more?: readonly string[];
      /** Set if only the names suggest the link. */
      readonly isGuess?: true;
    };
  };
}

/** The values that a project gives one template or app. */
export interface ProjectValues extends Partial<Omit<StackValues, 'origins'>> {
  readonly parametersFile?: string;
  readonly origins?: readonly Origin[];
}

export interface PlaceOptions {
  readonly account?: string | undefined;
  readonly region?: string | undefined;
}

export interface TargetRequest extends PlaceOptions {
  readonly target?: string | undefined;
  readonly stackName?: string | undefined;
  readonly parametersFile?: string | undefined;
  readonly parameterOverrides?: StackValues['parameters'] | undefined;
  readonly projectValues?: ProjectValues | undefined;
}

export interface ResolvedTarget {
  readonly identity: Required<StackIdentity>;
  readonly values: StackValues;
  /** The parameters that only the project sets. A template need not declare them. */
  readonly optionalParameters: readonly string[];
  readonly notes: readonly string[];
}

/**
 * Resolves the target of any command. The options outrank the project, which outranks the scenario.
 * The plan adds what is still missing, from the saved stack and then from the template's defaults.
 *
 * @throws UserError if a parameters file is invalid
 */
export function resolveTarget(request: TargetRequest, scenario?: Scenario): ResolvedTarget {
  const stackName = resolveStackName(request);
  const stated = {
    region: request.region ?? scenario?.region,
    accountId: request.account ?? scenario?.account,
  };
  const unsetEnvFields = (['region', 'accountId'] as const).filter((field) => !stated[field]);
  const described = { parameters: scenario?.parameters ?? {} };
  const file = readValues(request.parametersFile, stackName);
  const project = readProjectValues(request.projectValues ?? {}, stackName, described);
  const given = overlayValues(file, { parameters: request.parameterOverrides ?? {} });
  return {
    identity: { stackName, place: resolveEnvironment(request, scenario), unsetEnvFields },
    values: [project, given].reduce<StackValues>(overlayValues, described),
    optionalParameters: Object.keys({ ...project.parameters, ...project.parameterSources }).filter(
      (name) =>
        !Object.hasOwn(given.parameters, name) && !Object.hasOwn(described.parameters, name),
    ),
    notes: [...project.notes, ...file.notes],
  };
}

/** A value replaces the lower one together with its origin and its link. */
export function overlayValues(lower: StackValues, higher: StackValues): StackValues {
  const names = Object.keys(higher.parameters);
  const origins = {
    ...omitKeys(
      lower.origins,
      names.map((name) => `parameter ${name}`),
    ),
    ...higher.origins,
  };
  const sources = { ...omitKeys(lower.parameterSources, names), ...higher.parameterSources };
  return {
    parameters: { ...lower.parameters, ...higher.parameters },
    ...(Object.keys(origins).length > 0 && { origins }),
    ...(Object.keys(sources).length > 0 && { parameterSources: sources }),
  };
}

export function omitValues(values: StackValues, names: readonly string[]): StackValues {
  const blanks = Object.fromEntries(names.map((name) => [name, '']));
  const rest = overlayValues(values, { parameters: blanks });
  return { ...rest, parameters: omitKeys(values.parameters, names) };
}

function omitKeys<Value>(
  entries: { readonly [key: string]: Value } | undefined,
  keys: readonly string[],
): { readonly [key: string]: Value } {
  return Object.fromEntries(Object.entries(entries ?? {}).filter(([key]) => !keys.includes(key)));
}

type NotedValues = StackValues & Pick<ResolvedTarget, 'notes'>;

function readValues(file: string | undefined, stackName: string): NotedValues {
  const { values: parameters, notes } = readParameters(file, stackName);
  const source = file && toDisplayPath(file);
  const origins = Object.keys(parameters).flatMap((name): Origin | [] =>
    source ? { kind: 'given', input: 'parameter', name, source } : [],
  );
  return { parameters, origins: indexOrigins(origins), notes };
}

/** A value of the scenario replaces a link to another stack, although no value of the project. */
function readProjectValues(
  { parametersFile, parameters = {}, parameterSources, origins = [] }: ProjectValues,
  stackName: string,
  described: StackValues,
): NotedValues {
  const file = readValues(parametersFile, stackName);
  const values = overlayValues(file, { parameters });
  const sources = omitKeys(parameterSources, Object.keys(described.parameters));
  const known = { ...values.parameters, ...sources };
  const own = origins.filter((one) => one.input === 'parameter' && Object.hasOwn(known, one.name));
  return {
    parameters: values.parameters,
    origins: { ...values.origins, ...indexOrigins(own) },
    parameterSources: sources,
    notes: file.notes,
  };
}

/** Options take precedence over the scenario. */
export function resolveEnvironment(
  { account, region }: PlaceOptions,
  scenario?: Scenario,
): Environment {
  return {
    accountId: account ?? scenario?.account ?? DEFAULT_ACCOUNT,
    region: region ?? scenario?.region ?? DEFAULT_REGION,
  };
}

/** Defaults to the name of the file or CDK project, converted to a valid stack name. */
export function resolveStackName({ stackName, target = '-' }: TargetRequest): string {
  if (stackName !== undefined) return stackName;
  if (target === '-') return 'stack';
  const isProject = existsSync(join(target, 'cdk.json'));
  const name = isProject ? basename(resolve(target)) : basename(target, extname(target));
  const valid = name.replace(/[^-a-zA-Z0-9]+/g, '-').replace(/^[^a-zA-Z]+/, '');
  return valid.slice(0, 128) || 'stack';
}
