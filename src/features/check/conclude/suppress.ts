// Applies `--ignore`, the configuration and `Metadata` to the findings of every source.

import { getAtPath, type JsonValue, UserError } from '../../../base/common/index.ts';
import { isSuppressed } from '../../../base/findings/index.ts';
import { resolve } from '../../../base/host/index.ts';
import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import { parseNestedTemplate } from '../../../deploy/targets/parse-nested.ts';
import { readText } from '../../../deploy/targets/read-text.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import type { SimulatedProject, SubjectFindings } from '../inspect/source.ts';
import type { PartialResult } from '../open/unchecked.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';

export interface FilteredReport extends SubjectFindings {
  readonly suppressed: readonly FindingResult[];
}

/** An error of a stack remains, because it explains the verdict. A project can keep a faulty script. */
export function suppressFindings(
  report: SubjectFindings,
  project: SimulatedProject,
): FilteredReport {
  const { subject, findings } = report;
  const checked =
    project.all.find((one) => one === subject || one.parts.some((part) => part === subject)) ??
    project.first;
  const parts = subject && 'result' in subject ? [subject] : checked.parts;
  const { ignore = [] } = toDeployRequest(report.settings ?? checked.project, project.request);
  const suppressed = findings.filter(
    (finding) =>
      !(subject && finding.severity === 'error') &&
      isSuppressed(
        finding.code,
        ignore,
        listResources(finding, parts, checked).map((one) => ({
          metadata: getAtPath(one, ['Metadata']),
        })),
      ),
  );
  return { ...report, findings: findings.filter((one) => !suppressed.includes(one)), suppressed };
}

/** A finding about a service can point to a line of another resource, such as its task definition. */
function listResources(
  { stackName, logicalId, where, locatedIn }: FindingResult,
  parts: readonly PartialResult[],
  { groups }: CheckedEnvironment,
): readonly (JsonValue | undefined)[] {
  const open = (file: string): JsonValue | undefined =>
    groups
      .flatMap(({ stacks }) => stacks)
      .find(({ template }) => resolve(template.file) === resolve(file))?.template.body ??
    readTemplate(file);
  const path = where?.path.split('/') ?? [];
  const located = where && path[0] === 'Resources' ? open(where.file) : undefined;
  const root = parts
    .flatMap(({ group }) => group?.stacks ?? [])
    .find((stack) => stack.stackName === stackName);
  const source = parts
    .flatMap(({ result }) => result.stacks)
    .find((stack) => stack.stackName === stackName)
    ?.resources.find((resource) => resource.logicalId === logicalId)?.source;
  const own =
    root?.template.body ?? (source ? open(source.file) : locatedIn === undefined ? located : null);
  // A resource of `Fn::ForEach` is deeper in its template than others.
  const enclosing = path
    .map((step, index) => getAtPath(located, toSteps([...path.slice(0, index), step])))
    .filter((node) => getAtPath(node, ['Type']) !== undefined);
  return [getAtPath(own, ['Resources', logicalId ?? '']), ...enclosing.slice(0, 1)];
}

function toSteps(path: readonly string[]): readonly (string | number)[] {
  return path.map((step, index) => (index > 1 && /^\d+$/.test(step) ? Number(step) : step));
}

/** Reads a nested template, or one that no simulation ran. */
function readTemplate(file: string): JsonValue | undefined {
  try {
    return parseNestedTemplate(readText(file, 'Restore the file.'), file).body;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return undefined; // It has no usable `Metadata`, so the finding is reported.
  }
}
