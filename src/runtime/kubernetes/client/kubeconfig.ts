import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { UserError } from '../../../base/common/index.ts';
import { isDnsLabel } from '../names.ts';
import { loadClientPackage } from './package.ts';

const SERVICE_ACCOUNT_TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token';

export interface KubeconfigOptions {
  /** @default the current context */
  readonly context?: string | undefined;
  /** @default the context's namespace, or `default` */
  readonly namespace?: string | undefined;
  /** The URL that the context had before. Another one is an error. */
  readonly server?: string | undefined;
  readonly env: NodeJS.ProcessEnv;
}

export interface SelectedContext {
  readonly config: KubeConfig;
  readonly context: string;
  readonly namespace: string;
  /** The URL, without credentials or a final slash. */
  readonly server: string;
}

/** Resolves the context and namespace as kubectl does, without contacting the cluster. */
export function selectContext(options: KubeconfigOptions): SelectedContext {
  const config = loadKubeconfig(options.env);
  const context = options.context ?? config.getCurrentContext();
  const entry = config.getContextObject(context);
  if (entry === null) {
    const names = config.getContexts().map(({ name }) => name);
    throw createError(
      context
        ? `The kubeconfig has no context ${context}`
        : 'The kubeconfig has no current context',
      names.length === 0
        ? 'Set KUBECONFIG to the kubeconfig of your cluster.'
        : `Set --kube-context to one of these contexts: ${names.join(', ')}.`,
    );
  }
  config.setCurrentContext(context);
  const url = URL.parse(config.getCurrentCluster()?.server ?? '');
  if (url === null || !/^https?:$/.test(url.protocol))
    throw createError(
      `The Kubernetes context ${context} has no valid server URL`,
      `Set the server of the cluster ${entry.cluster} in the kubeconfig to an https:// URL.`,
    );
  const server = `${url.origin}${url.pathname}`.replace(/\/+$/, '');
  if (options.server !== undefined && options.server !== server)
    throw createError(
      `The Kubernetes context ${context} points to ${server}, but the stacks run on ${options.server}`,
      'Set KUBECONFIG to the kubeconfig of that cluster, or use another --state-dir.',
    );
  const namespace = options.namespace ?? (entry.namespace?.trim() || 'default');
  if (!isDnsLabel(namespace))
    throw new UserError('InvalidOption', `"${namespace}" is not a valid Kubernetes namespace`, {
      hint: 'Set --namespace to a name of at most 63 lowercase letters, digits and hyphens.',
    });
  return { config, context, namespace, server };
}

/** The package's `loadFromDefault` would fall back to localhost:8080, and rejects duplicate names. */
function loadKubeconfig(env: NodeJS.ProcessEnv): KubeConfig {
  const { KubeConfig } = loadClientPackage();
  const { KUBECONFIG, HOME = homedir(), KUBERNETES_SERVICE_HOST } = env;
  const paths = KUBECONFIG ? KUBECONFIG.split(delimiter) : [join(HOME, '.kube', 'config')];
  const files = paths.filter(existsSync).map((path) => readKubeconfig(new KubeConfig(), path));
  const config = new KubeConfig();
  if (files.length > 0)
    // The first entry with a name is used.
    config.loadFromOptions({
      clusters: files.flatMap((file) => file.clusters),
      contexts: files.flatMap((file) => file.contexts),
      users: files.flatMap((file) => file.users),
      currentContext: files.find((file) => file.currentContext)?.currentContext ?? '',
    });
  else if (!KUBECONFIG && KUBERNETES_SERVICE_HOST && existsSync(SERVICE_ACCOUNT_TOKEN))
    config.loadFromCluster();
  else
    throw createError(
      `No kubeconfig found at ${paths.join(', ')}`,
      'Set KUBECONFIG to the kubeconfig of your cluster.',
    );
  return config;
}

function readKubeconfig(config: KubeConfig, path: string): KubeConfig {
  try {
    config.loadFromFile(path, { onInvalidEntry: 'filter' });
    return config;
  } catch (error) {
    // The parser's message quotes the file, which contains credentials.
    const { code, mark } = error as { code?: string; mark?: { line: number } };
    const reason = mark ? `invalid YAML in line ${mark.line + 1}` : (code ?? 'invalid content');
    throw createError(
      `The kubeconfig ${path} cannot be read: ${reason}`,
      'Correct the file, or set KUBECONFIG to another one.',
    );
  }
}

function createError(message: string, hint: string): UserError {
  return new UserError('EngineUnavailable', message, { hint });
}
