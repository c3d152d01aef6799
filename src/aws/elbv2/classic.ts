import { isObject, type JsonObject, SECOND_MS } from '../../base/common/index.ts';
import { createNumberReader, type TargetHealthCheck } from './health-check.ts';

/** `HTTP:80/ping`, `TCP:5000` */
const TARGET = /^(HTTPS?|TCP|SSL):(\d+)(\/.*)?$/i;
const DRAINING_SECONDS = 300;

/** A Classic Load Balancer checks an instance port, by default its first listener's over TCP. */
export function parseClassicHealthCheck(model: JsonObject = {}): TargetHealthCheck {
  const check = isObject(model['HealthCheck']) ? model['HealthCheck'] : {};
  const readNumber = createNumberReader(check);
  const [, protocol = 'TCP', port, path = ''] = TARGET.exec(String(check['Target'] ?? '')) ?? [];
  const checkPort = port === undefined ? getFirstInstancePort(model) : Number(port);
  const isHttp = protocol.toUpperCase().startsWith('HTTP');
  return {
    request: isHttp
      ? { protocol: protocol.toUpperCase() as 'HTTP' | 'HTTPS', path, codes: '200' }
      : { protocol: 'TCP', path: '', codes: '' },
    ...(checkPort > 0 ? { port: checkPort } : {}),
    intervalMs: readNumber('Interval', 30) * SECOND_MS,
    timeoutMs: readNumber('Timeout', 5) * SECOND_MS,
    healthyThreshold: readNumber('HealthyThreshold', 10),
    unhealthyThreshold: readNumber('UnhealthyThreshold', 2),
  };
}

function getFirstInstancePort({ Listeners }: JsonObject): number {
  const [first] = Array.isArray(Listeners) ? Listeners : [];
  return isObject(first) ? createNumberReader(first)('InstancePort', 0) : 0;
}

/** Returns 0 unless connection draining is enabled. */
export function getClassicDrainingMs({
  ConnectionDrainingPolicy: policy,
}: JsonObject = {}): number {
  if (!isObject(policy) || String(policy['Enabled']) !== 'true') return 0;
  return createNumberReader(policy)('Timeout', DRAINING_SECONDS) * SECOND_MS;
}
