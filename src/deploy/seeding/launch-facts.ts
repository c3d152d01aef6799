import {
  appendDecodedParts,
  type FleetMetadata,
  type LaunchMetadata,
} from '../../aws/autoscaling/index.ts';
import { getMember, isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { NESTED_STACK } from '../../cloudformation/resources/index.ts';
import {
  isCustomType,
  type ReferenceResolver,
  type ResourceModel,
  resolve,
} from '../../input/language/index.ts';
import { findDeployedActor, getStackSettings, type World } from '../../runtime/world/index.ts';
import {
  assumeNestedTemplate,
  findNestedTemplate,
  getTemplateFiles,
  toTemplateReference,
} from '../targets/nested-template.ts';

export const LAUNCH_TYPES =
  /^AWS::(AutoScaling::(AutoScalingGroup|LaunchConfiguration)|EC2::(Instance|LaunchTemplate))$/;
const AGENT_CONFIG = /\bECS_CLUSTER\b|Initialize-ECSAgent|settings\.ecs\b/;
/** Public SSM parameters of AMIs that include the ECS agent. */
const ECS_IMAGE = /\/aws\/service\/(ecs\/|bottlerocket\/aws-ecs-|\S*ECS_Optimized)/;
const REPLACING_POLICIES = [
  'AutoScalingRollingUpdate',
  'AutoScalingReplacingUpdate',
  'InstanceRefresh',
];

/** Looks up an Auto Scaling group or instance in the stack that owns it, if any. */
export function getFleetFacts(world: World, name: string): FleetMetadata {
  const stack = Object.values(world.engine.stacks).find(
    ({ resources, deletedAtMs }) =>
      deletedAtMs === null &&
      Object.values(resources).some(
        ({ type, physicalId }) => physicalId === name && LAUNCH_TYPES.test(type),
      ),
  );
  if (stack === undefined) {
    return { imageParameters: {}, metadata: '', isReplaced: false, replacesInstances: false };
  }
  const resource = Object.values(stack.resources).find(({ physicalId }) => physicalId === name);
  const policy = resource && stack.model.resources[resource.logicalId]?.updatePolicy;
  return {
    ...getLaunchFacts(world, stack),
    isReplaced: listsAllInstances(getStackSettings(world, stack)?.scenario?.world),
    replacesInstances:
      isObject(policy) && REPLACING_POLICIES.some((key) => doesReplace(policy[key])),
  };
}

/** @param facts - The `world` of a scenario */
export function listsAllInstances(facts: JsonObject | undefined): boolean {
  return facts?.['instances'] !== undefined && facts['missing'] === undefined;
}

export function getLaunchFacts(world: World, stack: Stack): LaunchMetadata {
  return {
    imageParameters: getImageParameters(world, stack),
    association: findScriptAssociation(world, stack),
    trunkedBy: findDeployedActor(world, stack.place, {
      kind: 'account-setting',
      names: ['awsvpcTrunking'],
    }),
    metadata: listLaunchResources(stack)
      .map(({ metadata = null }) =>
        JSON.stringify(resolve(metadata, createLenientReferences(stack))),
      )
      .join('\n'),
  };
}

/** Documents of AWS that run no code of the user's. */
const MAINTENANCE_DOCUMENT = /^(AWS-(Update|Gather|\w*Patch)|AmazonCloudWatch-|AmazonInspector)/;

/** Targets are usually tags, so an association may apply to any instance of the stack tree. */
function findScriptAssociation({ engine }: World, stack: Stack): string | undefined {
  const root = engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  return listStackTree(engine, root)
    .flatMap(({ model }) => Object.values(model.resources))
    .find(
      ({ type, properties: { Name } }) =>
        type === 'AWS::SSM::Association' && !MAINTENANCE_DOCUMENT.test(String(Name)),
    )?.logicalId;
}

const UNSIMULATED_FLEETS = /^AWS::EC2::(EC2|Spot)Fleet$/;

/** Explains how instances that are not simulated could join the stack's clusters, if they could. */
export function describeUnknownInstances(world: World, stack: Stack): string | undefined {
  return listStackTree(world.engine, stack)
    .flatMap((member) =>
      Object.values(member.model.resources).map((resource) => ({ member, resource })),
    )
    .map(({ member, resource: { logicalId, type, properties } }) => {
      const { TemplateURL: url, AutoScalingGroupProvider: provider } = properties;
      const files = getTemplateFiles(world, member);
      const isAvailable =
        typeof url === 'string' &&
        (findNestedTemplate(url, files) ??
          assumeNestedTemplate(toTemplateReference(properties, member.model), files));
      if (type === NESTED_STACK && !isAvailable)
        return `the template of ${logicalId} is not available locally`;
      const isOutside = typeof getMember(provider, 'AutoScalingGroupArn') === 'string';
      if (isOutside) return `the Auto Scaling group of ${logicalId} is outside the stack`;
      return UNSIMULATED_FLEETS.test(type)
        ? `the instances of ${logicalId} are not simulated`
        : undefined;
    })
    .find((why) => why !== undefined);
}

/**
 * Explains how something could register instances in a cluster of a stack that has no recognizable
 * container instances. That requires the name of the cluster, which is usually generated.
 */
export function describeUnknownRegistration(
  world: World,
  root: Stack,
  cluster: string,
): string | undefined {
  const family = listStackTree(world.engine, root);
  if (!family.some(({ model }) => Object.values(model.resources).some(mayUseInstances)))
    return undefined;
  return family
    .map((stack) => {
      const owner = Object.values(stack.resources).find(
        ({ type, physicalId }) => type === 'AWS::ECS::Cluster' && physicalId === cluster,
      );
      if (owner === undefined) return undefined;
      const launcher = Object.values(stack.model.resources).find(
        ({ type, dependsOn }) =>
          (LAUNCH_TYPES.test(type) || isCustomType(type)) && dependsOn.includes(owner.logicalId),
      );
      if (launcher !== undefined) return `${launcher.logicalId} may register instances`;
      const isNamed =
        stack.model.resources[owner.logicalId]?.properties['ClusterName'] !== undefined;
      return isNamed ? 'instances outside the template can join it by name' : undefined;
    })
    .find((why) => why !== undefined);
}

function mayUseInstances({ type, properties }: ResourceModel): boolean {
  const capacity = properties['LaunchType'] ?? properties['CapacityProviderStrategy'] ?? '';
  return type === 'AWS::ECS::Service' && !JSON.stringify(capacity).includes('FARGATE');
}

/** Whether the stack or its nested stacks declare ECS instances, all of which are simulated. */
export function startsContainerInstances({ engine }: World, stack: Stack): boolean {
  const family = listStackTree(engine, stack);
  const types = family.flatMap(({ model }) => Object.values(model.resources));
  if (types.some(({ type }) => UNSIMULATED_FLEETS.test(type))) return false;
  return family.some(
    (member) =>
      listLaunchResources(member).length > 0 &&
      (Object.values(member.model.parameters).some(({ shown }) => ECS_IMAGE.test(shown)) ||
        listLaunchResources(member).some((resource) => startsAgent(JSON.stringify(resource)))),
  );
}

/** User data without late references is already Base64-encoded. */
function startsAgent(resource: string): boolean {
  return AGENT_CONFIG.test(appendDecodedParts(resource)) || ECS_IMAGE.test(resource);
}

function listLaunchResources({ model }: Stack): readonly ResourceModel[] {
  return Object.values(model.resources).filter(({ type }) => LAUNCH_TYPES.test(type));
}

function doesReplace(policy: JsonValue | undefined): boolean {
  return policy !== undefined && !(isObject(policy) && policy['WillReplace'] === false);
}

/** Maps AMI IDs to the names of the SSM parameters they came from. */
export function getImageParameters({ engine }: World, stack: Stack): { [imageId: string]: string } {
  const root = engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  const all = [root, stack].flatMap(({ model }) => Object.values(model.parameters));
  return Object.fromEntries(
    all
      .filter(({ type, shown }) => type.startsWith('AWS::SSM::') && shown.startsWith('/'))
      .map(({ value, shown }) => [String(value), shown]),
  );
}

/** Metadata can refer to resources that do not exist yet. */
function createLenientReferences({ resources }: Stack): ReferenceResolver {
  return {
    ref: (logicalId) => resources[logicalId]?.physicalId ?? logicalId,
    getAtt: (logicalId) => resources[logicalId]?.physicalId ?? logicalId,
    isPlaceholder: () => true,
  };
}
