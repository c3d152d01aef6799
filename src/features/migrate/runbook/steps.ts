/** The steps of a rebuild and of its rollback. The runbook, status and rehearsal read this table. */
import {
  CUTOVER_TTL_SECONDS,
  INITIAL_WEIGHTS,
  type Phase,
  type PhaseName,
  WEIGHT_SEQUENCE,
  type WeightPair,
} from '../manifest/layout.ts';
import type { EvidenceKind, Migration } from '../manifest/model.ts';
import type { Subject } from './configuration.ts';
import { formatCode } from './shell.ts';
import type { StepId } from './step-id.ts';

export interface Verification {
  readonly kind: 'verify';
  /** The value of `verify-cutover --step`. */
  readonly step: string;
  readonly isRollback?: boolean;
  readonly weights?: WeightPair;
  /** The result takes time to appear, so the runbook waits for it. */
  readonly waits?: boolean;
}

/** Applies a root without a gate, after Terraform asks for approval. */
export interface Reapplication {
  readonly kind: 'reapply';
  readonly root: 'adopted' | 'rebuild';
  /** Without it, the whole root is applied. */
  readonly targets?: readonly string[];
  readonly replaced?: string;
  /** The import ID of each address that must be in the state first. */
  readonly imports?: { readonly [address: string]: string };
  /** The phase that the log records afterwards. */
  readonly phase?: string;
  /** The files of that phase's patch to copy first. */
  readonly files?: readonly string[];
}

export type Action =
  | Verification
  | { readonly kind: 'apply'; readonly phase: Phase }
  | { readonly kind: 'stage'; readonly stage: string; readonly evidence: EvidenceKind }
  | { readonly kind: 'batch'; readonly isRollback: boolean }
  | Reapplication
  /** Generates the carry-over phase, or records its revisions. */
  | { readonly kind: 'carry-over'; readonly isRecorded: boolean }
  | { readonly kind: 'wait'; readonly seconds: number }
  | { readonly kind: 'if-staged'; readonly phase: PhaseName; readonly actions: readonly Action[] }
  | {
      readonly kind: 'aws';
      readonly command: string;
      readonly options: { readonly [name: string]: string };
      /** Shell conditions for the command, each with the text to print in double quotes if it fails. */
      readonly guards?: readonly { readonly test: string; readonly refusal: string }[];
    }
  | {
      /** Copies one file of each patch, without a plan. */
      readonly kind: 'align';
      readonly patches: readonly { readonly subject: Subject; readonly phase: string }[];
      readonly isRollback: boolean;
    }
  | { readonly kind: 'idle' | 'confirm-lock' | 'refresh' | 'stop-tasks' | 'retire-evidence' };

export interface Step {
  readonly id: StepId;
  readonly title: string;
  /** Markdown. */
  readonly text: string;
  readonly actions: readonly Action[];
}

export interface RollbackStep extends Step {
  /** The ID of the step that makes this one necessary. */
  readonly after: StepId;
}

const PUBLISH =
  'Create it at your DNS provider, without a proxy and with a short TTL. The step waits until public DNS has it. If the wait ends first, run the block again.';
const WAIT: Action = { kind: 'wait', seconds: CUTOVER_TTL_SECONDS };

const when = <T>(condition: unknown, ...items: T[]): T[] => (condition ? items : []);
const verify = (step: string, options?: Partial<Verification>): Action => ({
  kind: 'verify',
  step,
  ...options,
});
const waitFor = (step: string, options?: Partial<Verification>) =>
  verify(step, { waits: true, ...options });
const apply = (name: PhaseName, step?: number): Action => ({
  kind: 'apply',
  phase: { name, step },
});
const revert = (name: PhaseName, step?: number): Action => ({
  kind: 'apply',
  phase: { name, step, isRollback: true },
});
const stage = (name: string, evidence: EvidenceKind): Action => ({
  kind: 'stage',
  stage: name,
  evidence,
});

/** Lists the steps in order. Each one starts with the verification that its change depends on. */
export function listSteps(migration: Migration): readonly Step[] {
  const { domain, zone, work, host, probe, service } = migration;
  const oldTtl = domain?.record.ttl ?? 0;
  const isWeighted = domain?.cutover === 'weighted';
  const confirmTraffic = isWeighted
    ? [WAIT, waitFor('shift', { weights: [0, 100] })]
    : [verify('ready')];
  return [
    {
      id: 'prepare',
      title: 'Prepare the adopted resources',
      text: `Freeze all deployments to App Runner first, including automatic ones. This step lets ECS tasks assume the instance role. If the record's TTL is above ${CUTOVER_TTL_SECONDS} seconds, it lowers the TTL and waits for the old one. Whether App Runner's own certificate is visible in your account is UNCONFIRMED, so a conflict of validation records can appear only after the request.`,
      actions: [
        verify('pre-create'),
        apply('prepare'),
        ...when<Action>(oldTtl > CUTOVER_TTL_SECONDS, { kind: 'wait', seconds: oldTtl }),
      ],
    },
    {
      id: 'cert-request',
      title: 'Request the certificate',
      text: 'Complete the `rebuild` step within 72 hours. After that, ACM stops validating the certificate, and you must roll back and start again.',
      actions: [apply('cert-request')],
    },
    {
      id: 'cert-requested',
      title: 'Read the validation record',
      text: !zone
        ? `This step prints the CNAME record that validates the certificate. ${PUBLISH} Keep the record, because ACM needs it for every renewal.`
        : "This step compares the certificate's validation record with the zone, and generates the next patches from the result. If it asks for the `validation_record` decision, answer it, set `MIGRATE_DECISIONS` to your decisions file, and run the block again.",
      actions: [waitFor('cert-requested'), stage('rebuild', 'cert-requested')],
    },
    {
      id: 'adopt-validation',
      title: 'Import the validation record',
      text: 'This step does nothing unless the record exists, neither root owns it, and you decided to import it.',
      actions: [
        { kind: 'if-staged', phase: 'adopt-validation', actions: [apply('adopt-validation')] },
      ],
    },
    {
      id: 'rebuild',
      title: 'Create the ECS service with zero tasks',
      text: 'Nothing runs yet, but the alarms and a dedicated load balancer cost money from now on. That Application Auto Scaling accepts a maximum capacity of 0 is UNCONFIRMED. If the apply fails halfway, the check rejects a plan for the rest, so roll back and start again.',
      actions: [apply('rebuild')],
    },
    {
      id: 'created',
      title: 'Verify the new resources',
      text: 'This step checks routes, security groups, permissions and the certificate, and generates the DNS changes.',
      actions: [verify('created'), stage(domain ? 'cutover' : 'new-host', 'alb-created')],
    },
    ...when<Step>(!domain, {
      id: 'new-host',
      title: 'Create the record of the new host',
      text: `${formatCode(host)} has no tasks behind it yet, so do not give it to clients. ${zone ? 'The form in which the provider stores the alias name is UNCONFIRMED on AWS.' : `This step prints its CNAME record. ${PUBLISH}`}`,
      actions: [zone ? apply('new-host') : waitFor('new-host')],
    }),
    {
      id: 'start',
      title: 'Start the tasks',
      text: [
        'That App Runner runs images as amd64 is UNCONFIRMED. The tasks use X86_64.',
        ...when(
          service.container.command,
          'Whether its start command replaces ENTRYPOINT or CMD is UNCONFIRMED.',
        ),
        ...when(work, 'They start with background work off.'),
      ].join(' '),
      actions: [domain ? verify('created') : waitFor('new-host'), apply('start')],
    },
    {
      id: 'ready',
      title: 'Wait until ECS serves requests',
      text: `The only request that verification sends is a GET of ${formatCode(probe.path)}, which must return ${probe.status}. Other requests can have side effects on production data.${domain ? '' : ` When it passes, give clients the new host, ${formatCode(host)}. The default App Runner URL cannot move.`}`,
      actions: [waitFor('ready')],
    },
    ...when(isWeighted, ...listWeightedSteps()),
    ...when<Step>(domain?.cutover === 'switch', {
      id: 'switch',
      title: 'Point the domain to ECS',
      text: 'All traffic moves at once. Resolvers keep the old answer for one TTL, and some keep it longer.',
      actions: [verify('ready'), apply('switch'), WAIT],
    }),
    ...when<Step>(
      work,
      {
        id: 'taskdef-on',
        title: 'Register the revision that runs background work',
        text: 'No task uses the revision yet. If this step fails, App Runner still runs the work.',
        actions: [...confirmTraffic, apply('taskdef-on')],
      },
      {
        id: 'worker-off',
        title: 'Stop background work on App Runner',
        text: 'App Runner replaces its instances. No background work runs until the next step, so continue promptly.',
        actions: [
          ...confirmLock(migration),
          verify('ready'),
          verify('taskdef-on'),
          stage('worker-on', 'taskdef-on'),
          apply('worker-off'),
        ],
      },
      {
        id: 'worker-on',
        title: 'Start background work on ECS',
        text: describeGuard(migration),
        actions: [
          ...waitForIdle(migration, 'worker-off', false),
          apply('worker-on'),
          waitFor('worker-on'),
        ],
      },
    ),
    {
      id: 'hand-over',
      title: 'Hand deployments over to your pipeline',
      text: `Terraform then ignores the task definition of the service, and you can deploy to ECS. Keep App Runner frozen.${work ? describeCopyLimits(migration) : ''}`,
      actions: [...(work ? [waitFor('worker-on')] : confirmTraffic), apply('hand-over')],
    },
    {
      id: 'retire-evidence',
      title: 'Watch the remaining traffic',
      text: 'Run this after a day or more. The result is advisory. The runbook ends here: deleting the App Runner service cannot be undone and has not been tested on AWS, so no step is generated for it. Once you have deleted it, `migrate status` names the steps that remove it from Terraform.',
      actions: [{ kind: 'retire-evidence' }],
    },
  ];
}

function listWeightedSteps(): Step[] {
  const shifts = WEIGHT_SEQUENCE.map(
    ([appRunner, ecs], index): Step => ({
      id: `cutover-${index + 1}`,
      title: `Set the weights to ${appRunner} for App Runner and ${ecs} for ECS`,
      text:
        index === 0
          ? 'Each shift waits one TTL, and requires healthy targets and both 5xx alarms in the OK state. Weights are not exact percentages of requests, because resolvers cache answers, some for longer than the TTL.'
          : 'Review your own metrics before you continue.',
      actions: [
        WAIT,
        waitFor('shift', { weights: WEIGHT_SEQUENCE[index - 1] ?? INITIAL_WEIGHTS }),
        apply('cutover', index + 1),
      ],
    }),
  );
  return [
    {
      id: 'convert-dns',
      title: 'Convert the record to a weighted pair',
      text: 'This step saves the state as `work/pre-convert.tfstate`, and replaces the record in one atomic batch. All traffic stays on App Runner. **Apply nothing else in the adopted root until the next step passes.**',
      actions: [verify('ready'), { kind: 'batch', isRollback: false }],
    },
    {
      id: 'convert',
      title: 'Import the weighted pair',
      text: 'If the previous step was interrupted after it sent the batch, resume here, or roll back from `convert-dns-rollback`.',
      actions: [verify('converted'), apply('convert')],
    },
    ...shifts,
  ];
}

/** Lists the steps of a complete rollback in order: background work, traffic, then resources. */
export function listRollbackSteps(migration: Migration): readonly RollbackStep[] {
  const { domain, zone, work, names, host } = migration;
  return [
    ...when<RollbackStep>(
      work,
      {
        id: 'hand-over-rollback',
        after: 'hand-over',
        title: 'Return deployments to Terraform',
        text: 'Freeze all deployments to ECS and App Runner first. This step refreshes both states and binds the rollback to the live revision. If your pipeline registered that revision, the step registers a copy with background work off.',
        actions: [
          { kind: 'refresh' },
          verify('live-revision'),
          stage('taskdef-off', 'live-revision'),
          revert('hand-over'),
          {
            kind: 'if-staged',
            phase: 'taskdef-off',
            actions: [
              apply('taskdef-off'),
              verify('taskdef-off'),
              stage('worker-on', 'taskdef-off'),
            ],
          },
        ],
      },
      {
        id: 'worker-on-rollback',
        after: 'worker-on',
        title: 'Stop background work on ECS',
        text: 'ECS replaces its tasks. No background work runs until the next step.',
        actions: [...confirmLock(migration), revert('worker-on')],
      },
      {
        id: 'worker-off-rollback',
        after: 'worker-off',
        title: 'Start background work on App Runner',
        text: describeGuard(migration),
        actions: [
          ...waitForIdle(migration, 'worker-on', true),
          revert('worker-off'),
          waitFor('worker-off', { isRollback: true }),
        ],
      },
    ),
    ...when<RollbackStep>(
      domain?.cutover === 'weighted',
      {
        id: 'cutover-1-rollback',
        after: `cutover-${WEIGHT_SEQUENCE.length}`,
        title: 'Set both weights to 100',
        text: 'Terraform updates the records separately, so a direct return could leave both weights at 0.',
        actions: [revert('cutover', 1)],
      },
      {
        id: 'cutover-2-rollback',
        after: 'cutover-1',
        title: 'Set the weights to 100 for App Runner and 0 for ECS',
        text: 'You can stop here and keep ECS for another attempt, unless your pipeline has deployed to it.',
        actions: [revert('cutover', 2)],
      },
      {
        id: 'convert-dns-rollback',
        after: 'convert-dns',
        title: 'Restore the simple record',
        text: '**Apply nothing else in the adopted root until the next step passes.**',
        actions: [{ kind: 'batch', isRollback: true }],
      },
      {
        id: 'convert-rollback',
        after: 'convert-dns',
        title: 'Import the simple record',
        text: 'If the previous step was interrupted after it sent the batch, resume here.',
        actions: [verify('converted', { isRollback: true }), revert('convert')],
      },
    ),
    ...when<RollbackStep>(domain?.cutover === 'switch', {
      id: 'switch-rollback',
      after: 'switch',
      title: 'Point the domain to App Runner',
      text: 'You can stop here and keep ECS for another attempt, unless your pipeline has deployed to it.',
      actions: [revert('switch')],
    }),
    {
      id: 'rollback-rebuild',
      after: 'cert-request',
      title: 'Delete the new resources',
      text: [
        domain
          ? 'This step first waits one TTL for cached answers.'
          : `Clients of ${formatCode(host)} lose it. The first run prints the number of requests to the load balancer and stops. Move the clients back, set \`CONFIRM_URL_LOSS=yes\`, and run it again.`,
        ...when(
          !zone,
          'Then delete the record of the host at your DNS provider. The step deletes nothing while public DNS points the host to the load balancer. It cannot see through a proxy or a CDN.',
        ),
        `The log group ${formatCode(names.logGroup)} and a validation record that the rebuild created remain, and no root owns them. Keep the record while any certificate for the host exists.`,
        `The revisions of ${formatCode(names.family)} stay registered until you deregister them.`,
      ].join(' '),
      actions: [
        ...when(domain, WAIT),
        (zone ? verify : waitFor)('rolled-back'),
        apply('rollback-rebuild'),
      ],
    },
    {
      id: 'prepare-rollback',
      after: 'prepare',
      title: 'Restore the adopted resources',
      text: 'This optional step removes ECS from the trust policy of the instance role.',
      actions: [revert('prepare')],
    },
  ];
}

/** Returns a step without the verification and the waits around its change. */
export function keepOnlyApplies(step: Step): Step {
  return { ...step, actions: step.actions.filter(({ kind }) => kind === 'apply') };
}

function confirmLock({ work }: Migration): Action[] {
  return when<Action>(work?.guard.kind === 'lock', { kind: 'confirm-lock' });
}

/** A job can start until the old side is replaced, so the idle check also follows the verification. */
function waitForIdle(migration: Migration, step: string, isRollback: boolean): Action[] {
  const idle = when<Action>(migration.work?.guard.kind === 'idle_check', { kind: 'idle' });
  return [...confirmLock(migration), ...idle, waitFor(step, { isRollback }), ...idle];
}

function describeGuard({ work }: Migration): string {
  const text = formatCode(work?.guard.text ?? '');
  return work?.guard.kind === 'lock'
    ? `A job of the other side can still be running. Set \`CONFIRM_LOCK=yes\` to confirm that your lock prevents a second run: ${text}`
    : `This step first waits until the other side has stopped its work and your idle check succeeds: ${text}`;
}

/** Returns the sentences of the hand-over step that say when a rollback needs `stop-tasks`. */
function describeCopyLimits({ work, containerDefinition }: Migration): string {
  const [variable, container] = [work?.variable, containerDefinition['name']].map((name) =>
    formatCode(String(name)),
  );
  return ` A rollback deploys a copy of your pipeline's revision with background work off. Any image, tag, family and further containers can be copied, if the container ${container} keeps ${variable} in its \`environment\`, and the revision has no volumes or other task-level settings than size, roles, platform, storage and PID mode. Otherwise, the rollback returns traffic first and uses \`stop-tasks\`.`;
}
