// The IAM policy for `check`, from the actions that the readers declare.

import assert from 'node:assert/strict';
import { toIamAction } from '../../src/features/account/facts/policy.ts';
import { READERS } from '../../src/features/account/facts/readers.ts';

const LINE_WIDTH = 120;

const SENT = toSortedSet([
  'sts:GetCallerIdentity',
  ...READERS.flatMap(({ actions }) => actions.map(toIamAction)),
]);
const IMPLIED = toSortedSet(READERS.flatMap(({ impliedActions = [] }) => impliedActions));

export function assertWithinPolicy(calls: readonly { readonly action: string }[]): void {
  const others = calls.filter(({ action }) => !SENT.includes(toIamAction(action)));
  assert.deepEqual(others, [], 'each reader is listed in READERS');
}

export function formatCheckPolicy(): string {
  const statements = [
    ...formatStatement('Check', SENT),
    ...formatStatement(
      'CheckThroughCloudControl',
      IMPLIED.filter((action) => !SENT.includes(action)),
    ),
  ];
  return `{\n  "Version": "2012-10-17",\n  "Statement": [\n${statements.join(',\n')}\n  ]\n}`;
}

function formatStatement(sid: string, actions: readonly string[]): string[] {
  if (actions.length === 0) return [];
  const lines: string[] = [];
  for (const action of actions) {
    const joined = `${lines.at(-1)}, "${action}"`;
    if (lines.length > 0 && joined.length < LINE_WIDTH) lines[lines.length - 1] = joined;
    else lines.push(`        "${action}"`);
  }
  return [
    `    {
      "Sid": "${sid}",
      "Effect": "Allow",
      "Action": [\n${lines.join(',\n')}\n      ],
      "Resource": "*"
    }`,
  ];
}

function toSortedSet(actions: readonly string[]): readonly string[] {
  return [...new Set(actions)].sort();
}
