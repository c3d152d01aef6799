import { basename } from 'node:path';
import type { StandIn } from '../../../../base/common/index.ts';
import type { Supplied } from '../../../../deploy/project/supplied.ts';
import { isSelectorName } from '../../../../input/discovery/index.ts';

/** A shorter text, or a number, occurs in templates by chance. */
const DISTINCT = /^(?!\d+$).{6}/;

/** Lists the supplied values and files with which the project is not known to deploy. */
export function toStandIns({ values, examples = [] }: Supplied): readonly StandIn[] {
  return [
    ...values
      .filter(({ isStandIn }) => isStandIn)
      .map(
        ({ kind: input, name, value, isSourced }): StandIn => ({
          origin: { kind: 'invented', input, name, ...(!isSourced && { value }) },
          text: value,
          isDistinct: DISTINCT.test(value) && !isSelectorName(name),
        }),
      ),
    ...examples.map(
      ({ path }): StandIn => ({
        origin: { kind: 'assumed', input: 'file', name: basename(path) },
        isDistinct: false,
      }),
    ),
  ];
}
