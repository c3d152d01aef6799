import { certRequestedStep } from './cert-requested.ts';
import { drainedStep } from './drained.ts';
import { preCreateStep } from './pre-create.ts';
import { rolledBackStep } from './rolled-back.ts';
import { verifyCreated, verifyReady } from './service-steps.ts';
import type { Step } from './step.ts';
import { convertedStep, newHostStep, shiftStep } from './traffic.ts';
import {
  verifyLiveRevision,
  verifyOffTwin,
  verifyOnRevision,
  verifyWorkerOff,
  verifyWorkerOn,
} from './work-steps.ts';

/** The steps of `verify-cutover`, in the order of a migration. */
export const STEPS: { readonly [name: string]: Step } = {
  'pre-create': preCreateStep,
  'cert-requested': certRequestedStep,
  created: { verify: verifyCreated, evidence: 'alb-created', accepts: ['state'] },
  'new-host': newHostStep,
  ready: { verify: verifyReady },
  converted: convertedStep,
  shift: shiftStep,
  'taskdef-on': { verify: verifyOnRevision, evidence: 'taskdef-on' },
  'worker-off': {
    verify: verifyWorkerOff,
    accepts: ['rollback', 'confirmIdle'],
    requires: ['plan'],
  },
  'worker-on': { verify: verifyWorkerOn, accepts: ['rollback', 'confirmIdle'] },
  'live-revision': { verify: verifyLiveRevision, evidence: 'live-revision' },
  'taskdef-off': { verify: verifyOffTwin, evidence: 'taskdef-off' },
  drained: drainedStep,
  'rolled-back': rolledBackStep,
};
