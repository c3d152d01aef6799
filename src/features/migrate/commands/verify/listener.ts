import { matchPolicyPattern } from '../../../../aws/iam/index.ts';
import { type Aws, readAll } from '../../../../base/sdk/index.ts';
import { normalizeName } from '../../index.ts';
import { toProbeName } from '../probes/dns.ts';
import { type LiveMigration, readHttpsListener, readTargetGroup } from './live.ts';
import { blockUnless, describeMissing, markPending, type StepResult } from './step.ts';

const ELB = 'elasticloadbalancing';

const NO_LISTENER = {
  blockers: [describeMissing('listener_missing', 'The HTTPS listener on port 443')],
};

/** Checks that a certificate is issued, covers the host and is on the HTTPS listener. */
export async function checkCertificate(
  live: LiveMigration,
  balancer: Aws.LoadBalancer,
  CertificateArn: string,
): Promise<StepResult> {
  const { reader } = live;
  const { host } = live.migration;
  const listener = await readHttpsListener(reader, balancer.LoadBalancerArn);
  if (listener === undefined) return NO_LISTENER;
  const { ListenerArn, Certificates: defaults = [] } = listener;
  const { Certificates = [] } = await readAll(reader, ELB, 'DescribeListenerCertificates', {
    ListenerArn,
  });
  const attached = [...defaults, ...Certificates];
  const { Certificate = {} } = await reader.read('acm', 'DescribeCertificate', { CertificateArn });
  const { Status: status, DomainName = '', SubjectAlternativeNames = [] } = Certificate;
  const names = [DomainName, ...SubjectAlternativeNames].map(normalizeName);
  const notIssued = blockUnless(
    status === 'ISSUED',
    'certificate_not_issued',
    `Certificate ${CertificateArn} is ${status}, not ISSUED.`,
    'Check its validation record. ACM stops validating after 72 hours.',
  );
  const blockers = [
    ...markPending(notIssued, status === 'PENDING_VALIDATION'),
    ...blockUnless(
      names.includes(host) || names.includes(host.replace(/^[^.]+/, '*')),
      'certificate_wrong_host',
      `Certificate ${CertificateArn} does not cover ${host}.`,
      'Repeat the cert-request phase of the runbook.',
    ),
    ...blockUnless(
      attached.some((item) => item.CertificateArn === CertificateArn),
      'certificate_not_on_listener',
      `Certificate ${CertificateArn} is not on listener ${ListenerArn}.`,
      'Restore the generated configuration, and apply it.',
    ),
  ];
  return { blockers };
}

/** Checks that every HTTPS request for the host reaches the target group of the service. */
export async function checkForwarding(
  live: LiveMigration,
  balancer: Aws.LoadBalancer,
  service: Aws.Service,
): Promise<StepResult> {
  const { host, names } = live.migration;
  const [listener, group] = await Promise.all([
    readHttpsListener(live.reader, balancer.LoadBalancerArn),
    readTargetGroup(live),
  ]);
  if (listener === undefined) return NO_LISTENER;
  if (group === undefined)
    return {
      blockers: [describeMissing('target_group_missing', `Target group ${names.targetGroup}`)],
    };
  const { ListenerArn } = listener;
  const { Rules = [] } = await readAll(live.reader, ELB, 'DescribeRules', { ListenerArn });
  const reached = listReachedRules(Rules, toProbeName(host));
  const isOurs = (rule: Aws.Rule) => listTargets(rule).join() === group.TargetGroupArn;
  const wrong = reached.find((rule) => !isOurs(rule));
  const blockers = [
    ...blockUnless(
      reached.length > 0 && wrong === undefined,
      'host_not_forwarded',
      `Listener rule "${wrong?.Priority ?? 'default'}" receives requests for ${host}, and does not forward them to target group ${names.targetGroup}.`,
      'Restore the generated listener rule, or change the rule that takes precedence over it.',
    ),
    ...blockUnless(
      (service.loadBalancers ?? []).some((item) => item.targetGroupArn === group.TargetGroupArn),
      'target_group_mismatch',
      `The service does not register its tasks in target group ${names.targetGroup}.`,
      'Restore the generated configuration, and apply it.',
    ),
  ];
  return { blockers };
}

/** Lists the rules that can match a host, up to the first that matches all of its requests. */
function listReachedRules(rules: readonly Aws.Rule[], host: string): readonly Aws.Rule[] {
  const toPriority = ({ Priority }: Aws.Rule) => Number(Priority) || Number.MAX_SAFE_INTEGER;
  const reached: Aws.Rule[] = [];
  for (const rule of rules.toSorted((a, b) => toPriority(a) - toPriority(b))) {
    const matches = (rule.Conditions ?? []).map(({ Field, HostHeaderConfig, Values = [] }) => {
      const patterns = HostHeaderConfig?.Values ?? Values;
      // Undefined if the condition can match some requests for the host.
      if (Field !== 'host-header' || patterns.length === 0) return undefined;
      return patterns.some((pattern) => matchPolicyPattern(pattern.toLowerCase(), host) === 'yes');
    });
    if (!matches.includes(false)) reached.push(rule);
    if (matches.every(Boolean)) break;
  }
  return reached;
}

/** Lists the target groups that receive traffic from a rule. */
function listTargets({ Actions }: Aws.Rule): readonly (string | undefined)[] {
  const forward = Actions?.find(({ Type }) => Type === 'forward') ?? {};
  const groups = forward.ForwardConfig?.TargetGroups ?? [];
  const weighted = groups.length > 1 ? groups.filter(({ Weight }) => Weight !== 0) : groups;
  return (groups.length > 0 ? weighted : [forward]).map(({ TargetGroupArn }) => TargetGroupArn);
}
