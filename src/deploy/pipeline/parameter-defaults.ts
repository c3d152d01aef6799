import { getAtPath, type Path } from '../../base/common/index.ts';
import { type Finding, isErrorFinding } from '../../base/findings/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

/**
 * Names the parameter whose default is an invalid value or the image of a failed container. Such a
 * default is often a sample that every real deployment overrides.
 */
export function nameParameterDefaults({ findings, plan }: StackOutcome): readonly Finding[] {
  if (plan === undefined) return findings;
  const { template, model } = plan.compiled;
  return findings.map((finding) => {
    const isOwnError = isErrorFinding(finding) && finding.stackName === plan.target.stackName;
    const path = isOwnError ? findDecidingPath(finding) : undefined;
    const name = path && getAtPath(template.body, [...path, 'Ref']);
    if (typeof name !== 'string') return finding;
    const written = getAtPath(template.body, ['Parameters', name, 'Default']);
    const parameter = model.parameters[name];
    if (written === undefined || parameter?.value !== String(written)) return finding;
    const advice = `Parameter ${name} has its default, "${parameter.shown}". If you deploy with another value, pass --parameter-overrides ${name}=<value>.`;
    return { ...finding, hint: `${advice} ${finding.hint ?? ''}`.trim() };
  });
}

function findDecidingPath({ code, where, evidence }: Finding): Path | undefined {
  const path = where?.path;
  if (code === 'PROPERTY-VALUE') return path;
  const isAboutContainer = path?.[3] === 'ContainerDefinitions' && path.length > 4;
  const isInferred = evidence.some(({ source, atMs }) => source === 'inference' && atMs === null);
  return isAboutContainer && isInferred ? [...path.slice(0, 5), 'Image'] : undefined;
}
