import {
  addMs,
  type EpochMs,
  filterObjects,
  type JsonObject,
  MINUTE_MS,
  SECOND_MS,
  splitNames,
} from '../../base/common/index.ts';
import { append, type InstancesStartedEvent } from '../../base/events/index.ts';
import { formatActorAssumption } from '../actors/index.ts';
import type { NetworkInterface } from '../ec2/index.ts';
import {
  countNeededInstances,
  countSpareInstances,
  type EcsContext,
  hasTerminationProtection,
  type InstanceSpec,
  registerInstances,
  removeInstances,
  setInstanceGroup,
} from '../ecs/index.ts';
import { findResource, listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import { type ClusterRegistration, checkAgentConnectivity } from './agent-connectivity.ts';
import {
  type LaunchSource,
  resolveGroupLaunchSource,
  resolveInstanceLaunchSource,
} from './launch.ts';
import {
  type AgentRegistration,
  isSameRegistration,
  type LaunchMetadata,
  resolveRegistration,
} from './registration.ts';
import type { AutoScalingState, Fleet, FleetSizes } from './state.ts';

const GROUP = 'AWS::AutoScaling::AutoScalingGroup';
const INSTANCE = 'AWS::EC2::Instance';

/** Time from launch to registration: 45 to 180 s (`ecs` in `data/durations.json`). */
const BOOT_MS = 75 * SECOND_MS;
/** Delay before reporting that ECS is unreachable, since the stack may still be adding routes. */
const CONNECT_GRACE_MS = 5 * MINUTE_MS;
/** Managed scaling scales in after 15 one-minute data points of excess capacity. */
const SCALE_IN_DELAY_MS = 15 * MINUTE_MS;
const DEFAULT_ZONES = ['a', 'b', 'c'];

export interface AutoScalingContext {
  readonly state: AutoScalingState;
  readonly store: ResourceStore;
  readonly ecs: EcsContext;
  /** Looks up a group or instance by physical ID. */
  getMetadata(name: string): FleetMetadata;
}

export interface FleetMetadata extends LaunchMetadata {
  /** Whether the scenario declares the container instances instead. */
  readonly isReplaced: boolean;
  /** Whether a change to the launch settings replaces running instances. */
  readonly replacesInstances: boolean;
}

/**
 * Tracks created, updated and deleted groups and instances, registers instances that have booted,
 * and scales out for tasks that cannot be placed.
 */
export function stepAutoScaling(context: AutoScalingContext): void {
  const { state, store } = context;
  for (const [name, model] of listResourcesOfType(store, GROUP))
    syncFleet(context, GROUP, name, model);
  for (const [name, model] of listResourcesOfType(store, INSTANCE))
    syncFleet(context, INSTANCE, name, model);
  for (const fleet of Object.values(state.fleets)) {
    if (findResource(store, fleet.type, fleet.name) === undefined) terminateFleet(context, fleet);
    else stepFleet(context, fleet);
  }
}

/** Returns the time of the next registration, scale-in or connection failure report. */
export function getAutoScalingDueMs(
  { fleets }: AutoScalingState,
  nowMs: EpochMs,
): EpochMs | undefined {
  const instants = Object.values(fleets).flatMap(({ starting, spareSinceMs, isCutOff = false }) =>
    starting
      .flatMap(({ atMs }) => (isCutOff ? [atMs] : [atMs, addMs(atMs, CONNECT_GRACE_MS)]))
      .concat(spareSinceMs === undefined ? [] : addMs(spareSinceMs, SCALE_IN_DELAY_MS))
      .filter((atMs) => atMs > nowMs),
  );
  return instants.length === 0 ? undefined : (Math.min(...instants) as EpochMs);
}

/** Models are immutable, so each one needs to be processed only once. */
const seen = new WeakSet<JsonObject>();

function syncFleet(
  context: AutoScalingContext,
  type: Fleet['type'],
  name: string,
  model: JsonObject,
): void {
  if (seen.has(model)) return;
  seen.add(model);
  const metadata = context.getMetadata(name);
  const resolveSource = type === GROUP ? resolveGroupLaunchSource : resolveInstanceLaunchSource;
  const source = resolveSource(context.store, model);
  const registration = source && resolveRegistration(source, metadata);
  if (source === undefined || registration === undefined || metadata.isReplaced) return;
  const sizes = readSizes(model, source);
  const existing = context.state.fleets[name];
  if (existing === undefined) {
    const zones = resolveZones(context, model);
    const fleet: Fleet = { type, name, zones, sizes, registration, size: 0, starting: [] };
    context.state.fleets[name] = fleet;
    reportCluster(context.ecs, fleet);
    if (metadata.trunkedBy !== undefined)
      assume(context.ecs, formatActorAssumption('ENI trunking is turned on', metadata.trunkedBy));
    if (source.instanceType === null) assumeCapacity(context.ecs, name, source.typeName);
    if (model['LaunchConfigurationName'] !== undefined)
      append(context.ecs.record, {
        type: 'assumption',
        atMs: context.ecs.nowMs,
        text: OLD_ACCOUNT,
      });
    return launchInstances(context, fleet, sizes.desired ?? sizes.min);
  }
  const isChanged = !isSameRegistration(existing.registration, registration);
  const isResized = JSON.stringify(existing.sizes) !== JSON.stringify(sizes);
  const before = getCluster(existing.registration);
  Object.assign(existing, { sizes, registration });
  if (isChanged || isResized) reportCluster(context.ecs, existing);
  const keepsInstances = isChanged && !metadata.replacesInstances && existing.size > 0;
  if (keepsInstances && getCluster(registration) !== before)
    reportNotReplaced(context.ecs, existing, before);
  const { min, max, desired = Math.min(Math.max(existing.size, min), max) } = sizes;
  // With managed termination protection, ECS removes the protection of idle instances.
  const isProtected =
    String(model['NewInstancesProtectedFromScaleIn']) === 'true' &&
    !hasTerminationProtection(context.ecs.state, name);
  if (isResized) resizeFleet(context, existing, Math.max(desired, isProtected ? existing.size : 0));
  // Without an update policy, the change affects only new instances.
  if (isChanged && metadata.replacesInstances)
    launchInstances(context, existing, existing.size, true);
}

/** Returns text that differs if a group's next instance would register in another way, or not at all. */
export function describeNextInstance(
  { ecs, store }: AutoScalingContext,
  { type, name, registration }: Fleet,
): string {
  if (type !== GROUP) return type;
  if (registration.type !== 'joins') return registration.type;
  const { cluster, instance, instanceProfile } = registration;
  const connectivity = checkAgentConnectivity(ecs, store, name, registration);
  return JSON.stringify([cluster, instance, instanceProfile, connectivity.type]);
}

/** Replaces all instances at once, unless it is unknown which cluster the new ones join. */
export function relaunchInstances(context: AutoScalingContext, fleet: Fleet): void {
  const { size, registration } = fleet;
  if (registration.type === 'unknown') return;
  resizeFleet(context, fleet, 0);
  resizeFleet(context, fleet, size);
}

export function resolveGroupRegistration(
  store: ResourceStore,
  name: string,
  metadata: LaunchMetadata,
): AgentRegistration | undefined {
  const model = findResource(store, GROUP, name);
  const source = model && resolveGroupLaunchSource(store, model);
  return source && resolveRegistration(source, metadata);
}

/**
 * Newer accounts get "the Launch Configuration creation operation is not available".
 * @see https://github.com/neo4j-partners/neo4j-aws-cloudformation/issues/122
 */
const OLD_ACCOUNT =
  'The account was created before October 2024 (newer accounts must use a launch template instead of a launch configuration)';

function assumeCapacity(context: EcsContext, name: string, typeName: string | null): void {
  const label = typeName ?? 'unknown instance type';
  assume(context, `Instances of ${name} (${label}) have capacity for all tasks`);
}

function assume({ record, nowMs }: EcsContext, text: string): void {
  append(record, { type: 'assumption', atMs: nowMs, text, kind: 'capacity' });
}

function reportCluster(context: EcsContext, { type, name, registration }: Fleet): void {
  if (registration.type === 'unknown') {
    const text = `join an unknown cluster: ${registration.why}`;
    return reportInstances(context, name, { text, cluster: null, at: null });
  }
  const cluster = getCluster(registration);
  const joined = cluster === null ? 'do not join a cluster' : `join cluster ${cluster}`;
  const { saidBy, lack } = registration;
  const { path, ...resource } = saidBy ?? { type, id: name, path: [] };
  reportInstances(context, name, {
    text: lack === undefined ? joined : `${joined}: ${lack.why}`,
    cluster,
    at: { ...resource, path: [...path, lack?.property ?? 'UserData'] },
    ...(lack && { hint: lack.hint }),
  });
}

/** Without an update policy, running instances keep their original configuration. */
function reportNotReplaced(
  context: EcsContext,
  { type, name }: Fleet,
  cluster: string | null,
): void {
  reportInstances(context, name, {
    text: `remain ${cluster === null ? 'unregistered' : `in cluster ${cluster}`}: updating user data does not replace running instances`,
    cluster,
    at: { type, id: name, path: [] },
    hint: 'Add an UpdatePolicy with AutoScalingRollingUpdate to the group to replace its instances.',
  });
}

function getCluster(registration: AgentRegistration): string | null {
  return registration.type === 'joins' ? registration.cluster : null;
}

function reportInstances(
  { record, nowMs: atMs }: EcsContext,
  startedBy: string,
  { text, ...details }: Omit<InstancesStartedEvent, 'type' | 'atMs' | 'startedBy'>,
): void {
  const message = `Instances of ${startedBy} ${text}`;
  append(record, { type: 'instances-started', atMs, startedBy, text: message, ...details });
}

function resizeFleet(context: AutoScalingContext, fleet: Fleet, size: number): void {
  if (size > fleet.size) return launchInstances(context, fleet, size - fleet.size);
  let surplus = fleet.size - size;
  fleet.size = size;
  // Cancel pending launches first.
  fleet.starting = fleet.starting.flatMap((entry) => {
    const left = entry.replaces ? size : entry.count - surplus;
    if (!entry.replaces) surplus = Math.max(0, -left);
    return left <= 0 ? [] : { ...entry, count: Math.min(entry.count, left) };
  });
  removeInstances(context.ecs, fleet.name, surplus);
}

function launchInstances(
  context: AutoScalingContext,
  fleet: Fleet,
  count: number,
  replaces = false,
): void {
  if (!replaces) fleet.size += count;
  const atMs = addMs(context.ecs.nowMs, BOOT_MS);
  if (count > 0) fleet.starting = [...fleet.starting, { atMs, count, replaces }];
}

/** Registers booted instances, then applies managed scaling. */
function stepFleet(context: AutoScalingContext, fleet: Fleet): void {
  const { ecs } = context;
  const { registration, name } = fleet;
  const booted = fleet.starting.filter(({ atMs }) => atMs <= ecs.nowMs);
  const isCutOff = booted.length > 0 && !tryRegister(context, fleet, booted);
  const maxSize = fleet.sizes.max;
  if (registration.type !== 'joins') {
    return setInstanceGroup(ecs, name, { cluster: null, grows: false, size: fleet.size, maxSize });
  }
  const { cluster, instance: like } = registration;
  if (fleet.starting.length === 0) {
    launchInstances(context, fleet, countNeededInstances(ecs, name, like, maxSize - fleet.size));
    scaleIn(ecs, fleet);
  }
  const grows = fleet.starting.length > 0 && !isCutOff;
  setInstanceGroup(ecs, name, { cluster, grows, size: fleet.size, maxSize, like });
}

/** Removes capacity that has been idle long enough, down to the minimum size (ECS rule 7.27). */
function scaleIn(ecs: EcsContext, fleet: Fleet): void {
  const spare = Math.min(countSpareInstances(ecs, fleet.name), fleet.size - fleet.sizes.min);
  if (spare <= 0 || fleet.starting.length > 0) {
    delete fleet.spareSinceMs;
    return;
  }
  fleet.spareSinceMs ??= ecs.nowMs;
  if (ecs.nowMs < addMs(fleet.spareSinceMs, SCALE_IN_DELAY_MS)) return;
  removeInstances(ecs, fleet.name, spare);
  fleet.size -= spare;
  delete fleet.spareSinceMs;
}

/** Returns false if the agents cannot connect to ECS; they keep retrying. */
function tryRegister(
  context: AutoScalingContext,
  fleet: Fleet,
  booted: Fleet['starting'],
): boolean {
  const { ecs, store } = context;
  const { registration, name } = fleet;
  const joins = registration.type === 'joins' ? registration : undefined;
  const connectivity = joins && checkAgentConnectivity(ecs, store, name, joins);
  if (connectivity?.type === 'closed') {
    const isLate = booted.some(({ atMs }) => addMs(atMs, CONNECT_GRACE_MS) <= ecs.nowMs);
    if (isLate && !fleet.isCutOff) {
      fleet.isCutOff = true;
      reportInstances(ecs, name, { cluster: null, ...connectivity.problem });
    }
    return false;
  }
  for (const text of new Set(connectivity?.assumed)) assume(ecs, text);
  if (joins && hasLaunchHook(store, name))
    assume(ecs, `The launch lifecycle hooks of ${name} are completed before they time out`);
  fleet.starting = fleet.starting.filter((entry) => !booted.includes(entry));
  for (const { count, replaces } of booted) {
    if (replaces) removeInstances(ecs, name, count, 'oldest');
    if (joins) addToCluster(ecs, fleet, joins, count, connectivity?.interfaces ?? []);
  }
  return true;
}

/** Whether a hook terminates new instances if it times out. Hooks are not run. */
function hasLaunchHook(store: ResourceStore, group: string): boolean {
  const inline = filterObjects(
    findResource(store, GROUP, group)?.['LifecycleHookSpecificationList'],
  );
  const separate = listResourcesOfType(store, 'AWS::AutoScaling::LifecycleHook').flatMap(
    ([, hook]) => (hook['AutoScalingGroupName'] === group ? [hook] : []),
  );
  return [...inline, ...separate].some(
    ({ LifecycleTransition: transition, DefaultResult: result }) =>
      transition === 'autoscaling:EC2_INSTANCE_LAUNCHING' && result !== 'CONTINUE',
  );
}

/** Skips external clusters, which are assumed to have unlimited capacity. */
function addToCluster(
  ecs: EcsContext,
  { name, zones }: Fleet,
  { cluster, instance, instanceProfile }: ClusterRegistration,
  count: number,
  interfaces: readonly NetworkInterface[],
): void {
  if (ecs.state.clusters[cluster]?.assumed !== false) return;
  const instances = Array.from({ length: count }, (_, at): InstanceSpec => {
    const zone = zones[at % zones.length] ?? '';
    const attributes = { 'ecs.availability-zone': zone, ...instance.attributes };
    const eni = interfaces[at % interfaces.length];
    const agentSide = eni && { interface: eni, instanceProfile };
    return { ...instance, group: name, attributes, ...(agentSide && { agentSide }) };
  });
  registerInstances(ecs, cluster, instances);
}

function terminateFleet({ state, ecs }: AutoScalingContext, { name, size }: Fleet): void {
  removeInstances(ecs, name, size);
  delete state.fleets[name];
  delete ecs.state.groups[name];
}

/** Returns the capacity units that one instance contributes to its group. */
function getWeight({ DesiredCapacityType: unit }: JsonObject, source: LaunchSource): number {
  const { instanceType, weight } = source;
  if (unit === 'vcpu') return instanceType?.vcpus ?? weight;
  return unit === 'memory-mib' ? (instanceType?.memoryMebibytes ?? weight) : weight;
}

function readSizes(model: JsonObject, source: LaunchSource): FleetSizes {
  const weight = getWeight(model, source);
  const toInstanceCount = (property: string) =>
    Math.ceil(Number(model[property] ?? weight) / weight) || 0;
  return {
    min: toInstanceCount('MinSize'),
    max: toInstanceCount('MaxSize'),
    ...(model['DesiredCapacity'] !== undefined && { desired: toInstanceCount('DesiredCapacity') }),
  };
}

/** Combines the explicit Availability Zones with those of the known subnets. */
function resolveZones({ store, ecs }: AutoScalingContext, model: JsonObject): readonly string[] {
  const { VPCZoneIdentifier: subnets, AvailabilityZones: zones, SubnetId: subnet } = model;
  const zone = model['AvailabilityZone'];
  const given = [zones, zone].flat().filter((entry) => entry !== undefined);
  const found = [...splitNames(subnets), ...splitNames(subnet)].flatMap((id) => {
    const model = findResource(store, 'AWS::EC2::Subnet', id);
    return model?.['AvailabilityZone'] ?? [];
  });
  const all = [...new Set([...given, ...found].map(String))];
  return all.length > 0 ? all : DEFAULT_ZONES.map((letter) => `${ecs.env.region}${letter}`);
}
