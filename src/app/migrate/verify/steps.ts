import { certRequestedStep } from './cert-requested.ts';
import { preCreateStep } from './pre-create.ts';
import { rolledBackStep } from './rolled-back.ts';
import type { Step } from './step.ts';
import { convertedStep, newHostStep, shiftStep } from './traffic.ts';

/** The steps of `verify-cutover`, in the order of a migration. */
export const STEPS: { readonly [name: string]: Step } = {
  'pre-create': preCreateStep,
  'cert-requested': certRequestedStep,
  'new-host': newHostStep,
  converted: convertedStep,
  shift: shiftStep,
  'rolled-back': rolledBackStep,
};
