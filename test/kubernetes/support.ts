import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { constants, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { V1Pod } from '@kubernetes/client-node';
import { assertDefined } from '../../src/base/common/index.ts';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { type Cli, createCli } from '../docker/docker-cli.ts';
import { buildImage, callDaemon, type ImageFiles, pushImage } from '../docker/images.ts';
import { ROOT } from '../support/root.ts';
import { waitUntil } from '../support/shop.ts';

const KUBECTL_LIMIT_MS = 180_000;

const requireEnv = (name: string) =>
  assertDefined(process.env[name], 'scripts/with-kubernetes.sh is running');

/** Never taken from KUBECONFIG, so that no test reaches a developer's own cluster. */
const CLUSTER = requireEnv('OVERCAST_TEST_CLUSTER');
const USER = 'overcast-cfn';

/** The same address works for the Docker daemon and for both nodes. */
export const REGISTRY = requireEnv('OVERCAST_TEST_REGISTRY');

const BUSYBOX = `${REGISTRY}/library/busybox:1`;
await buildImage(BUSYBOX, {}, { cmd: ['/bin/sh'] });
await pushImage(BUSYBOX);

// Every task gets a metadata server. docker-cli.ts has built its image.
await mirrorImages(HAPROXY_IMAGE);
await pullOnNodes(HAPROXY_IMAGE);

export interface Namespace {
  readonly namespace: string;
  /** The path of a kubeconfig whose context `test` has the namespace and only the documented Role. */
  readonly kubeconfig: string;
  /** Runs kubectl in the namespace as an administrator. */
  kubectl(args: string | readonly string[], input?: string): Promise<string>;
  pods(): Promise<readonly V1Pod[]>;
  /**
   * Deletes pods, and waits until their UIDs are gone. kubectl compares the UID only once, and then
   * watches the name, so it waits for a replacement that is created between those two requests.
   */
  deletePods(pods: readonly V1Pod[]): Promise<void>;
  /** Lists the objects of the kinds that the tool creates, as `kind/name`. */
  objects(): Promise<readonly string[]>;
}

export type KubernetesCli = Cli & Namespace;
type Node = 'node-1' | 'node-2';

/** Runs kubectl as an administrator and returns its output. A string is split at spaces. */
export async function kubectl(args: string | readonly string[], input = ''): Promise<string> {
  const options = ['--kubeconfig', join(CLUSTER, 'kubeconfig'), ...toWords(args)];
  const running = promisify(execFile)('kubectl', options, {
    maxBuffer: 2 ** 26,
    timeout: KUBECTL_LIMIT_MS,
  });
  running.child.stdin?.end(input === '' ? undefined : input);
  return (await running).stdout;
}

function toWords(args: string | readonly string[]): readonly string[] {
  return typeof args === 'string' ? args.split(' ') : args;
}

/** Creates a namespace and a user with exactly the documented Role. Both are removed after the test. */
export async function createNamespace(t: Pick<TestContext, 'after'>): Promise<Namespace> {
  const namespace = `test-${randomUUID().slice(0, 8)}`;
  const run: Namespace['kubectl'] = (args, input) =>
    kubectl(['--namespace', namespace, ...toWords(args)], input);
  const role = join(ROOT, 'docs/guides/kubernetes-role.yml');
  await run(['create', '--validate=false', '-f', '-', '-f', role], describeUser(namespace));
  t.after(() => run(`delete namespace ${namespace} --wait=false`));
  const token = await run(`create token ${USER} --duration 6h`);
  const kubeconfig = join(CLUSTER, `${namespace}.kubeconfig`);
  const { clusters } = JSON.parse(await kubectl('config view --flatten --output json'));
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    clusters,
    users: [{ name: USER, user: { token: token.trim() } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: USER, namespace } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  return {
    namespace,
    kubeconfig,
    kubectl: run,
    pods: async () => JSON.parse(await run('get pods --output json')).items,
    async deletePods(pods) {
      await run([
        'delete',
        'pod',
        '--wait=false',
        ...pods.map(({ metadata }) => `${metadata?.name}`),
      ]);
      await waitUntil('the pods are deleted', async () => {
        const uids = await run('get pods --output jsonpath={.items[*].metadata.uid}');
        return !pods.some(({ metadata }) => uids.includes(`${metadata?.uid}`));
      });
    },
    objects: async () =>
      (await run('get pods,secrets,services,persistentvolumeclaims --output name'))
        .split('\n')
        .filter((line) => line !== ''),
  };
}

function describeUser(namespace: string): string {
  return `
apiVersion: v1
kind: Namespace
metadata: { name: ${namespace} }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: ${USER} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ${USER} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: overcast-cfn }
subjects: [{ kind: ServiceAccount, name: ${USER}, namespace: ${namespace} }]
`;
}

/**
 * Runs the built CLI in a temporary directory, as the user of a new namespace.
 * @param predict - enables the AWS prediction, which watches stable containers for 40 s
 */
export async function createKubernetesCli(
  t: TestContext,
  { predict = false } = {},
): Promise<KubernetesCli> {
  const namespace = await createNamespace(t);
  const folder = mkdtempSync(join(tmpdir(), 'overcast-pods-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return { ...namespace, ...createCli(folder, predict, { KUBECONFIG: namespace.kubeconfig }) };
}

/** Pushes a BusyBox image that runs a shell command, and returns its name. */
export async function publishImage(line: string, files: ImageFiles = {}): Promise<string> {
  const name = `${REGISTRY}/overcast-test-${randomUUID().slice(0, 8)}:1`;
  await buildImage(name, files, { cmd: ['/bin/sh', '-c', line] });
  await pushImage(name);
  return name;
}

/** Makes local images, such as the stand-in `postgres:16`, available as those of Docker Hub. */
export async function mirrorImages(...references: readonly string[]): Promise<void> {
  for (const reference of references) {
    const [name = '', tag = 'latest'] = reference.split(':');
    const repo = `${REGISTRY}/${name.includes('/') ? name : `library/${name}`}`;
    const query = new URLSearchParams({ repo, tag });
    const { status, text } = await callDaemon('POST', `/images/${reference}/tag?${query}`);
    if (status >= 400) throw new Error(`Cannot tag ${reference}: ${text}`);
    await pushImage(`${repo}:${tag}`);
  }
}

/** The layer that all stand-ins share is large. No test should spend its time limit on that pull. */
async function pullOnNodes(image: string): Promise<void> {
  if ((await kubectl('get pods --output name')).includes('pod/pull-')) return;
  for (const nodeName of ['node-1', 'node-2']) {
    const overrides = JSON.stringify({ spec: { nodeName } });
    await kubectl(
      `run pull-${nodeName} --image ${image} --restart Never --overrides ${overrides} --command -- true`,
    );
  }
  await kubectl('wait pods --all --for jsonpath={.status.phase}=Succeeded --timeout 10m');
}

/** Ends all processes of a node at once. The cluster notices after about 20 seconds. */
export function stopNode(node: Node): Promise<void> {
  return pressButton(node, 'stop');
}

/** Boots a stopped node, and returns when the cluster considers it ready. */
export async function startNode(node: Node): Promise<void> {
  await pressButton(node, 'start');
  await kubectl(`wait node/${node} --for condition=Ready --timeout 2m`);
}

/** Fails with ENXIO, instead of blocking, if the node is already in that state. */
function pressButton(node: Node, button: 'start' | 'stop'): Promise<void> {
  const flag = constants.O_WRONLY | constants.O_NONBLOCK;
  return writeFile(join(CLUSTER, node, button), '\n', { flag });
}
