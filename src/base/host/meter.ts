// Counts the resources that an action simulates.

import { getContext, runInContext } from './context.ts';

export interface Meter {
  resources: number;
}

/** The work of the action counts on this meter, and not on an enclosing one. */
export function runWithMeter<T>(meter: Meter, action: () => Promise<T>): Promise<T> {
  return runInContext({ meter }, action);
}

export function countSimulated(resources: number): void {
  const { meter } = getContext();
  if (meter) meter.resources += resources;
}

/** Returns the resources that an action has simulated, which also count on the current meter. */
export async function measureWork<T>(
  action: () => Promise<T>,
): Promise<{ readonly value: T; readonly resources: number }> {
  const meter = { resources: 0 };
  const value = await runWithMeter(meter, action);
  countSimulated(meter.resources);
  return { value, resources: meter.resources };
}
