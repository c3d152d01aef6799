// Writes the configuration of the entry proxy. Its rules route requests, and its script translates URLs.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '../../../base/data/index.ts';
import { HAPROXY_DIRECTORY, type HaproxySpec } from '../../containers/index.ts';
import { toLiteralRegex, toUrlFormat, toWord } from '../load-balancers/haproxy-text.ts';
import { formatErrorPages, WEBSITE_HEADER } from './error-pages.ts';
import { type Forward, type Route, type Site, splitOrigin, type Upstream } from './site.ts';

export interface EntryInput {
  /** A site has the same port in the container as on this machine. */
  readonly sites: readonly (Site & LocalOrigin)[];
  /** The listeners, which links can also lead to. */
  readonly listeners: readonly LocalOrigin[];
  /** For further public origins, which can have one path segment, the local host, port and path that replace them. */
  readonly links: readonly (readonly [origin: string, target: string])[];
  /** By the key of a proxy. */
  readonly addresses: { readonly [key: string]: string };
}

interface LocalOrigin {
  readonly origin: string;
  readonly hostPort: number;
}

const SCRIPT_PATH = `${HAPROXY_DIRECTORY}/entry-proxy.lua`;
const SAVE_METHOD = 'http-request set-var-fmt(txn.method) %[method]';
/** Below the ports that sites get. */
const INNER_PORT = 2000;

/** The timeouts are longer than those of any load balancer, which therefore decides. */
const HEADER = `.if version_atleast(2.8) && version_before(3.2)
  .alert "HAProxy 2.8 to 3.1 cannot change the length of a page. Use 3.2 or later"
.endif
global
  tune.bufsize 73728
.if version_atleast(3.2)
  tune.lua.bool-sample-conversion normal
.endif
  lua-load ${SCRIPT_PATH}

defaults
  mode http
  option http-server-close
  option http-no-delay
  timeout connect 3s
  timeout client 2h
  timeout server 2h`;

export function buildEntryConfig(
  input: EntryInput,
): Required<Pick<HaproxySpec, 'config' | 'files'>> {
  const servers: string[] = [];
  const addBackend = (upstream: Upstream): string => {
    const server = formatServer(input, upstream);
    if (!servers.includes(server)) servers.push(server);
    return `upstream-${servers.indexOf(server)}`;
  };
  const sections = [
    ...input.sites.flatMap((site, index) => formatSite(site, INNER_PORT + 2 * index, addBackend)),
    ...servers.map((server, index) => [`backend upstream-${index}`, server]),
  ];
  const script = readFileSync(join(findPackageRoot(), 'data', 'entry-proxy.lua'), 'utf8');
  return {
    config: [HEADER, ...sections.map((lines) => lines.join('\n  '))].join('\n\n'),
    files: [{ path: SCRIPT_PATH, content: `${formatTables(input)}\n${script}` }],
  };
}

/** HAProxy responds with 503 if a backend has no server. */
function formatServer({ sites, addresses }: EntryInput, upstream: Upstream): string {
  if ('site' in upstream) {
    const site = sites.find(
      ({ origin, resources }) =>
        origin === upstream.site.origin && resources === upstream.site.resources,
    );
    return site ? `server site 127.0.0.1:${site.hostPort}` : '';
  }
  const address = addresses[upstream.proxy];
  const tls = upstream.usesTls ? ' ssl verify none sni req.hdr(host)' : '';
  return address ? `server proxy ${address}:${upstream.port}${tls}` : '';
}

/** @param innerPort - It and the next one are free for the sections behind error pages */
function formatSite(
  site: Site & LocalOrigin,
  innerPort: number,
  addBackend: (upstream: Upstream) => string,
): readonly (readonly string[])[] {
  const { origin, hostPort, isEdge, errorPages } = site;
  const isOwnHost = match('req.fhdr(host) -i', toLiteralRegex(splitOrigin(origin).host));
  const entrance = [
    `frontend site-${hostPort}`,
    `bind :${hostPort}`,
    'filter lua.translator',
    SAVE_METHOD,
    'http-request lua.enter',
    ...(isEdge ? ['option forwardfor', `http-request deny unless ${isOwnHost}`] : []),
  ];
  const routing = formatRoutes(site, addBackend);
  if (errorPages === undefined) return [[...entrance, ...routing]];
  const name = `pages-${hostPort}`;
  return [
    [...entrance, `default_backend ${name}`],
    ...formatErrorPages(name, errorPages, innerPort, innerPort + 1),
    [`frontend routes-${hostPort}`, `bind 127.0.0.1:${innerPort + 1}`, SAVE_METHOD, ...routing],
  ];
}

function match(sample: string, regex: string): string {
  return `{ ${sample} -m reg ${toWord(`^(?:${regex})$`)} }`;
}

function formatRoutes(
  { routes }: Site,
  addBackend: (upstream: Upstream) => string,
): readonly string[] {
  const toCondition = (index: number): string => `if { var(txn.route) -m int ${index} }`;
  return [
    ...routes.map(({ path, methods }, index) =>
      [
        `http-request set-var(txn.route) int(${index}) if !{ var(txn.route) -m found }`,
        match('path', path),
        methods ? match('var(txn.method)', methods.map(toLiteralRegex).join('|')) : '',
      ].join(' '),
    ),
    ...routes.flatMap(({ action }, index) =>
      'upstream' in action && action.dropsAuthorization
        ? `http-request del-header authorization ${toCondition(index)} { method GET HEAD }`
        : [],
    ),
    ...routes.flatMap((route, index) =>
      formatAction(route).map((line) => `${line} ${toCondition(index)}`),
    ),
    ...routes.flatMap(({ action }, index) =>
      'bucket' in action && action.bucket
        ? formatBucketRules(action.bucket, toCondition(index))
        : [],
    ),
    ...routes.flatMap(({ action }, index) =>
      'upstream' in action
        ? `use_backend ${addBackend(action.upstream)} ${toCondition(index)}`
        : [],
    ),
  ];
}

function formatBucketRules(
  { readable, hidesMissing, isWebsite }: Required<Forward>['bucket'],
  condition: string,
): readonly string[] {
  const isDenied = readable.map((regex) => ` !${match('path,url_dec', regex)}`).join('');
  return [
    `http-request return status 403 content-type text/plain string AccessDenied ${condition}${isDenied}`,
    ...(hidesMissing ? [`http-response set-status 403 ${condition} { status 404 }`] : []),
    `http-response del-header status ${condition}`, // The emulator repeats it there.
    ...(isWebsite ? [`http-response set-header ${WEBSITE_HEADER} 1 ${condition}`] : []),
  ];
}

function formatAction({ path, action }: Route): readonly string[] {
  const toText = (text: string): string => toWord(text.replace(/\p{Cc}/gu, ' ') || ' ');
  if ('status' in action)
    return [
      `http-request return status ${action.status} content-type text/plain string ${toText(action.text)}`,
    ];
  const { newPath, headers = [], dropsQuery, dropsCookies } = action;
  const parts = newPath?.map((part) =>
    typeof part === 'number' ? `\\${part}` : toUrlFormat(part.replaceAll('\\', '%5C')),
  );
  return [
    // The new path can be empty, or lack its first slash.
    ...(parts
      ? [
          `http-request replace-path ${toWord(`^${path}$`)} ${toWord(`/${parts.join('')}`)}`,
          "http-request replace-path ^/(/.*) '\\1'",
        ]
      : []),
    ...(dropsQuery ? ['http-request set-pathq %[path]'] : []),
    ...(dropsCookies ? ['http-request del-header cookie'] : []),

    ...headers
      .filter(([name]) => /^[\w.-]+$/.test(name))
      .map(([name, value]) =>
        value === null
          ? `http-request del-header ${name}`
          : `http-request set-header ${name} ${toText(value.replaceAll('%', '%%'))}`,
      ),
  ];
}

/** Later entries replace earlier ones. A link with the other scheme stays local too. */
function formatTables({ sites, listeners, links }: EntryInput): string {
  const toKey = (origin: string, port = splitOrigin(origin).port): string =>
    `${splitOrigin(origin).host}:${port}`;
  const targets = new Map<string, string | number>([
    ...links.map(
      ([origin, target]) =>
        [toKey(origin) + new URL(origin).pathname.replace(/^\/$/, ''), target] as const,
    ),
    ...listeners.map(({ origin, hostPort }) => [toKey(origin), hostPort] as const),
    ...sites
      .toReversed()
      .flatMap(({ origin, hostPort }) =>
        [80, 443].map((port) => [toKey(origin, port), hostPort] as const),
      ),
    ...sites.map(({ origin, hostPort }) => [toKey(origin), hostPort] as const),
  ]);
  const origins = [...listeners, ...sites].map(
    ({ origin, hostPort }) => [hostPort, origin] as const,
  );
  const format = (entries: Iterable<readonly unknown[]>): string =>
    `{ ${[...entries].map(([key, value]) => `[${JSON.stringify(key)}] = ${JSON.stringify(value)}`).join(', ')} }`;
  return `local ORIGINS = ${format(origins)}\nlocal TARGETS = ${format(targets)}`;
}
