/** Recognizes an imported resource by its attributes, because `id` is not always the import ID. */
import { asString, type JsonObject } from '../../../base/common/index.ts';

type Read = (attribute: string) => string;

const join =
  (separator: string, ...attributes: string[]) =>
  (read: Read) =>
    attributes.map(read).join(separator);
const getLast = (text: string, separator: string) => text.split(separator).at(-1);
const getBus = (read: Read) => read('event_bus_name') || 'default';
const TARGET = ['service_namespace', 'resource_id', 'scalable_dimension'];

/** The import ID of each type for which it can differ from both `id` and `arn`. */
const IMPORT_IDS = new Map<string, (read: Read) => string | undefined>(
  Object.entries({
    aws_appautoscaling_policy: join('/', ...TARGET, 'name'),
    aws_appautoscaling_target: join('/', ...TARGET),
    aws_cloudwatch_event_rule: (read) => `${getBus(read)}/${read('name')}`,
    aws_cloudwatch_event_target: (read) => `${getBus(read)}/${read('rule')}/${read('target_id')}`,
    aws_db_instance: (read) => read('identifier'),
    aws_ecs_cluster: (read) => read('name'),
    aws_ecs_cluster_capacity_providers: (read) => read('cluster_name'),
    aws_ecs_service: (read) => `${getLast(read('cluster'), '/')}/${read('name')}`,
    aws_iam_role_policy_attachment: join('/', 'role', 'policy_arn'),
    aws_lambda_permission: (read) => {
      const name = [getLast(read('function_name'), ':function:'), read('qualifier')];
      return `${name.filter(Boolean).join(':')}/${read('statement_id')}`;
    },
    aws_route: (read) => {
      const destinations = ['cidr_block', 'ipv6_cidr_block', 'prefix_list_id'];
      return `${read('route_table_id')}_${destinations.map((name) => read(`destination_${name}`)).join('')}`;
    },
    aws_route53_record: (read) =>
      [read('zone_id'), read('fqdn') || read('name'), read('type'), read('set_identifier')]
        .filter(Boolean)
        .join('_'),
    aws_route_table_association: join('/', 'subnet_id', 'route_table_id'),
    aws_security_group_rule: join('_', 'security_group_id', 'type'),
    aws_service_discovery_private_dns_namespace: join(':', 'id', 'vpc'),
    aws_wafv2_web_acl: join('/', 'id', 'name', 'scope'),
    aws_wafv2_web_acl_association: join(',', 'web_acl_arn', 'resource_arn'),
  } satisfies { [type: string]: (read: Read) => string | undefined }),
);

/** Removes the parts of an ID that the provider rewrites, or that change with a deployment. */
function normalizeId(type: string, id: string): string {
  // RDS and Route 53 store names in lower case.
  const text = id.toLowerCase();
  if (type === 'aws_ecs_task_definition') return text.replace(/:\d+$/, '');
  if (type === 'aws_security_group_rule') return text.split('_', 2).join('_');
  if (type === 'aws_route') return text.replace(/(?<=_)[^_/]+(?=\/)/, normalizeAddress);
  if (type.startsWith('aws_cloudwatch_event_')) return text.replace(/^arn:.*?:event-bus\//, '');
  if (type.startsWith('aws_route53_'))
    return text.replace('/hostedzone/', '').replace('\\052', '*').replace('._', '_');
  // SQS has two host names for each Region.
  return type.startsWith('aws_sqs_') ? text.replace(/^https?:\/\/[^/]+/, '') : text;
}

/** The provider finds a route by any notation of an IPv6 address, and stores that of EC2. */
function normalizeAddress(address: string): string {
  const url = `http://[${address}]`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : address;
}

/** The `arn` of an event target is that of what it invokes, which can be in any account or Region. */
export function getOwnArn(type: string, values: JsonObject): string | undefined {
  return type === 'aws_cloudwatch_event_target' ? undefined : asString(values['arn']);
}

/** Whether the attributes are those of the resource that `importId` imports. */
export function hasImportId(type: string, values: JsonObject, importId: string): boolean {
  const read: Read = (attribute) => asString(values[attribute]) ?? '';
  const expected = normalizeId(type, importId);
  const ids = [read('id'), getOwnArn(type, values), IMPORT_IDS.get(type)?.(read)];
  return ids.some((id) => id && normalizeId(type, id) === expected);
}
