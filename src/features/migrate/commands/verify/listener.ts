import { matchPolicyPattern } from '../../../../aws/iam/index.ts';
import { type Aws, readAll } from '../../../../base/sdk/index.ts';
import { ADDRESSES, coversName, normalizeName, PATHS } from '../../index.ts';
import { findCertificate } from '../certificates.ts';
import { toProbeName } from '../probes/dns.ts';
import {
  type LiveMigration,
  readHttpsListener,
  readLoadBalancer,
  readTargetGroup,
} from './live.ts';
import {
  blockUnless,
  describeMissing,
  markPending,
  type StepBlocker,
  type StepResult,
} from './step.ts';

const ELB = 'elasticloadbalancing';

const NO_LISTENER = {
  blockers: [describeMissing('listener_missing', 'The HTTPS listener on port 443')],
};

/**
 * Checks that the listener forwards the host to the service, and has a valid certificate for it.
 * It accepts the operator's own certificate, and rules that send some paths elsewhere.
 */
export async function checkListener(live: LiveMigration, ownArn: string): Promise<StepBlocker[]> {
  const { host, names, shared } = live.migration;
  const { listener, isForwarded } = await readRouting(live);
  const unforwarded = blockUnless(
    isForwarded(host),
    'host_not_forwarded',
    `ECS cannot serve ${host}, because no HTTPS listener forwards it to target group ${names.targetGroup}.`,
    `Change any rule that takes precedence over the generated one. ${describeRestore(shared ? 'listenerRule' : 'httpsListener')}`,
  );
  if (!listener) return unforwarded;
  const attached = await readAttached(live, listener);
  const own = await checkAttached(live, ownArn, attached);
  if (own.length === 0) return unforwarded;
  for (const arn of attached.filter((other) => other !== ownArn && other.includes(':acm:')))
    if ((await checkAttached(live, arn, attached)).length === 0) return unforwarded;
  return [...unforwarded, ...own.map(({ key, message, hint }) => ({ key, message, hint }))];
}

async function readRouting(live: LiveMigration) {
  const [balancer, group] = await Promise.all([readLoadBalancer(live), readTargetGroup(live)]);
  const listener = balancer && (await readHttpsListener(live.reader, balancer.LoadBalancerArn));
  const { Rules = [] } = listener
    ? await readAll(live.reader, ELB, 'DescribeRules', { ListenerArn: listener.ListenerArn })
    : {};
  const isForwarded = (name: string) =>
    group !== undefined &&
    listReachedRules(Rules, toProbeName(name)).flatMap(listTargets).includes(group.TargetGroupArn);
  return { listener, isForwarded };
}

/** Reads which names the HTTPS listener forwards to the service, and has issued certificates for. */
export async function readServedNames(live: LiveMigration) {
  const { listener, isForwarded } = await readRouting(live);
  if (!listener) return undefined;
  const arns = new Set((await readAttached(live, listener)).filter((arn) => arn.includes(':acm:')));
  const certificates = await Promise.all([...arns].map((arn) => findCertificate(live.reader, arn)));
  const certified = certificates.flatMap((it) => (it?.Status === 'ISSUED' ? listNames(it) : []));
  return { arn: listener.ListenerArn ?? '', certified, isForwarded };
}

function listNames({ DomainName = '', SubjectAlternativeNames = [] }: Aws.CertificateDetail) {
  return [DomainName, ...SubjectAlternativeNames].map(normalizeName);
}

function describeRestore(resource: keyof typeof ADDRESSES): string {
  return `To restore the listener, run "terraform apply -target=${ADDRESSES[resource]}" in ${PATHS.rebuild}.`;
}

/** Checks that a certificate is issued, covers the host and is on the HTTPS listener. */
export async function checkCertificate(
  live: LiveMigration,
  balancer: Aws.LoadBalancer,
  arn: string,
): Promise<StepResult> {
  const listener = await readHttpsListener(live.reader, balancer.LoadBalancerArn);
  if (listener === undefined) return NO_LISTENER;
  return { blockers: await checkAttached(live, arn, await readAttached(live, listener)) };
}

async function readAttached(
  { reader }: LiveMigration,
  {
    ListenerArn,
    Certificates: defaults = [],
  }: NonNullable<Awaited<ReturnType<typeof readHttpsListener>>>,
): Promise<string[]> {
  const { Certificates = [] } = await readAll(reader, ELB, 'DescribeListenerCertificates', {
    ListenerArn,
  });
  return [...defaults, ...Certificates].flatMap(({ CertificateArn }) => CertificateArn ?? []);
}

async function checkAttached(
  { reader, migration: { host, shared } }: LiveMigration,
  arn: string,
  attached: readonly string[],
): Promise<StepBlocker[]> {
  const certificate = await findCertificate(reader, arn);
  const { Status = 'deleted' } = certificate ?? {};
  const isPending = Status === 'PENDING_VALIDATION';
  const notIssued = blockUnless(
    Status === 'ISSUED',
    'certificate_not_issued',
    `Certificate ${arn} is ${Status}, not ISSUED.`,
    isPending
      ? 'Check its validation record. ACM stops validating after 72 hours.'
      : `Roll back, and migrate again. If the tasks have started, you can instead add another ACM certificate for ${host} to the HTTPS listener.`,
  );
  if (!certificate) return notIssued;
  return [
    ...markPending(notIssued, isPending),
    ...blockUnless(
      coversName(listNames(certificate), host),
      'certificate_wrong_host',
      `Certificate ${arn} does not cover ${host}.`,
      'Repeat the cert-request phase of the runbook.',
    ),
    ...blockUnless(
      attached.includes(arn),
      'certificate_not_on_listener',
      `Certificate ${arn} is not on the HTTPS listener.`,
      describeRestore(shared ? 'listenerCertificate' : 'httpsListener'),
    ),
  ];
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
