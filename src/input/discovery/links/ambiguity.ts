// Says what is not checked if it is unclear which template provides a value.

import { viewTemplate } from '../../language/index.ts';
import type { ProjectChoice } from '../model.ts';
import type { StackInterface } from './stack-interface.ts';

/** The checks that need the real resources, by the start of their types. */
const CHECKS: readonly (readonly [string, RegExp])[] = [
  ['routes', /^AWS::EC2::(VPC|Subnet|Route|NatGateway)/],
  ['security group rules', /^AWS::EC2::SecurityGroup/],
  ['listeners and target groups', /^AWS::ElasticLoadBalancingV2::/],
  ['permissions', /^AWS::IAM::/],
  ['cluster capacity', /^AWS::(AutoScaling::|ECS::CapacityProvider)/],
  ['mount targets', /^AWS::EFS::/],
  ['secret keys', /^AWS::SecretsManager::/],
];

/** @param what - The values that the providers have in common, such as `the same imports` */
export function describeAmbiguity(
  consumer: StackInterface,
  providers: readonly StackInterface[],
  what: string,
): ProjectChoice {
  const types = providers
    .flatMap(({ parsed }) => viewTemplate(parsed.template).listResources())
    .map(({ type }) => type);
  const checks = CHECKS.flatMap(([name, type]) =>
    types.some((one) => type.test(one)) ? name : [],
  );
  const unchecked = checks.length > 0 ? checks.join(', ') : 'resources';
  return {
    kind: 'dependency',
    subject: consumer.parsed.stack.template,
    chosen: null,
    alternatives: [...new Set(providers.map(({ parsed }) => parsed.stack.template))],
    reason: `several templates provide ${what}, so none is used and these are not checked: their ${unchecked}; to choose, list all deployed templates under "stacks" in overcast-cfn.yml`,
  };
}

/** Names the templates whose exports fit too few imports to guess their stack names or parameters. */
export function describeCoincidence(
  consumer: StackInterface,
  providers: readonly StackInterface[],
): readonly ProjectChoice[] {
  const alternatives = [...new Set(providers.map(({ parsed }) => parsed.stack.template))];
  const subject = consumer.parsed.stack.template;
  const reason =
    'a few of its imports fit another template only with a guessed stack name or parameter, so they get placeholders; to link it, list both templates with their stack names and parameters under "stacks" in overcast-cfn.yml';
  return providers.length > 0
    ? [{ kind: 'dependency', subject, chosen: null, alternatives, reason }]
    : [];
}
