import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EcsState, getShiftedWeights } from '../../../../src/aws/ecs/index.ts';
import { listLoadBalancerRouting } from '../../../../src/aws/elbv2/index.ts';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { toWildcardRegex } from '../../../../src/runtime/backing/load-balancers/haproxy-text.ts';
import { buildHostileConfig } from '../../../support/hostile-rules.ts';

/** One word without quotes, comments or variables, and with only hexadecimal escapes. */
const WORD = String.raw`(?:[^\s"'#$\\{}]|\\x(?!00)[0-9A-F]{2})+`;
const SAMPLE = String.raw`path|query -i|var\(txn\.\w+\)(?: -i)?|req\.fhdr\([\w.-]+\) -i`;
const RULE_LINES = [
  String.raw`acl rule-\d+-\d (?:(?:${SAMPLE}) -m reg (?=[\^(])${WORD}|src [\d./]+|always_false)`,
  String.raw`acl rule-\d+ var\(txn\.rule\) -m int \d+`,
  String.raw`http-request set-var\(txn\.rule\) int\(\d+\) if !matched(?: rule-\d+-\d)+`,
  String.raw`http-request return status 30[12] hdr location ${WORD} if rule-\d+(?: published)?`,
  String.raw`http-request return status \d+(?: content-type [\w.+-]+/[\w.+-]+ file [\w/-]+)? if rule-\d+`,
  String.raw`use_backend group-\d+ if rule-\d+`,
];
const RULE_LINE = new RegExp(`^  (?:${RULE_LINES.join('|')})$`);
const OWN_EXPRESSIONS = /%%|%\[(?:var\(txn\.(?:host|query)\)|path,bytes\(1\)|query)\]/g;

test('template text adds no line, word or expression to a proxy configuration', () => {
  const split = (seed: number) => buildHostileConfig(seed).config.split('\n');
  const listFixed = (lines: readonly string[]) =>
    new Set(lines.filter((line) => !RULE_LINE.test(line) && !/^backend group-\d+$/.test(line)));
  const fixed = listFixed(split(0));
  for (let seed = 1; seed < 50; seed += 1) {
    const lines = split(seed);
    assert.deepEqual(listFixed(lines), fixed, `seed ${seed}`);
    for (const line of lines.filter((one) => one.includes('location')))
      assert.doesNotMatch(line.replace(OWN_EXPRESSIONS, ''), /%|\\x0[AD]/, `seed ${seed}`);
  }
});

test('only * and ? are special in a pattern', () => {
  const matches = (pattern: string, text: string) =>
    new RegExp(`^${toWildcardRegex(pattern)}$`).test(text);
  assert(matches('/a.b/*/v?', '/a.b/c/d/v1'));
  assert(matches('(a|b)+[$\\*', '(a|b)+[$*'));
  assert(!matches('/a.b', '/aXb'));
  assert(!matches('/v?', '/v'));
});

test('routing names the settings that it leaves out, and includes Classic listeners', () => {
  const store = createResourceStore();
  const put = (type: string, id: string, model: JsonObject) =>
    putResource(store, `AWS::ElasticLoadBalancing${type}`, id, model);
  const DefaultActions = [{ Type: 'authenticate-oidc' }, { Type: 'forward', TargetGroupArn: 'g' }];
  const listener = { LoadBalancerArn: 'app/shop/1', DefaultActions };
  put('V2::Listener', 'web', { ...listener, Protocol: 'HTTPS', Port: '443' });
  put('V2::Listener', 'dns', { ...listener, Protocol: 'UDP', Port: 53 });
  put('::LoadBalancer', 'old', { Listeners: [{ Protocol: 'ssl', LoadBalancerPort: '8443' }] });
  const summaries = listLoadBalancerRouting(store, (model) => model).map(
    ({ name, listeners, omitted }) =>
      `${name} ${listeners.map(({ protocol, port }) => `${protocol}:${port}`)} ${omitted}`,
  );
  assert.deepEqual(summaries, ['shop HTTPS:443 authentication,UDP', 'old TLS:8443 ']);
});

test('a canary shifts the weights of the production and test rules', () => {
  const advancedConfiguration = {
    alternateTargetGroupArn: 'second',
    productionListenerRule: 'production',
    testListenerRule: 'test',
  };
  const getWeights = (lifecycle: object) => {
    const settings = { loadBalancers: [{ targetGroupArn: 'first', advancedConfiguration }] };
    const deployments = [{ status: 'PRIMARY', revision: { settings }, lifecycle }];
    const state = { services: { web: { status: 'ACTIVE', deployments } } };
    return [...getShiftedWeights(state as unknown as EcsState)].map(
      ([rule, groups]) => `${rule} ${groups.map(({ group, weight }) => `${group}=${weight}`)}`,
    );
  };
  const canary = { strategy: 'CANARY', testPercent: 100, productionPercent: 5 };
  assert.deepEqual(getWeights({ ...canary, blue: 'old', alternate: true }), [
    'test second=1000,first=0',
    'production second=50,first=950',
  ]);
  assert.equal(getWeights({ ...canary, blue: null })[1], 'production first=1000,second=0');
  assert.deepEqual(getWeights({ strategy: 'ROLLING' }), []);
});
