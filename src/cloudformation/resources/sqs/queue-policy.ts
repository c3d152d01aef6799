import { listEntries, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { useNameAsId } from '../generic/attributes.ts';
import { rejectIf } from '../generic/rules.ts';

const INVALID_PRINCIPAL = defineFailure(
  'invalid-policy',
  'Invalid value for the parameter Policy.',
);

/** Source: template reference, AWS::SQS::QueuePolicy: Queues; message observed on AWS. */
function validateQueuePolicy({ Queues: queues }: JsonObject): readonly RuleViolation[] {
  return listEntries(queues).flatMap(([index, queue]) =>
    rejectIf(
      toKnownString(queue)?.startsWith('arn:') === true,
      `The address ${toKnownString(queue)} is not valid for this endpoint.`,
      ['Queues', index],
      'A queue policy takes queue URLs. Use !Ref instead of !GetAtt <queue>.Arn.',
    ),
  );
}

export const sqsQueuePolicy: ResourceDefinition = {
  type: 'AWS::SQS::QueuePolicy',
  attributes: useNameAsId,
  requestRules: [validateQueuePolicy],
  missingPrincipal: () => INVALID_PRINCIPAL.create(),
  failures: [INVALID_PRINCIPAL],
};
