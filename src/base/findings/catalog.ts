/** How every command treats the findings of one code. */
export interface FindingPolicy {
  /**
   * What a warning is about. A `risk` qualifies a stable prediction. A `create-risk` also ends once
   * the resources exist. An `update-cost` and `advice` do not affect whether the operation completes.
   */
  readonly warning: 'risk' | 'create-risk' | 'update-cost' | 'advice';
  /**
   * The template values that can cause an error, which `--invent` may have chosen: `none`, the one
   * at the `located` property, that one and the properties that match a pattern, the `port-rules`
   * of a security group, or the resources of a `policy`.
   */
  readonly values: 'none' | 'located' | RegExp | 'port-rules' | 'policy';
  /**
   * Whether the title is our `own` or a message from `aws`, which stays verbatim. A `generic` title
   * names no cause, so a specific finding replaces it.
   */
  readonly title: 'own' | 'aws' | 'generic';
  /** The scenario keys that can cause an error. */
  readonly scenario: readonly string[];
  /** A fix that works while a stack on AWS is waiting, because ECS keeps retrying. */
  readonly liveFix?: string;
  /** What a simulation needs to know, and AWS does not report, to verify a fix. */
  readonly unobserved?: string;
}

export const PORTS = /^(ContainerPort|HostPort|FromPort|ToPort|HealthCheckPort)$/;
const CONTAINER_NAMES = /^(Name|ContainerName|ContainerPort|PortName)$/;
const SIZES = /^(Cpu|Memory|MemoryReservation)$/;
const COUNTS = /^(DesiredCapacity|M(in|ax)Size)$/;
const INSTANCES = /^(InstanceType|DesiredCapacity|M(in|ax)Size)$/;
const CAPACITY = /^(Cpu|Memory|MemoryReservation|InstanceType|DesiredCapacity|M(in|ax)Size)$/;

/** The stable finding codes. Each has an explanation in `data/findings.json`. */
const CATALOG = {
  'TEMPLATE-REFUSED': { warning: 'risk', values: 'located', title: 'aws', scenario: ['ssm'] },
  'INPUT-UNUSABLE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'APP-NOT-SYNTHESIZED': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'CDK-ERROR-ANNOTATION': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'CAPABILITIES-MISSING': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'TEMPLATE-LARGE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'SUPPRESSION-INVALID': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'PROPERTY-MISSING': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'PROPERTY-UNKNOWN': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'PROPERTY-TYPE': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'PROPERTY-VALUE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PROPERTY-COMBINATION': { warning: 'risk', values: 'none', title: 'own', scenario: [] },
  'SUB-MISSING': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'FUNCTION-IN-TEXT': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-TASK-SIZE': { warning: 'risk', values: SIZES, title: 'own', scenario: [] },
  'ECS-PORT': { warning: 'risk', values: PORTS, title: 'own', scenario: [] },
  'ECS-CONTAINER-DEPENDENCY': {
    warning: 'risk',
    values: CONTAINER_NAMES,
    title: 'own',
    scenario: [],
  },
  'ECS-LOG-CONFIGURATION': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-HEALTH-CHECK': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-LOAD-BALANCER': { warning: 'risk', values: CONTAINER_NAMES, title: 'own', scenario: [] },
  'ECS-NETWORK': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-CAPACITY': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-PLACEMENT': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-DISCOVERY': { warning: 'risk', values: CONTAINER_NAMES, title: 'own', scenario: [] },
  'ECS-DEPLOYMENT': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ECS-REQUEST': { warning: 'risk', values: 'located', title: 'aws', scenario: [] },
  'ECS-ROLLOUT-HOLDS': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'ECS-NO-CIRCUIT-BREAKER': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'NAME-TAKEN': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'DATA-LOSS': { warning: 'update-cost', values: 'located', title: 'own', scenario: [] },
  DOWNTIME: { warning: 'update-cost', values: 'located', title: 'own', scenario: [] },
  'CONTAINER-EXITED': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'ESSENTIAL-ENDED': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'OUT-OF-MEMORY': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'WRONG-PLATFORM': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'IMAGE-NOT-PULLED': {
    warning: 'risk',
    values: 'located',
    title: 'own',
    scenario: ['images'],
    liveFix: 'Push the image',
  },
  'IMAGE-BUILD-FAILED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'IMAGE-BUILD-UNAVAILABLE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'IMAGE-NOT-DEPLOYED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PROGRAM-MISSING': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'CONTAINER-REFUSED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PORT-TAKEN': {
    warning: 'risk',
    values: COUNTS,
    title: 'own',
    scenario: ['instances', 'running_tasks'],
  },
  'NO-INSTANCES': {
    warning: 'risk',
    values: INSTANCES,
    title: 'own',
    scenario: ['subnets', 'instances'],
  },
  'NO-ROOM': {
    warning: 'risk',
    values: CAPACITY,
    title: 'own',
    scenario: ['instances', 'running_tasks'],
    unobserved: 'the container instances (world.instances)',
  },
  'TARGET-UNHEALTHY': {
    warning: 'risk',
    values: 'located',
    title: 'own',
    scenario: ['images'],
    unobserved: 'when the container listens and which paths it serves (listens, paths)',
  },
  'CHECK-FAILS': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'CONTAINER-WAITS': { warning: 'risk', values: 'located', title: 'own', scenario: ['images'] },
  'ALARM-DETECTED': { warning: 'risk', values: 'located', title: 'own', scenario: ['alarms'] },
  'TASK-CANNOT-REACH': {
    warning: 'risk',
    values: 'port-rules',
    title: 'own',
    scenario: ['subnets', 'vpc_cidr'],
  },
  'TASK-NOT-ALLOWED': {
    warning: 'risk',
    values: 'policy',
    title: 'own',
    scenario: [],
    liveFix: 'Grant the missing permission',
  },
  'TASK-LACKS': {
    warning: 'risk',
    values: 'none',
    title: 'own',
    scenario: ['log_groups', 'secrets', 'ssm', 'buckets'],
    liveFix: 'Create the missing resource',
  },
  'AWS-CALL-DENIED': { warning: 'risk', values: 'policy', title: 'own', scenario: [] },
  'AWS-CALL-UNREACHABLE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'CONNECTION-BLOCKED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'RESOURCE-NOT-GRANTED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'RESOURCE-UNREACHABLE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'SERVICE-REQUEST': { warning: 'risk', values: 'located', title: 'aws', scenario: [] },
  'SERVICE-BEFORE-LISTENER': { warning: 'create-risk', values: 'none', title: 'own', scenario: [] },
  'CREATED-TOO-EARLY': { warning: 'create-risk', values: 'none', title: 'own', scenario: [] },
  'CERTIFICATE-WAITS': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'SERVICE-ENDS': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'MAY-BE-REJECTED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PROPERTY-KEPT': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'DOCUMENTATION-DIFFERS': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'PORT-NOT-EXPOSED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PATH-NOT-SERVED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'PORT-PRIVILEGED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'HOST-NOT-ALLOWED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'VOLUME-NOT-WRITABLE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'HEAP-EXCEEDS-MEMORY': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'BALANCER-UNREACHABLE': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'IMAGE-ENDS': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'INSTANCES-RECYCLED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'NAMES-UNRESOLVED': { warning: 'advice', values: 'located', title: 'own', scenario: [] },
  'NOT-SIMULATED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'SCENARIO-NOT-APPLIED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'FACTS-UNREAD': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'VALUE-INVENTED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'RESOURCE-FAILED': {
    warning: 'risk',
    values: 'located',
    title: 'generic',
    scenario: ['secrets', 'ssm', 'buckets', 'functions', 'signals'],
  },
  'SERVICE-NOT-STABLE': {
    warning: 'risk',
    values: 'located',
    title: 'own',
    scenario: ['functions', 'pauses'],
  },
  'ONLY-HERE': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'ENGINE-LOST': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'BASE-FAILED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'STACK-FAILED': { warning: 'risk', values: 'located', title: 'generic', scenario: ['importers'] },
  'STACK-WAITS': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'DEPLOYMENT-FAILED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'STACK-BLOCKED': { warning: 'risk', values: 'located', title: 'own', scenario: [] },
  'DELETE-FAILED': {
    warning: 'advice',
    values: 'none',
    title: 'own',
    scenario: ['running_tasks', 'not_empty', 'importers', 'functions'],
  },
} satisfies { readonly [code: string]: FindingPolicy };

export type FindingCode = keyof typeof CATALOG;

export const FINDING_CODES = Object.keys(CATALOG) as readonly FindingCode[];

export function isFindingCode(text: string): text is FindingCode {
  return Object.hasOwn(CATALOG, text);
}

export function getPolicy({ code }: { readonly code: FindingCode }): FindingPolicy {
  return CATALOG[code];
}
