import type { ProbeResponse, TargetCheck } from '../../aws/elbv2/index.ts';
import { scaleTimeout } from '../../base/common/index.ts';
import type { ProtocolMismatch } from '../../base/events/index.ts';

type Request = TargetCheck['request'];
type Variant = readonly [ProtocolMismatch, Request];

const BAD_REQUEST = 400;
/** The task is waiting to be stopped meanwhile. */
const VARIANT_TIMEOUT_MS = 2000;

const IRREGULARITIES = {
  'bare-line-feed': 'whose headers end with a bare line feed instead of CRLF',
  'invalid-headers': 'with a malformed status line, or malformed or incomplete headers',
  'no-http2': 'in HTTP/1.1 from an HTTPS target that does not offer HTTP/2',
};

/** Returns what the judgment of a response assumes about AWS. */
export function describeProtocolAssumption(
  { request, subject, container }: TargetCheck,
  answer: ProbeResponse,
): string | undefined {
  if (answer.type === 'code' && answer.irregularity !== undefined)
    return `The load balancer accepts a response ${IRREGULARITIES[answer.irregularity]} (container ${container} sends one, and AWS does not document the result)`;
  if (answer.type === 'code' && answer.mismatch === 'not-grpc')
    return `The load balancer derives a gRPC status from the HTTP status, as gRPC clients do (container ${container} sends no grpc-status, and AWS does not document the result)`;
  // VPC Lattice, which has a subject, documents the version of its health checks.
  if (request.isHttp2 && subject === undefined)
    return 'Health checks of HTTP2 target groups use HTTP/2 (users report this, and AWS does not document it)';
  return undefined;
}

/** Whether a server could respond like this to a protocol that it does not speak. */
export function mayBeMismatch(answer: ProbeResponse): boolean {
  if (answer.type !== 'code') return answer.type !== 'answers';
  return answer.code === BAD_REQUEST || answer.mismatch !== undefined;
}

/** Finds out why a check failed, by repeating it with other protocols if its response does not say. */
export async function findProtocolMismatch(
  send: (check: TargetCheck) => Promise<ProbeResponse>,
  check: TargetCheck,
  answer: ProbeResponse,
): Promise<ProtocolMismatch | undefined> {
  const timeoutMs = Math.min(check.timeoutMs, scaleTimeout(VARIANT_TIMEOUT_MS));
  const isUnderstood = async (request: Request) => {
    const other = await send({ ...check, request, timeoutMs, isExploratory: true });
    return other.type === 'code' && other.code !== BAD_REQUEST;
  };
  for (const [mismatch, request] of listVariants(check.request, answer)) {
    if (!(await isUnderstood(request))) continue;
    // The program may have become ready since the check.
    return (await isUnderstood(check.request)) ? undefined : mismatch;
  }
  return 'mismatch' in answer ? answer.mismatch : undefined;
}

/**
 * A protocol is added only for a port that closes connections without a response. Other servers
 * would log errors that hide the cause.
 */
function listVariants(request: Request, answer: ProbeResponse): readonly Variant[] {
  const { usesProxyProtocol, ...direct } = request;
  const { isHttp2, isGrpc, ...http1 } = request;
  const isTls = request.protocol === 'HTTPS';
  const usesHttp2 = isHttp2 ?? isGrpc ?? false;
  const seen = 'mismatch' in answer ? answer.mismatch : undefined;
  const isSilent = answer.type !== 'code' && seen === undefined;
  const isClosed = isSilent && answer.type === 'refuses';
  const variants: readonly (Variant | false)[] = [
    usesProxyProtocol === true && ['rejects-proxy-header', direct],
    isTls && isSilent && ['not-tls', { ...request, protocol: 'HTTP' }],
    usesHttp2 && seen === 'not-http' && ['http1', http1],
    isClosed && !isTls && ['tls', { ...request, protocol: 'HTTPS' }],
    isClosed && !usesHttp2 && ['http2', { ...request, isHttp2: true }],
    isClosed &&
      !usesProxyProtocol && ['needs-proxy-header', { ...request, usesProxyProtocol: true }],
  ];
  return variants.filter((variant) => variant !== false);
}
