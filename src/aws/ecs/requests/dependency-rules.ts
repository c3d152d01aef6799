import {
  formatChoices,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { listKnownNames } from './container-rules.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, isSpecified, list } from './request-values.ts';

/** AWS's wording for cycles and self-dependencies has not been observed. */
export function validateContainerDependencies(
  containers: readonly JsonObject[],
): readonly EcsRequestError[] {
  const names = listKnownNames([...containers], 'name');
  if (names === undefined) return [];
  const errors = containers.flatMap((container, index) =>
    list(container['dependsOn']).flatMap((dependency, at) => {
      const path = ['containerDefinitions', index, 'dependsOn', at];
      return validateDependency(containers, names[index] ?? '', dependency, path);
    }),
  );
  return [...deduplicateByFix(errors), ...validateNoCycle(names, containers.map(listDependencies))];
}

/** Several containers may depend on one essential container, which needs only one fix. */
function deduplicateByFix(errors: readonly EcsRequestError[]): readonly EcsRequestError[] {
  const fixes = errors.map((error) => JSON.stringify(error.fixes));
  return errors.filter((_, index) => !fixes[index] || fixes.indexOf(fixes[index]) === index);
}

function validateDependency(
  containers: readonly JsonObject[],
  dependent: string,
  { containerName, condition }: JsonObject,
  path: Path,
): readonly EcsRequestError[] {
  const targetName = asResolvedString(containerName);
  if (targetName === undefined) return [];
  const target = containers.find(({ name }) => name === targetName);
  if (target === undefined) {
    const message = `Cannot depend on container ${targetName} because it does not exist`;
    const at = [...path, 'containerName'];
    const others = containers.flatMap(({ name }) =>
      name === dependent ? [] : (asResolvedString(name) ?? []),
    );
    const hint = `Set ContainerName to another container in this task: ${formatChoices(targetName, others)}.`;
    // Offer a fix only if the intended container is unambiguous.
    const fixes = others.length === 1 ? others.map((value) => [{ path: at, value }]) : [];
    return [{ message, path: at, ...(others.length > 0 && { hint, fixes }) }];
  }
  if (targetName === dependent) {
    const message = `Container ${dependent} cannot depend on itself.`;
    return [{ message, path: [...path, 'containerName'] }];
  }
  const essential = ['containerDefinitions', containers.indexOf(target), 'essential'];
  return [
    ...validateExitCondition({ dependent, targetName, essential }, target, condition, path),
    ...validateHealthyCondition({ dependent, targetName }, target, condition, path),
  ];
}

/** A container without a health check never becomes HEALTHY (ECS rule 6.29). */
function validateHealthyCondition(
  { dependent, targetName }: { readonly dependent: string; readonly targetName: string },
  { healthCheck }: JsonObject,
  condition: JsonValue | undefined,
  path: Path,
): readonly EcsRequestError[] {
  const message = 'A dependency container with HEALTHY condition must have health check configured';
  const hint = `Container ${dependent} waits for ${targetName} to be HEALTHY. Add a HealthCheck to ${targetName}, or change the condition to START if ${dependent} can start before ${targetName} is ready.`;
  const fixes = [[{ path: [...path, 'condition'], value: 'START' }]];
  return errorIf(condition === 'HEALTHY' && !isSpecified(healthCheck), message, path, hint, fixes);
}

/** A container that others wait on to exit cannot be essential (ECS rule 6.21). */
function validateExitCondition(
  names: { readonly dependent: string; readonly targetName: string; readonly essential: Path },
  target: JsonObject,
  condition: JsonValue | undefined,
  path: Path,
): readonly EcsRequestError[] {
  const { dependent, targetName } = names;
  const waitsForExit = condition === 'SUCCESS' || condition === 'COMPLETE';
  const { essential = true } = target;
  const message =
    'A dependency container with SUCCESS or COMPLETE condition cannot be an essential container';
  const hint = `Container ${dependent} waits for ${targetName} to exit. Set Essential to false on ${targetName}.`;
  const fixes = [[{ path: names.essential, value: false }]];
  return errorIf(waitsForExit && essential === true, message, path, hint, fixes);
}

function listDependencies(container: JsonObject): readonly string[] {
  return list(container['dependsOn']).flatMap(
    ({ containerName }) => asResolvedString(containerName) ?? [],
  );
}

function validateNoCycle(
  names: readonly string[],
  edges: readonly (readonly string[])[],
): readonly EcsRequestError[] {
  const others = edges.map((targets, index) => targets.filter((name) => name !== names[index]));
  const inCycle = names.map((_, index) => isInCycle(index, names, others));
  const first = inCycle.indexOf(true);
  const cycle = names.filter((_, index) => inCycle[index]);
  const message = `Containers depend on each other in a cycle: ${cycle.join(', ')}.`;
  return errorIf(first >= 0, message, ['containerDefinitions', first, 'dependsOn']);
}

function isInCycle(
  start: number,
  names: readonly string[],
  edges: readonly (readonly string[])[],
): boolean {
  const seen = new Set<number>();
  const pending = [start];
  for (let at = pending.pop(); at !== undefined; at = pending.pop()) {
    const next = (edges[at] ?? []).map((name) => names.indexOf(name)).filter((to) => to >= 0);
    if (next.includes(start)) return true;
    pending.push(...next.filter((to) => !seen.has(to)));
    for (const to of next) seen.add(to);
  }
  return false;
}
