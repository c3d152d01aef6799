import { UserError } from '../../../base/common/index.ts';
import { ClusterError } from './cluster.ts';

/** The API server's wording. Quotas and admission policies also use status 403. */
const MISSING_PERMISSION = /cannot (\w+) resource "([^"]+)".* in the namespace "([^"]+)"/;
const MISSING_NAMESPACE =
  /^namespaces "([^"]+)" not found|namespace (\S+) because it is being term/;

interface Outage {
  readonly message: string;
  readonly hint: string;
}

/**
 * Returns the message of an error that means that the cluster cannot be used. The rejection of one
 * object, such as by a quota, is no outage.
 */
export function parseClusterOutage(error: unknown): string | undefined {
  return error instanceof ClusterError ? describeOutage(error)?.message : undefined;
}

/** Converts a `ClusterError` to `EngineUnavailable` with a hint, and returns other errors as is. */
export function toClusterUserError(error: unknown): unknown {
  if (!(error instanceof ClusterError)) return error;
  const { message, hint } = describeOutage(error) ?? {
    message: `The Kubernetes cluster rejected a request: ${error.message}`,
    hint: "Check the namespace's quotas and policies, or choose another one with --namespace.",
  };
  return new UserError('EngineUnavailable', message, { hint, cause: error });
}

export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ClusterError {
  return error instanceof ClusterError && statuses.includes(error.status ?? 0);
}

function describeOutage({ status, message }: ClusterError): Outage | undefined {
  if (status === undefined || status === 429 || status >= 500)
    return {
      message: `The Kubernetes cluster is not available: ${message}`,
      hint: 'Check the connection with "kubectl get pods", then run the command again.',
    };
  if (status === 401)
    return {
      message: `Authentication with the Kubernetes cluster failed: ${message}`,
      hint: 'Renew the credentials in your kubeconfig, and check them with "kubectl auth whoami".',
    };
  const [, verb, resource, namespace] = MISSING_PERMISSION.exec(message) ?? [];
  if (status === 403 && verb !== undefined)
    return {
      message: `Your Kubernetes user lacks the permission "${verb}" on ${resource} in the namespace ${namespace}`,
      hint: 'Check that the namespace exists, and bind the Role in docs/guides/kubernetes.md to your user.',
    };
  const [, missing, terminating] = MISSING_NAMESPACE.exec(message) ?? [];
  const name = missing ?? terminating;
  if (name === undefined) return undefined;
  return {
    message: `The Kubernetes namespace ${name} ${missing ? 'does not exist' : 'is being deleted'}`,
    hint: `Run "kubectl create namespace ${name}", or choose another one with --namespace.`,
  };
}
