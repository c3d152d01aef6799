/** The one table of what the errors in a container's output mean. */
import { anyOf } from './message.ts';

export const SYMPTOMS = {
  /** A fault in the program's own logic. Node.js also throws a TypeError for a failed request. */
  'code-fault': anyOf(
    /\b(Attribute|NoMethod|Index|Key|ZeroDivision|UnboundLocal|Range|Recursion|Assertion)Error\b/,
    /\bTypeError\b(?!.{0,3}(fetch failed|Failed to fetch|terminated))/,
    /\b(NullPointer|NullReference|ClassCast|InvalidCast|\w*IndexOutOf(Bounds|Range))Exception\b/,
    /panic: runtime error: |nil pointer dereference|Option::unwrap\(\)|Call to (a member function|undefined) /,
  ),
  'unknown-host': anyOf(
    /\bENOTFOUND\b|EAI_AGAIN|UnknownHostException|unknown host|no such host|host not found in|bad address/,
    /Name or service not known|failure in name resolution|temporary failure resolving|Name does not resolve/,
    /could not (translate|resolve) (host|proxy)|couldn't resolve host|failed to resolve (host|')|failed to lookup address|getaddrinfo (for \S+ )?failed/,
  ),
  'refused-at-localhost':
    /refused.{0,120}(localhost|127\.0\.0\.1|::1\b)|(localhost|127\.0\.0\.1|::1\b).{0,200}refused|database server at \W?localhost/i,
  'unreachable-database':
    /Can't reach database server|(could not|can't|unable to|failed to) connect to (the )?(database|MySQL|Redis|Postgres|server)|connection to server at .* failed: (timeout|Connection)|Communications link failure|ServerSelection(Timeout)?Error|The connection attempt failed/i,
  refused: /ECONNREFUSED|connection refused/i,
  'no-answer':
    /ETIMEDOUT|E(HOST|NET)UNREACH|connect(ion)? timed out|ConnectTimeout(Error|Exception)|i\/o timeout|no route to host|network is unreachable|Could not connect to the endpoint URL/i,
  'untrusted-certificate': anyOf(
    /certificate verify failed|self.signed certificate|SELF_SIGNED_CERT|unable to (get local issuer|verify the first) certificate/,
    /signed by unknown authority|PKIX path (building|validation) failed|trust anchors|UntrustedRoot|UnknownIssuer|remote certificate (is invalid|was rejected)|ERR_TLS_CERT_ALTNAME_INVALID/,
  ),
  'rejected-login':
    /password authentication failed|Access denied for user|Login failed for user|\bP1000\b|\bWRONGPASS\b|\bNOAUTH\b|(Mongo\w+|OperationFailure): (bad auth|Authentication failed)|no password supplied/,
  /** A parser does not know which variable had the address. */
  'unreadable-address':
    /\b(no|missing|invalid|unsupported)\s(\w+\s)?scheme\b|\b(invalid|malformed|empty|pars(e|ing))\b.{0,30}\b(ur[li]|dsn|connection string)\b|connection string is invalid|No suitable driver|Can't load plugin: sqlalchemy\.dialects|requires an async driver/i,
  'unknown-database':
    /database \S+ (does not|doesn't) exist|Unknown database|Incorrect database name|No database selected/i,
  /** A mail client that reaches no server, or whose login is refused. */
  'unsent-mail':
    /smtplib|SMTP\w*(Error|Exception)|Mail(Send|Authentication|Connect)Exception|nodemailer|\bEAUTH\b|\b535[ -](5\.7|Auth)/,
  'missing-table': anyOf(
    /(relation|table) \S+ (does not|doesn't) exist|no such table|UndefinedTable|\bP2021\b|ER_NO_SUCH_TABLE/,
    /PendingMigrationError|unapplied migration|Schema.validation: missing table/,
  ),
  /** No migration of an empty database is known to correct these. */
  'other-schema':
    /(database|column) \S+ (does not|doesn't) exist|Unknown database|\bP30(05|09|18)\b|Can't locate revision/i,
  /** From PostgreSQL 15, and from earlier versions. A group has the name. */
  'missing-extension':
    /extension \\?"([\w-]+)\\?" is not available|could not access file \\?"\$libdir\/([a-z_]+)|\/([\w-]+)\.control\\?": No such/,
  /** A failed request to an endpoint of an AWS API. Port 9 is that of the endpoint without an emulator. */
  'unanswered-aws-call': anyOf(
    /does not run in the local (user pool|emulator) of overcast-cfn/,
    /aws-is-not-emulated\.invalid|ECONNREFUSED 127\.0\.0\.1:9\b|127\.0\.0\.1:9: connect/,
    /^(?=.*(connect|ENOTFOUND|EAI_AGAIN|UnknownHost|resolve|dial tcp|timed.?out)).*(?<![\w.-])[a-z][a-z\d-]*\.[a-z]{2}(-[a-z]+)+-\d\.amazonaws\.com/,
  ),
  /** The emulator answers for these services, but has none of the stacks' resources. */
  'unemulated-resource':
    /Invalid keyId|\b(Key|Alias) '?(arn:\S+|alias\/\S+|[\da-f-]{36}'?) (does not exist|is not found)|specified log group does not exist|User pool (client )?\S+ does not exist/i,
  'missing-file':
    /no such file or directory|FileNotFound(Error|Exception)|NoSuchFileException|\bENOENT\b|Could not find a production build/i,
  'denied-file': /EACCES: permission denied, \w+ '|\[Errno 13\] Permission denied: '/,
} as const satisfies Record<string, RegExp>;

export type Symptom = keyof typeof SYMPTOMS;

/** Looser signs of a request that got no answer, or that lacked credentials. They only raise a doubt. */
const FAILED_REQUEST = anyOf(
  /\bE(CONN[A-Z]+|AI_[A-Z]+)\b|getaddrinfo|gaierror|NXDOMAIN|name resolution|not known|does not resolve|dial (tcp|udp)/,
  /refused|unreachable|unavailable|timed.?out|timeout (expired|exceeded|occurred|after)|deadline exceeded|no response|hang up|max retries/,
  /(fail|unable|error|cannot|can't|could ?n).*(connect|resolve|reach|fetch|download|credential)|(connect|fetch|request|link|credential).*(fail|error|lost|reset|closed)/,
  /access.?denied|unauthorized|forbidden|security token|waiting for/,
);
/** Indented source lines and stack frames name code, not what happened. */
const FRAME = /^\s+(at |File "|from )|^ {4}/;
const MATCHED_LENGTH = 4_000;
const LOOSELY_MATCHED_LENGTH = 500;

/** Whether a line shows one of the symptoms. A fault of the code shows no other, whatever it is about. */
export function showsSymptom(line: string, ...symptoms: readonly Symptom[]): boolean {
  const text = line.slice(0, MATCHED_LENGTH);
  if (SYMPTOMS['code-fault'].test(text)) return symptoms.includes('code-fault');
  return symptoms.some((one) => SYMPTOMS[one].test(text));
}

/** Whether a line says that a name does not resolve, or that nothing answers at its address. */
export function showsUnreachableHost(line: string): boolean {
  return showsSymptom(line, 'unknown-host', 'no-answer');
}

/** Whether a line can mean that a request to another service has failed. */
export function isFailedRequest(line: string): boolean {
  if (FRAME.test(line) || showsSymptom(line, 'code-fault')) return false;
  return (
    FAILED_REQUEST.test(line.slice(0, LOOSELY_MATCHED_LENGTH)) ||
    showsSymptom(line, 'unknown-host', 'unreachable-database', 'refused', 'no-answer')
  );
}
