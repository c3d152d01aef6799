import type { Step } from './step.ts';

/** The steps of `verify-cutover`, in the order of a migration. */
export const STEPS: { readonly [name: string]: Step } = {};
