import { filterObjects, isObject, type JsonObject, SECOND_MS } from '../../base/common/index.ts';

export interface TargetHealthCheck {
  readonly request: HealthCheckRequest;
  /** Absent for the traffic port. */
  readonly port?: number;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Consecutive successes that an unhealthy target needs to recover. */
  readonly healthyThreshold: number;
  readonly unhealthyThreshold: number;
}

export interface HealthCheckRequest {
  /** A `TCP` check passes if it can connect. */
  readonly protocol: 'HTTP' | 'HTTPS' | 'TCP';
  /** A gRPC call over HTTP/2, which returns a gRPC status. */
  readonly isGrpc?: true;
  /** A GET request over HTTP/2. */
  readonly isHttp2?: true;
  /** Whether the connection starts with a header of proxy protocol version 2. */
  readonly usesProxyProtocol?: true;
  readonly path: string; // empty for TCP
  /** Successful HTTP or gRPC codes, such as `200,300-302`. */
  readonly codes: string;
}

/** CreateTargetGroup defaults. */
const INTERVAL_SECONDS = 30;
const HEALTHY_THRESHOLD = 5;
const UNHEALTHY_THRESHOLD = 2;
const DEREGISTRATION_SECONDS = 300;
const GENEVE_INTERVAL_SECONDS = 10;
/** Default timeouts depend on the protocol and the type of load balancer. */
const TCP_TIMEOUT_SECONDS = 10;
const HTTP_TIMEOUT_SECONDS = 5;
const NETWORK_HTTP_TIMEOUT_SECONDS = 6;

/** An external target group has no model and gets a default TCP check. */
export function parseTargetHealthCheck(model: JsonObject = {}): TargetHealthCheck {
  const readNumber = createNumberReader(model);
  const usesProxyProtocol = hasProxyProtocol(model);
  const request = { ...parseRequest(model), ...(usesProxyProtocol && { usesProxyProtocol }) };
  const port = readNumber('HealthCheckPort', 0); // 0 for `traffic-port`
  const interval = model['Protocol'] === 'GENEVE' ? GENEVE_INTERVAL_SECONDS : INTERVAL_SECONDS;
  return {
    request,
    ...(port > 0 ? { port } : {}),
    intervalMs: readNumber('HealthCheckIntervalSeconds', interval) * SECOND_MS,
    timeoutMs:
      readNumber('HealthCheckTimeoutSeconds', getDefaultTimeoutSeconds(model, request)) * SECOND_MS,
    healthyThreshold: readNumber('HealthyThresholdCount', HEALTHY_THRESHOLD),
    unhealthyThreshold: readNumber('UnhealthyThresholdCount', UNHEALTHY_THRESHOLD),
  };
}

/**
 * Application Load Balancers check over HTTP and expect 200. Network Load Balancers default to TCP,
 * and their HTTP checks also accept redirects.
 */
function parseRequest(model: JsonObject): HealthCheckRequest {
  const { HealthCheckPath: path, TargetType, Matcher } = model;
  const version = getProtocolVersion(model);
  const matcher = isObject(Matcher) ? Matcher : {};
  const isAlb = isAlbTargetGroup(model);
  const byDefault = isAlb || TargetType === 'alb' ? 'HTTP' : 'TCP';
  const protocol = model['HealthCheckProtocol'] ?? byDefault;
  if (protocol !== 'HTTP' && protocol !== 'HTTPS') return { protocol: 'TCP', path: '', codes: '' };
  if (isAlb && version === 'GRPC') {
    const codes = String(matcher['GrpcCode'] ?? '12');
    return { protocol, isGrpc: true, path: String(path ?? '/AWS.ALB/healthcheck'), codes };
  }
  const codes = String(matcher['HttpCode'] ?? (isAlb ? '200' : '200-399'));
  const isHttp2 = isAlb && version === 'HTTP2';
  return { protocol, ...(isHttp2 && { isHttp2 }), path: String(path ?? '/'), codes };
}

export function getProtocolVersion({ ProtocolVersion }: JsonObject): string {
  return String(ProtocolVersion ?? 'HTTP1').toUpperCase();
}

/** The header precedes both traffic and health checks. */
export function hasProxyProtocol(model: JsonObject): boolean {
  return filterObjects(model['TargetGroupAttributes']).some(
    ({ Key, Value }) => Key === 'proxy_protocol_v2.enabled' && String(Value) === 'true',
  );
}

function getDefaultTimeoutSeconds(model: JsonObject, { protocol }: HealthCheckRequest): number {
  if (isAlbTargetGroup(model) || model['Protocol'] === 'GENEVE') return HTTP_TIMEOUT_SECONDS;
  return protocol === 'TCP' ? TCP_TIMEOUT_SECONDS : NETWORK_HTTP_TIMEOUT_SECONDS;
}

function isAlbTargetGroup({ Protocol }: JsonObject): boolean {
  return Protocol === 'HTTP' || Protocol === 'HTTPS';
}

export function getDeregistrationDelayMs({ TargetGroupAttributes }: JsonObject = {}): number {
  const attribute = filterObjects(TargetGroupAttributes).find(
    ({ Key }) => Key === 'deregistration_delay.timeout_seconds',
  );
  return createNumberReader(attribute ?? {})('Value', DEREGISTRATION_SECONDS) * SECOND_MS;
}

export function createNumberReader(model: JsonObject) {
  return (property: string, fallback: number): number => {
    const value = Number(model[property] ?? fallback);
    return Number.isFinite(value) ? value : fallback;
  };
}
