import { toEnvironmentKey } from '../../base/common/index.ts';
import { assignToStack, type Finding, toFindingTarget } from '../../base/findings/index.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';
import type { StackPlan } from '../planning/plan-deploy.ts';
import { listLostOutputs } from '../planning/stack-guards.ts';
import { listReferencedStacks } from '../planning/stack-order.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { PreviewFailure, UpdatePreview } from './update-preview.ts';

export interface PreviewFinding {
  readonly finding: Finding;
  /** The progress note. Omitted if the list of changes shows the finding. */
  readonly note?: string;
}

/**
 * @param blocked - The reasons why changed exports fail the update
 * @param inferred - What is inferred about the containers
 */
export function listPreviewFindings(
  planned: StackPlan,
  { failure, costs, warnings }: UpdatePreview,
  blocked: readonly string[],
  inferred: readonly Finding[],
): readonly PreviewFinding[] {
  const { target, compiled } = planned;
  const ofStack = { stackName: target.stackName, logicalId: null, isInRolloutPlan: false };
  const failures =
    blocked.length > 0 || failure === undefined
      ? blocked.map((reason) => ({ ...ofStack, reason }))
      : [failure];
  const missing = compiled.preflightFailure;
  return [
    ...(missing === undefined
      ? []
      : [{ finding: toFailureFinding(planned, { ...ofStack, reason: missing }) }]),
    ...planned.warnings.map((finding) => ({ finding, note: formatFindingNote(finding) })),
    ...failures.map((one) => ({
      finding: toFailureFinding(planned, one),
      ...(!one.isInRolloutPlan && { note: `error: The update will fail: ${one.reason}` }),
    })),
    ...costs.map((finding) => ({ finding })),
    ...[...warnings, ...inferred].map((finding) => ({
      finding,
      note: `${finding.severity}: ${finding.title}`,
    })),
  ];
}

export function formatFindingNote({ severity, title, hint }: Finding): string {
  const text = hint === undefined ? title : `${title.replace(/\.$/, '')}. ${hint}`;
  return `${severity}: ${text}`;
}

function toFailureFinding(
  { target, compiled }: StackPlan,
  { stackName, logicalId, reason }: PreviewFailure,
): Finding {
  const isOwn = stackName === target.stackName && logicalId !== null;
  const resource = isOwn ? compiled.model.resources[logicalId] : undefined;
  return assignToStack(
    {
      ...toFindingTarget(resource?.source, ['Resources', logicalId ?? '']),
      code: logicalId === null ? 'STACK-FAILED' : 'RESOURCE-FAILED',
      // A placeholder from `--invent` can be the cause.
      severity: compiled.inventions.length === 0 ? 'error' : 'warning',
      logicalId,
      message: reason,
      title: reason,
      evidence: [],
      hint: 'Run "overcast-cfn deploy" with the same arguments for a diagnosis.',
    },
    stackName,
    resource?.constructPath,
  );
}

/** @param targets - The stacks of the command, whose new templates can stop reading an output */
export function listWeakReaders(
  worlds: readonly World[],
  planned: StackPlan,
  targets: readonly StackTarget[],
): readonly Finding[] {
  const { stackName, place } = planned.target;
  return listLostOutputs(planned).flatMap((name) => {
    const readers = listAllStacks(worlds)
      .filter(
        (one) =>
          one.deletedAtMs === null && toEnvironmentKey(one.place) === toEnvironmentKey(place),
      )
      .filter(({ model }) =>
        model.origins?.reads.some(({ input }) => input === `output ${stackName}.${name}`),
      )
      .map((one) => one.stackName)
      .filter((reader) =>
        targets.every(
          ({ stackName: other, template }) =>
            other !== reader ||
            listReferencedStacks(template.body).some(({ OutputName }) => OutputName === name),
        ),
      );
    if (readers.length === 0) return [];
    const isKept = Object.hasOwn(planned.compiled.model.outputs, name);
    const finding = {
      code: isKept ? 'TASK-LACKS' : 'STACK-FAILED',
      severity: 'warning',
      logicalId: null,
      where: null,
      key: name,
      title: `Stack ${readers.join(', ')} reads the output ${name}, which the update ${isKept ? 'points to a new resource' : 'removes'}`,
      evidence: [],
      hint: 'AWS does not protect an output. Its reader keeps the old value, even if the update deletes what that names. Change the reader first.',
    } as const;
    return assignToStack(finding, stackName);
  });
}
