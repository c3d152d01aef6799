import type { InstancesStartedEvent } from '../../base/events/index.ts';
import { applyActorGrants, isActorAssumption } from '../actors/index.ts';
import {
  checkEgress,
  getNetworkTopology,
  instanceHasPublicIp,
  type NetworkBlocker,
  type NetworkInterface,
  type Reachability,
} from '../ec2/index.ts';
import { type EcsContext, getEgressHint } from '../ecs/index.ts';
import {
  type AccessDecision,
  type AccessDenial,
  authorizeAssumeRole,
  authorizeCall,
  findProfileRole,
  getIamSnapshot,
  listAgentCalls,
} from '../iam/index.ts';
import { listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import type { AgentRegistration } from './registration.ts';

export type ClusterRegistration = Extract<AgentRegistration, { readonly type: 'joins' }>;

/** Endpoints at which agents register and receive tasks. */
const SERVICES = ['ecs', 'ecs-agent'];

const EC2_PRINCIPAL = 'ec2.amazonaws.com';

/** `interfaces` is empty if the network is unknown. */
type AgentConnectivity =
  | {
      readonly type: 'open';
      readonly interfaces: readonly NetworkInterface[];
      readonly assumed: readonly string[];
    }
  | { readonly type: 'closed'; readonly problem: ConnectionProblem };

/** `text` completes the sentence "Instances of X …". */
type ConnectionProblem = Pick<
  InstancesStartedEvent,
  'text' | 'at' | 'hint' | 'distrusts' | 'grants'
>;

/**
 * Checks whether agents can reach ECS and register. Only instances in subnets that reach ECS appear
 * in the cluster.
 * @param name - group name or instance ID; a standalone instance may have an Elastic IP
 */
export function checkAgentConnectivity(
  context: EcsContext,
  store: ResourceStore,
  name: string,
  registration: ClusterRegistration,
): AgentConnectivity {
  const decisions = authorizeAgent(context, registration);
  const [denial] = decisions.flatMap((decision) => (decision.allowed ? [] : [decision.denial]));
  if (denial !== undefined) return { type: 'closed', problem: describeDenial(denial) };
  const granted = decisions.flatMap((decision) => (decision.allowed && decision.assumed) || []);
  const { account } = context;
  const { network } = registration;
  if (network === null || network.subnets.length === 0) {
    return { type: 'open', interfaces: [], assumed: granted.filter(isActorAssumption) };
  }
  const { subnets, securityGroups } = network;
  const topology = getNetworkTopology(store, account.ec2, account);
  const requestsPublicIp = hasElasticIp(store, name) || (network.publicIp ?? undefined);
  const all = subnets.map((subnet) => ({
    subnet,
    securityGroups,
    publicIp: instanceHasPublicIp(topology, subnet, requestsPublicIp),
  }));
  const paths = all.map((from) =>
    SERVICES.map((service) => checkEgress(topology, from, { service })),
  );
  const blockers = paths.map(findBlocker);
  const interfaces = all.filter((_, index) => blockers[index] === undefined);
  const [first] = all;
  const [blocker] = blockers;
  if (interfaces.length > 0 || first === undefined || blocker === undefined) {
    const routed = paths.flat().flatMap((path) => (path.reaches ? path.assumed : []));
    return { type: 'open', interfaces, assumed: [...granted, ...routed].filter(isActorAssumption) };
  }
  return { type: 'closed', problem: describeBlocker(blocker, first) };
}

function findBlocker(paths: readonly Reachability[]): NetworkBlocker | undefined {
  return paths.flatMap((path) => (path.reaches ? [] : [path.blocker]))[0];
}

/** A missing public IP is attributed to the subnet. */
function describeBlocker(blocker: NetworkBlocker, from: NetworkInterface): ConnectionProblem {
  const { resource, property, text } = blocker;
  const at =
    resource === null
      ? { type: 'AWS::EC2::Subnet', id: from.subnet, path: ['MapPublicIpOnLaunch'] }
      : { ...resource, path: property === null ? [] : [property] };
  const hint = getEgressHint(blocker, { onFargate: false, interface: from });
  return { text: `cannot reach ECS to register: ${text}`, at, hint };
}

const MANAGED_POLICY = 'service-role/AmazonEC2ContainerServiceforEC2Role';

function describeDenial(denial: AccessDenial): ConnectionProblem {
  const { role, policy, by, action, resource } = denial;
  const text = `are not authorized to register with ECS: ${denial.text}`;
  if (action === 'sts:AssumeRole') {
    const at = policy ?? { ...role, path: ['AssumeRolePolicyDocument'] };
    const hint = `Allow ${EC2_PRINCIPAL} to assume the instance role.`;
    return { text, at, distrusts: EC2_PRINCIPAL, hint };
  }
  const grants = by === 'lack' ? [{ action, resource, managedPolicy: MANAGED_POLICY }] : [];
  const hint = 'Attach AmazonEC2ContainerServiceforEC2Role to the instance role.';
  return { text, at: { ...role, path: [] }, grants, hint };
}

/** The agent retries, so a policy that is attached later takes effect. */
function authorizeAgent(
  { env, account }: EcsContext,
  { cluster, instanceProfile }: ClusterRegistration,
): readonly AccessDecision[] {
  const iam = getIamSnapshot(account, env);
  const role = findProfileRole(iam, instanceProfile);
  if (role === undefined) return [];
  const calls = listAgentCalls(env, cluster).map((call) => authorizeCall(iam, role, call));
  return [authorizeAssumeRole(iam, role, EC2_PRINCIPAL), ...calls].map((decision) =>
    applyActorGrants(decision, account.findActor),
  );
}

function hasElasticIp(store: ResourceStore, instance: string): boolean {
  return ['AWS::EC2::EIP', 'AWS::EC2::EIPAssociation'].some((type) =>
    listResourcesOfType(store, type).some(([, model]) => model['InstanceId'] === instance),
  );
}
