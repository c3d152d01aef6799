// Finds the other machines that the value of a variable names.

import tlds from 'tlds' with { type: 'json' };

const LOCAL_HOST =
  /(^|\.)localhost(\.localdomain)?$|^(127|0)\.\d+\.\d+\.\d+$|^(\d+|y|n|true|false|none|null)$|\.dkr\.ecr\./;
const URL_AUTHORITY = /(?:([a-z][a-z\d+.-]{0,30}):|(?<![^\s=@"']))\/\/([^\s/?#"';)]*)/gi;
/** A password can have any character. */
const URL_LOGIN =
  /(?<=:\/\/)[^\s:/@]*:(?!\d+([/\s,;?"']|$))((?!:\/\/).){0,256}@(?=[\w.[$-][^\s@/?]*([/?\s]|$))/g;
const HOSTLESS_SCHEME =
  /^(s3[an]?|gs|file|unix|ssm|secretsmanager|sqs|sns|dynamodb|classpath|sqlite.*|.*\+unix)$/i;
/** As in a connection string of ADO.NET or libpq, in a JSON object, or in an option. */
const HOST_FIELD =
  /(?<![a-z])(?:host(?:name|addr)?|server|data source)["']?\s{0,9}[=:]\s{0,9}["']?(?:tcp:)?([\w.-]+)(?![\w.-]|:\/\/)/gi;
/** A name that stands by itself, with what follows it. */
const NAME =
  /(?<=^|[\s,;"'=@([|])(?:(?:tcp|udp):)?([\w-][\w.-]{0,252})(?=(:\d{2,5}(?![\w@.]))|[\s,;"')\]|/\\:?]|$)/g;
const DOTTED_NAME = /(?<![\w.-])[\w-]{1,63}(?:\.[\w-]{1,63}){1,20}(?![\w-]|\.[\w-])/g;
const IPV4_ADDRESS = /^((25[0-5]|2[0-4]\d|1?\d?\d)(\.(?!$)|$)){4}$/;
const IPV6_ADDRESS =
  /(?<![\w:])[23f][\da-f]{3}(?=[\da-f:]*::|(?::[\da-f]{1,4}){7})(?::[\da-f]{0,4}){2,7}(?![\w:/])/gi;

const AWS_HOST = /\.(amazonaws\.(com(\.cn)?|eu)|(on|api)\.aws|cloudfront\.net|awsapprunner\.com)$/;
const AWS_DATABASE =
  /\.(rds|cache|docdb|docdb-elastic|redshift|es|aoss|memorydb|kafka|mq|neptune)\./;
const PRIVATE_ZONE =
  /\.(internal|local|localdomain|corp|lan|private|intranet|vpc|consul|svc|arpa)$/;
/** Such a module is often called `local` or `private`. */
const SETTINGS_MODULE = /(^|\.)(settings|config|conf|configs|env|envs)\.\w+$/;
/** No module or file ends like this. */
const USUAL_DOMAIN = /\.(com|net|org|io|edu|gov|biz|cloud|tech|xyz|invalid)$/;
const FILE_NAME =
  /\.(py|pl|pm|sh|rb|rs|go|so|cc|md|ml|tf|mo|ps|zip|java|[cm]?[jt]sx?|json|ya?ml|toml|ini|cfg|conf|env|xml|html?|css|txt|csv|log|pem|crt|key|db|sqlite3?|sql|jar|dll|php|properties|png|jpe?g|svg|ico|pdf|sock|pid)$/;
/** An option, or a module of the JDK. */
const JVM_NAME = /^-|^(javax?|jdk)\.[a-z]+$/;
const CLASS_NAME = /\.[A-Z]\w*[a-z]\w*$/;

/** Each pattern is for the words of a variable's name, in capitals and joined by underscores. */
const ADDRESS_WORD =
  /((?<!V)HOST(NAME)?|ADDR(ESS(E)?)?|ENDPOINT|(?<!(WEB|APP|SGI|OCTANE)_?)SERVER|UR[LI]|DSN)S?(_\d+)?$/;
const SERVER_WORD =
  /(^|_)(DB|PG|RDS|AMQP|LDAP|S?FTP|SSH|PRIMARY|REPLICA|UPSTREAM|NODES?)(_|$)|SQL|DATABASE|POSTGRES|MONGO|REDIS|CACHE|BROKER|KAFKA|SMTP|ELASTIC/;
const SETTING_WORD =
  /(MODULES?|FILE(NAME)?|PATH|DIR|APP(LICATION)?|CLASS|ENGINE|BACKEND|DRIVER|DIALECT|HANDLER|STORAGE|SETTINGS|CONFIG|PACKAGES?|VERSION|MODEL(_ID)?|TOPIC|QUEUE|EXCHANGE|PREFIX|BUCKET|USER(NAME)?|(?<!(HOST|SERVER|DOMAIN|DNS)_?)NAME)$/;
const MAILBOX_WORD = /MAIL(?!.*(HOST|SERVER)$)|(^|_)(FROM|TO|SENDER|USER(NAME)?|LOGIN)(_|$)/;
/** These list the names under which the application is reached, and its callers. */
const OWN_NAMES =
  /(ALLOW(ED)?|TRUSTED|PERMITTED|STATEFUL|INTERNAL)_(\w+_)?(HOSTS|ORIGINS?|DOMAINS|IPS|PROXIES|CIDRS|URLS)$|ALLOWED_HOST$|(^|_)CORS(_|$)|(ORIGINS?|HOSTS?|IPS?|DOMAINS?)_(ALLOW|WHITE)_?LIST$|^NO_PROXY$|(COOKIE|SESSION)_DOMAIN$|^(VIRTUAL_HOST|SERVER_NAME)$/;

const NEARBY_LENGTH = 80;

let publicSuffixes: ReadonlySet<string> | undefined;

/**
 * Lists whatever in a value could lead a program to another machine. The name decides only what the
 * value leaves open.
 *
 * @param words - Those of the variable's name, in capitals and joined by underscores
 */
export function listHosts(words: string, value: string): readonly string[] {
  const written = value.replaceAll('\\/', '/');
  const text = written.replace(URL_LOGIN, '');
  const urls = [...text.matchAll(URL_AUTHORITY)].map(([, scheme = '', authority = '']) => ({
    isWebsite: /^(http|ws)s?$/i.test(scheme),
    hosts: HOSTLESS_SCHEME.test(scheme) ? [] : splitAuthority(authority),
  }));
  const rest = text.replace(URL_AUTHORITY, ' /');
  const found = [
    ...urls.flatMap(({ hosts }) => hosts),
    ...[...rest.matchAll(HOST_FIELD)].map(([, host = '']) => host),
    ...(text.match(IPV6_ADDRESS) ?? []),
    ...(rest.match(DOTTED_NAME) ?? []).filter((one) => AWS_HOST.test(one.toLowerCase())),
    ...[...rest.matchAll(NAME)].flatMap(({ 0: all, 1: name = '', 2: port, index }) => {
      const before = rest.slice(Math.max(0, index - NEARBY_LENGTH), index);
      const after = rest.slice(index + all.length, index + all.length + NEARBY_LENGTH);
      return isHost(words, name.replace(/\.$/, ''), { before, after, hasPort: !!port }) ? name : [];
    }),
  ];
  const hosts = found
    .map((host) => host.toLowerCase().replace(/\.$/, ''))
    .filter((host) => !LOCAL_HOST.test(host));
  const isOwnList =
    OWN_NAMES.test(words) &&
    !SERVER_WORD.test(words) &&
    text === written &&
    urls.every((one) => one.isWebsite || one.hosts.length === 0);
  return [...new Set(isOwnList ? hosts.filter(isDatabaseHost) : hosts)];
}

const DATA_SCHEME =
  /^(jdbc:|r2dbc:)|sql|^(postg|maria|oracle|cockroach|mongo|redis|valkey|memcache|amqp|kafka|nats|mqtt|stomp|pulsar|cassandra|clickhouse|neo4j|bolt|sasl|plaintext)/i;
const DATA_PORT = /^:(1433|1521|3306|5432|5671|5672|6379|9042|909[2-8]|11211|2701[7-9])(?!\d)/;
const DATA_WORD =
  /(^|_)(DB|PG|RDS|MQ|AMQP|NATS|MQTT|BOOTSTRAP)(_|$|HOST)|(?<!GRAPH)SQL|DATA_?(BASE|SOURCE)|POSTGRES|MARIA|ORACLE|MONGO|DOC(UMENT)?DB|CASSANDRA|REDIS|VALKEY|CACHE|BROKER|KAFKA|RABBIT|ELASTIC_?SEARCH|OPEN_?SEARCH/;
/** Only these variables reach a database over HTTP. Another URL beside such a word is a website, as in `DB_ADMIN_URL`. */
const HTTP_DATA_NAME =
  /(^|_)(ELASTIC_?SEARCH|OPEN_?SEARCH|CLICKHOUSE|COUCH_?DB|INFLUX_?DB|DATABASE|DB)_(UR[LI]|HOST|ENDPOINT|NODE)S?$/;
const DATA_CLIENT =
  /\b(psql|pg_\w+|mysql\w*|mariadb|mongo\w*|(redis|valkey)-cli)\b[^;|&]* (-h|--host)[ =]?$/;
const LOGIN_FIELD = /(?<![a-z])(password|pwd|dbname|database|initial catalog)["']?\s{0,9}[=:]/i;
const URL = /(?<![a-z\d+.:-])([a-z][a-z\d+.:-]{0,40}):\/\/[^\s"']+/gi;

/** Lists those of the hosts that are a database, a cache or a broker, or to which a URL logs in. */
export function listLiveHosts(words: string, value: string): readonly string[] {
  const text = value.replaceAll('\\/', '/').toLowerCase();
  const urls = [...text.matchAll(URL)];
  const hasLogin = (url: string): boolean => url.replace(URL_LOGIN, '') !== url;
  return listHosts(words, value).filter((host) => {
    const own = urls.filter(([url]) => url.includes(host));
    const after = text.slice(text.indexOf(host) + host.length);
    if (isDatabaseHost(host) || DATA_PORT.test(after)) return true;
    if (own.some(([url, scheme = '']) => DATA_SCHEME.test(scheme) || hasLogin(url))) return true;
    if (own.some(([, scheme = '']) => /^(http|ws)s?$/.test(scheme)))
      return HTTP_DATA_NAME.test(words);
    const isNamed = DATA_WORD.test(words) && !SETTING_WORD.test(words) && !MAILBOX_WORD.test(words);
    // An option or a key inside the value names it as a variable would.
    const before = text.slice(0, text.indexOf(host)).slice(-NEARBY_LENGTH);
    const label = /([\w.-]+)["']?\s?[=: ]\s?["']?$/.exec(before)?.[1] ?? '';
    const key = label.toUpperCase().replace(/\W/g, '_');
    const isLabeled = (DATA_WORD.test(key) && ADDRESS_WORD.test(key)) || DATA_CLIENT.test(before);
    return isNamed || isLabeled || LOGIN_FIELD.test(text) || /jdbc:|@tcp\(/.test(text);
  });
}

function isDatabaseHost(host: string): boolean {
  return AWS_HOST.test(host) && AWS_DATABASE.test(host);
}

/** A URL of MongoDB or Kafka can have several hosts. A wildcard or a variable is none. */
function splitAuthority(authority: string): readonly string[] {
  return authority
    .slice(authority.lastIndexOf('@') + 1)
    .split(',')
    .flatMap((one) => /^(?:\*\.)?([\w.-]+)(?=$|[:\]}\\>])/.exec(one)?.[1] ?? [])
    .filter((host) => !/^(https?|\.*)$/i.test(host));
}

interface Surroundings {
  readonly before: string;
  readonly after: string;
  readonly hasPort: boolean;
}

function isHost(words: string, name: string, { before, after, hasPort }: Surroundings): boolean {
  const host = name.toLowerCase();
  const isAddress = ADDRESS_WORD.test(words);
  if (JVM_NAME.test(host)) return false;
  if (/^:[^\s/@]*@/.test(after)) return false; // A user, with a password.
  if (hasPort)
    return (/^[\da-z]/.test(host) && !FILE_NAME.test(host)) || host.split('.').length > 2;
  if (IPV4_ADDRESS.test(host)) return !(host.endsWith('.0') && /^\/\d\d?(?![\w/])/.test(after));
  const isItem = /(^|,\s*)$/.test(before) && /^(,|$)/.test(after);
  if (!/[a-z\d]\.[a-z][a-z\d-]+$/.test(host))
    return isAddress && isItem && /^[a-z][\w-]*$/.test(host);
  const isServer = SERVER_WORD.test(words);
  if (/(^|[\s,<"'[])[\w.+-]+@$/.test(before) && !/^[/:]/.test(after))
    if (MAILBOX_WORD.test(words) || !(isAddress || isServer || PRIVATE_ZONE.test(host)))
      return false;
  if (USUAL_DOMAIN.test(host) || (PRIVATE_ZONE.test(host) && !SETTINGS_MODULE.test(host)))
    return true;
  const labels = host.split('.');
  const suffix = labels.at(-1) ?? '';
  publicSuffixes ??= new Set([...tlds, 'example', 'test', 'local', 'private']);
  const isDomain = publicSuffixes.has(suffix);
  if (FILE_NAME.test(host) || CLASS_NAME.test(name)) {
    // Some extensions are also countries, as in `db.example.pl`.
    const namesServer = isServer || SERVER_WORD.test(host.toUpperCase().replace(/[\d.-]/g, '_'));
    const isRemote = namesServer && labels.length > 2 && !SETTINGS_MODULE.test(host);
    return (isAddress || isRemote) && isItem && isDomain;
  }
  if (isDomain && suffix.length === 2 && labels.length > 2 && !host.includes('_')) return true;
  if (isAddress) return true;
  return !SETTING_WORD.test(words) && (isDomain || (isServer && isItem));
}
