import {
  filterObjects,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  type Symptom,
} from '../../base/common/index.ts';
import type { ImageProfile } from './profile.ts';
import { UNKNOWN, type VariableLookup } from './shell.ts';

/** The parts of a container definition that determine what runs in it. */
export interface ContainerSpec {
  readonly name: string;
  readonly image: string;
  readonly isEssential: boolean;
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  /** The property that sets `command`, if it is not `Command`. */
  readonly commandName?: string;
  /** Null for a secret or an unresolved value. */
  readonly environment: ReadonlyMap<string, string | null>;
  readonly hasEnvironmentFiles: boolean;
  /** Whether standard input stays open. */
  readonly isInteractive: boolean;
  /** Whether the definition overrides the image's working directory. */
  readonly hasOwnDirectory?: boolean;
  /** Mount paths. `/` stands for volumes whose path is unknown. */
  readonly mounts: readonly string[];
  readonly ports: readonly number[];
  readonly healthCheck: readonly string[];
}

/** A container and what is known about its image. */
export interface ProfiledContainer extends ContainerSpec {
  readonly profile: ImageProfile | undefined;
}

/** A mistake that the inputs prove or make likely. */
export interface InferredFault {
  readonly isProven: boolean;
  readonly title: string;
  readonly symptom?: Symptom;
  /** What is wrong, if that is not the value of `property`. */
  readonly key?: string;
  /** One sentence that names the input from which the fault follows. */
  readonly evidence: string;
  readonly hint: string;
  /** The property of the container definition that is at fault. */
  readonly property: Path;
  /** A value for `property` that may correct the fault. */
  readonly fix?: { readonly summary: string; readonly value: JsonValue };
  /** Why `fix` or `openPort` may be wrong although the fault is proven. */
  readonly caveat?: string;
  /** The port on which the container listens instead. */
  readonly openPort?: number;
  /** The executable that is not found. Empty if there is no command. */
  readonly missingProgram?: string;
  /** A `CMD` for the image that may correct the fault. */
  readonly imageCommand?: readonly string[];
  /** The fault follows from a Dockerfile that `check` matched, whatever the image is named. */
  readonly isFromDockerfile?: true;
  /** Only an `EXPOSE` shows the port. */
  readonly isFromExpose?: true;
  /** The image is known from its Dockerfile, and not only from its name or its registry. */
  readonly hasDockerfile?: true;
}

/** Reads a container definition of a template, in which values can be unresolved. */
export function readContainerSpec(definition: JsonObject): ContainerSpec {
  const { Environment, Secrets, MountPoints, PortMappings, HealthCheck } = definition;
  const variables = [...filterObjects(Environment), ...filterObjects(Secrets)].map(
    ({ Name, Value }) => [toText(Name), toText(Value)] as const,
  );
  const isSet = (name: string) => toList(definition[name]).length > 0;
  const hasUnknownNames =
    [Environment, Secrets].some(isObject) || variables.some(([name]) => name === UNKNOWN);
  return {
    name: toText(definition['Name']),
    image: toText(definition['Image']),
    isEssential: String(definition['Essential'] ?? true) === 'true',
    entryPoint: toList(definition['EntryPoint']),
    command: toList(definition['Command']),
    environment: new Map(variables.map(([name, text]) => [name, text === UNKNOWN ? null : text])),
    hasEnvironmentFiles: isSet('EnvironmentFiles') || hasUnknownNames,
    isInteractive: ['Interactive', 'PseudoTerminal'].some(
      (name) => String(definition[name] ?? false) !== 'false',
    ),
    hasOwnDirectory: definition['WorkingDirectory'] !== undefined,
    mounts: [
      ...filterObjects(MountPoints).map(({ ContainerPath }) => toText(ContainerPath)),
      ...(isSet('VolumesFrom') || isObject(MountPoints) ? ['/'] : []),
    ],
    ports: filterObjects(PortMappings).map(({ ContainerPort }) => Number(ContainerPort)),
    healthCheck: isObject(HealthCheck) ? toList(HealthCheck['Command']) : [],
  };
}

function toText(value: JsonValue | undefined): string {
  const text = value === undefined || typeof value === 'object' ? UNKNOWN : String(value);
  return text.includes('{{resolve:') ? UNKNOWN : text;
}

function toList(value: JsonValue | undefined): readonly string[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value.map(toText) : [UNKNOWN];
}

/** The definition takes precedence over environment files, and those over the image. */
export function createVariableLookup(container: ProfiledContainer): VariableLookup {
  const { environment, hasEnvironmentFiles, profile: { env = {} } = {} } = container;
  return (name) => {
    if (environment.has(name)) return environment.get(name);
    if (hasEnvironmentFiles) return null;
    return Object.hasOwn(env, name) ? env[name] : undefined;
  };
}

/** Whether a variable that neither the definition nor the profile sets is certainly unset. */
export function isEnvironmentKnown({ profile }: ProfiledContainer): boolean {
  if (profile === undefined || profile.hasUnknownBase) return false;
  return profile.source !== 'registry' || profile.env !== undefined;
}

/** For shell expansion, a variable of an unknown image is unknown rather than empty. */
export function createShellLookup(container: ProfiledContainer): VariableLookup {
  const lookUp = createVariableLookup(container);
  return (name) => {
    const value = lookUp(name);
    const mayBeSet =
      !isEnvironmentKnown(container) || /^(HOSTNAME|HOME|PATH|PWD|AWS_|ECS_)/.test(name);
    return value === undefined && mayBeSet ? null : value;
  };
}

const SYSTEM_PATH = /^(\/(usr\/(local\/)?)?s?bin\/)?[^/]+$/;

/** Whether the image lacks a program: certainly (`true`), probably, or not as far as is known. */
export function isProgramMissing(
  { profile, mounts, environment }: ProfiledContainer,
  path: string,
): boolean | 'likely' {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (!SYSTEM_PATH.test(path) || mounts.some((mount) => /^\/(usr\/?)?$|bin\b/.test(mount)))
    return false;
  const presence = profile?.programs?.[name];
  // PATH can add a directory that a volume or the Dockerfile fills.
  const mayBeElsewhere = presence === false && path === name && environment.has('PATH');
  return presence === 'unlikely' || mayBeElsewhere ? 'likely' : presence === false;
}

export function describeMissingProgram({ profile }: ProfiledContainer, program: string): string {
  const origin = profile?.origin;
  return profile?.source === 'dockerfile'
    ? `In ${origin}, neither the base image nor the final stage provides ${program}`
    : `The public ${profile?.source === 'catalog' ? origin : 'image'} does not include ${program}`;
}

/** Names the port of a service to which the application connects. */
const CLIENT_PORT =
  /(^|_)(DB|DATABASE|RDS|PG|POSTGRES(QL)?|MYSQL|MONGO(DB)?|REDIS|CACHE|SMTP|E?MAIL)_?PORT$/i;

/** Whether a variable with an unknown value may name a port on which the container listens. */
export function hasUnknownPortVariable({ environment, profile }: ProfiledContainer): boolean {
  return [...new Map([...Object.entries(profile?.env ?? {}), ...environment])].some(
    ([name, value]) =>
      /(^|[_.])PORTS?$/i.test(name) &&
      !CLIENT_PORT.test(name) &&
      (value ?? UNKNOWN).includes(UNKNOWN),
  );
}

/** Whether a port number occurs, or may occur, in the container's command or environment. */
export function mayMentionPort(container: ProfiledContainer, port: number): boolean {
  if (hasUnknownPortVariable(container)) return true;
  const { entryPoint, command, environment, profile } = container;
  const imageValues = Object.entries(profile?.env ?? {}).filter(([name]) => !environment.has(name));
  const texts = [
    ...(entryPoint.length > 0 ? entryPoint : (profile?.entrypoint ?? [])),
    ...(entryPoint.length + command.length > 0 ? command : (profile?.cmd ?? [])),
    ...environment.values(),
    ...imageValues.map(([, value]) => value),
  ];
  return new RegExp(`(?<!\\d)${port}(?!\\d)`).test(texts.join(' '));
}
