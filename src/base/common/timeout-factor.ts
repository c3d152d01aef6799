/**
 * Multiplies a short limit on real time by `OVERCAST_CFN_TIMEOUT_FACTOR`. The tests set it, so that
 * a busy machine is not mistaken for a server or program that does not respond.
 */
export function scaleTimeout(timeout: number): number {
  const factor = Number(process.env['OVERCAST_CFN_TIMEOUT_FACTOR']);
  return Number.isInteger(factor) && factor > 1 ? timeout * factor : timeout;
}
