import { HOUR_MS } from '../../../base/common/index.ts';
import type { Aws } from '../../../base/sdk/index.ts';
import type { Blocker } from '../report.ts';

const VALIDATION_HOURS = 72;

/**
 * ACM gives up on a certificate that is not validated within 72 hours.
 *
 * @param certificate - Undefined if it does not exist.
 */
export function checkCertificateWindow(
  certificate: Aws.CertificateDetail | undefined,
  nowMs: number,
): Blocker[] {
  const hint = 'Run the rollback-rebuild phase, and request the certificate again.';
  const status = certificate?.Status ?? 'deleted';
  if (status !== 'PENDING_VALIDATION' && status !== 'ISSUED') {
    return [{ key: 'certificate_status', message: `The certificate is ${status}.`, hint }];
  }
  const createdAt = certificate?.CreatedAt ?? 'an unknown time';
  if (nowMs - Date.parse(createdAt) < VALIDATION_HOURS * HOUR_MS) return [];
  const message = `The certificate was requested at ${createdAt}, not within the last ${VALIDATION_HOURS} hours.`;
  return [{ key: 'certificate_age', message, hint }];
}
