import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { SecureContext } from 'node:tls';
import { isError, UserError } from '../common/index.ts';

/** A PEM file with certificate authorities. */
export interface CaBundle {
  readonly path: string;
  /** Names the setting in messages, such as `AWS_CA_BUNDLE`. */
  readonly setting: string;
}

const CERTIFICATE = /-----BEGIN (TRUSTED )?CERTIFICATE-----[^-]+-----END \1CERTIFICATE-----/g;

export function findCaBundle({ AWS_CA_BUNDLE: path }: NodeJS.ProcessEnv): CaBundle | undefined {
  return path ? { path, setting: 'AWS_CA_BUNDLE' } : undefined;
}

/**
 * @param keepsDefaults - whether the authorities that Node.js trusts are still trusted
 * @throws UserError if the bundle cannot be read or has no certificate
 */
export function createTrust(bundle: CaBundle, keepsDefaults: boolean): SecureContext {
  const tls = process.getBuiltinModule('node:tls');
  const ca = [...readCertificates(bundle), ...(keepsDefaults ? tls.getCACertificates() : [])];
  return tls.createSecureContext({ ca });
}

function readCertificates({ path, setting }: CaBundle): readonly string[] {
  const hint = `Set ${setting} to a PEM file with the certificate authorities to trust, or remove the setting.`;
  try {
    const certificates = readFileSync(path, 'utf8').match(CERTIFICATE) ?? [];
    // Node.js ignores a damaged certificate without an error.
    for (const certificate of certificates) new X509Certificate(certificate);
    if (certificates.length > 0) return certificates;
  } catch (error) {
    if (!isError(error)) throw error;
    const message = `Cannot read the certificates in ${path} (${setting}): ${error.message}`;
    throw new UserError('InvalidOption', message, { hint });
  }
  throw new UserError('InvalidOption', `${path} (${setting}) contains no PEM certificate`, {
    hint,
  });
}
