/** Checks the preconditions of a phase against the account. */
import { type Blocker, normalizeName, type Precondition, type RecordSet } from '../../index.ts';
import { checkCanServe, checkRuns, requireRunning } from '../verify/can-serve.ts';
import {
  getAppRunnerWork,
  getEcsWork,
  type LiveMigration,
  type LiveSides,
  readAppRunnerService,
  readEcsService,
  readTaskDefinition,
} from '../verify/live.ts';
import { checkRoleTrust } from '../verify/permissions.ts';
import { checkEcsWorkOff } from '../verify/rolled-back.ts';
import { blockUnless, type StepResult } from '../verify/step.ts';
import { readRecords } from '../zones.ts';

const FOLLOW_STATUS = 'Run "overcast-cfn migrate status" to find the next step.';

export const PRECONDITION_CHECKS: {
  readonly [Name in Precondition]: (live: LiveSides) => Promise<Blocker[] | StepResult>;
} = {
  async 'ecs-deleted'(live) {
    return blockUnless(
      (await readEcsService(live)) === undefined,
      'ecs_service_exists',
      `ECS service ${live.migration.names.service} still exists. This phase needs it to be deleted, so that it takes nothing from running tasks.`,
      `Complete the rollback through rollback-rebuild first. ${FOLLOW_STATUS}`,
    );
  },

  async 'ecs-unused'(live) {
    const { host, domain } = live.migration;
    const balancer = live.staged['alb-created']?.dnsName;
    const [sets, service] = await Promise.all([readHostRecords(live), readEcsService(live)]);
    const hasTasks = Number(service?.runningCount) > 0;
    return [
      ...blockUnless(
        !sets.some((set) => balancer && pointsTo(set, balancer)),
        'ecs_serving',
        `A record of ${host} still points to the load balancer of the ECS service.`,
        `Complete the DNS steps of the rollback first. ${FOLLOW_STATUS}`,
      ),
      ...(await checkEcsWorkOff(live)),
      // A new host without tasks has no clients.
      ...(domain || hasTasks ? (await checkCanServe(live, 'appRunner')).blockers : []),
    ];
  },

  'ecs-serves': (live) => checkCanServe(live, 'ecs'),

  'ecs-takes-traffic': (live) => checkCanServe(live, 'ecs', 1),

  async 'ecs-has-traffic'(live) {
    const { host, domain } = live.migration;
    const sets = await readHostRecords(live);
    // Route 53 answers with every record if all weights are 0.
    const weighted = sets.filter(({ weight }) => weight !== 0);
    const answers = weighted.length > 0 ? weighted : sets;
    return blockUnless(
      !answers.some((set) => domain && pointsTo(set, domain.record.value)),
      'app_runner_serving',
      `${host} still sends traffic to App Runner, so its background work must stay on.`,
      `Complete the cutover first. ${FOLLOW_STATUS}`,
    );
  },

  'ecs-work-off': checkEcsWorkOff,

  async 'role-trusts-ecs'(live) {
    const { instanceRole } = live.migration;
    return instanceRole ? [...(await checkRoleTrust(live, instanceRole.arn)).blockers] : [];
  },

  /** App Runner refuses the update otherwise, and the patch would stay in the root. */
  'app-runner-running': (live) => checkRuns(live, 'appRunner'),

  /** If App Runner already has the work on, ECS must be able to stop it in any case. */
  async 'app-runner-takes-work'(live) {
    const { migration } = live;
    const service = await readAppRunnerService(live);
    if (getAppRunnerWork(migration, service) === 'on') return [];
    return requireRunning(live, service);
  },

  'app-runner-work-off': checkAppRunnerWorkOff,

  async 'work-on-one-side'(live) {
    const service = await readEcsService(live);
    const definition = service && (await readTaskDefinition(live, service.taskDefinition));
    if (definition && getEcsWork(live.migration, definition) === 'off') return [];
    return checkAppRunnerWorkOff(live);
  },
};

/** During an update, App Runner's old instances still run. */
async function checkAppRunnerWorkOff(live: LiveMigration): Promise<Blocker[]> {
  const { migration } = live;
  const service = await readAppRunnerService(live);
  return blockUnless(
    getAppRunnerWork(migration, service) === 'off' && service.Status !== 'OPERATION_IN_PROGRESS',
    'app_runner_work_not_off',
    `The phase starts background work on ECS, but App Runner service ${migration.appRunner.name} can still run it.`,
    `Complete the worker-off step, and wait for App Runner's operation to end. ${FOLLOW_STATUS}`,
  );
}

/** A new host has only the record that the rebuild root owns, so its records decide nothing. */
async function readHostRecords({
  reader,
  migration,
}: LiveMigration): Promise<readonly RecordSet[]> {
  return migration.domain ? readRecords(reader, migration.zone, migration.host) : [];
}

function pointsTo({ values, alias }: RecordSet, target: string): boolean {
  return [...values, alias?.dnsName.replace(/^dualstack\./, '') ?? ''].some(
    (name) => normalizeName(name) === normalizeName(target),
  );
}
