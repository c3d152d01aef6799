/** The environment of `inventory.ts` with a second App Runner service, `web`. */
import type { AppRunnerService, Inventory } from '../../src/features/migrate/index.ts';
import { createInventory } from './inventory.ts';
import { SERVICE_ARN } from './migration.ts';

/** Returns the counterpart of a value of the service `api`. */
export const toWeb = <T>(value: T): T =>
  JSON.parse(
    JSON.stringify(value)
      .replace(/(?<![a-z])api(?![a-z])/g, 'web')
      .replaceAll('sg-01', 'sg-09'),
  );

export const WEB_ARN = toWeb(SERVICE_ARN);

export function createTwoServiceInventory(changes: Partial<AppRunnerService> = {}): Inventory {
  const inventory = createInventory();
  const [api] = inventory.services;
  const stacks = inventory.stacks.filter(({ workload }) => workload === 'api');
  return {
    ...inventory,
    services: [api, { ...toWeb(api), ...changes }],
    stacks: [...inventory.stacks, ...toWeb(stacks)],
  };
}
