import {
  filterObjects,
  getAtPath,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import { hasUnknownPortVariable, type InferredFault, readContainerSpec } from './container.ts';
import { findHeapLimit, type HeapLimit } from './heap.ts';
import { findHostnameBinding } from './hostname.ts';
import { UNKNOWN } from './shell.ts';
import type { StartFault } from './start-faults.ts';
import { type ContainerInference, inferContainers, type TaskContext } from './task.ts';

const REPOSITORY = ['SourceConfiguration', 'ImageRepository'] as const;
const CONFIGURATION = [...REPOSITORY, 'ImageConfiguration'] as const;
const DEFAULT_PORT = 8080;

/** The properties of an `AWS::AppRunner::Service` that determine what runs and how it is checked. */
export const APP_RUNNER_PATHS = {
  image: [...REPOSITORY, 'ImageIdentifier'],
  port: [...CONFIGURATION, 'Port'],
  command: [...CONFIGURATION, 'StartCommand'],
  variables: [...CONFIGURATION, 'RuntimeEnvironmentVariables'],
  secrets: [...CONFIGURATION, 'RuntimeEnvironmentSecrets'],
  healthPath: ['HealthCheckConfiguration', 'Path'],
} as const satisfies Record<string, Path>;

/** What follows from an App Runner service's properties and image. Paths start at the service. */
export interface ServiceInference {
  readonly start: StartFault | undefined;
  /** Why App Runner cannot connect to the service's port. */
  readonly listener: InferredFault | undefined;
  /** Set if the server binds to an address that App Runner chooses. */
  readonly binding: InferredFault | undefined;
  readonly heap: HeapLimit | undefined;
  readonly servesOnlyIndex: boolean;
}

/** Returns NaN if the port is unresolved. */
export function readAppRunnerPort(properties: JsonObject): number {
  return Number(getAtPath(properties, APP_RUNNER_PATHS.port) ?? DEFAULT_PORT);
}

/** Returns undefined for a service that is built from source code. */
export function inferAppRunnerService(
  name: string,
  properties: JsonObject,
  context: TaskContext,
): ServiceInference | undefined {
  const read = (path: Path) => getAtPath(properties, path);
  const image = read(APP_RUNNER_PATHS.image);
  if (image === undefined) return undefined;
  const port = readAppRunnerPort(properties);
  const variables = read(APP_RUNNER_PATHS.variables) ?? [];
  const spec = readContainerSpec({
    Name: name,
    Image: image,
    Command: splitCommand(read(APP_RUNNER_PATHS.command)),
    // App Runner passes the port in PORT.
    Environment: Array.isArray(variables)
      ? [{ Name: 'PORT', Value: Number.isNaN(port) ? UNKNOWN : port }, ...variables]
      : variables,
    Secrets: filterObjects(read(APP_RUNNER_PATHS.secrets)).map(({ Name = UNKNOWN }) => ({ Name })),
    PortMappings: [{ ContainerPort: port }],
  });
  const [inference] = inferContainers([{ ...spec, commandName: 'StartCommand' }], '', context);
  if (inference === undefined) return undefined;
  const isPortKnown = Number.isInteger(port) && !context.inventedPorts?.includes(port);
  const fault = isPortKnown
    ? (inference.checkTarget(port) ?? findOtherExposedPort(inference, port))
    : undefined;
  return {
    start: inference.start && restateStartFault(inference.start),
    listener: fault && restateListenerFault(fault, name, properties),
    binding: findBindingFault(inference),
    heap: findHeapLimit(inference.spec),
    servesOnlyIndex: inference.servesOnlyIndex,
  };
}

function findBindingFault({ spec }: ContainerInference): InferredFault | undefined {
  const reason = findHostnameBinding(spec);
  if (reason === undefined) return undefined;
  return {
    isProven: false,
    title: `The server of ${spec.name} appears to bind to HOSTNAME, which App Runner replaces`,
    evidence: reason,
    hint: `The server then does not listen on all addresses, and the health check can fail. Set the variable in the image's command, as in CMD ["sh", "-c", "HOSTNAME=0.0.0.0 exec node server.js"].`,
    property: APP_RUNNER_PATHS.image,
    isFromDockerfile: true,
  };
}

/** AWS does not document whether a shell reads the command, so only plain words are known. */
function splitCommand(command: JsonValue | undefined): JsonValue {
  if (command === undefined || command === '') return [];
  const isPlain = typeof command === 'string' && !/["'`$&|;<>\\*(){}[\]]|^\s*\w+=/.test(command);
  return isPlain ? command.trim().split(/\s+/) : [UNKNOWN];
}

/** An application that exposes another port works only if it reads PORT, which many do not. */
function findOtherExposedPort(
  { spec }: ContainerInference,
  port: number,
): InferredFault | undefined {
  if (hasUnknownPortVariable(spec)) return undefined;
  const { profile, listener, command } = spec;
  const { ports = [], env = {}, cmd = [], entrypoint = [], scripts = {} } = profile ?? {};
  const texts = [
    ...(profile?.mentionedPorts ?? []),
    ...Object.keys(env),
    ...entrypoint,
    ...cmd,
    ...Object.values(scripts),
  ];
  const mayUsePort = new RegExp(`\\b(PORT|${port})\\b`).test(texts.join(' '));
  const [openPort] = ports;
  if (openPort === undefined || ports.includes(port) || mayUsePort) return undefined;
  if (listener.ports?.basis !== 'convention' || command.length > 0) return undefined;
  const subject = profile?.source === 'dockerfile' ? ` built from ${profile.origin}` : '';
  const evidence = `The image${subject} exposes port ${ports.join(' and ')}, so it works only if the application reads the PORT variable`;
  return { isProven: false, title: '', hint: '', property: [], evidence, openPort };
}

function restateListenerFault(
  { fix, ...fault }: InferredFault,
  name: string,
  properties: JsonObject,
): InferredFault {
  const { openPort, isProven } = fault;
  if (openPort !== undefined) {
    return { ...fault, ...describeWrongPort(name, properties, openPort, isProven) };
  }
  return {
    ...fault,
    hint: LOOPBACK_HINT,
    property: toServicePath(fault.property),
    ...(Array.isArray(fix?.value) && { fix: { ...fix, value: fix.value.join(' ') } }),
  };
}

export const LOOPBACK_HINT =
  'App Runner cannot reach a loopback address, so its health checks fail. Bind the application to 0.0.0.0.';

/** Describes a service whose application listens on `openPort` instead of the configured port. */
export function describeWrongPort(
  name: string,
  properties: JsonObject,
  openPort: number,
  isProven = true,
) {
  const port = readAppRunnerPort(properties);
  const isDefault = getAtPath(properties, APP_RUNNER_PATHS.port) === undefined;
  return {
    key: `${port} ${openPort}`,
    symptom: { port },
    title: `${name} receives traffic on ${isDefault ? 'the default ' : ''}port ${port}, but its container ${isProven ? 'listens' : 'appears to listen'} on ${openPort}`,
    hint: `App Runner's health checks fail if nothing listens on port ${port}. ${isProven ? '' : 'The port is only inferred, so check the application first. '}Set ImageConfiguration.Port to ${openPort}, or make the application listen on the port in the PORT variable.`,
    property: APP_RUNNER_PATHS.port,
    fix: { summary: `Set Port to ${openPort}`, value: String(openPort) },
  };
}

function restateStartFault({ fix, ...fault }: StartFault): StartFault {
  const hint =
    fault.kind === 'exit'
      ? 'App Runner needs a web server that stays in the foreground. Start one in StartCommand or in the CMD of the image.'
      : 'Set StartCommand, or the CMD of the image, to a program that the image contains.';
  return { ...fault, ...(!fault.script && { hint }), property: toServicePath(fault.property) };
}

function toServicePath([member]: Path): Path {
  return member === 'Command' ? APP_RUNNER_PATHS.command : APP_RUNNER_PATHS.image;
}
