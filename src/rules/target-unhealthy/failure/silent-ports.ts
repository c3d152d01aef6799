import type {
  FailedServiceSnapshot,
  ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { hasFailedChecks } from '../../../base/events/index.ts';

/**
 * Explains a port that is open, but does not answer health checks.
 *
 * @param reason - the load balancer's reason
 */
export function explainSilentPort(
  { view }: FailedServiceSnapshot,
  group: string,
  reason: string,
): Pick<ServiceFailureCause, 'title' | 'hint' | 'symptom'> | undefined {
  const { containers = [] } = view.tasks.find(hasFailedChecks) ?? {};
  const port = containers.find(({ silentPort }) => silentPort !== undefined)?.silentPort;
  if (port === undefined) return undefined;
  const lead = `${group} health checks fail: port ${port} is open, but`;
  if (reason === 'Request timed out') {
    return {
      symptom: { port },
      title: `${lead} the response takes longer than the check's timeout`,
      hint: "Check a path that answers at once, without waiting for another service, or raise the health check's timeout. If the server opens its port before the application has loaded, as gunicorn does, raise the service's grace period instead.",
    };
  }
  return {
    symptom: { port },
    title: `${lead} the connection ends without a response`,
    hint: "The load balancer sends an IP address as Host. If the server drops requests for unknown hosts, as nginx does with return 444, answer the health check path in its default server. If it listens on ::, which can mean only IPv6, bind it to 0.0.0.0. Otherwise, check that the port speaks the health check's protocol (HTTP, HTTPS or gRPC), and that the request does not crash a worker.",
  };
}
