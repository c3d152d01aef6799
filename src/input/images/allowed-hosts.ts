import type { ResolvedContainer } from './connections.ts';
import { createVariableLookup } from './container.ts';

/** A variable that restricts the `Host` header to names. */
export interface HostList {
  readonly variable: string;
  /** The response to a request for another host. */
  readonly status: number;
  /** How to admit health checks, as an imperative sentence. */
  readonly advice: string;
}

const FRAMEWORKS = [
  {
    variable: /^(ASPNETCORE_|DOTNET_)?AllowedHosts$/i,
    status: 400,
    advice: 'Set it to *, and restrict hosts with a listener rule instead.',
  },
  {
    variable: /^RAILS_(ALLOWED_)?HOSTS$/,
    status: 403,
    advice: 'Exclude the health check path in config.host_authorization.',
  },
  {
    variable: /^(DJANGO_)?ALLOWED_HOSTS$/,
    status: 400,
    advice:
      "Answer the health check path in a middleware that runs first, or allow the VPC's address range, for example with django-allow-cidr.",
  },
];
/** These answer the check themselves, or give the variable another meaning. */
const OTHER_PROGRAM = /^(node|npm|npx|yarn|pnpm|bun|next|vite|nginx|caddy|java|php)/;
const HOST_NAME = /^(\.?[a-z][\w-]*(\.[\w-]+)*|\*(\.[\w-]+)+|127\.0\.0\.1|0\.0\.0\.0|::1)(:\d+)?$/i;

/**
 * Finds a list of allowed hosts that matches no private IP address.
 *
 * @param resolve - returns the text of a variable whose value the container's spec lacks
 */
export function findHostList(
  container: ResolvedContainer,
  resolve: (variable: string) => string | undefined,
): HostList | undefined {
  const { environment, profile, process } = container;
  const names = [...environment.keys(), ...Object.keys(profile?.env ?? {})];
  const mayAdmitChecks = profile?.extendsAllowedHosts || names.some((name) => /CIDR/i.test(name));
  if (mayAdmitChecks || OTHER_PROGRAM.test(process.words[0] ?? '')) return undefined;
  const lookUp = createVariableLookup(container);
  const lists = names.flatMap((variable) => {
    const framework = FRAMEWORKS.find((one) => one.variable.test(variable));
    if (framework === undefined) return [];
    const hosts = (lookUp(variable) ?? resolve(variable))?.match(/[^\s,;"'[\]]+/g) ?? [];
    const isClosed = hosts.length > 0 && hosts.every((host) => HOST_NAME.test(host));
    return { ...framework, variable, isClosed };
  });
  return lists.every(({ isClosed }) => isClosed) ? lists[0] : undefined;
}
