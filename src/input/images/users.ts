/** What a container cannot do because it does not run as root. */
import type { ResolvedContainer } from './connections.ts';

export interface NonRootUser {
  readonly name: string;
  /** One sentence that names the input that sets the user. */
  readonly evidence: string;
}

/** The images of Caddy and FrankenPHP give their server the capability to bind a low port. */
export const GAINS_PRIVILEGES = /setcap|authbind|caddy|frankenphp|\bsudo\b|chmod [ua]?\+s/i;
const FIRST_UNPRIVILEGED_PORT = 1024;

/** False for a value that is unknown. */
export function isNonRoot(user: string): boolean {
  return /^[\w.-]+(:|$)/.test(user) && !/^(root|0+)(:|$)/.test(user);
}

/** @param given - the `User` of the container definition, which replaces that of the image */
export function findNonRootUser(
  { profile }: ResolvedContainer,
  given: string | undefined,
): NonRootUser | undefined {
  if (given !== undefined) {
    const evidence = `The container definition sets User to ${given}`;
    return isNonRoot(given) ? { name: given, evidence } : undefined;
  }
  if (profile?.user === undefined) return undefined;
  const { user, source, origin } = profile;
  const image = source === 'dockerfile' ? `The image built from ${origin}` : `The ${origin}`;
  return { name: user, evidence: `${image} runs as user ${user}` };
}

/** Finds a port below 1024 that the container's server uses, or that is mapped to it. */
export function findLowPort(
  { listener, ports: mapped, profile, image, process }: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
): { readonly port: number; readonly evidence: string } | undefined {
  const mayGainPrivileges =
    profile?.mayGainPrivileges || GAINS_PRIVILEGES.test([image, ...process.words].join(' '));
  if (mayGainPrivileges || process.end !== undefined) return undefined;
  const isLow = (port: number) => port > 0 && port < FIRST_UNPRIVILEGED_PORT;
  const { value: open = mapped, basis = 'convention', evidence } = listener.ports ?? {};
  const port = open.find(
    (one) =>
      isLow(one) &&
      (basis !== 'convention' || mapped.includes(one)) &&
      !neighbors.some((other) => other.listener.ports?.value.includes(one)),
  );
  if (port === undefined) return undefined;
  return { port, evidence: evidence ?? `PortMappings lists port ${port}` };
}

/** Whether the image certainly declares no `VOLUME` at or around a path. */
export function isVolumeUndeclared({ profile }: ResolvedContainer, path: string): boolean {
  if (profile?.source !== 'dockerfile' || profile.mayGainPrivileges) return false;
  const toDirectory = (text: string) => text.replace(/\/*$/, '/');
  const mount = toDirectory(path);
  const overlaps = (volume: string) => mount.startsWith(volume) || volume.startsWith(mount);
  return profile.volumes?.map(toDirectory).some(overlaps) === false;
}
