/** Tries one task of each service with a desired count of 0, in a copy of the world. */
import {
  ECS_DAEMON,
  isEcsServiceType,
  type ServiceArn,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { type Finding, isSameProblem } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { getLiveStack, isDeployed, type StackOutcome } from '../outcomes/stack-outcome.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';

export interface IdleService {
  readonly stack: Stack;
  readonly logicalId: string;
  readonly arn: ServiceArn;
}

/** Starts one task of each service in a copy of the world, and returns what stops each. */
export type TaskTrial = (
  world: World,
  services: readonly IdleService[],
) => Promise<readonly (readonly Finding[])[]>;

/** The pipeline cannot run a world itself, so its caller supplies the trial. */
export interface InspectionContext extends DeployContext {
  readonly tryTasks: TaskTrial;
}

/** Runs after all stacks are deployed, because a later stack may add what a task needs. */
export async function addIdleServiceWarnings(
  done: readonly StackOutcome[],
  { tryTasks }: InspectionContext,
): Promise<readonly StackOutcome[]> {
  const outcomes: StackOutcome[] = [];
  const isComplete = done.every(({ result }) => isDeployed(result));
  for (const outcome of done) {
    const idle = isDeployed(outcome.result) ? listIdleServices(outcome) : [];
    const found =
      isComplete && idle.length > 0 ? await findObstacles(outcome.world, idle, tryTasks) : [];
    const action = isComplete
      ? 'Scaling up to one task was tried in a simulated copy'
      : 'No task was tried';
    outcomes.push({
      ...outcome,
      findings: [
        ...outcome.findings,
        ...found.filter((finding) => !isKnown(finding, outcome.findings)),
      ],
      assumptions: [
        ...outcome.assumptions,
        ...idle.map(
          (one) =>
            `${one.logicalId} ${isDaemon(one) ? 'has no instances to run on' : 'has a desired count of 0'}. ${action}`,
        ),
      ],
    });
  }
  return outcomes;
}

function isDaemon({ stack, logicalId }: IdleService): boolean {
  return stack.resources[logicalId]?.type === ECS_DAEMON;
}

function listIdleServices(outcome: StackOutcome): readonly IdleService[] {
  const { engine, accounts } = outcome.world;
  const root = getLiveStack(outcome);
  return (root === undefined ? [] : listStackTree(engine, root)).flatMap((stack) =>
    Object.values(stack.resources).flatMap(({ type, logicalId, physicalId, properties }) => {
      if (!isEcsServiceType(type) || properties['SchedulingStrategy'] === 'DAEMON') return [];
      const arn = physicalId as ServiceArn;
      const service = accounts[toEnvironmentKey(stack.place)]?.ecs.services[arn];
      const isIdle = service?.status === 'ACTIVE' && service.desiredCount === 0;
      // A service with an external controller has no task definition of its own.
      const hasDefinition = type === ECS_DAEMON || properties['TaskDefinition'] !== undefined;
      return isIdle && hasDefinition ? { stack, logicalId, arn } : [];
    }),
  );
}

/** The services start together, because they may need each other, but need not fit together. */
async function findObstacles(
  world: World,
  idle: readonly IdleService[],
  tryTasks: TaskTrial,
): Promise<readonly Finding[]> {
  const together = await tryTasks(world, idle);
  const findings: Finding[] = [];
  for (const [index, service] of idle.entries()) {
    const own = together[index] ?? [];
    const isContended =
      idle.length > 1 && own.some(({ code }) => code === 'NO-ROOM' || code === 'PORT-TAKEN');
    const causes = isContended ? (await tryTasks(world, [service])).flat() : own;
    findings.push(...mergeRepeats(causes.map((cause) => toIdleFinding(cause, service, world))));
  }
  return findings;
}

/** A task can lack dozens of secrets in the same way, which one finding covers. */
function mergeRepeats(findings: readonly Finding[]): readonly Finding[] {
  const toKey = ({ code, severity, logicalId }: Finding) => `${code} ${severity} ${logicalId}`;
  return [...new Set(findings.map(toKey))].flatMap((key) => {
    const [first, ...others] = findings.filter((finding) => toKey(finding) === key);
    if (first === undefined) return [];
    const added = others
      .flatMap(({ evidence }) => evidence.slice(0, 1))
      .filter(({ text }) => !first.evidence.some((item) => item.text === text));
    return { ...first, evidence: [...first.evidence, ...added] };
  });
}

function toIdleFinding(
  { cause, remedies = [], ...finding }: Finding,
  service: IdleService,
  world: World,
): Finding {
  const isExpected = isReasonForZero(finding, service, world);
  return {
    ...finding,
    severity: isExpected ? 'note' : 'warning',
    title: `${service.logicalId} would fail ${isDaemon(service) ? 'once it has instances' : 'to scale up from 0'}: ${finding.title}`,
    facts: { ...finding.facts, isIdle: true },
    // The task's times and IDs exist only in the copy.
    evidence: finding.evidence.map((item) => ({ ...item, atMs: null })),
    remedies: isExpected
      ? []
      : remedies.map((remedy) => ({ ...remedy, succeedsIf: 'fewer-findings' })),
  };
}

/** Services commonly start at 0 because the image, secret values or instances arrive later. */
function isReasonForZero(
  { code, facts }: Finding,
  { stack }: IdleService,
  { accounts }: World,
): boolean {
  if (facts?.isEmptySecret) return true;
  if (code !== 'NO-INSTANCES') return code === 'IMAGE-NOT-PULLED';
  const fleets = Object.values(accounts[toEnvironmentKey(stack.place)]?.autoscaling.fleets ?? {});
  return fleets.length === 0 || fleets.some(({ size }) => size === 0);
}

/** A lint rule or an earlier stage may have reported the same problem without running a task. */
function isKnown(finding: Finding, known: readonly Finding[]): boolean {
  const inferred = finding.evidence
    .filter(({ source }) => source === 'inference')
    .map(({ text }) => text);
  return known.some(
    (other) =>
      other.stackName === finding.stackName &&
      (isSameProblem(other, finding) || other.evidence.some(({ text }) => inferred.includes(text))),
  );
}
