import { omitUndefined, UserError } from '../base/common/index.ts';
import type { CommonOptions } from '../features/index.ts';
import type { App } from './app.ts';

/** @throws UserError unless exactly one root stack is deployed */
export function findOnlyStack(app: App, { stateDir, region, account }: CommonOptions): string {
  const { items } = app.listStacks(omitUndefined({ stateDir, region, account }));
  const names = items.flatMap(({ StackName, StackStatus, ParentId }) =>
    ParentId || StackStatus === 'DELETE_COMPLETE' ? [] : String(StackName),
  );
  const [only, other] = names;
  if (only !== undefined && other === undefined) return only;
  const isShared = new Set(names).size < names.length;
  throw new UserError(
    'InvalidOption',
    `A stack name is required because there are ${names.length} stacks`,
    {
      hint: only
        ? `Specify one of ${[...new Set(names)].join(', ')}${isShared ? ', with --region or --account' : ''}.`
        : 'Deploy a stack first.',
    },
  );
}
