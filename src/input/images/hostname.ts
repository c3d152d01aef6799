import { getProgramCatalog, matchCommand } from './catalog.ts';
import { mayServe, type ResolvedContainer } from './connections.ts';
import type { InferredFault } from './container.ts';
import { getCommandLine } from './process.ts';

const LOOPBACK = /(?<![\w.-])(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?![\w.-])(?::(\d+))?/;
const HOST_OPTION = /(^| )(-H|-b|--host|--hostname|--bind)[ =]"?\$\{?HOSTNAME\b/;
/** These may run anything, and `next start` ignores the variable. */
const IGNORES_HOSTNAME = /^(npm|npx|yarn|pnpm|next|nginx|httpd|apache2|caddy|pm2)/;

/**
 * Finds a health check on loopback of a server that binds to `HOSTNAME`. Fargate replaces the
 * image's value with the task's host name. Elsewhere, the variable defaults to the host name.
 */
export function findHostnameFault(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
  onFargate: boolean,
): InferredFault | undefined {
  const { name, healthCheck, profile } = container;
  const check = healthCheck.join(' ');
  const [address, port] = LOOPBACK.exec(check) ?? [];
  const mayPass = /hostname|\|\|\s*(true|exit 0)/i.test(check);
  if (address === undefined || mayPass || mayServe(neighbors, Number(port ?? 80))) return undefined;
  const inImage = profile?.env?.['HOSTNAME'];
  if (inImage !== undefined && !onFargate) return undefined;
  const reason = findHostnameBinding(container);
  if (reason === undefined) return undefined;
  const source =
    inImage === undefined
      ? "the variable defaults to the container's host name"
      : "Fargate replaces the image's value with the task's host name";
  return {
    isProven: false,
    key: 'HOSTNAME',
    title: `The health check of container ${name} connects to ${address}, but its server appears to bind to HOSTNAME`,
    evidence: `${reason}, and ${source}`,
    hint: `The server then listens only on the task's address, so ECS replaces every task. Set the variable in the command, as in CMD ["sh", "-c", "HOSTNAME=0.0.0.0 exec node server.js"], or check $(hostname) with CMD-SHELL instead of the loopback address.`,
    property: ['HealthCheck', 'Command'],
    isFromDockerfile: true,
  };
}

/** Returns the evidence that the server binds to the variable, unless the container sets it. */
export function findHostnameBinding(container: ResolvedContainer): string | undefined {
  const { environment, hasEnvironmentFiles, profile, process } = container;
  if (profile === undefined || environment.has('HOSTNAME') || hasEnvironmentFiles) return undefined;
  const { entrypoint = [], args = [] } = getCommandLine(container);
  const written = [...entrypoint, ...args].join(' ');
  const inImage = profile.env?.['HOSTNAME'];
  // A script may set the variable again.
  const isSetAgain = !process.isAlone || process.lookUp('HOSTNAME') !== inImage;
  if (isSetAgain || /\bHOSTNAME=|unset HOSTNAME|-u HOSTNAME/.test(written)) return undefined;
  const line = process.words.join(' ');
  if (profile.hasNextServer && /^(node|bun) (.*[ /])?server\.js$/.test(line)) {
    return `The standalone server of Next.js in ${profile.origin} binds to HOSTNAME`;
  }
  if (HOST_OPTION.test(written)) return 'The command passes HOSTNAME as the address to bind to';
  const isOtherServer =
    line === '' ||
    IGNORES_HOSTNAME.test(line) ||
    /\/next(\s|$)/.test(line) ||
    getProgramCatalog().servers.some(({ command }) => matchCommand([command], line));
  return isOtherServer || (inImage !== '0.0.0.0' && inImage !== '::')
    ? undefined
    : `The environment of ${profile.origin} sets HOSTNAME to ${inImage}`;
}
