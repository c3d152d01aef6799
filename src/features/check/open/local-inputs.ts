// Keeps the facts of an AWS account away from containers, which can reach the network.
// An export, a parameter or a deployed template can hold a password or the address of a real database.

import {
  getMember,
  isObject,
  type JsonValue,
  mayNameSecret,
  toArray,
  toObject,
} from '../../../base/common/index.ts';
import {
  findDeployedStack,
  getDeployedParameters,
  openDeployedTarget,
} from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../input/scenario/index.ts';

/** Only a user writes these. */
const LOCAL_SECTIONS = ['vpc_cidr', 'subnets', 'artifacts', 'functions'];
const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';
const IMAGE_KEYS = ['Image', 'ImageIdentifier'];
const UNUSED_KEYS = ['Description', 'Metadata', 'Outputs', 'CDKMetadata'];
/** An image in ECR, a target group, or the ARN of a secret, for which a container gets a placeholder. */
const REFERENCE =
  /^(\d{12}\.dkr[.-]ecr[\w./:@-]+|arn:[\w-]+:(secretsmanager|ssm|elasticloadbalancing(?=.*:targetgroup\/)):[\w./:@+=-]+)$/;
/** A short word, a path, a resource type or the name of an asset. None is the address of a host. */
const PLAIN = /^([\w -]{0,19}|\/[\w/-]{0,40}|AWS(::\w+)+|[a-f\d]{64}\.(zip|json))$/;

/** Returns what a scenario says apart from the resources of an account. */
export function omitFacts(scenario: Scenario): Scenario {
  const sections = Object.entries(scenario.world).filter(([key]) => LOCAL_SECTIONS.includes(key));
  return { ...scenario, images: {}, world: Object.fromEntries(sections) };
}

/** Like `omitFacts`, but keeps the health checks of target groups, which lead a container nowhere. */
export function toLocalScenario(facts: Scenario): Scenario {
  const local = omitFacts(facts);
  const groups = Object.entries(toObject(getMember(facts.world['resources'], TARGET_GROUP)));
  if (groups.length === 0) return local;
  const exports = Object.entries(toObject(facts.world['exports'])).filter(([, value]) =>
    groups.some(([arn]) => arn === value),
  );
  const checks = groups.map(([arn, model]) => {
    const { VpcId, LoadBalancerArns, ...check } = toObject(model);
    return [arn, check];
  });
  const resources = { [TARGET_GROUP]: Object.fromEntries(checks) };
  return { ...local, world: { ...local.world, exports: Object.fromEntries(exports), resources } };
}

/** Adds the deployed parameter values that select an image or a variant of the template. */
export function addHarmlessValues<Target extends StackTarget>(
  stack: Target,
  { world }: Scenario,
): Target {
  const { body } = stack.template;
  const declarations = toObject(body['Parameters']);
  const images = JSON.stringify(listImageValues(body['Resources'] ?? null));
  const values = Object.entries(getDeployedParameters(world, stack.stackName)).filter(
    ([name, value]) => {
      const declared = getMember(declarations, name);
      if (declared === undefined || String(getMember(declared, 'NoEcho')) === 'true') return false;
      const allowed = toArray(getMember(declared, 'AllowedValues')).map(String);
      if (allowed.length > 0) return allowed.includes(value);
      const isNumber = getMember(declared, 'Type') === 'Number' && !mayNameSecret(name);
      const isImage = images.includes(`{"Ref":"${name}"}`) || images.includes(`\${${name}}`);
      return isNumber || isImage || REFERENCE.test(value);
    },
  );
  return { ...stack, parameters: { ...Object.fromEntries(values), ...stack.parameters } };
}

function listImageValues(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value.flatMap(listImageValues);
  return Object.entries(toObject(value)).flatMap(([key, member]) =>
    IMAGE_KEYS.includes(key) ? [member] : listImageValues(member),
  );
}

/** Returns the deployed version of a stack, unless it has a value that only the account may know. */
export function openDeployedControl(head: StackTarget, facts: Scenario): StackTarget | undefined {
  const deployed = findDeployedStack(facts.world, head.stackName);
  // The URL of a nested template would lead to the file of the change.
  if (!isObject(deployed) || deployed['nested'] !== undefined) return undefined;
  const own = openDeployedTarget(head, { template: deployed['template'] ?? '' });
  const known = new Set(listTexts(head.template.body).map(({ text }) => text));
  const isHarmless = listTexts(own.template.body).every(
    ({ text, isSecret }) =>
      known.has(text) || REFERENCE.test(text) || (!isSecret && PLAIN.test(text)),
  );
  if (!isHarmless) return undefined;
  const { parameters } = addHarmlessValues({ ...own, parameters: {} }, facts);
  return { ...own, parameters: { ...own.parameters, ...parameters } };
}

interface Text {
  readonly text: string;
  readonly isSecret: boolean;
}

/** Omits images, and what no container receives. */
function listTexts(value: JsonValue, isSecret = false): readonly Text[] {
  if (Array.isArray(value)) return value.flatMap((item) => listTexts(item, isSecret));
  if (!isObject(value)) return [{ text: String(value), isSecret }];
  const { Name: name } = value;
  return Object.entries(value).flatMap(([key, member]) => {
    if ([...IMAGE_KEYS, ...UNUSED_KEYS, 'Ref', 'Fn::GetAtt'].includes(key)) return [];
    if (key === 'Name' && 'Value' in value) return [];
    const label = key === 'Value' && typeof name === 'string' ? name : key;
    return listTexts(member, isSecret || key === 'Command' || mayNameSecret(label));
  });
}
