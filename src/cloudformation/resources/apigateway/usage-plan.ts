import { findResource, listResourcesOfType } from '../../../aws/resources/index.ts';
import { defineFailure, toArray } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { readString } from '../generic/rules.ts';

const STAGE_NOT_FOUND = defineFailure('stage-not-found', 'API Stage not found: {stage}', {
  variants: /^API Stage not found/,
  path: ['ApiStages'],
  hint: 'The usage plan must wait for the stage. Refer to the stage with !Ref, or add it to DependsOn.',
});

/**
 * The stages of an external API are assumed to exist.
 * Source: API Gateway API, CreateUsagePlan: apiStages; message observed on AWS.
 */
const checkStagesExist: Precondition = (plan, store) => {
  const stages = ['AWS::ApiGateway::Stage', 'AWS::ApiGateway::Deployment'].flatMap((type) =>
    listResourcesOfType(store, type).map(
      ([, { RestApiId, StageName }]) => `${RestApiId}:${StageName}`,
    ),
  );
  const missing = toArray(plan['ApiStages']).flatMap((apiStage) => {
    const [api, stage] = [readString(apiStage, 'ApiId'), readString(apiStage, 'Stage')];
    const isKnown = findResource(store, 'AWS::ApiGateway::RestApi', api ?? '') !== undefined;
    const name = `${api}:${stage}`;
    return isKnown && stage !== undefined && !stages.includes(name) ? [name] : [];
  });
  if (missing[0] === undefined) return undefined;
  return { ...STAGE_NOT_FOUND.create({ stage: missing[0] }), retry: true };
};

export const apigatewayUsagePlan: ResourceDefinition = {
  type: 'AWS::ApiGateway::UsagePlan',
  preconditions: [checkStagesExist],
  failures: [STAGE_NOT_FOUND],
};
