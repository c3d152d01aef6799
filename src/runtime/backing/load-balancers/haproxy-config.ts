import type {
  ListenerRouting,
  LoadBalancerRouting,
  RuleAction,
  TargetGroupWeight,
} from '../../../aws/elbv2/index.ts';
import { HAPROXY_DIRECTORY } from '../../containers/index.ts';
import { formatCondition, HOST } from './haproxy-conditions.ts';
import { toUrlFormat, toWord } from './haproxy-text.ts';

export interface ProxyInput extends Pick<LoadBalancerRouting, 'idleTimeoutSeconds' | 'groups'> {
  readonly listeners: readonly PublishedListener[];
  /** The `address:port` of the healthy targets, by target group. */
  readonly targets: { readonly [group: string]: readonly string[] };
}

interface PublishedListener extends ListenerRouting {
  readonly hostPort: number;
}

/** The configuration, and the files that it refers to. */
interface ProxyConfig {
  readonly config: string;
  readonly files: readonly { readonly path: string; readonly content: string }[];
}

/** Collects what the rules of all listeners refer to. */
interface ConfigBuilder {
  readonly input: ProxyInput;
  /** Both return the name to use in the configuration. */
  addBackend(group: string, mode: 'http' | 'tcp'): string;
  addFile(content: string): string;
}

const TCP_IDLE_TIMEOUT_SECONDS = 350;
const MAX_IDLE_TIMEOUT_SECONDS = 4000;
const MAX_BODY_LENGTH = 1024;

export function buildProxyConfig(input: ProxyInput): ProxyConfig {
  const files: { path: string; content: string }[] = [];
  const backends = new Map<string, { name: string; lines: readonly string[] }>();
  const builder: ConfigBuilder = {
    input,
    addBackend(group, mode) {
      const name = backends.get(`${mode} ${group}`)?.name ?? `group-${backends.size}`;
      backends.set(`${mode} ${group}`, { name, lines: formatBackend(input, name, group, mode) });
      return name;
    },
    addFile(content) {
      const path = `${HAPROXY_DIRECTORY}/response-${files.length}`;
      files.push({ path, content });
      return path;
    },
  };
  const idle = clamp(input.idleTimeoutSeconds, 1, MAX_IDLE_TIMEOUT_SECONDS);
  const sections = [
    // Load balancers accept 64 KB of request headers.
    ['global', 'tune.bufsize 73728'],
    [
      'defaults',
      'mode http',
      // An open connection to a target is then always a request in progress.
      'option http-server-close',
      'option redispatch 1',
      'timeout connect 3s',
      `timeout client ${idle}s`,
      `timeout server ${idle}s`,
    ],
    ...input.listeners.flatMap((listener) =>
      listener.protocol.startsWith('HTTP')
        ? [formatHttpEntry(listener), formatHttpRules(builder, listener)]
        : [formatTcpListener(builder, listener)],
    ),
    ...[...backends.values()].map(({ lines }) => lines),
  ];
  return { config: sections.map((lines) => lines.join('\n  ')).join('\n\n'), files };
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(Math.round(value), min), max);
}

function toSocketPath({ port }: ListenerRouting): string {
  return `/tmp/listener-${port}.sock`;
}

/**
 * After a reload, a client's keep-alive connection stays with the old worker, whose targets may be
 * gone. This section therefore passes each request through a socket to the newest worker's rules.
 */
function formatHttpEntry(listener: ListenerRouting): readonly string[] {
  const { port, protocol } = listener;
  return [
    `listen entry-${port}`,
    `bind :${port}`,
    'option idle-close-on-response',
    'acl relayed req.fhdr(x-forwarded-for) -m found',
    'http-request set-header X-Forwarded-For "%[req.fhdr(x-forwarded-for)], %[src]" if relayed',
    'http-request set-header X-Forwarded-For %[src] unless relayed',
    `http-request set-header X-Forwarded-Proto ${protocol.toLowerCase()}`,
    `http-request set-header X-Forwarded-Port ${port}`,
    `server rules ${toSocketPath(listener)} send-proxy`,
  ];
}

function formatHttpRules(builder: ConfigBuilder, listener: PublishedListener): readonly string[] {
  const rules = listener.rules.map(({ conditions, action }, index) => {
    const names = conditions.map((_, at) => `rule-${index}-${at}`);
    const selection = [
      ...conditions.flatMap((condition, at) =>
        formatCondition(condition).map((test) => `acl ${names[at]} ${test}`),
      ),
      `acl rule-${index} var(txn.rule) -m int ${index}`,
      [`http-request set-var(txn.rule) int(${index}) if !matched`, ...names].join(' '),
    ];
    return { selection, action: formatAction(builder, listener, action, `rule-${index}`) };
  });
  const actions = rules.flatMap(({ action }) => action);
  const isForward = (line: string) => line.startsWith('use_backend');
  return [
    `frontend rules-${listener.port}`,
    `bind ${toSocketPath(listener)} accept-proxy`,
    'acl matched var(txn.rule) -m found',
    `acl published req.fhdr(host) -m end :${listener.hostPort}`,
    "http-request set-var(txn.host) 'req.fhdr(host),regsub(:[0-9]+$,)'",
    'http-request set-var-fmt(txn.method) %[method]',
    'http-request set-var-fmt(txn.query) ?%[query] if { query -m reg . }',
    ...rules.flatMap(({ selection }) => selection),
    ...actions.filter((line) => !isForward(line)),
    ...actions.filter(isForward),
  ];
}

function formatTcpListener(builder: ConfigBuilder, listener: ListenerRouting): readonly string[] {
  const action = listener.rules.at(-1)?.action;
  return [
    `frontend entry-${listener.port}`,
    'mode tcp',
    `bind :${listener.port}`,
    `timeout client ${TCP_IDLE_TIMEOUT_SECONDS}s`,
    ...(action?.type === 'forward' ? formatForward(builder, action.groups, 'tcp', 'TRUE') : []),
  ];
}

function formatAction(
  builder: ConfigBuilder,
  listener: ListenerRouting,
  action: RuleAction,
  acl: string,
): readonly string[] {
  if (action.type === 'forward') return formatForward(builder, action.groups, 'http', acl);
  if (action.type === 'redirect') return formatRedirect(builder.input, listener, action, acl);
  const { status, contentType, body } = action;
  const type = /^[\w.+-]+\/[\w.+-]+$/.test(contentType) ? contentType : 'text/plain';
  const content =
    body === '' || status === 204
      ? ''
      : ` content-type ${type} file ${builder.addFile(body.slice(0, MAX_BODY_LENGTH))}`;
  return [`http-request return status ${status}${content} if ${acl}`];
}

/** Each group takes its share of the requests that the groups before it left. */
function formatForward(
  builder: ConfigBuilder,
  groups: readonly TargetGroupWeight[],
  mode: 'http' | 'tcp',
  acl: string,
): readonly string[] {
  const weighted = groups
    .map(({ group, weight }) => ({ group, weight: clamp(weight, 0, 1000) }))
    .filter(({ weight }) => weight > 0);
  return weighted.map(({ group, weight }, index) => {
    const remaining = weighted.slice(index).reduce((sum, other) => sum + other.weight, 0);
    const share = remaining === weight ? '' : ` { rand(${remaining}) -m int lt ${weight} }`;
    return `use_backend ${builder.addBackend(group, mode)} if ${acl}${share}`;
  });
}

/** A client of a published port is sent to the published port of the other listener. */
function formatRedirect(
  { listeners }: ProxyInput,
  listener: ListenerRouting,
  { status, protocol, host, port, path, query }: Extract<RuleAction, { type: 'redirect' }>,
  acl: string,
): readonly string[] {
  const keywords = new Map([
    ['#{protocol}', listener.protocol.toLowerCase()],
    ['#{host}', `%[${HOST}]`],
    ['#{port}', String(listener.port)],
    ['#{path}', '%[path,bytes(1)]'],
    ['#{query}', '%[query]'],
  ]);
  const expand = (text: string) =>
    text
      .split(/(#\{\w+\})/)
      .map((part) => keywords.get(part) ?? toUrlFormat(part))
      .join('');
  const search = query === '#{query}' ? '%[var(txn.query)]' : query && `?${expand(query)}`;
  const redirect = (origin: string, condition: string) =>
    `http-request return status ${status} hdr location ${toWord(`${origin}${expand(path)}${search}`)} if ${condition}`;
  const local = listeners.find((other) => host === '#{host}' && `${other.port}` === expand(port));
  return [
    ...(local ? [redirect(`http://${expand(host)}:${local.hostPort}`, `${acl} published`)] : []),
    redirect(`${expand(protocol.toLowerCase())}://${expand(host)}:${expand(port)}`, acl),
  ];
}

/** HAProxy responds with 503 if a backend has no server. */
function formatBackend(
  { groups, targets }: ProxyInput,
  name: string,
  group: string,
  mode: 'http' | 'tcp',
): readonly string[] {
  const { usesTls, usesHttp2, usesProxyProtocol } = groups[group] ?? {};
  const options = [
    ...(usesTls ? ['ssl verify none'] : []),
    ...(usesHttp2 && mode === 'http' ? [`${usesTls ? 'alpn' : 'proto'} h2 pool-max-conn 0`] : []),
    ...(usesProxyProtocol ? ['send-proxy-v2'] : []),
  ];
  return [
    `backend ${name}`,
    `mode ${mode}`,
    'balance roundrobin',
    ...(mode === 'tcp' ? [`timeout server ${TCP_IDLE_TIMEOUT_SECONDS}s`] : []),
    ...(targets[group] ?? []).map((address, index) =>
      [`server target-${index}`, address, ...options].join(' '),
    ),
  ];
}
