import { parseObject } from '../../../base/common/index.ts';
import type { ContainerSetting } from './settings.ts';

export interface Address {
  readonly host: string;
  readonly port: string | undefined;
  readonly schemePort: string | undefined;
  /** The scheme of a URL, `host` for a variable that holds only the address, or else undefined. */
  readonly form?: string | undefined;
}

const HOST_AND_PORT = /([\w.-]+)(?::(\d+)(?![\w@]))?/g;
/** A password can have any character, and so can the token of a hidden one. */
const URL_LOGIN =
  /(?<=:\/\/)[^\s:/@]*:(?!\d+([/\s,;?"']|$))((?!:\/\/).){0,256}?@(?=[\w.-]+([:/?\s"',;]|$))/g;
const ADDRESS_VARIABLE = /[_.-]*(HOST(NAME)?|ADDR(ESS)?|ENDPOINT|SERVER|UR[LI])$/i;
const SCHEME_PORTS: { readonly [scheme: string]: string } = { http: '80', https: '443' };

/** Finds the known hosts in a setting, with the port that follows or that the URL implies. */
export function findAddresses(
  setting: Pick<ContainerSetting, 'variable' | 'text'> & Partial<ContainerSetting>,
  hosts: Pick<ReadonlySet<string>, 'has'>,
): readonly Address[] {
  const { variable, isWholeSecret } = setting;
  const text = isWholeSecret ? setting.text : setting.text.replace(URL_LOGIN, '');
  if (isWholeSecret) {
    const { host, port } = parseObject(text) ?? {};
    const number = port === undefined || port === null ? undefined : String(port);
    return [
      { host: String(host).toLowerCase(), port: number, schemePort: undefined, form: 'host' },
    ];
  }
  if (/^no_proxy$/i.test(variable ?? '')) return [];
  return [...text.matchAll(HOST_AND_PORT)].flatMap(({ 0: match, 1: name = '', 2: port, index }) => {
    const host = name.toLowerCase().replace(/\.$/, '');
    if (!hosts.has(host)) return [];
    const [before, after] = [text.slice(0, index), text.slice(index + match.length)];
    const isUser = /^(:[^\s/@]*)?@/.test(after);
    const isInUrl = /:\/\/([^\s/]*@)?$/.test(before);
    const isWholeValue = match === text && ADDRESS_VARIABLE.test(variable ?? '');
    // A name without dots, such as `api`, is also an ordinary word.
    if (isUser || !(host.includes('.') || isInUrl || isWholeValue)) return [];
    const scheme = /\b(https?):\/\/$/.exec(before)?.[1] ?? '';
    const urlScheme = isInUrl ? /(\w+):\/\/[^/]*$/.exec(before)?.[1]?.toLowerCase() : undefined;
    const form = isWholeValue ? 'host' : urlScheme;
    return { host, port, schemePort: SCHEME_PORTS[scheme], form };
  });
}

/** Finds `DB_PORT` for `DB_HOST`. A plain `PORT` is the application's own. */
export function findPortSetting(
  settings: readonly ContainerSetting[],
  { variable }: ContainerSetting,
): ContainerSetting | undefined {
  const prefix = variable?.replace(ADDRESS_VARIABLE, '').toLowerCase() ?? '';
  if (prefix === '' || prefix === variable?.toLowerCase()) return undefined;
  return settings.find(
    (other) => /^(.*?)[_.-]*port$/.exec(other.variable?.toLowerCase() ?? '')?.[1] === prefix,
  );
}
