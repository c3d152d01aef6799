import {
  filterObjects,
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  type SourceSpan,
  UserError,
} from '../../../base/common/index.ts';
import { parseSource } from './fields.ts';
import type { Source } from './source.ts';

/** The response of one describe call. */
export interface Response {
  readonly file: string;
  readonly body: JsonObject;
  locate(path: Path): SourceSpan;
}

/** The fields to keep of each related response. */
const RELATED: { readonly [part: string]: readonly string[] } = {
  VpcConnector: ['Subnets', 'SecurityGroups'],
  AutoScalingConfiguration: ['MinSize', 'MaxSize', 'MaxConcurrency'],
  CustomDomains: ['DomainName', 'EnableWWWSubdomain'],
  WebACL: ['ARN'],
  Tags: ['Key', 'Value'],
  Role: ['PermissionsBoundary'],
};

/** Where a related response and the service name the same resource. */
const LINKS: readonly (readonly [inResponse: string, inService: string])[] = [
  ['VpcConnector.VpcConnectorArn', 'NetworkConfiguration.EgressConfiguration.VpcConnectorArn'],
  [
    'AutoScalingConfiguration.AutoScalingConfigurationArn',
    'AutoScalingConfigurationSummary.AutoScalingConfigurationArn',
  ],
  ['ServiceArn', 'ServiceArn'],
];

/** Reads the response of DescribeService and those of related calls. */
export function readResponses(service: Response, related: readonly Response[]): Source {
  const Service = service.body['Service'] ?? null;
  const parts = selectRelated(Service, related);
  const locate = (path: Path) =>
    (related.find(({ body }) => String(path[0]) in body) ?? service).locate(path);
  return parseSource({ Service, ...parts }, { locate, isDeferred: () => false });
}

/**
 * Extracts the parts of a `Source` from the responses of related calls.
 *
 * @throws UserError `InvalidTarget` if one is unknown, repeated, truncated or about another service
 */
export function selectRelated(service: JsonValue, related: readonly Response[]): JsonObject {
  const parts: JsonObject = {};
  for (const { file, body } of related) {
    const fail = (problem: string, hint: string) =>
      new UserError('InvalidTarget', `${file} ${problem}`, { hint });
    const [part, fields] = Object.entries(RELATED).find(([name]) => name in body) ?? [];
    if (part === undefined || fields === undefined) {
      throw fail(
        'is not the output of a supported command',
        'Specify the output of describe-vpc-connector, describe-auto-scaling-configuration, describe-custom-domains, list-tags-for-resource, get-web-acl-for-resource or get-role.',
      );
    }
    if (part in parts) throw fail(`repeats ${part}`, 'Specify one file of each kind.');
    if (body['NextToken']) throw fail('is truncated', 'Merge the pages and remove NextToken.');
    for (const [inResponse, inService] of LINKS) {
      const actual = getAtPath(body, inResponse.split('.'));
      const expected = getAtPath(service, inService.split('.'));
      if (typeof actual !== 'string' || typeof expected !== 'string') continue;
      // A template may omit the revision and the ID.
      if (`${actual}/`.startsWith(`${expected}/`)) continue;
      throw fail(`describes ${actual}`, `The service uses ${expected}. Describe that resource.`);
    }
    const pick = (item: JsonValue) =>
      Object.fromEntries(fields.map((name) => [name, getMember(item, name) ?? null]));
    const content = body[part] ?? null;
    if (Array.isArray(content)) parts[part] = filterObjects(content).map(pick);
    else parts[part] = isObject(content) ? pick(content) : content;
  }
  return parts;
}
