import {
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
} from '../../base/common/index.ts';
import { listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import { toPolicyValues } from './conditions.ts';
import { findResourcePolicies, type IamSnapshot, parseIamPolicy } from './snapshot.ts';

/** For each type, the service, and each policy document with the names, URLs or ARNs that it governs. */
const POLICY_TYPES: readonly (readonly [
  type: string,
  service: string,
  read: (model: JsonObject, id: string) => readonly Attachment[],
])[] = [
  ['AWS::SQS::QueuePolicy', 'sqs', (model) => [[model, model['Queues']]]],
  ['AWS::SQS::QueueInlinePolicy', 'sqs', (model) => [[model, model['Queue']]]],
  ['AWS::SNS::TopicPolicy', 'sns', (model) => [[model, model['Topics']]]],
  ['AWS::SNS::TopicInlinePolicy', 'sns', (model) => [[model, model['TopicArn']]]],
  ['AWS::DynamoDB::Table', 'dynamodb', (model, id) => [[model['ResourcePolicy'], id]]],
  [
    'AWS::DynamoDB::GlobalTable',
    'dynamodb',
    ({ Replicas }, id) => filterObjects(Replicas).map((replica) => [replica['ResourcePolicy'], id]),
  ],
];

type Attachment = readonly [holder: JsonValue | undefined, targets: JsonValue | undefined];

/** Adds the policies of a queue, topic or table, which only an application's calls depend on. */
export function addDataPolicies(iam: IamSnapshot, store: ResourceStore, arn: string): IamSnapshot {
  const [, , service, , , resource = ''] = arn.split(':');
  const name = resource.split('/')[service === 'dynamodb' ? 1 : 0];
  const policies = POLICY_TYPES.filter(([, own]) => own === service).flatMap(([type, , read]) =>
    listResourcesOfType(store, type).flatMap(([id, model]) =>
      read(model, id).flatMap(([holder, targets]) => {
        const PolicyDocument = getMember(holder, 'PolicyDocument');
        const applies = toPolicyValues(targets).some((one) => one.split(/[:/]/).at(-1) === name);
        if (PolicyDocument === undefined || !applies) return [];
        return parseIamPolicy(`of ${arn}`, { type, id }, { PolicyDocument });
      }),
    ),
  );
  if (policies.length === 0) return iam;
  const all = [...findResourcePolicies(iam, arn), ...policies];
  return { ...iam, resourcePolicies: new Map([...iam.resourcePolicies, [arn, all]]) };
}
