import { type LogicalId, type StackId, UserError } from '../../base/common/index.ts';
import {
  assignToStack,
  type Finding,
  isFindingCode,
  isSuppressed,
  METADATA_KEY,
  readIgnoredCodes,
  suggestFindingCode,
  toFindingTarget,
} from '../../base/findings/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import type { World } from '../../runtime/world/index.ts';
import { flattenResults, type StackReport } from '../documents/result-document.ts';
import type { WarningOptions } from '../requests/index.ts';

type ModelsByStackName = ReadonlyMap<string, Pick<StackModel, 'resources'>>;

/** @throws UserError if an option has an unknown value */
export function validateWarningOptions({ failOn, ignore = [] }: WarningOptions): void {
  if (failOn !== undefined && failOn !== 'error' && failOn !== 'warning') {
    throw new UserError('InvalidOption', `--fail-on: "${failOn}" is not a valid severity`, {
      hint: 'Use warning or error.',
    });
  }
  const unknown = ignore.find((code) => !isFindingCode(code));
  if (unknown === undefined) return;
  throw new UserError('InvalidOption', `--ignore: "${unknown}" is not a finding code`, {
    hint: suggestFindingCode(unknown),
  });
}

/** Sets suppressed warnings and notes aside. Errors remain, because they explain the verdict. */
export function suppressWarnings(
  report: StackReport,
  ignore: readonly string[],
  worlds: readonly World[],
  others: readonly StackReport[] = [],
): StackReport {
  const { result, compiled, findings, nestedModels = [] } = report;
  // A stored model lacks this command's changes after a rollback or with --no-execute.
  const requested = compiled ? [[result.stackName, compiled.model] as const] : [];
  const models = new Map([...findStoredModels(report, worlds), ...nestedModels, ...requested]);
  const findModel = (name: string) =>
    models.get(name) ??
    listStackModels(worlds).get(name) ??
    others.flatMap((other) => other.nestedModels?.get(name) ?? [])[0];
  const isExempt = (finding: Finding): boolean =>
    finding.severity !== 'error' &&
    isSuppressed(finding.code, ignore, listSubjects(finding, findModel));
  const all = [...findings, ...(compiled ? lintSuppressions(models) : [])];
  return {
    ...report,
    findings: all.filter((finding) => !isExempt(finding)),
    suppressed: all.filter(isExempt),
  };
}

/** Includes nested and deleted stacks. */
export function findStoredModels(
  report: StackReport,
  worlds: readonly World[],
): readonly (readonly [string, StackModel])[] {
  return flattenResults([report]).flatMap(({ stackName, stackId }) =>
    worlds.flatMap(({ engine }) => {
      const stack = engine.stacks[stackId as StackId];
      return stack === undefined ? [] : [[stackName, stack.model] as const];
    }),
  );
}

/** A finding about a service can point to a line of another resource, such as its task definition. */
function listSubjects(
  { stackName, logicalId, where, locatedIn = stackName }: Finding,
  findModel: ModelsByStackName['get'],
): readonly ResourceModel[] {
  const located = toFindingTarget(undefined, where?.path).logicalId;
  const find = (name: string, id: string | null) =>
    findModel(name)?.resources[id as LogicalId] ?? [];
  return [find(stackName, logicalId), find(locatedIn, located)].flat();
}

function lintSuppressions(models: ModelsByStackName): readonly Finding[] {
  return [...models].flatMap(([stackName, { resources }]) =>
    Object.values(resources).flatMap((resource) =>
      listSuppressionProblems(resource).map((problem) => {
        const { source, logicalId, constructPath } = resource;
        const target = toFindingTarget(source, ['Resources', logicalId]);
        return assignToStack(
          { code: 'SUPPRESSION-INVALID', severity: 'warning', evidence: [], ...target, ...problem },
          stackName,
          constructPath,
        );
      }),
    ),
  );
}

function listSuppressionProblems(
  resource: ResourceModel,
): Pick<Finding, 'key' | 'title' | 'hint'>[] {
  const codes = readIgnoredCodes(resource);
  const subject = `The Metadata of ${resource.logicalId}`;
  if (codes === undefined) {
    const hint = `List the codes to suppress as ${METADATA_KEY}: { ignore: [CODE] }.`;
    return [{ title: `${subject} has a malformed ${METADATA_KEY} key`, hint }];
  }
  return codes
    .filter((code) => !isFindingCode(code))
    .map((code) => ({
      key: code,
      title: `${subject} ignores "${code}", which is not a finding code`,
      hint: suggestFindingCode(code),
    }));
}
