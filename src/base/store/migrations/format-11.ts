import { extractName, isObject, type JsonObject } from '../../common/index.ts';

/** Replaces the ECS-specific `order` of each Docker task with a `spec` that has an owner and labels. */
export function migrateToFormat11(world: JsonObject): JsonObject {
  return mapChildren(world, 'docker', (state) => mapChildren(state, 'tasks', migrateTask));
}

function migrateTask({ order, ...task }: JsonObject): JsonObject {
  if (!isObject(order)) return task;
  const { service: owner = null, deployment, cluster, ...spec } = order;
  const labels = {
    cluster: cluster ?? '',
    service: extractName(String(owner ?? '')),
    deployment: deployment ?? '',
    'task-definition': extractName(String(spec['taskDefinition'])),
  };
  return { ...task, spec: { ...spec, owner, labels } };
}

/** Maps the objects in `parent[key]`. Malformed state is left for the loader to reject. */
function mapChildren(
  parent: JsonObject,
  key: string,
  map: (child: JsonObject) => JsonObject,
): JsonObject {
  const children = parent[key];
  if (!isObject(children)) return parent;
  const entries = Object.entries(children).map(([id, child]) => [
    id,
    isObject(child) ? map(child) : child,
  ]);
  return { ...parent, [key]: Object.fromEntries(entries) };
}
