import { getMember, UserError } from '../common/index.ts';
import { ConnectionError } from '../http/index.ts';

/** Why a read failed. `rejected` is any other error from the service, such as "not found". */
export type ReadErrorKind = 'credentials' | 'denied' | 'throttled' | 'unreachable' | 'rejected';

const KINDS: readonly (readonly [ReadErrorKind, RegExp])[] = [
  [
    'credentials',
    /^((Credentials|Token)ProviderError|ExpiredToken|RequestExpired|InvalidClientTokenId|UnrecognizedClient|AuthFailure|SignatureDoesNotMatch|InvalidSignature|MissingAuthenticationToken)/,
  ],
  ['denied', /^(AccessDenied|UnauthorizedOperation|NotAuthorized)/],
  ['throttled', /Throttl|^(RequestLimitExceeded|TooManyRequests)/],
];

const HINTS: { readonly [Kind in ReadErrorKind]: string } = {
  credentials:
    'Sign in again (for example, with "aws sso login"), select a profile with --profile, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.',
  denied: 'Grant the read-only policy in docs/reference/account.md, or use another --profile.',
  throttled: 'Wait a minute and try again.',
  unreachable: 'Check the network connection, --region and --endpoint-url.',
  rejected: 'Check the names that you specified, --region and --endpoint-url.',
};

/** A read that failed after the SDK's retries. */
export class ReadError extends Error {
  /** The IAM action, such as `ecs:DescribeTasks`. */
  readonly action: string;
  /** The name of the service or SDK error, such as `AccessDeniedException`. */
  readonly code: string;
  readonly kind: ReadErrorKind;

  constructor(action: string, cause: Error & { code?: unknown; $metadata?: object }) {
    // The later lines of a signature error quote the request, including the session token.
    super(cause.message.split('\n')[0] || String(cause.code ?? cause.name), { cause });
    this.action = action;
    this.code = cause.name;
    const status = getMember({ ...cause.$metadata }, 'httpStatusCode');
    const isRejected = typeof status === 'number' && status >= 400 && status < 500;
    this.kind =
      KINDS.find(([, pattern]) => pattern.test(cause.name))?.[0] ??
      (isRejected ? 'rejected' : 'unreachable');
  }

  /** For example, `Cannot read the tasks of web: ecs:ListTasks was denied (…)`. */
  describe(subject: string): string {
    const outcome =
      this.kind === 'denied' || this.kind === 'throttled' ? `was ${this.kind}` : 'failed';
    return `Cannot read ${subject}: ${this.action} ${outcome} (${this.code}: ${this.message})`;
  }

  /** Records the failure of a read that the command can do without. */
  addGap(subject: string, gaps: string[]): void {
    gaps.push(this.describe(subject));
  }

  /** For a read without which the command cannot continue. */
  toUserError(subject: string): UserError {
    const message =
      this.kind === 'credentials'
        ? `The AWS credentials are missing, expired or invalid: ${this.message}`
        : this.describe(subject);
    const networkHint = this.cause instanceof ConnectionError ? this.cause.hint : undefined;
    const hint =
      networkHint === undefined
        ? HINTS[this.kind]
        : `${networkHint} Also check --region and --endpoint-url.`;
    return new UserError('AccountUnreadable', message, { hint, cause: this });
  }
}

/**
 * Runs a read that the command can do without. If it fails, adds a sentence to `gaps` and returns
 * undefined. Handle expected errors, such as "not found", inside `read`.
 *
 * @param subject - What is read, such as `the tasks of web`.
 * @throws UserError `AccountUnreadable` if the credentials are missing, expired or invalid
 */
export async function tryRead<T>(
  subject: string,
  gaps: string[],
  read: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    if (error.kind === 'credentials') throw error.toUserError(subject);
    error.addGap(subject, gaps);
    return undefined;
  }
}

/** Returns undefined if the read fails with a matching error code. */
export async function unlessNotFound<T>(code: RegExp, read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof ReadError && code.test(error.code)) return undefined;
    throw error;
  }
}
