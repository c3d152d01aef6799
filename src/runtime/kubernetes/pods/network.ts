import { isIP } from 'node:net';
import type { V1HostAlias, V1PodSpec, V1Sysctl } from '@kubernetes/client-node';
import type {
  ContainerSettings,
  PortMapping,
  WorkloadSpec,
} from '../../../aws/task-runtime/index.ts';
import { listHostnameAssumptions } from '../../containers/index.ts';
import { addUnavailable, type Differences } from './differences.ts';
import { HOST_NETWORK_SYMPTOM } from './symptoms.ts';

const DNS_NAME = /^(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
const MAX_NAME_SERVERS = 3;
const MAX_SEARCH_DOMAINS = 32;
const UNPRIVILEGED_PORT_START = 'net.ipv4.ip_unprivileged_port_start';
/** What every kubelet since version 1.29 and the `baseline` Pod Security level allow. */
const SAFE_SYSCTL =
  /^(kernel\.shm_rmid_forced|net\.ipv4\.(ip_local_(port_range|reserved_ports)|ip_unprivileged_port_start|ping_group_range|tcp_(syncookies|fin_timeout|keepalive_(time|intvl|probes))))$/;

/** Every task has a network of its own, so it needs neither a node's network nor its ports. */
export function toNetworkSettings(
  spec: WorkloadSpec,
  backingAliases: readonly V1HostAlias[],
  differences: Differences,
): Partial<V1PodSpec> {
  addNetworkModeDifferences(spec, differences);
  differences.assumed.push(...listLenientSettings(spec), ...listHostnameAssumptions(spec));
  const all = spec.containers.map(({ settings = {} }) => settings);
  const keep = <T>(
    values: readonly T[],
    isValid: (value: T, index: number) => boolean,
    describe: (value: T) => string,
  ) =>
    [...new Set(values)].filter((value, index) => {
      if (isValid(value, index)) return true;
      addUnavailable(differences, { name: describe(value), reason: 'a pod cannot have it' });
      return false;
    });
  const hosts = [...all.flatMap(listHosts), ...backingAliases].flatMap(({ ip, hostnames = [] }) =>
    hostnames.map((name) => ({ ip, name: name.toLowerCase().replace(/\.$/, '') })),
  );
  const hostAliases = keep(
    hosts,
    ({ ip, name }) => isIP(ip) !== 0 && DNS_NAME.test(name),
    ({ name }) => `the host name ${name}`,
  ).map(({ ip, name }) => ({ ip, hostnames: [name] }));
  const [hostname] = keep(
    all.flatMap((settings) => settings.hostname ?? []),
    (name, index) => index === 0 && DNS_NAME.test(name) && /^[^.]{1,63}$/.test(name),
    (name) => `the hostname ${name}`,
  );
  const nameservers = keep(
    all.flatMap(({ dnsServers = [] }) => dnsServers),
    (address, index) => index < MAX_NAME_SERVERS && isIP(address) !== 0,
    (address) => `the DNS server ${address}`,
  );
  const searches = keep(
    all.flatMap(({ dnsSearchDomains = [] }) => dnsSearchDomains.map((name) => name.toLowerCase())),
    (name, index) => index < MAX_SEARCH_DOMAINS && DNS_NAME.test(name),
    (name) => `the search domain ${name}`,
  );
  const sysctls = keep(
    listSysctls(spec),
    ({ name }) => SAFE_SYSCTL.test(name),
    ({ name }) => `the kernel parameter ${name}`,
  );
  return {
    hostAliases,
    ...(hostname !== undefined && { hostname }),
    // With the cluster's DNS, a name such as `db` could resolve to an unrelated Service.
    dnsPolicy: nameservers.length > 0 ? 'None' : 'Default',
    ...(nameservers.length + searches.length > 0 && { dnsConfig: { nameservers, searches } }),
    ...(sysctls.length > 0 && { securityContext: { sysctls } }),
  };
}

function listHosts({ links = [], extraHosts = [] }: ContainerSettings): V1HostAlias[] {
  return [
    ...links.map((link) => ({ ip: '127.0.0.1', hostnames: [...new Set(link.split(':'))] })),
    ...extraHosts.map(({ hostname, ipAddress }) => ({ ip: ipAddress, hostnames: [hostname] })),
  ];
}

/** Docker on EC2 lets every user listen on low ports, and Fargate only root. Nodes do either. */
function listSysctls({ containers, networkMode, onFargate }: WorkloadSpec): V1Sysctl[] {
  const ports = containers.flatMap(({ portMappings }) => portMappings);
  const values = new Map<string, string>();
  if (onFargate) values.set(UNPRIVILEGED_PORT_START, '1024');
  else if (networkMode === 'bridge' || ports.some(isLowPort))
    values.set(UNPRIVILEGED_PORT_START, '0');
  for (const { namespace, value } of containers.flatMap(
    (one) => one.settings?.systemControls ?? [],
  ))
    values.set(namespace, value);
  return [...values].map(([name, value]) => ({ name, value }));
}

function isLowPort({ containerPort }: PortMapping): boolean {
  return containerPort > 0 && containerPort < 1024;
}

/** Names what works in a pod, but may fail on ECS. */
function listLenientSettings({ networkMode, containers, onFargate }: WorkloadSpec): string[] {
  const hasOwnNames = containers.some(
    ({ settings = {} }) =>
      listHosts(settings).length > 0 ||
      settings.dnsServers?.length ||
      settings.dnsSearchDomains?.length,
  );
  const names =
    "No container needs another's links, extra hosts or DNS settings (they apply to the whole pod)";
  const ports = containers.flatMap(({ name, portMappings }) =>
    portMappings
      .filter(isLowPort)
      .map(
        ({ containerPort }) =>
          `The user of container ${name} may listen on port ${containerPort} (in a pod, every user may)`,
      ),
  );
  return [
    ...(hasOwnNames && containers.length > 1 ? [names] : []),
    ...(networkMode === 'bridge' || onFargate ? [] : ports),
  ];
}

function addNetworkModeDifferences(
  { networkMode, containers }: WorkloadSpec,
  differences: Differences,
): void {
  const hasStaticPort = containers.some((one) => one.portMappings.some(({ hostPort }) => hostPort));
  if (networkMode === 'bridge' && hasStaticPort) {
    differences.assumed.push(
      'Nothing connects to the host ports of tasks (they are checked for conflicts, but not opened on the nodes)',
    );
  }
  if (networkMode === 'host') {
    addUnavailable(differences, {
      name: 'the network of its container instance',
      reason: 'its pod has a network of its own',
      symptom: HOST_NETWORK_SYMPTOM,
    });
  } else if (networkMode === 'none') {
    differences.assumed.push('Tasks with network mode none need no network (their pods have one)');
  } else if (networkMode === 'bridge' && containers.length > 1) {
    addUnavailable(differences, {
      name: 'a network interface for each container',
      reason: 'the containers of a pod share localhost and its ports, unlike in bridge mode',
      symptom: 'address (already )?in use|EADDRINUSE',
    });
  }
}
