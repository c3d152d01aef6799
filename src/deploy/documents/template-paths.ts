import { listDeclaredResources } from '../../analysis/lint/index.ts';
import { getAtPath, type Path, type SourceSpan } from '../../base/common/index.ts';
import type { RawFinding } from '../../base/findings/index.ts';
import { assignToStack, type Finding } from '../../base/findings/index.ts';
import type { Template } from '../../input/template/index.ts';

/** Returns the path of the resource or section that contains a location; empty if none does. */
export function findEnclosingPath(template: Template, location: SourceSpan): Path {
  const { body, file } = template;
  if (location.file !== file) return [];
  const sections = Object.keys(body).map((section): Path => [section]);
  const resources = listDeclaredResources(template).map(
    ([logicalId]): Path => ['Resources', logicalId],
  );
  let found: Path = [];
  let at: Pick<SourceSpan, 'line' | 'column'> = { line: 0, column: 0 };
  for (const path of [...sections, ...resources]) {
    const start = template.locate(path);
    if (isAfter(start, location) || isAfter(at, start)) continue;
    [found, at] = [path, start];
  }
  return found;
}

/** Converts findings for the result document, adding the construct path of CDK resources. */
export function assignToTarget(
  findings: readonly RawFinding[],
  { template, stackName }: { readonly template: Template | undefined; readonly stackName: string },
): readonly Finding[] {
  return findings.map((finding) => {
    const resource = getAtPath(template?.body, ['Resources', finding.logicalId ?? '']);
    const path = getAtPath(resource, ['Metadata', 'aws:cdk:path']);
    return assignToStack(finding, stackName, typeof path === 'string' ? path : undefined);
  });
}

function isAfter(
  a: Pick<SourceSpan, 'line' | 'column'>,
  b: Pick<SourceSpan, 'line' | 'column'>,
): boolean {
  return a.line > b.line || (a.line === b.line && a.column > b.column);
}
