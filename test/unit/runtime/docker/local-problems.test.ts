import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  mergeTaskAdditions,
  resolveDependencies,
} from '../../../../src/runtime/containers/backing/service.ts';
import { parsePortConflict } from '../../../../src/runtime/containers/host-ports.ts';
import { findMissingDependency } from '../../../../src/runtime/containers/local-causes.ts';
import {
  describePauseProblem,
  findLocalPullProblem,
  findLocalStartProblem,
} from '../../../../src/runtime/docker/local-problems.ts';

const UNREACHABLE = /^This machine cannot pull image (\S+): /;
const NO_LOGIN = /^Image (\S+) cannot be pulled with the credentials on this machine$/;
const DAEMON_PROBLEM = /^The local Docker daemon cannot run the container: /;
const PRIVATE_ECR = /^Image (\S+) is in a private ECR registry and is not available locally$/;
const UNKNOWN = 'manifest unknown: manifest unknown';

/** `localProblem` is absent if the pull would also fail on AWS. */
const pulls: readonly {
  when: string;
  image?: string;
  status?: number;
  message: string;
  localProblem?: RegExp;
  /** The pull used no credentials. */
  isAnonymous?: true;
}[] = [
  {
    when: "the registry's name does not resolve",
    message: 'Get "https://r.test/v2/": dial tcp: lookup r.test on 10.0.0.2:53: no such host',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the registry is down',
    message: 'Get "http://r.test/v2/": dial tcp 10.0.0.9:5000: connect: connection refused',
    localProblem: UNREACHABLE,
  },
  {
    when: "the registry's address is not found",
    message: 'failed to do request: Head "https://r.test/v2/web": dial tcp: address not found',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the TLS handshake times out',
    message: 'Get "https://r.test/v2/": net/http: TLS handshake timeout',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the rate limit is reached',
    status: 429,
    message: 'toomanyrequests: You have reached your pull rate limit.',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the disk is full',
    message: 'failed to register layer: write /usr/lib/x: no space left on device',
    localProblem: DAEMON_PROBLEM,
  },
  {
    when: 'the daemon cannot write a layer',
    message: 'failed to register layer: open /var/lib/docker/x: permission denied',
    localProblem: DAEMON_PROBLEM,
  },
  {
    when: 'the daemon cannot write during an anonymous pull',
    message: 'write /var/lib/docker/tmp/GetImageBlob1: permission denied',
    localProblem: DAEMON_PROBLEM,
    isAnonymous: true,
  },
  {
    when: 'a local snapshot is missing',
    status: 404,
    message: 'failed to prepare: parent snapshot sha256:0a1b does not exist: not found',
    localProblem: DAEMON_PROBLEM,
  },
  {
    when: 'local content is missing',
    status: 404,
    message: 'content digest sha256:0a1b: not found',
    localProblem: DAEMON_PROBLEM,
  },
  {
    when: 'a layer cannot be unpacked',
    message: 'failed to extract layer sha256:0a1b: mount callback failed: not found',
    localProblem: DAEMON_PROBLEM,
  },
  {
    when: 'the proxy requires authentication for an anonymous pull',
    message: 'Get "https://r.test/v2/": Proxy Authentication Required',
    localProblem: UNREACHABLE,
    isAnonymous: true,
  },
  {
    when: 'the proxy is down',
    message: 'Get "https://r.test/v2/": proxyconnect tcp: lookup proxy.test: address not found',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the tag is unknown and the image name contains "proxy" and "snapshot"',
    image: 'org/proxy-snapshot:1-SNAPSHOT',
    status: 404,
    message: `manifest for org/proxy-snapshot:1-SNAPSHOT not found: ${UNKNOWN}`,
  },
  {
    when: 'the repository is unknown and its name contains "snapshot"',
    image: 'org/web-snapshot:1',
    status: 404,
    message:
      "pull access denied for org/web-snapshot, repository does not exist or may require 'docker login'",
    isAnonymous: true,
  },
  {
    when: 'the registry responds only with "denied"',
    message: 'Head "https://ghcr.io/v2/org/web/manifests/1": denied',
    localProblem: NO_LOGIN,
  },
  {
    when: 'the registry names a denied permission',
    message:
      'Head "https://r.test/v2/web/manifests/1": denied: Permission "get" denied on resource',
    localProblem: NO_LOGIN,
  },
  { when: 'the tag is unknown', status: 404, message: `manifest for web:1 not found: ${UNKNOWN}` },
  {
    when: 'the tag is unknown and the image name contains "connect"',
    image: 'debezium/connect:9',
    status: 404,
    message: `manifest for debezium/connect:9 not found: ${UNKNOWN}`,
  },
  {
    when: 'a newer daemon reports an unknown tag',
    status: 404,
    message: 'failed to resolve reference "docker.io/org/web:1": docker.io/org/web:1: not found',
  },
  {
    when: 'the repository is unknown',
    status: 404,
    message: 'name unknown: repository org/web not found',
  },
  {
    when: 'the image is for other platforms',
    status: 404,
    message:
      'no matching manifest for linux/arm64/v8 in the manifest list entries: no match for platform in manifest: not found',
    localProblem: UNREACHABLE,
  },
  {
    when: 'the image reference is invalid',
    status: 400,
    message: 'invalid reference format: repository name must be lowercase',
  },
  {
    when: 'the repository is private or missing',
    status: 404,
    message:
      "pull access denied for org/web, repository does not exist or may require 'docker login': denied: requested access to the resource is denied",
    localProblem: NO_LOGIN,
  },
  {
    when: 'the credentials are wrong',
    message: 'Get "https://r.test/v2/": unauthorized: authentication required',
    localProblem: NO_LOGIN,
  },
  {
    when: 'credentials are missing',
    message: 'Head "https://r.test/v2/web/manifests/1": no basic auth credentials',
    localProblem: NO_LOGIN,
  },
  {
    when: 'the repository is private or missing and the pull is anonymous',
    status: 404,
    message:
      "pull access denied for org/web, repository does not exist or may require 'docker login': denied: requested access to the resource is denied",
    isAnonymous: true,
  },
  {
    when: 'the registry requires authentication and the pull is anonymous',
    message: 'Get "https://r.test/v2/": unauthorized: authentication required',
    isAnonymous: true,
  },
  {
    when: 'the registry is down and the pull is anonymous',
    message: 'Get "http://r.test/v2/": dial tcp 10.0.0.9:5000: connect: connection refused',
    localProblem: UNREACHABLE,
    isAnonymous: true,
  },
  {
    when: 'the image is in private ECR with a FIPS endpoint',
    image: '000000000000.dkr.ecr-fips.us-east-1.amazonaws.com/web:1',
    message: 'no basic auth credentials',
    localProblem: PRIVATE_ECR,
    isAnonymous: true,
  },
  {
    when: 'the image is in private ECR',
    image: '000000000000.dkr.ecr.eu-west-1.amazonaws.com/web:1',
    status: 404,
    message: `manifest for web:1 not found: ${UNKNOWN}`,
    localProblem: PRIVATE_ECR,
  },
  {
    when: 'the image is in private ECR in China',
    image: '000000000000.dkr.ecr.cn-north-1.amazonaws.com.cn/web:1',
    message: 'no basic auth credentials',
    localProblem: PRIVATE_ECR,
  },
  {
    when: 'the tag is unknown in ECR Public',
    image: 'public.ecr.aws/nginx/nginx:0',
    status: 404,
    message: `manifest for public.ecr.aws/nginx/nginx:0 not found: ${UNKNOWN}`,
  },
];

for (const {
  when,
  image = 'web:1',
  status = 500,
  message,
  localProblem,
  isAnonymous = false,
} of pulls) {
  test(`a pull failure ${localProblem === undefined ? 'also occurs on AWS' : 'is a local problem'} when ${when}`, () => {
    const failure = findLocalPullProblem(image, { status, message }, isAnonymous);
    if (localProblem === undefined) return assert.equal(failure, undefined);
    const found = localProblem.exec(failure?.text ?? '');
    assert(found, failure?.text);
    if (localProblem === DAEMON_PROBLEM)
      return assert(failure?.hint.includes('Free up Docker resources'), failure?.hint);
    assert.equal(found[1], image);
    assert(failure?.hint.includes(`--image ${image}=<image>`), failure?.hint);
  });
}

const RUNC =
  'failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process';
const NETWORK = 'driver failed programming external connectivity on endpoint web (0a1b)';

/**
 * `port` is the conflicting `address:port/protocol`, as far as the message states it. `local` marks
 * a local problem, with `address` if the published address is the cause.
 */
const starts: readonly {
  when: string;
  message: string;
  port?: string;
  local?: true | 'address';
}[] = [
  { when: 'the image is absent', message: 'No such image: nope:1' },
  { when: 'the image reference is invalid', message: 'invalid reference format' },
  {
    when: 'the entry point is absent',
    message: `${RUNC}: exec: "/nope": stat /nope: no such file or directory: unknown`,
  },
  {
    when: 'the command is not in PATH',
    message: `${RUNC}: exec: "nosuch": executable file not found in $PATH: unknown`,
  },
  {
    when: 'the command "iptables" is not in PATH',
    message: `${RUNC}: exec: "iptables": executable file not found in $PATH: unknown`,
  },
  {
    when: 'the user is unknown',
    message: 'unable to find user app: no matching entries in passwd file',
  },
  {
    when: 'a container holds the port',
    message: `${NETWORK}: Bind for 0.0.0.0:18999 failed: port is already allocated`,
    port: '0.0.0.0:18999',
  },
  {
    when: 'a process holds the port',
    message: `${NETWORK}: Error starting userland proxy: listen tcp4 127.0.0.1:18998: bind: address already in use`,
    port: '127.0.0.1:18998/tcp',
  },
  {
    when: 'a process holds the port and the daemon runs in a VM',
    message:
      'Ports are not available: exposing port TCP 0.0.0.0:8080 -> 127.0.0.1:0: listen tcp 0.0.0.0:8080: bind: address already in use',
    port: '0.0.0.0:8080/tcp',
  },
  {
    when: 'a process holds the IPv6 port',
    message: `${NETWORK}: Error starting userland proxy: listen tcp6 [::]:8081: bind: address already in use`,
    port: ':::8081/tcp',
  },
  {
    when: 'a newer daemon reports that a process holds the port',
    message: `failed to set up container networking: ${NETWORK}: failed to bind host port for 0.0.0.0:8000:172.31.0.2:80/tcp: address already in use`,
    port: '0.0.0.0:8000/tcp',
  },
  {
    when: 'the newest daemon reports that a process holds the port',
    message: `failed to set up container networking: ${NETWORK}: failed to bind host port 127.0.0.1:5432/tcp: address already in use`,
    port: '127.0.0.1:5432/tcp',
  },
  {
    when: 'the newest daemon reports that a process holds the IPv6 port',
    message: `${NETWORK}: failed to bind host port [::1]:5433/tcp: address already in use`,
    port: '::1:5433/tcp',
  },
  { when: 'the message names no port', message: 'address already in use', port: ':0' },
  {
    when: 'a newer daemon reports that a container holds the UDP port',
    message: `${NETWORK}: failed to bind host port for 0.0.0.0:53:172.31.0.2:53/udp: address already in use`,
    port: '0.0.0.0:53/udp',
  },
  {
    when: 'a container holds the IPv6 port',
    message: `${NETWORK}: Bind for :::8082 failed: port is already allocated`,
    port: ':8082',
  },
  {
    when: 'a process holds the port on Windows',
    message:
      'Ports are not available: exposing port TCP 127.0.0.1:80 -> 127.0.0.1:0: listen tcp 127.0.0.1:80: bind: Only one usage of each socket address (protocol/network address/port) is normally permitted.',
    port: '127.0.0.1:80/tcp',
  },
  {
    when: 'the machine has no such address',
    message: `${NETWORK}: Error starting userland proxy: listen tcp4 10.9.9.9:80: bind: cannot assign requested address`,
    local: 'address',
  },
  {
    when: 'a rootless daemon binds a privileged port',
    message: `${NETWORK}: Error starting userland proxy: error while calling PortManager.AddPort(): cannot expose privileged port 80, you can add 'net.ipv4.ip_unprivileged_port_start=80' to /etc/sysctl.conf: listen tcp4 127.0.0.1:80: bind: permission denied`,
    local: 'address',
  },
  {
    when: 'Windows reserves the port',
    message:
      'Ports are not available: listen tcp 127.0.0.1:80: bind: An attempt was made to access a socket in a way forbidden by its access permissions.',
    local: 'address',
  },
  {
    when: 'another container has the name',
    message:
      'Conflict. The container name "/overcast-web" is already in use by container "0a1b". You have to remove (or rename) that container to be able to reuse that name.',
    local: true,
  },
  { when: 'the network is absent', message: 'network nonet not found' },
  { when: 'the pause container is missing', message: 'No such container: nocont' },
  {
    when: 'the pause container has exited',
    message: 'cannot join network of a non running container: 0a1b',
  },
  {
    when: 'published ports conflict with the network mode',
    message: 'conflicting options: port publishing and the container type network mode',
  },
  {
    when: 'the hostname conflicts with the network mode',
    message: 'conflicting options: hostname and the network mode',
  },
  { when: 'the memory limit is too low', message: 'Minimum memory limit allowed is 6MB' },
  {
    when: 'the container requests more CPUs than are available',
    message: 'Range of CPUs is from 0.01 to 2.00, as there are only 2 CPUs available',
  },
  {
    when: 'the log driver is unknown',
    message: 'error looking up logging plugin nolog: plugin "nolog" not found',
  },
  {
    when: 'the source of a bind mount is missing',
    message: 'invalid mount config for type "bind": bind source path does not exist: /nope',
  },
  {
    when: 'there is no driver for a GPU',
    message: 'could not select device driver "" with capabilities: [[gpu]]',
  },
  {
    when: 'the disk is full',
    message: 'mkdir /var/lib/docker/overlay2/0a1b: no space left on device',
    local: true,
  },
  {
    when: 'iptables fails',
    message: `${NETWORK}: (iptables failed: iptables --wait -t nat -A DOCKER: No chain/target/match by that name.)`,
    local: true,
  },
  {
    when: 'the daemon has no free address pool',
    message: 'could not find an available, non-overlapping IPv4 address pool among the defaults',
    local: true,
  },
  {
    when: 'the network has no free address',
    message: 'no available IPv4 addresses on this network’s address pools: bridge (0a1b)',
    local: true,
  },
  {
    when: "a ulimit exceeds the daemon's own",
    message:
      'failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: error setting rlimits for ready process: error setting rlimit type 7: operation not permitted',
    local: true,
  },
  {
    when: 'cgroups are not mounted',
    message: 'cgroups: cannot find cgroup mount destination: unknown',
    local: true,
  },
];

for (const { when, message, port, local } of starts) {
  const then =
    port === undefined
      ? local === undefined
        ? 'is not a local problem'
        : 'is a local problem'
      : `is a conflict on ${port}`;
  test(`a start failure ${then} when ${when}`, () => {
    const failure = { status: 500, message };
    assert.equal(formatPort(parsePortConflict(failure)), port);
    const localProblem = findLocalStartProblem(failure);
    const text =
      local === 'address'
        ? `A port cannot be published on this machine: ${message}`
        : `The local Docker daemon cannot run the container: ${message}`;
    assert.equal(localProblem?.text, local === undefined ? undefined : text);
    if (local !== undefined) assert.notEqual(localProblem?.hint, '');
    if (port === undefined) assert.equal(describePauseProblem(failure).text, text);
  });
}

function formatPort(taken: ReturnType<typeof parsePortConflict>): string | undefined {
  if (taken === undefined) return undefined;
  const { address = '', port, protocol } = taken;
  return `${address}:${port}${protocol === undefined ? '' : `/${protocol}`}`;
}

const lacks = (name: string, container?: string) => ({
  name,
  reason: 'it is on AWS',
  hint: 'Use a simulation.',
  ...(container && { container }),
});
const CRASH = { exitCode: 1, outOfMemory: false };

test('a failure names what the container lacks, unless no dependency can explain it', () => {
  const unavailable = [lacks('db.internal', 'app'), lacks('the queue jobs'), lacks('mq', 'other')];
  const task = { dependencies: resolveDependencies(mergeTaskAdditions([{ unavailable }])) };
  assert.deepEqual(findMissingDependency('app', CRASH, task), {
    isDoubt: true,
    text: 'Container app depends on db.internal, which is not available locally: it is on AWS. It also lacks the queue jobs',
    hint: 'The output does not show whether that is the cause. Use a simulation.',
  });
  for (const exit of [{ exitCode: 126 }, { exitCode: 127 }, { exitCode: 137, outOfMemory: true }])
    assert.equal(findMissingDependency('app', { ...CRASH, ...exit }, task), undefined);
  assert.equal(findMissingDependency('app', CRASH, {}), undefined);
});

test('a requirement is unavailable unless it is provided, or blocked on AWS too', () => {
  const required = [
    { ...lacks('db'), host: 'db' },
    { ...lacks('sqs'), service: 'sqs' },
    { ...lacks('files'), volume: 'files' },
    { ...lacks('kinesis'), service: 'kinesis' },
  ];
  const { unavailable } = resolveDependencies(
    mergeTaskAdditions([
      { required, provided: ['db'], emulated: ['sqs'], volumes: { files: 'volume-1' } },
      { unavailable: [lacks('cache')], relays: [{ host: 'cache', isGuarded: true }] },
    ]),
  );
  assert.deepEqual(unavailable, [lacks('kinesis')]);
});
