// Reads whether the production listener rule of a deployed service is left between two target groups.

import { listActions, listWeights } from '../../../analysis/evidence/index.ts';
import { jsonEquals } from '../../../base/common/index.ts';
import { type Aws, readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import type { DeployedResource, Facts } from './facts.ts';
import { findModel } from './own-resources.ts';
import type { Reader } from './reader.ts';

interface ServiceRules extends DeployedResource {
  readonly rules: readonly string[];
}

/** A running deployment moves the weights itself, so they say nothing about the next one. */
export function listSettledRules({ deployments = [], loadBalancers = [] }: Aws.Service): string[] {
  const isSettled =
    deployments.length === 1 && deployments.every((one) => one.rolloutState !== 'IN_PROGRESS');
  return loadBalancers
    .flatMap(({ advancedConfiguration }) => advancedConfiguration?.productionListenerRule ?? [])
    .filter((arn) => isSettled && arn.includes(':listener-rule/'));
}

export const runningTrafficReader: Reader<ServiceRules> = {
  actions: ['elasticloadbalancing:DescribeRules'],
  describe: ({ path }) => `the weights of the production listener rule of ${path}`,
  async read(facts, service) {
    for (const arn of service.rules.filter((rule) => !isRewritten(facts, rule))) {
      const read = readAll(facts.reader, 'elasticloadbalancing', 'DescribeRules', {
        RuleArns: [arn],
      });
      const rule = (await unlessNotFound(/NotFound/, read))?.Rules?.find(
        ({ RuleArn }) => RuleArn === arn,
      );
      const serving = listActions(rule)
        .flatMap(listWeights)
        .filter(([, weight]) => weight > 0);
      if (serving.length > 1) facts.splitRules.set(arn, Object.fromEntries(serving));
    }
    return undefined;
  },
};

/** An update of a rule can restore the weights of its template. */
function isRewritten({ deployed, templates }: Facts, arn: string): boolean {
  const rule = deployed.find(({ physicalId }) => physicalId === arn);
  const [before, after] = [templates.base, templates.head].map(
    (stacks) => (rule && findModel(stacks, rule)?.properties) ?? null,
  );
  return !jsonEquals(before ?? null, after ?? null);
}
