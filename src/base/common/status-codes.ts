// Compares HTTP status codes with the matcher of a health check, such as `200,301-302`.

/** Codes that describe the request. A program that is not ready responds with 5XX or 429. */
const DEFINITE_CODES = [301, 302, 303, 307, 308, 400, 401, 403, 404, 405];

/** @param codes - such as `200,300-302` */
export function matchesStatusCode(codes: string, code: number): boolean {
  return codes.split(',').some((range) => {
    const [from = 0, to = from] = range.split('-').map(Number);
    return from <= code && code <= to;
  });
}

/** Lists the codes that fail the check and are not a sign of a slow start. */
export function listDefiniteCodes(codes: string): readonly number[] {
  return DEFINITE_CODES.filter((code) => !matchesStatusCode(codes, code));
}
