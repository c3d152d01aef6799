import { type AccountReader, openAccountReader, ReadError } from '../../../base/sdk/index.ts';
import type { Blocker, MigrationReport } from '../index.ts';

/** How a command reaches the account and the network. Omitted values come from the system. */
export interface LiveAccess {
  readonly profile?: string | undefined;
  readonly endpointUrl?: string | undefined;
  readonly mfaCodeProvider?: ((serial: string) => Promise<string>) | undefined;
  /** The address of a recursive DNS server, with an optional port. */
  readonly resolver?: string | undefined;
  /** A PEM file with the certificate authorities that TLS probes trust. */
  readonly caBundle?: string | undefined;
  /** The port of TLS probes, as on the command line. */
  readonly httpsPort?: string | undefined;
  readonly probeTimeoutMs?: number;
  readonly openReader?: typeof openAccountReader;
  readonly now?: () => number;
}

/**
 * Runs a step against the account of a document. Credentials of another account and a failed read
 * block the step.
 *
 * @throws UserError if the credentials are missing, expired or invalid
 */
export async function readAccount(
  { profile, endpointUrl, mfaCodeProvider, openReader = openAccountReader }: LiveAccess,
  { account, region }: { readonly account: string; readonly region: string },
  run: (reader: AccountReader) => Promise<MigrationReport>,
): Promise<MigrationReport> {
  const block = (blocker: Blocker) => ({ blockers: [blocker], summary: [], details: {} });
  const reader = await openReader({ profile, endpointUrl, mfaCodeProvider, region });
  try {
    const { Account } = await reader.read('sts', 'GetCallerIdentity', {});
    if (Account === account) return await run(reader);
    return block({
      key: 'wrong_account',
      message: `The credentials belong to account ${Account}, but the migration is in ${account}.`,
      hint: 'Select the account with --profile.',
    });
  } catch (error) {
    return block(toReadBlocker(error));
  } finally {
    reader.close();
  }
}

/** @throws the error itself, unless it is a failed read with valid credentials */
export function toReadBlocker(error: unknown): Blocker {
  if (!(error instanceof ReadError)) throw error;
  const userError = error.toUserError('the account');
  if (error.kind === 'credentials') throw userError;
  return { key: 'read_failed', message: userError.message, hint: userError.hint };
}
