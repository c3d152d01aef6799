// A resource that is only taken as created may not work. This tells what could follow from that.

import { isContainerServiceType, memoize } from '../../base/common/index.ts';
import {
  type CauseKind,
  creationOnly,
  type Finding,
  getPolicy,
  hasTrait,
  joinQuotedValues,
} from '../../base/findings/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import { findLateReferences } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';

const TYPES: { readonly [Kind in CauseKind]: RegExp } = {
  network: /::(EC2|EFS)::|::(LoadBalancer|Listener|ListenerRule)$/,
  permissions: /::(IAM|KMS)::|Policy$/,
  contents: /::(Logs|SecretsManager|SSM|ECR|EFS|S3|KMS|RDS)::/,
  images: /::(ECR|CodeBuild|Lambda)::/,
  capacity: /::(AutoScaling|EC2|IAM|ECS)::/,
  balancing: /::ElasticLoadBalancingV2::/,
  peers: /::(ServiceDiscovery|Route53)::/,
  anything: /./,
};

/** These define the task, or can contain or do anything. */
const UNIVERSAL_CAUSES = /TaskDefinition$|^Custom::|::CloudFormation::/;

const UNKNOWN_CONTENTS = /::Stack$|^Custom::Unknown$/;

/** These act on the resources that they refer to, so their users need not refer to them. */
const ATTACHMENTS =
  /(Associations?|Attachment|Policy|Permission|Ingress|Egress|Route|Gateway|Endpoint|Entry|CidrBlock|MountTarget|Listener|ListenerRule|RecordSet)$/;

export interface ResourceNode extends StackResource {
  readonly stack: Stack;
  /** Part of its definition was omitted, because the template was rejected. */
  readonly isPartial: boolean;
}

export function isTaskFinding({ code }: Finding): boolean {
  return getPolicy({ code }).causedBy !== undefined;
}

/**
 * Returns a test of whether a finding could follow from another fault in a continued world. Its
 * `isStatic` argument says that the template alone shows the finding.
 */
export function createConsequenceTest(
  world: World,
): (finding: Finding, isStatic: boolean) => boolean {
  const nodes = listNodes(world);
  const { listUsed, listNeeded, listInvolved } = createReferenceGraph(nodes);
  const faults = nodes.filter(({ isPartial, isAssumed }) => isPartial || isAssumed);
  const hasFailed = ({ stack, logicalId }: ResourceNode): boolean =>
    stack.waivedFailures?.some((event) => event.logicalId === logicalId) === true;
  // The reference of an attachment to its target can be the faulty value.
  const affects = (fault: ResourceNode, used: readonly ResourceNode[]): boolean =>
    used.includes(fault) || ATTACHMENTS.test(fault.type) || UNKNOWN_CONTENTS.test(fault.type);
  const placeholders = nodes.filter(hasFailed).flatMap(listPassedPlaceholders);
  return (finding, isStatic) => {
    if (placeholders.some((value) => joinQuotedValues(finding).includes(value))) return true;
    const { code, stackName, logicalId, severity } = finding;
    // A failed update has no cleanup, and the old tasks that it leaves would block one.
    const isCleanup =
      code === 'DELETE-FAILED' && finding.evidence.some(({ source }) => source === 'stack-event');
    if (isCleanup && (nodes.some(hasFailed) || world.continuation?.waivedKinds?.length))
      return true;
    const subject = nodes.find(
      (node) => node.stack.stackName === stackName && node.logicalId === logicalId,
    );
    if (subject === undefined) {
      // The finding is about an output, or about a resource that the update removes.
      const isFaulty = faults.some(
        ({ stack }) => logicalId !== null || stack.stackName === stackName,
      );
      return (
        !hasTrait(code, 'loses-data') &&
        (isFaulty || world.continuation?.rejections.has(stackName) === true)
      );
    }
    if (faults.length === 0 && severity === 'error') return false;
    const used = listUsed(subject);
    // An omission cannot cause an unknown key.
    if (subject.isPartial) return !hasTrait(code, 'unknown-key');
    if (isStatic) return used.some(({ isPartial }) => isPartial);
    const needed = listNeeded(subject);
    // An omitted property can replace its resource, and those that refer to it.
    if (hasTrait(code, 'loses-data')) return needed.some(({ isPartial }) => isPartial);
    // An assumed resource takes no time, which changes the order of the others.
    const isOrder =
      getPolicy(finding).warning === 'create-risk' || creationOnly.read(finding) === 'order';
    if (isOrder) {
      const involved =
        severity === 'error' ? listInvolved(subject).filter((node) => node !== subject) : [];
      if (faults.some((fault) => involved.includes(fault) || TYPES.balancing.test(fault.type)))
        return true;
      if (hasTrait(code, 'awaits-listener')) return false;
    }
    const causes = getPolicy({ code }).causedBy;
    if (causes === undefined) {
      if (severity !== 'error' && [subject, ...used].some(hasFailed)) return true;
      const inputs = [
        ...used,
        ...listInvolved(subject).filter(({ type }) => TYPES.network.test(type)),
      ];
      return faults.some((fault) => fault !== subject && affects(fault, inputs));
    }
    if (faults.length === 0) return false;
    // A finding about tasks can be on anything that their service needs.
    const related = nodes
      .filter((node) => node === subject || isContainerServiceType(node.type))
      .map(listInvolved)
      .filter((all) => all.includes(subject))
      .flat();
    return faults.some((fault) => {
      const isCause = causes.some((kind) => TYPES[kind].test(fault.type));
      if (isCause && hasTrait(code, 'found-by-name')) return true;
      const isGeneral = UNIVERSAL_CAUSES.test(fault.type) || isContainerServiceType(fault.type);
      return fault === subject || ((isCause || isGeneral) && affects(fault, related));
    });
  };
}

/** A nested stack gets `<logical ID>-<attribute>` for a parameter that could not be resolved. */
function listPassedPlaceholders({ stack, logicalId, properties }: ResourceNode): readonly string[] {
  const passed = JSON.stringify([properties['Parameters']]);
  return findLateReferences(stack.model.resources[logicalId]?.properties ?? {})
    .map((late) => `${late.logicalId}-${late.attribute?.replace(/^Outputs\./, '')}`)
    .filter((value) => passed.includes(value));
}

export function listNodes({ engine, continuation }: World): readonly ResourceNode[] {
  return Object.values(engine.stacks).flatMap((stack) => {
    const errors = continuation?.rejections.get(stack.stackName) ?? [];
    return Object.values(stack.resources).map((resource) => ({
      ...resource,
      stack,
      isPartial: errors.some((one) => !one.isRepaired && one.logicalId === resource.logicalId),
    }));
  });
}

/** Between stacks, a reference is a physical ID in a property. */
export function createReferenceGraph(nodes: readonly ResourceNode[]) {
  const attachments = nodes.filter(({ type }) => ATTACHMENTS.test(type));
  const listUsed = memoize((node: ResourceNode) => findUsed(node, nodes));
  const listAttached = memoize((node: ResourceNode) =>
    attachments.filter((other) => listUsed(other).includes(node)),
  );
  /** Includes the resource itself and indirect references. */
  function listNeeded(node: ResourceNode): readonly ResourceNode[] {
    const needed = new Set([node]);
    for (const one of needed) for (const next of listUsed(one)) needed.add(next);
    return [...needed];
  }
  /** Also includes what is attached to those resources, such as a subnet's routes. */
  function listInvolved(node: ResourceNode): readonly ResourceNode[] {
    const involved = new Set([node]);
    for (const one of involved) {
      for (const next of [...listUsed(one), ...listAttached(one)]) involved.add(next);
    }
    return [...involved];
  }
  return { listUsed, listNeeded, listInvolved: memoize(listInvolved) };
}

function findUsed(node: ResourceNode, nodes: readonly ResourceNode[]): readonly ResourceNode[] {
  const { dependsOn = [], properties } = node.stack.model.resources[node.logicalId] ?? {};
  const text = JSON.stringify([node.properties, properties]);
  return nodes.filter(
    ({ stack, logicalId, physicalId }) =>
      (stack === node.stack && dependsOn.includes(logicalId)) ||
      (physicalId && text.includes(physicalId)),
  );
}
