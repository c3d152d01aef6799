import {
  getProgramCatalog,
  type KnownServer,
  type ListenSettings,
  matchCommand,
} from './catalog.ts';
import { isEnvironmentKnown, type ProfiledContainer } from './container.ts';
import type { MainProcess } from './process.ts';
import { isConfigVariable } from './profile.ts';
import { UNKNOWN } from './shell.ts';
import { describeCommandOrigin } from './start-faults.ts';

/** A value, and the sentence that explains where it comes from. */
interface Inferred<T> {
  readonly value: T;
  readonly evidence: string;
  /** `convention` is a setting that the application may ignore, or an `EXPOSE`. */
  readonly basis: 'proven' | 'server' | 'convention';
  readonly isFromExpose?: true;
}

/** Where a container accepts connections. An omitted field is unknown. */
export interface Listener {
  readonly ports?: Inferred<readonly number[]> | undefined;
  /** Set if the container listens only on a loopback address. */
  readonly loopback?: Inferred<string> | undefined;
}

interface Setting {
  readonly name: string;
  /** Contains `UNKNOWN` if it cannot be determined. */
  readonly value: string;
}

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[?::1\]?)$/;
const ALL_INTERFACES = /^(0\.0\.0\.0|\[?::\]?|[*+0])$/;
const ADDRESS = /^(?:\w+:\/\/)?(?:(?<host>\[.*\]|(?!\d+$)[\w.+*-]*)(?::|\/?$))?(?<port>\d+)?\/?$/;
const JAVA_OPTIONS = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', 'JAVA_OPTS'];

export function findListener(container: ProfiledContainer, process: MainProcess): Listener {
  const { profile } = container;
  if (profile?.server !== undefined && runsStockServer(container)) {
    const { port } = profile.server;
    const evidence = `The default configuration of ${profile.source === 'dockerfile' ? 'the base image in ' : ''}${profile.origin} listens on port ${port}`;
    return { ports: { value: [port], evidence, basis: 'proven' } };
  }
  const line = process.words.join(' ');
  const { servers, anyServer } = getProgramCatalog();
  const server = servers.find(({ command }) => matchCommand([command], line) !== undefined);
  const listener =
    server === undefined
      ? applyConventions(container, process, anyServer)
      : applyServerSettings(container, process, server);
  const ports = 'ports' in listener ? listener.ports : findExposedPorts(container);
  return { ports, loopback: listener.loopback };
}

/** Whether the image's own server runs with its default configuration. */
export function runsStockServer({
  entryPoint,
  command,
  mounts,
  environment,
  hasEnvironmentFiles,
  profile,
}: ProfiledContainer): boolean {
  const server = profile?.server;
  if (server === undefined || entryPoint.length > 0) return false;
  // An unknown variable matters only if there are other files to which it could point.
  const hasOtherFiles = mounts.length > 0 || profile?.source === 'dockerfile';
  const mayBeRelocated =
    [...environment.keys()].some((name) => isConfigVariable(server, name)) ||
    (hasEnvironmentFiles && hasOtherFiles && server.configVariables !== undefined);
  const isDefault = command.length === 0 || command.join(' ') === profile?.cmd?.join(' ');
  const isMounted = (path: string) =>
    mounts.some((mount) => mount.startsWith(path) || path.startsWith(mount));
  return isDefault && !mayBeRelocated && !server.configPaths.some(isMounted);
}

function findExposedPorts({ profile, entryPoint, command }: ProfiledContainer): Listener['ports'] {
  const { ports = [], source, origin, server } = profile ?? {};
  // The ports of a public image say nothing about another command or configuration.
  const isChanged = server !== undefined || entryPoint.length + command.length > 0;
  if (ports.length === 0 || (source !== 'dockerfile' && isChanged)) return undefined;
  if (server !== undefined && ports.length === 1) return undefined;
  const subject = source === 'dockerfile' ? `The image built from ${origin}` : 'The image';
  return {
    value: ports,
    evidence: `${subject} exposes port ${ports.join(' and ')}`,
    basis: 'convention',
    isFromExpose: true,
  };
}

/** Returns the first setting that is present. A repeated option is unknown. */
function findSetting(
  { words, lookUp }: MainProcess,
  names: readonly string[] = [],
): Setting | undefined {
  for (const name of names) {
    if (/^[A-Z]/.test(name)) {
      const value = lookUp(name);
      if (value !== undefined && value !== '') return { name, value: value ?? UNKNOWN };
      continue;
    }
    const values = words.flatMap((word, at) => {
      if (name === '<address>') return /^(.*:)?\d+$/.test(word) ? [word] : [];
      if (word === name) return [words[at + 1]?.replace(/^-.*/, '') ?? ''];
      if (word.startsWith(`${name}=`)) return [word.slice(name.length + 1)];
      return name.length === 2 && word.startsWith(name) ? [word.slice(2)] : [];
    });
    const [value] = values;
    if (value !== undefined) return { name, value: values.length > 1 ? UNKNOWN : value };
  }
  return undefined;
}

/** Reads `8000`, `host`, `host:8000`, `:8000`, or URLs separated by semicolons. */
function findAddressSettings(process: MainProcess, settings: ListenSettings) {
  const address = findSetting(process, settings.addressFrom);
  const parts = (address?.value.split(';') ?? []).map(
    (text) => ADDRESS.exec(text)?.groups ?? { host: UNKNOWN, port: UNKNOWN },
  );
  const pick = (part: 'host' | 'port', others: readonly string[] | undefined) => {
    const values = parts.flatMap((entry) => entry[part] ?? []);
    const own =
      address && values.length > 0 ? { name: address.name, value: values.join(';') } : undefined;
    return own ?? findSetting(process, others);
  };
  return { address, host: pick('host', settings.hostFrom), port: pick('port', settings.portFrom) };
}

function parsePorts(text: string): readonly number[] | undefined {
  return /^[1-9]\d*(;\d+)*$/.test(text) ? text.split(';').map(Number) : undefined;
}

function isLoopback(hosts: string): boolean {
  return hosts.split(';').every((host) => LOOPBACK.test(host));
}

function describeSetting(
  container: ProfiledContainer,
  { name, value }: Setting,
  what: string,
): string {
  const { environment, profile } = container;
  const isFromImage = !environment.has(name) && typeof profile?.env?.[name] === 'string';
  const variableOrigin = isFromImage
    ? `the environment of ${profile?.origin}`
    : "the container's environment";
  const origin = /^[A-Z]/.test(name) ? variableOrigin : describeCommandOrigin(container);
  return `${name === '<address>' ? 'An argument' : name} in ${origin} sets the ${what} to ${value}`;
}

function isConfigured(
  { profile }: ProfiledContainer,
  settings: ListenSettings,
  part: 'host' | 'port',
): boolean {
  return (settings.configFiles ?? []).some((file) => profile?.configured?.[file]?.includes(part));
}

/** With `APP_HOST` set to a host name, `APP_PORT` can be the port of a server that the container calls. */
function mayBeRemotePort(process: MainProcess, { name }: Setting): boolean {
  if (!name.endsWith('_PORT')) return false;
  const host = findSetting(process, [name.replace(/PORT$/, 'HOST')])?.value;
  return host !== undefined && !isLoopback(host) && !ALL_INTERFACES.test(host);
}

/** Omits `ports` if no setting names one. */
function applyConventions(
  container: ProfiledContainer,
  main: MainProcess,
  settings: ListenSettings,
): Listener {
  if (/^(nginx|httpd|apache|caddy|haproxy|envoy|php-fpm)/.test(main.words[0] ?? '')) return {};
  if (isConfigured(container, settings, 'port')) return { ports: undefined };
  const javaOptions = JAVA_OPTIONS.flatMap((name) => main.lookUp(name)?.split(/\s+/) ?? []);
  const process = {
    ...main,
    words: [...main.words, ...javaOptions.filter((word) => !main.words.includes(word))],
  };
  const found = findAddressSettings(process, settings);
  // An option takes precedence over a variable.
  const option = findSetting(
    process,
    settings.portFrom?.filter((name) => name.startsWith('-')),
  );
  const { host, port } = { ...found, ...(option && { port: option }) };
  const infer = <T>(value: T, setting: Setting, what: string): Inferred<T> => ({
    value,
    evidence: describeSetting(container, setting, what),
    basis: 'convention',
  });
  const { ports: own, file } = container.profile?.portOverride ?? {};
  if (own && port?.name.startsWith('ASPNETCORE_') && !container.environment.has(port.name)) {
    if (file === undefined || own.length === 0) return {};
    const evidence = `${file} sets the port to ${own.join(' and ')}`;
    return { ports: { value: own, evidence, basis: 'convention' } };
  }
  // The code can overrule the container's variable, or read it.
  if (file !== undefined) return { ports: undefined };
  const ports = port && !mayBeRemotePort(process, port) ? parsePorts(port.value) : undefined;
  return {
    ...(port && { ports: ports && infer(ports, port, 'port') }),
    ...(host && isLoopback(host.value) && { loopback: infer(host.value, host, 'address') }),
  };
}

/** Omits `ports` if a configuration file may set them. */
function applyServerSettings(
  container: ProfiledContainer,
  process: MainProcess,
  server: KnownServer,
): Listener {
  const { address, host, port } = findAddressSettings(process, server);
  const hasUnknownSettings =
    findSetting(process, server.unknownWith) !== undefined ||
    process.words.join().includes(UNKNOWN);
  const isProven = process.isCertain && !hasUnknownSettings && server.source !== undefined;
  const isDefaultProven =
    isProven && isEnvironmentKnown(container) && server.configFiles === undefined;
  const resolve = (
    part: 'host' | 'port',
    setting: Setting | undefined,
  ): Inferred<string> | undefined => {
    const what = part === 'host' ? 'address' : 'port';
    const isOpen = hasUnknownSettings || isConfigured(container, server, part);
    const isOption = setting !== undefined && !/^[A-Z]/.test(setting.name);
    if (isOpen && !isOption) return undefined;
    if (setting !== undefined) {
      const evidence = describeSetting(container, setting, `${what} of ${server.name}`);
      return {
        value: setting.value,
        evidence,
        basis: (isOption ? isProven : isDefaultProven) ? 'proven' : 'server',
      };
    }
    const evidence = `${server.name} uses ${what} ${server[part]} by default, and ${describeCommandOrigin(container)} does not change it`;
    return { value: String(server[part]), evidence, basis: isDefaultProven ? 'proven' : 'server' };
  };
  const opener = findSetting(process, server.openWith)?.value;
  const mayBeOpen =
    opener === undefined
      ? !isEnvironmentKnown(container) && server.openWith?.includes('RACK_ENV') === true
      : opener !== 'development';
  const boundHost = host === undefined && mayBeOpen ? undefined : resolve('host', host);
  // An address without a port ignores the port variables.
  const boundPort = resolve(
    'port',
    address && port?.name !== address.name && !port?.name.startsWith('-') ? undefined : port,
  );
  const ports = boundPort && parsePorts(boundPort.value);
  return {
    ...(boundPort && { ports: ports && { ...boundPort, value: ports } }),
    ...(boundHost && isLoopback(boundHost.value) && { loopback: boundHost }),
  };
}
