// Joins the lookups of SSM parameters, because DescribeParameters has a low rate limit.

import { setImmediate } from 'node:timers/promises';
import { readAll } from '../../../base/sdk/index.ts';
import { toBatches } from '../stack-services.ts';
import type { Facts } from './facts.ts';

/** The limit of both a filter and a page. */
const NAMES_PER_CALL = 50;
const pending = new WeakMap<Facts['reads'], Set<string>>();

interface DescribedParameter {
  readonly Name?: string | undefined;
  readonly Type?: string | undefined;
  readonly KeyId?: string | undefined;
}

/**
 * Lookups that begin together make the same request, which the account's reader sends once.
 *
 * @param names - The spellings of one name
 */
export async function describeParameter(
  { reads, reader }: Facts,
  names: readonly string[],
): Promise<DescribedParameter | undefined> {
  const wanted = pending.get(reads) ?? new Set<string>();
  pending.set(reads, wanted);
  for (const name of names) wanted.add(name);
  await setImmediate();
  if (pending.get(reads) === wanted) pending.delete(reads);
  const replies = await Promise.all(
    toBatches([...wanted].sort(), NAMES_PER_CALL)
      .filter((batch) => names.some((name) => batch.includes(name)))
      .map((batch) =>
        readAll(reader, 'ssm', 'DescribeParameters', {
          ParameterFilters: [{ Key: 'Name', Option: 'Equals', Values: [...batch] }],
          MaxResults: NAMES_PER_CALL,
        }),
      ),
  );
  const strip = (name = ''): string => name.replace(/^\//, '');
  return replies
    .flatMap(({ Parameters = [] }) => Parameters)
    .find(({ Name }) => strip(Name) === strip(names[0]));
}
