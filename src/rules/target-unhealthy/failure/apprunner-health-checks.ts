import {
  type AppRunnerSnapshot,
  toServiceCause,
} from '../../../analysis/diagnosis/apprunner/service-snapshot.ts';
import {
  createPropertyFix,
  type ServiceFailureCause,
  toPropertyPath,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { addCaveat, checkStartupTime } from '../../../analysis/diagnosis/fixes/margins.ts';
import { getAtPath, SECOND_MS } from '../../../base/common/index.ts';
import {
  APP_RUNNER_PATHS,
  describeWrongPort,
  LOOPBACK_HINT,
  readAppRunnerPort,
} from '../../../input/images/index.ts';
import { explainServerError, qualifyPathChanges } from './server-errors.ts';

const CODE = 'TARGET-UNHEALTHY';
const HEALTH_CHECK = 'HealthCheckConfiguration';
const DEFAULT_SETTING = 5;
const MAX_SETTING = 20;

/** Explains a running container that failed App Runner's health checks. */
export function diagnoseFailedCheck(snapshot: AppRunnerSnapshot): ServiceFailureCause {
  const { service, failure, behavior, inference } = snapshot;
  const { logicalId, properties } = service;
  const port = readAppRunnerPort(properties);
  const { listens } = behavior;
  const status = Number(failure.detail.values?.['response']);
  if (Number.isInteger(status)) return diagnoseResponse(snapshot, status);
  if (inference?.listener?.isProven) return toServiceCause(service, CODE, inference.listener);
  if (listens?.port !== undefined && listens.port !== port) {
    const fault = describeWrongPort(logicalId, properties, listens.port);
    return toServiceCause(service, CODE, { ...fault, openPort: listens.port });
  }
  if (listens?.isLocal !== true) {
    const isKnown = failure.detail.values?.['response'] !== undefined;
    return isKnown ? diagnoseSlowStart(snapshot, port) : diagnoseUnknownResponse(snapshot, port);
  }
  const hasCommand = getAtPath(properties, APP_RUNNER_PATHS.command) !== undefined;
  return toServiceCause(service, CODE, {
    key: `${port}`,
    symptom: { port },
    title: `${logicalId} listens on port ${port} only on localhost`,
    hint: LOOPBACK_HINT,
    property: hasCommand ? APP_RUNNER_PATHS.command : APP_RUNNER_PATHS.image,
  });
}

/** App Runner's log does not say how the container responded. */
function diagnoseUnknownResponse(
  { service }: AppRunnerSnapshot,
  port: number,
): ServiceFailureCause {
  const isHttp = getAtPath(service.properties, [HEALTH_CHECK, 'Protocol']) === 'HTTP';
  const path = getAtPath(service.properties, APP_RUNNER_PATHS.healthPath) ?? '/';
  const problem = isHttp
    ? `${path} on port ${port} returns an error or does not respond`
    : `port ${port} does not respond in time`;
  return {
    code: CODE,
    key: `${path} ${port}`,
    title: `${service.logicalId} health checks fail: ${problem}`,
    resource: service,
    path: [HEALTH_CHECK],
    hint: `Make the container listen on 0.0.0.0:${port}${isHttp ? ` and return 200 for ${path}` : ''}, or correct ImageConfiguration.Port${isHttp ? ' or HealthCheckConfiguration.Path' : ''}. If it starts slowly, raise UnhealthyThreshold and Interval. If it wrote no output, check that the image is built for linux/amd64.`,
  };
}

function diagnoseResponse(
  { service, behavior: { paths = {} } }: AppRunnerSnapshot,
  code: number,
): ServiceFailureCause {
  const path = APP_RUNNER_PATHS.healthPath;
  const checked = String(getAtPath(service.properties, path) ?? '/');
  const served = Object.keys(paths).filter((other) => paths[other] === 200);
  return {
    code: CODE,
    key: `${checked} ${readAppRunnerPort(service.properties)} ${code}`,
    symptom: { port: readAppRunnerPort(service.properties), answer: code },
    title: `${service.logicalId} health checks fail: ${checked} on port ${readAppRunnerPort(service.properties)} returns ${code}`,
    resource: service,
    path,
    hint:
      explainServerError(String(code), checked) ??
      `Set HealthCheckConfiguration.Path to a path that returns 200${served.length === 0 ? '' : `, such as ${served[0]}`}, or set Protocol to TCP to check only the port.`,
    remedies: qualifyPathChanges(
      String(code),
      checked,
      served.map((other) =>
        createPropertyFix(service, path, other, `Set the health check Path to ${other}`),
      ),
    ),
  };
}

/** App Runner has no grace period, so only the interval and the threshold allow for a slow start. */
function diagnoseSlowStart(
  { service, behavior: { listens } }: AppRunnerSnapshot,
  port: number,
): ServiceFailureCause {
  const read = (name: string) =>
    Number(getAtPath(service.properties, [HEALTH_CHECK, name]) ?? DEFAULT_SETTING);
  const [interval, threshold] = [read('Interval'), read('UnhealthyThreshold')];
  const set = (name: string, value: number) =>
    read(name) === value ? [] : [{ path: toPropertyPath(service, [HEALTH_CHECK, name]), value }];
  const startSeconds = Math.ceil((listens?.afterMs ?? 0) / SECOND_MS);
  const intervals = [...new Set([interval, 10, MAX_SETTING])].filter(
    (seconds) => seconds >= interval && seconds * MAX_SETTING > interval * threshold,
  );
  return {
    code: CODE,
    key: `${port}`,
    symptom: { port },
    title: `${service.logicalId} health checks fail: port ${port} does not respond in time`,
    resource: service,
    path: [HEALTH_CHECK],
    hint: `App Runner gives up after ${threshold} failed checks, ${interval} s apart. If the container starts slowly, raise UnhealthyThreshold and Interval in HealthCheckConfiguration (each at most ${MAX_SETTING}). Otherwise, make it listen on 0.0.0.0:${port}, or correct ImageConfiguration.Port.`,
    ...(startSeconds > 0 && { because: `The container opens its port after ${startSeconds} s` }),
    remedies: intervals.map((seconds) =>
      addCaveat(
        {
          summary: `Allow ${MAX_SETTING} failed health checks, ${seconds} s apart`,
          edits: [...set('UnhealthyThreshold', MAX_SETTING), ...set('Interval', seconds)],
        },
        checkStartupTime(listens?.afterMs, seconds * MAX_SETTING),
      ),
    ),
  };
}
