import { getMember, type JsonValue } from '../../../base/common/index.ts';
import type { Blocker, MigrationReport } from '../report.ts';
import { listMissingPolicies } from './policies.ts';

export interface DeployedStack {
  readonly name: string;
  readonly status: string;
  /** Each existing resource, with its entry in the deployed template. */
  readonly resources: readonly {
    readonly logicalId: string;
    readonly type: string;
    readonly declaration: JsonValue | undefined;
  }[];
}

/** In any other status, the stack's template may not be the one that a deletion would use. */
const SETTLED = /^(CREATE|(UPDATE|IMPORT)(_ROLLBACK)?)_COMPLETE$/;

/**
 * Checks that every resource of a stack and its nested stacks has both retain policies.
 *
 * @param gaps - One sentence for each read that failed.
 */
export function verifyRetained(
  stacks: readonly DeployedStack[],
  gaps: readonly string[],
): MigrationReport {
  const blockers = [
    ...gaps.map((message) => ({
      key: 'unreadable',
      message,
      hint: 'Do not delete the stack until all of it can be read and verified.',
    })),
    ...stacks.flatMap(checkStack),
  ];
  const verified = stacks.map(({ name, status, resources }) => ({
    name,
    status,
    resources: resources.length,
    retained: resources.filter((item) => listMissingPolicies(item.declaration).length === 0).length,
  }));
  const summary = [
    ...verified.map(
      (item) => `${item.name}: ${item.retained} of ${item.resources} resources retained`,
    ),
    ...(blockers.length === 0 ? ['PASSED: deleting the stack keeps all of its resources'] : []),
  ];
  return { blockers, summary, details: { stacks: verified } };
}

function checkStack({ name, status, resources }: DeployedStack): Blocker[] {
  if (!SETTLED.test(status)) {
    const hint =
      'Wait for the operation to end, or complete an update or rollback, and verify again.';
    return [{ key: 'stack_status', message: `Stack ${name} is in ${status}.`, hint }];
  }
  return resources.flatMap(({ logicalId, type, declaration }) => {
    const problems = listMissingPolicies(declaration).map(
      (policy) => `${policy} is ${JSON.stringify(getMember(declaration, policy)) ?? 'not set'}`,
    );
    if (problems.length === 0) return [];
    return {
      key: 'not_retained',
      message: `${logicalId} (${type}) in stack ${name}: ${problems.join(' and ')}.`,
      hint: 'Deploy the output of "overcast-cfn migrate retain".',
    };
  });
}
