/** The steps that check where the host's records send traffic. */

import {
  type Blocker,
  CUTOVER_TTL_SECONDS,
  describeRecords,
  findSimpleCname,
  findWeights,
  INITIAL_WEIGHTS,
  normalizeName,
  type WeightPair,
} from '../../index.ts';
import { queryAddresses, toProbeName } from '../probes/dns.ts';
import { readRecords } from '../zones.ts';
import { checkExternalRecords } from './external-dns.ts';
import { readLoadBalancer, readTargetHealth } from './live.ts';
import { checkRequests } from './requests.ts';
import {
  blockUnless,
  combineChecks,
  describeMissing,
  markPending,
  type Step,
  type StepBlocker,
  type StepContext,
  type StepResult,
} from './step.ts';

interface Balancer {
  readonly dnsName: string;
  readonly hostedZoneId: string;
}

const FOLLOW_STATUS = 'Run "migrate status" to find the next step.';

/** Defines a step of one kind of cutover, which compares records with the live load balancer. */
function forCutover(
  kind: 'weighted' | 'new host',
  verify: (context: StepContext, balancer: Balancer) => Promise<StepResult>,
): Step['verify'] {
  return async (context) => {
    const { domain, names } = context.migration;
    const actual = domain?.cutover ?? 'new host';
    if (actual !== kind) {
      const message = `The step is part of a ${kind} cutover, but this migration has a ${actual} cutover.`;
      return { blockers: [{ key: 'step_not_applicable', message, hint: FOLLOW_STATUS }] };
    }
    const live = await readLoadBalancer(context);
    const name = `Load balancer ${names.loadBalancer}`;
    if (live === undefined) return { blockers: [describeMissing('load_balancer_missing', name)] };
    const dnsName = normalizeName(live.DNSName ?? '');
    const hostedZoneId = live.CanonicalHostedZoneId ?? '';
    const staged = context.staged['alb-created'];
    const stale = blockUnless(
      normalizeName(staged?.dnsName ?? '') === dnsName && staged?.hostedZoneId === hostedZoneId,
      'load_balancer_changed',
      `The load balancer is ${dnsName}, but the DNS changes were ${staged ? `generated for ${staged.dnsName}` : 'not generated'}.`,
      'Run the created step, and generate the next stage from its evidence.',
    );
    return stale.length > 0 ? { blockers: stale } : verify(context, { dnsName, hostedZoneId });
  };
}

export const newHostStep: Step = {
  verify: forCutover('new host', (context, balancer) =>
    context.migration.zone
      ? combineChecks(checkAlias(context, balancer), checkAddresses(context, balancer))
      : combineChecks(checkExternalRecords(context)),
  ),
};

export const convertedStep: Step = {
  accepts: ['rollback'],
  verify: forCutover('weighted', async (context, balancer) => {
    const blockers = context.options.rollback
      ? await checkSimpleRecord(context)
      : await checkWeights(context, balancer, INITIAL_WEIGHTS);
    const next =
      'The batch is applied. Import its records with the convert phase before you apply anything else in the adopted root.';
    return { blockers, summary: blockers.length === 0 ? [next] : [] };
  }),
};

export const shiftStep: Step = {
  requires: ['weights'],
  verify: forCutover('weighted', (context, balancer) =>
    combineChecks(
      checkWeights(context, balancer, context.options.weights ?? INITIAL_WEIGHTS),
      checkTargets(context),
      checkAlarms(context),
      checkRequests(context, 'ecs'),
      {
        blockers: [],
        summary: [
          `Leave at least ${CUTOVER_TTL_SECONDS} seconds between shifts. This step does not check when the weights last changed.`,
        ],
      },
    ),
  ),
};

export async function checkSimpleRecord({ reader, migration }: StepContext): Promise<Blocker[]> {
  const { zone, host, domain } = migration;
  if (domain === undefined) return [];
  const sets = await readRecords(reader, zone, host);
  return blockUnless(
    findSimpleCname(sets, domain.record.value) !== undefined,
    'record_mismatch',
    `${host} must have only a simple CNAME to ${domain.record.value}, but it has ${describeRecords(sets)}.`,
    'Complete the DNS steps of the rollback first.',
  );
}

async function checkAlias({ reader, migration: { zone, host } }: StepContext, balancer: Balancer) {
  const sets = await readRecords(reader, zone, host);
  return blockUnless(
    sets.some(({ type }) => type === 'A') &&
      sets.every(
        ({ type, setIdentifier, alias }) =>
          (type === 'A' || type === 'AAAA') &&
          setIdentifier === undefined &&
          alias?.dnsName.replace(/^dualstack\./, '') === balancer.dnsName &&
          alias.hostedZoneId === balancer.hostedZoneId,
      ),
    'record_mismatch',
    `${host} must have only an alias A record, and optionally an alias AAAA record, to ${balancer.dnsName} in zone ${balancer.hostedZoneId}, but it has ${describeRecords(sets)}.`,
    'Apply the new-host phase, and remove any other record at the name.',
  );
}

async function checkAddresses({ access, migration: { host } }: StepContext, { dnsName }: Balancer) {
  const [actual, expected] = await Promise.all([
    queryAddresses(access, toProbeName(host)),
    queryAddresses(access, dnsName),
  ]);
  const failures = [...actual.blockers, ...expected.blockers];
  if (failures.length > 0) return failures;
  const format = ({ records }: typeof actual) => [...records].sort().join(', ') || 'no address';
  return markPending(
    blockUnless(
      actual.records.length > 0 && actual.records.every((ip) => expected.records.includes(ip)),
      'host_not_resolved',
      `Public DNS has ${format(actual)} for ${host}, and ${format(expected)} for the load balancer.`,
      'Wait until cached answers expire, and try again.',
    ),
  );
}

async function checkWeights(
  { reader, migration: { zone, host, domain } }: StepContext,
  { dnsName }: Balancer,
  expected: WeightPair,
): Promise<Blocker[]> {
  const sets = await readRecords(reader, zone, host);
  const target = domain?.record.value ?? '';
  const weights = findWeights(sets, [target, dnsName]);
  if (findSimpleCname(sets, target)) {
    const message = `${host} still has the simple CNAME to App Runner.`;
    return [{ key: 'not_converted', message, hint: 'Check and apply dns/convert.json first.' }];
  }
  if (weights === undefined) {
    const message = `${host} must have only the weighted CNAMEs to ${target} and ${dnsName}, with a TTL of ${CUTOVER_TTL_SECONDS} and no health check, but it has ${describeRecords(sets)}.`;
    return [{ key: 'record_mismatch', message, hint: 'Find out what changed the records.' }];
  }
  if (weights.every((weight) => weight === 0)) {
    const message = 'Both weights are 0, so Route 53 sends half of the traffic to each side.';
    return [{ key: 'weights_mismatch', message, hint: 'Give one record a weight above 0.' }];
  }
  return blockUnless(
    weights.join() === expected.join(),
    'weights_mismatch',
    `The weights of App Runner and ECS are ${weights.join()}, but they must be ${expected.join()}.`,
    FOLLOW_STATUS,
  );
}

async function checkTargets(context: StepContext): Promise<StepBlocker[]> {
  const states = (await readTargetHealth(context)).map(({ State }) => State);
  const count = (state: string) => states.filter((other) => other === state).length;
  const required = Math.max(1, context.migration.service.scaling.minSize);
  return markPending(
    blockUnless(
      count('healthy') >= required && count('unhealthy') === 0,
      'targets_unhealthy',
      `The target group has ${count('healthy')} healthy and ${count('unhealthy')} unhealthy targets. It needs at least ${required} healthy and none unhealthy.`,
      "Check the ECS service's events and logs. If ECS already has traffic, roll the weights back.",
    ),
    count('unhealthy') === 0 && count('initial') > 0,
  );
}

async function checkAlarms({ reader, migration: { names } }: StepContext): Promise<StepBlocker[]> {
  const AlarmNames = [names.loadBalancerAlarm, names.appRunnerAlarm];
  const response = await reader.read('cloudwatch', 'DescribeAlarms', { AlarmNames });
  return AlarmNames.flatMap((name) => {
    const alarm = response.MetricAlarms?.find((it) => it.AlarmName === name);
    if (alarm === undefined) return describeMissing('alarm_missing', `Alarm ${name}`);
    const state = alarm.StateValue;
    const hasNoData = state === 'INSUFFICIENT_DATA';
    const hint = hasNoData
      ? 'Wait until CloudWatch has evaluated the alarm.'
      : 'Find the cause of the 5xx responses, or roll the weights back.';
    const message = `Alarm ${name} is ${state}, but it must be OK.`;
    return markPending(blockUnless(state === 'OK', 'alarm_not_ok', message, hint), hasNoData);
  });
}
