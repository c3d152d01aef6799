import { toObject } from '../../../../base/common/index.ts';
import { lookUp } from './data.ts';
import { addMainResource, reject, type SamNode } from './expansion.ts';
import { isSet, pick, toTagList, toText } from './values.ts';

export function expandSimpleTable(node: SamNode): void {
  const { PrimaryKey: key, ProvisionedThroughput: throughput, Tags: tags } = node.properties;
  const { Name: AttributeName, Type: type } = isSet(key)
    ? toObject(key)
    : { Name: 'id', Type: 'String' };
  const AttributeType = lookUp({ String: 'S', Number: 'N', Binary: 'B' }, type);
  const hint = 'Specify Name, and String, Number or Binary as Type.';
  if (AttributeName == null)
    reject(node, 'PrimaryKey', "Property 'PrimaryKey.Name' is required.", hint);
  if (AttributeType === undefined)
    reject(node, 'PrimaryKey', `Invalid 'Type' "${toText(type)}".`, hint);
  addMainResource(node, 'AWS::DynamoDB::Table', {
    ...pick(
      node.properties,
      'TableName ProvisionedThroughput SSESpecification PointInTimeRecoverySpecification',
    ),
    AttributeDefinitions: [{ AttributeName, AttributeType }],
    KeySchema: [{ AttributeName, KeyType: 'HASH' }],
    BillingMode: isSet(throughput) ? undefined : 'PAY_PER_REQUEST',
    Tags: isSet(tags) ? toTagList(tags) : undefined,
  });
}
