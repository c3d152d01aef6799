// What a public name does with requests, in the same form for load balancers, distributions and APIs.

import type { NetworkTopology } from '../../../aws/ec2/index.ts';
import type { ResourceStore } from '../../../aws/resources/index.ts';
import type { LocalSite } from '../../containers/index.ts';

export interface Site
  extends Pick<
    LocalSite,
    | 'path'
    | 'resources'
    | 'isEdge'
    | 'omitted'
    | 'buckets'
    | 'frontEnd'
    | 'dropsAuthorization'
    | 'forwardsHost'
  > {
  /** Such as `https://notes.example.com`. It comes from `parseOrigin`. */
  readonly origin: string;
  /** The first one that matches applies. */
  readonly routes: readonly Route[];
  /** The first one for a status applies. */
  readonly errorPages?: readonly ErrorPage[];
}

/** A page that the site requests from itself, and sends in place of an error. */
export interface ErrorPage {
  readonly status: number;
  readonly path: string;
  readonly newStatus: number;
  /** Set if it applies only to the errors of a bucket's website endpoint. */
  readonly isForWebsite?: true;
}

export interface Route {
  /** A regular expression for the whole path. */
  readonly path: string;
  readonly methods?: readonly string[];
  readonly action: Forward | Refusal;
}

export interface Forward {
  readonly upstream: Upstream;
  /** Texts, and numbers of groups in the route's expression. */
  readonly newPath?: readonly (string | number)[];
  /** Null removes a header. A value can be a secret. */
  readonly headers?: readonly (readonly [name: string, value: string | null])[];
  readonly dropsQuery?: boolean;
  readonly dropsCookies?: boolean;
  /** Applies to GET and HEAD. */
  readonly dropsAuthorization?: boolean;
  readonly bucket?: {
    /** Regular expressions for the decoded new path. Any other gets status 403. */
    readonly readable: readonly string[];
    /** Whether a missing object gets status 403 too. */
    readonly hidesMissing: boolean;
    readonly isWebsite: boolean;
  };
}

interface Refusal {
  readonly status: number;
  readonly text: string;
  /** What the request was meant for, so that the site still gets a URL that shows the error. */
  readonly intended?: Upstream;
}

export type Upstream =
  | { readonly proxy: string; readonly port: number; readonly usesTls?: boolean }
  | { readonly site: Site };

/** What the readers of distributions and APIs need from one environment. */
export interface EdgeContext {
  readonly store: ResourceStore;
  /** The placeholders of the stacks. */
  readonly invented?: readonly string[];
  readonly topology: NetworkTopology;
  readonly accountId: string;
  readonly region: string;
  /** The AWS emulator, unless it is the user's own. */
  readonly emulator: Upstream | undefined;
  /** @param name - A host name, or the ARN of a load balancer, a listener or a Cloud Map service */
  findUpstream(name: string, port?: number): Upstream | undefined;
  /** Replaces the references to secrets. Returns undefined if a value is unknown. */
  reveal(value: unknown): string | undefined;
}

export const ANY_PATH = '.*';
const DOMAIN = /^(?=.{1,253}$)([a-z\d_-]+\.)+[a-z][a-z\d-]*$/;

/** Returns undefined unless the host is a domain name, so an origin is safe in a configuration. */
export function parseOrigin(scheme: string, host: string, port?: number): string | undefined {
  const name = host.toLowerCase().replace(/\.$/, '');
  const url = `${scheme}://${name}:${port ?? ''}`;
  return DOMAIN.test(name) && URL.canParse(url) ? new URL(url).origin : undefined;
}

export function splitOrigin(origin: string): { readonly host: string; readonly port: number } {
  const { protocol, hostname, port } = new URL(origin);
  return { host: hostname, port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}

export function refuseAbsent(what: string): Refusal {
  return { status: 502, text: `overcast-cfn does not run ${what}.` };
}

/** Lists the keys of the proxies that a site leads to. */
export function listProxyKeys({ routes }: Pick<Site, 'routes'>): readonly string[] {
  const keys = routes.flatMap(({ action }) => {
    const upstream = 'upstream' in action ? action.upstream : action.intended;
    if (upstream === undefined) return [];
    return 'site' in upstream ? listProxyKeys(upstream.site) : upstream.proxy;
  });
  return [...new Set(keys)];
}
