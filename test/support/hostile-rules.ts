import { parseRuleAction, parseRuleCondition } from '../../src/aws/elbv2/routing-rules.ts';
import { type JsonObject, nextInt, seedRandom } from '../../src/base/common/index.ts';
import { buildProxyConfig } from '../../src/runtime/backing/load-balancers/haproxy-config.ts';

const FRAGMENTS = [
  ...['\n  bind :81', '\r', '\0', '\t', ' ', ' if ', ' }', '{ ', '-f', '--', '#', '\\', '\\x0A'],
  ...['"', "'", '$HOME', '%[env(HOME)]', '%', '(', ')', '[', ']', ',', '*', '?', '!', '||'],
  ...['#{host}', '#{path}', '#{', 'é', '😀', '\uD800', 'a', '/', '10.0.0.0/8'],
];

/** Builds a proxy configuration whose rules are full of text with a meaning to HAProxy. */
export function buildHostileConfig(seed: number) {
  const random = seedRandom(`hostile ${seed}`);
  const pick = () => FRAGMENTS[nextInt(random, FRAGMENTS.length)];
  const text = () => Array.from({ length: nextInt(random, 5) }, pick).join('');
  const conditions = (): readonly JsonObject[] => [
    { Field: 'path-pattern', Values: [text(), text()] },
    { Field: 'host-header', HostHeaderConfig: { Values: [text()], RegexValues: ['^a #"$'] } },
    { Field: 'http-header', HttpHeaderConfig: { HttpHeaderName: text(), Values: [text()] } },
    { Field: 'http-header', HttpHeaderConfig: { HttpHeaderName: 'X-A', Values: [text()] } },
    { Field: 'http-request-method', HttpRequestMethodConfig: { Values: [text()] } },
    { Field: 'query-string', QueryStringConfig: { Values: [{ Key: text(), Value: text() }] } },
    { Field: 'source-ip', SourceIpConfig: { Values: [text()] } },
  ];
  const fill = (...names: string[]) => Object.fromEntries(names.map((name) => [name, text()]));
  const actions = (): readonly JsonObject[] => [
    { Type: 'forward', TargetGroupArn: text() },
    { Type: 'redirect', RedirectConfig: fill('Protocol', 'Host', 'Port', 'Path', 'Query') },
    { Type: 'redirect', RedirectConfig: fill('Path', 'Query') },
    {
      Type: 'fixed-response',
      FixedResponseConfig: fill('StatusCode', 'ContentType', 'MessageBody'),
    },
  ];
  const rules = Array.from({ length: 5 }, actions)
    .flat()
    .map((action) => ({
      id: text(),
      conditions: conditions().map(parseRuleCondition),
      action: parseRuleAction([action]),
    }));
  return buildProxyConfig({
    idleTimeoutSeconds: 60,
    groups: {},
    targets: {},
    listeners: [{ protocol: 'HTTP', port: 80, hostPort: 20_080, rules }],
  });
}
