import { matchesGlob } from '../../../base/common/index.ts';
import { getScope } from '../adopt/services.ts';
import { getAdoptedNames } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import { isDualStack, listConnectorGroups, type Source } from '../translate/source.ts';
import type { Resolver } from './resolver.ts';
import { describeTakenPriority, getRuleFile } from './shared-claims.ts';

const HINT = 'Set alb to dedicated.';

/** Resolves the environment's load balancer, if the operator chose to share it. */
export function resolveSharedLoadBalancer(
  resolver: Resolver,
  source: Source,
  serviceAddress: string,
  host = resolver.answers.new_host ?? source.CustomDomains?.[0]?.DomainName ?? '',
): Migration['shared'] {
  const { facts, answers, block } = resolver;
  if (answers.alb !== 'shared') return undefined;
  const { sharedLoadBalancer: balancer } = facts;
  if (!balancer)
    return block(
      'shared_alb_missing',
      'The adopted root has no load balancer of the environment.',
      HINT,
    );
  const { arn, listenerArn, rules, webAcl = 'none' } = balancer;
  const { alb_rule_priority: priority } = answers;
  const acl = source.WebACL?.ARN ?? 'none';
  if (!listenerArn) block('shared_alb_listener', `${arn} has no listener on port 443.`, HINT);
  if (webAcl !== acl)
    block(
      'shared_alb_web_acl',
      `The web ACL of the load balancer is ${webAcl}, and that of the service is ${acl}. A change would affect every service behind the load balancer.`,
      HINT,
    );
  if (isDualStack(source))
    block(
      'shared_alb_ipv6',
      'The service is dual-stack, and whether the shared load balancer is dual-stack is unknown.',
      HINT,
    );
  for (const rule of rules) {
    if (rule.priority === priority)
      block(
        'alb_rule_priority',
        `The listener already has a rule with priority ${priority}.`,
        'Choose an unused priority.',
      );
    if (priority && rule.priority < priority && rule.hosts.length === 0)
      block(
        'alb_rule_priority',
        `The rule with priority ${rule.priority} has no host condition, so it can take requests for ${host}.`,
        `Choose a priority below ${rule.priority}, or set alb to dedicated.`,
      );
    if (rule.hosts.some((pattern) => matchesHost(pattern, host)))
      block(
        'shared_alb_host_routed',
        `The rule with priority ${rule.priority} already routes ${host}.`,
        HINT,
      );
  }
  checkClaims(resolver, serviceAddress);
  // The tasks admit the first group, which must not be one that every workload is a member of.
  const isCommon = (group: string) => Number(listConnectorGroups(source).includes(group));
  const securityGroups = balancer.securityGroups.toSorted((a, b) => isCommon(a) - isCommon(b));
  return listenerArn && priority
    ? { ...balancer, securityGroups, listenerArn, priority, hasClaims: true }
    : undefined;
}

/** Another rebuild may depend on the timeout, or may not have created its rule yet. */
function checkClaims({ inventory, facts, answers, block }: Resolver, serviceAddress: string): void {
  const { claims = [], handoff } = facts;
  const scope = getScope(handoff, inventory.services[0].Service.ServiceArn ?? '');
  const replaced = [
    getRuleFile(serviceAddress),
    getAdoptedNames(scope ? { scope } : {}).prepareFile,
  ];
  for (const claim of claims.filter(({ file }) => !replaced.includes(file))) {
    const { file, priority, idleTimeoutSeconds: seconds = 0 } = claim;
    const isLive = facts.sharedLoadBalancer?.rules.some((rule) => rule.priority === priority);
    if (priority !== undefined && priority === answers.alb_rule_priority && !isLive) {
      const { key, message, hint } = describeTakenPriority(claim, handoff.root);
      block(key, message, hint);
    }
    if (seconds > (answers.idle_timeout ?? seconds))
      block(
        'shared_alb_idle_timeout',
        `The idle timeout applies to every service behind the load balancer, and an earlier rebuild needs ${seconds} seconds (${handoff.root}/${file}).`,
        `Set idle_timeout to at least ${seconds}, or set alb to dedicated. If that rebuild was rolled back, run its prepare-rollback step and take the inventory again.`,
      );
  }
}

function matchesHost(pattern: string, host: string): boolean {
  return matchesGlob(pattern.toLowerCase(), host.toLowerCase());
}
