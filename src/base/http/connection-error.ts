import type { ProxySetting } from './proxy-settings.ts';
import type { CaBundle } from './trust.ts';

/** The settings with which a request was sent. */
export interface Connection {
  readonly target: URL;
  readonly proxy: ProxySetting | undefined;
  readonly bundle: CaBundle | undefined;
}

/** The proxy answered instead of the server. */
export class ProxyRefusal extends Error {
  readonly code: string;

  constructor(status: number) {
    super(`the proxy returned HTTP ${status}`);
    this.name = 'ProxyError';
    this.code = `HTTP ${status} from the proxy`;
  }
}

const UNTRUSTED = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)|CERT_(UNTRUSTED|SIGNATURE)|INVALID_CA/;

/** A request got no response from its server. Keeps the name and code by which the SDK retries. */
export class ConnectionError extends Error {
  readonly code: string | undefined;
  /** Empty, or a phrase such as ` through the proxy proxy.example.com:3128`. */
  readonly via: string;
  /** Undefined for a loopback address, which no proxy setting affects. */
  readonly hint: string | undefined;

  constructor(cause: NodeJS.ErrnoException, connection: Connection, isLocal: boolean) {
    const { target, proxy } = connection;
    const via = proxy === undefined ? '' : ` through the proxy ${proxy.url.host}`;
    const text = cause.message.split('\n')[0] || (cause.code ?? cause.name);
    super(via === '' ? text : `${text}, for ${target.host}${via}`, { cause });
    this.name = cause.name;
    this.code = cause.code;
    this.via = via;
    const isUntrusted = UNTRUSTED.test(cause.code ?? '');
    if (isUntrusted) this.hint = suggestTrust(connection);
    else this.hint = isLocal ? undefined : suggestProxy(cause, connection);
  }
}

function suggestTrust({ bundle }: Connection): string {
  return bundle === undefined
    ? "If your network inspects TLS or has its own certificate authority, set AWS_CA_BUNDLE to a PEM file with the authority's certificate."
    : `Add the certificate authority of the server or proxy to ${bundle.path} (${bundle.setting}).`;
}

function suggestProxy({ code }: NodeJS.ErrnoException, { target, proxy }: Connection): string {
  if (proxy === undefined) {
    const variable = target.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
    return `If your network requires a proxy, set ${variable}, and check that NO_PROXY does not cover ${target.hostname}.`;
  }
  if (code === new ProxyRefusal(407).code) {
    return proxy.authorization === undefined
      ? `The proxy requires a login. In ${proxy.variable}, put <user>:<password>@ before the host.`
      : `Check the user name and password in ${proxy.variable}. Only Basic authentication is supported.`;
  }
  return `Check ${proxy.variable}, and that the proxy allows ${target.hostname}. To connect directly, add the host to NO_PROXY.`;
}
