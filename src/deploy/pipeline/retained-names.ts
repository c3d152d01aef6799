import { getAtPath, type LogicalId } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

/** Explains a name conflict with a resource that a deleted stack retained. */
export function explainRetainedNames({
  findings,
  world,
  compiled,
}: StackOutcome): readonly Finding[] {
  return findings.map((finding) => {
    const { cause, logicalId, stackName } = finding;
    const detail = cause?.detail;
    if (cause === undefined || detail?.kind !== 'name-conflict') return finding;
    const { name, stackId: owner } = detail.values ?? {};
    if (name === undefined || owner !== undefined) return finding;
    const earlier = Object.values(world.engine.stacks).findLast(({ resources, deletedAtMs }) => {
      const { status, physicalId } = resources[logicalId as LogicalId] ?? {};
      return deletedAtMs !== null && status === 'DELETE_SKIPPED' && physicalId === name;
    });
    if (earlier === undefined) return finding;
    const by =
      earlier.stackName === stackName ? 'an earlier attempt' : `stack ${earlier.stackName}`;
    // Only literal names are imported automatically.
    const written = getAtPath(compiled?.template.body, finding.where?.path ?? []);
    const option = written === name ? '--import-existing-resources' : '--resources-to-import';
    const values = { ...detail.values, retainedBy: earlier.stackId };
    return {
      ...finding,
      title: `${logicalId} already exists, because ${by} retained ${name}`,
      hint: `Adopt it with ${option}, or use --ephemeral to start from an empty account. With DeletionPolicy RetainExceptOnCreate, a failed creation leaves nothing behind.`,
      cause: { ...cause, detail: { ...detail, values } },
    };
  });
}
