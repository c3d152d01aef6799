/** Whether the requests that the weights send to a side arrive there. Unknown metrics never block. */
import { HOUR_MS, MINUTE_MS, quoteShellWord } from '../../../../base/common/index.ts';
import { tryRead } from '../../../../base/sdk/index.ts';
import { findWeights, getEcsShare } from '../../index.ts';
import { readSums, toTargetDimensions } from '../metrics.ts';
import { readRecords } from '../zones.ts';
import {
  type LiveSides,
  readAppRunnerService,
  readLoadBalancer,
  readTargetGroup,
  type Side,
} from './live.ts';
import type { StepResult } from './step.ts';

/** The requests of a side in the recent periods, and in the last hour. */
interface Counts {
  readonly recent: number;
  readonly hour: number;
}

const PERIOD_MS = 5 * MINUTE_MS;
const RECENT_MS = 2 * PERIOD_MS;
/** With fewer requests due, cached answers can explain why a side has none. */
const MIN_DUE = 50;
/** Probes can reach a side that clients cannot, so it needs 1% of its requests, up to this number. */
const MAX_REQUIRED = 20;

const NAMES = { appRunner: 'App Runner', ecs: 'ECS' };

/**
 * Blocks while ECS lacks its requests. The blocker is pending, because a new shift looks the same
 * until CloudWatch has its first requests. App Runner only gets a warning, so that the way back stays open.
 */
export async function checkRequests(live: LiveSides, side: Side): Promise<StepResult> {
  const summary: string[] = [];
  const traffic = await tryRead('the requests of each side', summary, () => readTraffic(live));
  if (!traffic) return { blockers: [], summary };
  const other = side === 'ecs' ? 'appRunner' : 'ecs';
  const share = side === 'ecs' ? traffic.ecsShare : 1 - traffic.ecsShare;
  if (!lacksRequests(share, traffic[side], traffic[other])) return { blockers: [] };
  // The message has no counts, because a waiting step prints each new message.
  const message = `${NAMES[side]} has ${Math.round(share * 100)}% of the weight, but gets almost no requests, while ${NAMES[other]} does.`;
  const counts = `Requests since ${new Date(traffic.sinceMs).toISOString()}: App Runner ${traffic.appRunner.recent}, ECS ${traffic.ecs.recent}.`;
  if (side === 'appRunner') {
    const warning = `Warning: ${message} Unless its weight is new, check that clients reach it.`;
    return { blockers: [], summary: [counts, warning] };
  }
  const { host, probe } = live.migration;
  const curl = `curl --connect-to ${quoteShellWord(`::${traffic.dnsName}:`)} ${quoteShellWord(`https://${host}${probe.path}`)}`;
  const hint = `After a shift, CloudWatch needs a few minutes, so run the step again. If it still blocks, clients cannot reach the load balancer: roll the weights back, and then correct ingress_sources, the security groups or the network ACLs. If the clients only keep their connections or use App Runner's own URL, send ${MAX_REQUIRED} requests from their network: ${curl}`;
  return {
    blockers: [{ key: 'no_requests', message, hint, isPending: true }],
    summary: [counts],
  };
}

function lacksRequests(share: number, own: Counts, other: Counts): boolean {
  if (other.recent === 0) return false;
  const due = share * (own.recent + other.recent);
  if (due >= MIN_DUE) return own.recent < Math.min(due / 100, MAX_REQUIRED);
  return own.hour === 0 && share * other.hour >= MIN_DUE;
}

/** Returns undefined unless both sides exist, and the weighted pair gives ECS traffic. */
async function readTraffic(live: LiveSides) {
  const { reader, migration, staged, nowMs } = live;
  const { domain, zone, host, appRunner } = migration;
  const dnsName = staged['alb-created']?.dnsName;
  if (!domain || !dnsName) return undefined;
  const sets = await readRecords(reader, zone, host);
  const weights = findWeights(sets, [domain.record.value, dnsName]);
  const ecsShare = weights ? getEcsShare(weights) : 0;
  if (ecsShare === 0) return undefined;
  const [{ Status }, balancer, group] = await Promise.all([
    readAppRunnerService(live),
    readLoadBalancer(live),
    readTargetGroup(live),
  ]);
  if (Status === 'DELETED' || !balancer || !group) return undefined;
  const periodStartMs = nowMs - (nowMs % PERIOD_MS);
  const [startMs, sinceMs] = [periodStartMs - HOUR_MS, periodStartMs - RECENT_MS];
  const count = async (
    namespace: string,
    metric: string,
    dimensions: { readonly [name: string]: string },
  ): Promise<Counts> => {
    const query = { namespace, dimensions, startMs, endMs: nowMs, periodMs: PERIOD_MS };
    const sums = [...(await readSums(reader, metric, query))];
    const addSince = (fromMs: number) =>
      sums.reduce((total, [timeMs, sum]) => (timeMs >= fromMs ? total + sum : total), 0);
    return { recent: addSince(sinceMs), hour: addSince(startMs) };
  };
  const [own, ecs] = await Promise.all([
    count('AWS/AppRunner', 'Requests', { ServiceName: appRunner.name, ServiceID: appRunner.id }),
    count('AWS/ApplicationELB', 'RequestCount', toTargetDimensions(balancer, group)),
  ]);
  return { appRunner: own, ecs, ecsShare, sinceMs, dnsName };
}
