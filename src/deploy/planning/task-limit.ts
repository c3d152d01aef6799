import { UserError } from '../../base/common/index.ts';
import { expandExpressServices } from '../../cloudformation/resources/index.ts';
import type { CheckedStack } from './check-request.ts';

/** More tasks would exhaust the memory of a typical machine. */
export const MAX_TASKS = 100_000;

/**
 * Counts the tasks that the services of one command request.
 *
 * @throws UserError `NotAvailable` if they exceed the limit
 */
export function assertWithinTaskLimit(stacks: readonly Pick<CheckedStack, 'compiled'>[]): void {
  const requests = stacks.flatMap(({ compiled: { model, template } }) =>
    expandExpressServices(Object.values(model.resources)).flatMap(
      ({ type, logicalId, properties }) => {
        const isMinimum = properties['ScalableDimension'] === 'ecs:service:DesiredCount';
        if (type !== 'AWS::ECS::Service' && !isMinimum) return [];
        const property = isMinimum ? 'MinCapacity' : 'DesiredCount';
        const count = Number(properties[property]);
        return count > 0 ? [{ template, logicalId, property, count, isMinimum }] : [];
      },
    ),
  );
  // A minimum capacity replaces the desired count of its service, so the two are not added.
  const sum = (ofMinimums: boolean): number =>
    requests.reduce((all, { count, isMinimum }) => all + (isMinimum === ofMinimums ? count : 0), 0);
  const total = Math.max(sum(false), sum(true));
  const [largest] = requests.toSorted((a, b) => b.count - a.count);
  if (total <= MAX_TASKS || largest === undefined) return;
  const { template, logicalId, property, count } = largest;
  const format = (tasks: number): string => tasks.toLocaleString('en-US');
  throw new UserError(
    'NotAvailable',
    `Cannot run ${format(total)} tasks: the limit is ${format(MAX_TASKS)} per deployment`,
    {
      hint: `Reduce ${property} of ${logicalId}, which is ${format(count)}. The AWS quota is 5,000 tasks per service.`,
      span: template.locate(['Resources', logicalId, 'Properties', property]),
    },
  );
}
