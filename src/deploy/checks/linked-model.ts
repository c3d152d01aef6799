// Gives lint rules the model that a stack would have if it declared the resources that it uses.

import type { LintInput, LintResource } from '../../analysis/lint/index.ts';
import { isObject, type JsonObject, type JsonValue, type Path } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  type AccountResource,
  type ResourceLinks,
  toQualifiedId,
} from '../../runtime/world/index.ts';

export type StackDescriber = (
  stack: Stack,
) => Omit<NonNullable<LintResource['remote']>, 'logicalId' | 'usedBy'>;

/** Returns the stack's own model if no reference leaves it. */
export function linkModel(
  own: Stack,
  links: ResourceLinks,
  describe: StackDescriber,
): LintInput['model'] {
  const isOwn = ({ stack }: AccountResource) => stack.stackId === own.stackId;
  const toId = (one: AccountResource) => (isOwn(one) ? one.resource.logicalId : toQualifiedId(one));
  const reached = new Map<string, AccountResource & { readonly usedBy: string }>(
    Object.entries(own.model.resources).map(([id, resource]) => [
      id,
      { stack: own, resource, usedBy: id },
    ]),
  );
  const ownCount = reached.size;
  const resources: Record<string, LintResource> = {};
  for (const [logicalId, current] of reached) {
    const { stack, resource, usedBy } = current;
    const outgoing = links.listLinks(current);
    for (const next of [
      ...outgoing.map(({ target }) => target),
      ...links.listAttachments(current),
    ]) {
      if (!isOwn(next) && !reached.has(toId(next))) reached.set(toId(next), { ...next, usedBy });
    }
    const properties = outgoing
      .filter(({ target }) => target.stack.stackId !== stack.stackId)
      .reduce(
        (value, { path, target }) => replaceValue(value, path, { Ref: toId(target) }),
        isOwn(current) ? resource.properties : qualifyReferences(resource.properties, stack),
      ) as JsonObject;
    resources[logicalId] = isOwn(current)
      ? { ...resource, properties }
      : {
          logicalId,
          type: resource.type,
          properties,
          dependsOn: [],
          remote: { ...describe(stack), logicalId: resource.logicalId, usedBy },
        };
  }
  return reached.size === ownCount ? own.model : { ...own.model, resources };
}

function replaceValue(value: JsonValue, [step, ...rest]: Path, next: JsonValue): JsonValue {
  if (step === undefined) return next;
  if (Array.isArray(value))
    return value.map((item, index) => (index === step ? replaceValue(item, rest, next) : item));
  return isObject(value)
    ? { ...value, [step]: replaceValue(value[step] ?? null, rest, next) }
    : value;
}

/** Two stacks can use the same logical ID. */
function qualifyReferences(properties: JsonObject, stack: Stack): JsonValue {
  const qualify = (id: string): string => {
    const resource = Object.hasOwn(stack.model.resources, id) && stack.model.resources[id];
    return resource ? toQualifiedId({ stack, resource }) : id;
  };
  const visit = (value: JsonValue, key?: string): JsonValue => {
    if (Array.isArray(value))
      return value.map((item, index) => visit(item, index === 0 ? key : undefined));
    if (isObject(value))
      return Object.fromEntries(
        Object.entries(value).map(([name, item]) => [name, visit(item, name)]),
      );
    if (typeof value !== 'string') return value;
    if (key === 'Fn::Sub') return value.replace(/(?<=\$\{)\w+/g, qualify);
    return key === 'Ref' || key === 'Fn::GetAtt' ? qualify(value) : value;
  };
  return visit(properties);
}
