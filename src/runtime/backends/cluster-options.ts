import { UserError } from '../../base/common/index.ts';
import type { ClusterLocation } from '../../output/result/index.ts';

/** Options of the Kubernetes runtime. */
export interface KubernetesOptions {
  /** The kubeconfig context. @default - that of the existing stacks, or the current context */
  readonly kubeContext?: string;
  /** The namespace, which must exist. @default - that of the existing stacks, or of the context */
  readonly namespace?: string;
  /**
   * Run privileged containers and mount paths of the nodes. An existing stack keeps the permission.
   * @default false
   */
  readonly allowPrivileged?: boolean;
}

type Options = KubernetesOptions & { readonly registry?: string };

const NAMESPACE = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** Docker would push a name without a registry host to Docker Hub. */
const REGISTRY_HOST = /^(localhost|[a-z0-9-]+(\.[a-z0-9-]+)+|[a-z0-9-]+(?=:))(:\d{1,5})?$/i;
const PATH_SEGMENT = /^[a-z0-9]+((\.|__?|-+)[a-z0-9]+)*$/;

export function validateKubernetesOptions({ kubeContext, namespace, registry }: Options): void {
  const reject = (message: string, hint: string) => {
    throw new UserError('InvalidOption', message, { hint });
  };
  if (kubeContext === '')
    reject(
      '--kube-context must not be empty',
      'Check for an unset shell variable, or omit the option to use the current context.',
    );
  if (namespace !== undefined && !NAMESPACE.test(namespace))
    reject(
      `Invalid namespace: "${namespace}"`,
      'Specify a name of at most 63 lowercase letters, digits and hyphens.',
    );
  if (registry === undefined) return;
  const [host = '', ...path] = registry.split('/');
  if (!REGISTRY_HOST.test(host) || !path.every((segment) => PATH_SEGMENT.test(segment)))
    reject(
      'Invalid value for --registry', // It could contain credentials.
      'Specify a registry host and an optional lowercase path, without a scheme, credentials or a tag. For example: registry.example.com/team.',
    );
}

/** Returns the flags of the options that are set. */
export function listKubernetesOptions(options: Options): readonly string[] {
  const flags = {
    '--kube-context': options.kubeContext,
    '--namespace': options.namespace,
    '--registry': options.registry,
    '--allow-privileged': options.allowPrivileged,
  };
  return Object.entries(flags).flatMap(([flag, value]) => (value ? [flag] : []));
}

export function formatCluster({ context, namespace, server }: ClusterLocation): string {
  return `context ${context}, namespace ${namespace} (${server})`;
}
