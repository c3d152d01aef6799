/** Checks of task definitions. Messages name fields, never their values. */

import {
  extractName,
  isObject,
  type JsonValue,
  jsonEquals,
} from '../../../../base/common/index.ts';
import type { Aws } from '../../../../base/sdk/index.ts';
import type { Migration } from '../../index.ts';
import { findContainer, getEcsWork } from './live.ts';
import { blockUnless, type StepBlocker } from './step.ts';

/** What ECS sets when it registers a revision. */
const COMPUTED = new Set([
  'taskDefinitionArn',
  'revision',
  'status',
  'registeredAt',
  'registeredBy',
  'deregisteredAt',
  'requiresAttributes',
  'compatibilities',
]);

export function getRevisionName({ taskDefinitionArn = '' }: Aws.TaskDefinition): string {
  return extractName(taskDefinitionArn);
}

export function toRevision({
  taskDefinitionArn = '',
  family = '',
  revision = 0,
}: Aws.TaskDefinition) {
  return { arn: taskDefinitionArn, family, revision };
}

/** @param expected - if omitted, any digest passes */
export function checkImage(
  migration: Migration,
  definition: Aws.TaskDefinition,
  expected?: string,
): StepBlocker[] {
  const { image = 'no image' } = findContainer(migration, definition);
  return blockUnless(
    expected === undefined ? /@sha256:[\da-f]{64}$/.test(image) : image === expected,
    'image_not_pinned',
    `Revision ${getRevisionName(definition)} has ${image}, but must have ${expected ?? 'an image digest'}.`,
    'Deploy a revision with that image.',
  );
}

export function checkEcsWork(
  migration: Migration,
  definition: Aws.TaskDefinition,
  expected: 'on' | 'off',
): StepBlocker[] {
  const { work } = migration;
  return blockUnless(
    work === undefined || getEcsWork(migration, definition) === expected,
    `ecs_work_not_${expected}`,
    `Revision ${getRevisionName(definition)} does not set ${work?.variable} to its ${expected} value.`,
    'Apply the phases of the runbook in order, with the generated task definitions.',
  );
}

/** Checks that two revisions are equal, apart from the variable that switches background work. */
export function checkTwins(
  migration: Migration,
  live: Aws.TaskDefinition,
  twin: Aws.TaskDefinition,
): StepBlocker[] {
  const [left, right] = [listFields(migration, live), listFields(migration, twin)];
  const differing = [...new Set([...left.keys(), ...right.keys()])].filter(
    (name) => !jsonEquals(left.get(name), right.get(name)),
  );
  return blockUnless(
    differing.length === 0,
    'revision_differs',
    `Revision ${getRevisionName(twin)} differs from the live revision ${getRevisionName(live)} in ${differing.join(', ')}.`,
    `Register a revision that changes only ${migration.work?.variable}.`,
  );
}

function listFields(
  migration: Migration,
  definition: Aws.TaskDefinition,
): Map<string, JsonValue | undefined> {
  const { containerDefinitions = [], ...task } = definition;
  const sort = <Item extends { name?: string }>(list: readonly Item[] = []) =>
    list.toSorted((a, b) => (a.name ?? '').localeCompare(b.name ?? ''));
  const fields = containerDefinitions.flatMap((container) => {
    const environment = sort(container.environment).filter(
      ({ name }) => name !== migration.work?.variable,
    );
    return Object.entries({ ...container, environment, secrets: sort(container.secrets) }).map(
      ([name, value]) => [`${container.name}.${name}`, value] as const,
    );
  });
  const own = Object.entries({ enableFaultInjection: false, ...task }).filter(
    ([name]) => !COMPUTED.has(name),
  );
  return new Map([...own, ...fields].map(([name, value]) => [name, omitEmpty(value)]));
}

/** Clients differ in whether they send an empty list or map. */
function omitEmpty(value: JsonValue): JsonValue | undefined {
  if (Array.isArray(value))
    return value.length === 0 ? undefined : value.map((item) => omitEmpty(item) ?? null);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([name, item]) => [name, omitEmpty(item)]);
  const kept = entries.filter(([, item]) => item !== undefined);
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}
