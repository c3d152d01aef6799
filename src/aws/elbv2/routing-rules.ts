import { filterObjects, getMember, isObject, type JsonObject } from '../../base/common/index.ts';
import { listKnownStrings, toKnownNumber, toKnownString } from '../resources/index.ts';

/** Matches a request if any of its values does. Patterns can contain the wildcards `*` and `?`. */
export type RuleCondition =
  | ({ readonly field: 'host-header' | 'path-pattern' } & TextMatch)
  | ({ readonly field: 'http-header'; readonly name: string } & TextMatch)
  | { readonly field: 'http-request-method' | 'source-ip'; readonly values: readonly string[] }
  | {
      readonly field: 'query-string';
      readonly pairs: readonly { readonly key: string; readonly value: string }[];
    };

interface TextMatch {
  readonly values: readonly string[];
  readonly regexes: readonly string[];
}

export interface TargetGroupWeight {
  /** A target group ARN or the name of a Classic Load Balancer. */
  readonly group: string;
  readonly weight: number;
}

/** The parts of a redirect can contain keywords such as `#{host}`. */
export type RuleAction =
  | { readonly type: 'forward'; readonly groups: readonly TargetGroupWeight[] }
  | {
      readonly type: 'fixed-response';
      readonly status: number;
      readonly contentType: string;
      readonly body: string;
    }
  | ({ readonly type: 'redirect'; readonly status: 301 | 302 } & {
      readonly [Part in 'protocol' | 'host' | 'port' | 'path' | 'query']: string;
    });

export interface RoutingRule {
  /** The ARN of the rule, or of the listener for its default action. */
  readonly id: string;
  /** All must match. */
  readonly conditions: readonly RuleCondition[];
  readonly action: RuleAction;
}

/** Unresolved values are omitted, so they match no request. */
export function parseRuleCondition(condition: JsonObject): RuleCondition {
  const read = (config: string, name: string) =>
    getMember(condition[config], name) ?? condition[name];
  const readValues = (config: string) => listKnownStrings(read(config, 'Values'));
  const readMatch = (config: string) => ({
    values: readValues(config),
    regexes: listKnownStrings(read(config, 'RegexValues')),
  });
  const { Field: field } = condition;
  switch (field) {
    case 'host-header':
      return { field, ...readMatch('HostHeaderConfig') };
    case 'http-header': {
      const name = toKnownString(read('HttpHeaderConfig', 'HttpHeaderName')) ?? '';
      return { field, name, ...readMatch('HttpHeaderConfig') };
    }
    case 'http-request-method':
      return { field, values: readValues('HttpRequestMethodConfig') };
    case 'source-ip':
      return { field, values: readValues('SourceIpConfig') };
    case 'query-string': {
      const pairs = filterObjects(read('QueryStringConfig', 'Values')).flatMap(({ Key, Value }) => {
        const [key, value] = [toKnownString(Key ?? '*'), toKnownString(Value)];
        return key === undefined || value === undefined ? [] : { key, value };
      });
      return { field, pairs };
    }
    default:
      return { field: 'path-pattern', ...readMatch('PathPatternConfig') };
  }
}

const ROUTING_ACTIONS: readonly unknown[] = ['forward', 'redirect', 'fixed-response'];

/** Other actions authenticate the client first. */
export function isRoutingAction({ Type }: JsonObject): boolean {
  return ROUTING_ACTIONS.includes(Type);
}

/** Without a routing action, the result forwards to no target group. */
export function parseRuleAction(actions: readonly JsonObject[]): RuleAction {
  const { Type, TargetGroupArn, ForwardConfig, RedirectConfig, FixedResponseConfig } =
    actions.find(isRoutingAction) ?? {};
  const config = Type === 'redirect' ? RedirectConfig : FixedResponseConfig;
  const read = (name: string) => toKnownString(isObject(config) ? config[name] : undefined);
  if (Type === 'redirect') {
    return {
      type: Type,
      status: read('StatusCode') === 'HTTP_301' ? 301 : 302,
      protocol: read('Protocol') ?? '#{protocol}',
      host: read('Host') ?? '#{host}',
      port: read('Port') ?? '#{port}',
      path: read('Path') ?? '/#{path}',
      query: read('Query') ?? '#{query}',
    };
  }
  if (Type === 'fixed-response') {
    const status = read('StatusCode') ?? '';
    return {
      type: Type,
      status: /^[245]\d\d$/.test(status) ? Number(status) : 503,
      contentType: read('ContentType') ?? 'text/plain',
      body: read('MessageBody') ?? '',
    };
  }
  const weighted = filterObjects(getMember(ForwardConfig, 'TargetGroups'));
  const entries: readonly JsonObject[] =
    weighted.length > 0 ? weighted : [{ TargetGroupArn: TargetGroupArn ?? null }];
  const groups = entries.flatMap((entry) => {
    const group = toKnownString(entry['TargetGroupArn']);
    return group === undefined ? [] : { group, weight: toKnownNumber(entry['Weight']) ?? 1 };
  });
  return { type: 'forward', groups };
}
