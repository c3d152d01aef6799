/** Performs the actions of the runbook on the simulated services, and watches every instant. */
import { MINUTE_MS, SECOND_MS } from '../../../../base/common/index.ts';
import {
  type Action,
  CUTOVER_TTL_SECONDS,
  INITIAL_WEIGHTS,
  type Migration,
  type Phase,
  type RollbackStep,
  type Step,
  type Verification,
  WEIGHT_ROLLBACK,
  WEIGHT_SEQUENCE,
} from '../../index.ts';
import type { Side, Sides } from './sides.ts';
import { Traffic } from './traffic.ts';

const CONDITIONS = ['app_runner_unserved', 'ecs_unserved', 'work_on_both', 'work_paused'] as const;

/** Times are milliseconds since the first step. */
export interface Period {
  readonly condition: (typeof CONDITIONS)[number];
  /** The step during which it began. */
  readonly step: string;
  readonly startMs: number;
  endMs: number;
}

export interface PlayedStep {
  readonly id: string;
  readonly startMs: number;
  readonly isRollback: boolean;
  /** Why a gate stopped the step. */
  readonly blockedBy: string | null;
}

export interface Script {
  readonly steps: readonly Step[];
  readonly rollback: readonly RollbackStep[];
}

/** The runbook's default for `--wait`. */
const VERIFY_WAIT_MS = 15 * MINUTE_MS;
export const OPERATION_LIMIT_MS = 60 * MINUTE_MS;
/** How long the finished migration runs before it is rolled back. */
const OBSERVATION_MS = 15 * MINUTE_MS;

export class Play {
  readonly played: PlayedStep[] = [];
  readonly periods: Period[] = [];
  private readonly open = new Map<Period['condition'], Period>();
  private readonly changed = new Set<string>();
  private readonly migration: Migration;
  private readonly sides: Sides;
  private readonly traffic: Traffic;
  private readonly startMs: number;
  private step = '';

  constructor(migration: Migration, sides: Sides) {
    this.migration = migration;
    this.sides = sides;
    this.traffic = new Traffic(migration.domain?.record.ttl ?? 0);
    this.startMs = sides.now();
  }

  /** Plays the steps until a gate blocks, and then the rollback of those that changed something. */
  async run({ steps, rollback }: Script): Promise<void> {
    if (await this.playSteps(steps, false)) await this.advance(OBSERVATION_MS);
    await this.playSteps(
      rollback.filter(({ after }) => this.changed.has(after)),
      true,
    );
    await this.advance(CUTOVER_TTL_SECONDS * SECOND_MS);
  }

  private async playSteps(steps: readonly Step[], isRollback: boolean): Promise<boolean> {
    for (const { id, actions } of steps) {
      this.step = id;
      const startMs = this.sides.now() - this.startMs;
      let blockedBy: string | undefined;
      for (const action of actions) blockedBy ??= await this.perform(action);
      this.played.push({ id, startMs, isRollback, blockedBy: blockedBy ?? null });
      if (blockedBy !== undefined) return false;
    }
    return true;
  }

  /** Returns why the action blocks. Actions that affect neither traffic nor work pass. */
  private async perform(action: Action): Promise<string | undefined> {
    if (action.kind === 'verify') return this.verify(action);
    if (action.kind === 'wait') await this.advance(action.seconds * SECOND_MS);
    if (action.kind === 'apply' || action.kind === 'batch') this.changed.add(this.step);
    if (action.kind === 'apply') await this.apply(action.phase);
    return undefined;
  }

  private async apply({ name, step = 1, isRollback = false }: Phase): Promise<void> {
    const { traffic, sides, migration } = this;
    const { appRunner, ecs } = sides;
    const pair = (isRollback ? WEIGHT_ROLLBACK : WEIGHT_SEQUENCE)[step - 1];
    if (name === 'prepare') traffic.lowerTtl(CUTOVER_TTL_SECONDS, sides.now());
    if (name === 'start') ecs.scale(migration.service.scaling.minSize);
    if (name === 'cutover' && pair) traffic.setWeights(pair, sides.now());
    if (name === 'switch') traffic.setWeights(isRollback ? INITIAL_WEIGHTS : [0, 100], sides.now());
    if (name === 'worker-on') ecs.setWork(!isRollback);
    if (name === 'rollback-rebuild') ecs.scale(0);
    if (name === 'worker-off') {
      appRunner.setWork(isRollback);
      // The provider waits for App Runner, but not for ECS.
      await this.advance(OPERATION_LIMIT_MS, () => appRunner.view().isSettled);
    }
    await this.advance(SECOND_MS);
  }

  private async verify(verification: Verification): Promise<string | undefined> {
    const { step, waits } = verification;
    const { appRunner, ecs } = this.sides;
    const isOver = () => this.findBlock(verification) === undefined || ecs.view().hasFailed;
    if (waits) await this.advance(VERIFY_WAIT_MS, isOver);
    const reason = this.findBlock(verification);
    // Without a domain, the operator gives clients the new host, and later moves them back.
    if (reason === undefined && !this.migration.domain && ['ready', 'rolled-back'].includes(step))
      this.traffic.setWeights(step === 'ready' ? [100, 100] : INITIAL_WEIGHTS, this.sides.now());
    const failure = reason && (step === 'worker-off' ? appRunner : ecs).findFailure();
    return failure ? `${reason} Last failure: ${failure}` : reason;
  }

  /** Applies the conditions of `verify-cutover` that concern tasks, instances and weights. */
  private findBlock({ step, isRollback = false }: Verification): string | undefined {
    const { appRunner, ecs } = this.sides;
    const { service, domain, work } = this.migration;
    const { minSize } = service.scaling;
    switch (step) {
      case 'ready':
      case 'shift':
        return checkSide('ECS', ecs, minSize);
      case 'worker-on':
        return checkSide('ECS', ecs, isRollback ? 0 : minSize, !isRollback);
      case 'worker-off':
        return checkSide('App Runner', appRunner, 0, isRollback);
      case 'rolled-back':
        if (domain && this.traffic.weights[1] > 0) return 'DNS still points to ECS.';
        return work && (ecs.view().isWorkOn || !appRunner.view().isWorkOn)
          ? 'Background work has not returned to App Runner.'
          : undefined;
      default:
        return undefined;
    }
  }

  /** Also stops when a cached answer expires, which is not an event of the world. */
  private async advance(limitMs: number, isDone = () => false): Promise<void> {
    const { sides, traffic } = this;
    const untilMs = sides.now() + limitMs;
    while (sides.now() < untilMs && !isDone()) {
      const spanMs = Math.min(untilMs - sides.now(), traffic.getNextExpiryMs(sides.now()));
      await sides.run(spanMs, isDone, () => this.observe());
    }
  }

  private observe(): void {
    const { sides, traffic, open } = this;
    const [appRunner, ecs] = [sides.appRunner.view(), sides.ecs.view()];
    const holds = {
      app_runner_unserved: traffic.reaches(0, sides.now()) && appRunner.healthy === 0,
      ecs_unserved: traffic.reaches(1, sides.now()) && ecs.healthy === 0,
      work_on_both: appRunner.workers > 0 && ecs.workers > 0,
      work_paused: this.migration.work !== undefined && appRunner.workers + ecs.workers === 0,
    };
    const atMs = sides.now() - this.startMs;
    for (const condition of CONDITIONS) {
      const period = open.get(condition);
      if (period) period.endMs = atMs;
      if (!holds[condition]) open.delete(condition);
      else if (!period) {
        const started = { condition, step: this.step, startMs: atMs, endMs: atMs };
        open.set(condition, started);
        this.periods.push(started);
      }
    }
  }
}

/** Returns why a side is not deployed with enough healthy instances and the expected work. */
function checkSide(
  name: string,
  side: Side,
  minHealthy: number,
  expectsWork?: boolean,
): string | undefined {
  const { healthy, isSettled, hasFailed, isWorkOn } = side.view();
  const problems: readonly (readonly [boolean, string])[] = [
    [hasFailed, `The ${name} deployment failed.`],
    [healthy < minHealthy, `${name} has ${healthy} of ${minHealthy} healthy targets.`],
    [!isSettled, `The ${name} deployment has not finished.`],
    [
      isWorkOn !== (expectsWork ?? isWorkOn),
      `Background work is ${isWorkOn ? 'on' : 'off'} on ${name}.`,
    ],
  ];
  return problems.find(([holds]) => holds)?.[1];
}
