/** Assesses the stacks of one Copilot environment. */
import { parseTemplate } from '../../../../input/template/index.ts';
import {
  type AnyInventory,
  type Blocker,
  describeStackLosses,
  findServiceBlockers,
  type InventoryStack,
  listBlockedResources,
  listFates,
  patchTemplateTree,
  type StackFate,
  toKeptBlocker,
} from '../../index.ts';
import { checkStacks } from '../handoff-checks.ts';
import { readInventory } from '../inventory/read-inventory.ts';
import type { InventoryContext } from '../inventory/reading.ts';
import { describeGaps } from '../verify/step.ts';
import type { Part } from './part.ts';
import { assessRebuild } from './rebuild.ts';

/**
 * Returns the environment, and then its other stacks.
 *
 * @throws ReadError
 */
export async function assessEnvironment(
  reading: InventoryContext,
  copilot: { readonly app: string; readonly env: string },
): Promise<[Part, ...Part[]]> {
  const name = `${copilot.app}-${copilot.env}`;
  const inventory = await readInventory(reading, copilot, undefined);
  // A failed read keeps every stack, which would hide the other causes.
  const fates = listFates({ ...inventory, gaps: [] }).filter(({ stack }) => stack.kind !== 'app');
  const parts: Part[] = [];
  for (const fate of fates) parts.push(await assessStack(reading, inventory, fate));
  const own = parts.find(({ kind }) => kind === 'environment');
  const canLeave = own !== undefined && parts.every(({ reach }) => reach !== 'none');
  const claim = { ...reading.location, ...copilot, stacks: [] };
  const handoff = canLeave ? [] : await checkStacks(reading.reader, claim);
  const hint =
    'Remove the blockers of its stacks before you delete any. Otherwise no service can be rebuilt.';
  const blockers = [
    ...describeGaps(inventory.gaps),
    ...(own?.blockers ?? []),
    ...handoff.flatMap((one) => (one.key === 'environment_kept' ? { ...one, hint } : [])),
  ];
  const wait = 'It can be rebuilt on ECS once the whole environment can leave Copilot.';
  const limit = (part: Part): Part =>
    part.reach === 'rebuild' && !canLeave
      ? { ...part, reach: 'adopt', notes: [wait, ...(part.notes ?? [])] }
      : part;
  return [
    { ...own, kind: 'environment', name, reach: canLeave ? 'adopt' : 'none', blockers },
    ...parts.filter((part) => part !== own).map(limit),
  ];
}

async function assessStack(
  reading: InventoryContext,
  inventory: AnyInventory,
  fate: StackFate,
): Promise<Part> {
  const { stack, resources } = fate;
  const isRead = inventory.gaps.length === 0;
  const services = inventory.services.filter(({ Service }) =>
    stack.resources.some(({ physicalId }) => physicalId === Service.ServiceArn),
  );
  // The reasons that name a resource have blockers of their own.
  const reasons = fate.reasons.filter((reason) => !fate.resourceReasons.includes(reason));
  const adoption = [
    ...listBlockedResources(fate),
    ...services.flatMap(findServiceBlockers),
    ...(reasons.length > 0 ? [toKeptBlocker({ ...fate, reasons })] : []),
    ...(isRead ? await checkRetention(reading, stack) : []),
  ];
  const rebuilds = await Promise.all(services.map((one) => assessRebuild(reading, inventory, one)));
  const later = rebuilds.flatMap(({ blockers }) => blockers);
  const reach = rebuilds.length > 0 && later.length === 0 ? 'rebuild' : 'adopt';
  const leftovers = resources.flatMap(({ fate, resource: { type, physicalId } }) =>
    fate === 'manual-cleanup' && type.startsWith('AWS::') ? physicalId : [],
  );
  return {
    kind: stack.kind,
    name: stack.name,
    reach: isRead && adoption.length === 0 ? reach : 'none',
    blockers: [...new Map([...later, ...adoption].map((one) => [one.message, one])).values()],
    manual: rebuilds.flatMap(({ manual }) => manual),
    decisions: rebuilds.flatMap(({ decisions }) => decisions),
    notes: [
      ...rebuilds.flatMap(({ notes }) => notes),
      ...describeStackLosses(fate),
      ...(leftovers.length > 0
        ? [`After the handoff, you can delete: ${leftovers.join(', ')}`]
        : []),
    ],
  };
}

/**
 * Lists the blockers of `migrate retain` for one template, without its nested ones.
 *
 * @throws ReadError
 */
async function checkRetention(
  { reader }: InventoryContext,
  { id, name }: InventoryStack,
): Promise<Blocker[]> {
  const { TemplateBody = '' } = await reader.read('cloudformation', 'GetTemplate', {
    StackName: id,
  });
  const inputs = { baseUrl: undefined, notDeployed: [], findNested: () => undefined };
  const { blockers } = await patchTemplateTree(parseTemplate(TemplateBody, name), inputs);
  return blockers.filter(({ key }) => key !== 'nested_template');
}
