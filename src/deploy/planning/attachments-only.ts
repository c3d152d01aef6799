import { getMember, getOwnMember, type JsonValue, toObject } from '../../base/common/index.ts';
import { isAttachingType } from '../../input/discovery/index.ts';
import { listReferencedNames, viewTemplate } from '../../input/language/index.ts';
import type { LinkedTarget } from './parameter-sources.ts';

// Reduces a stack to the resources that add to other stacks.

/** Keeps the attachments and nested stacks that need none of the `faulty` resources. */
export function keepAttachments(stack: LinkedTarget, faulty: readonly string[]): LinkedTarget {
  const { Parameters, Outputs, Conditions, Mappings, Transform } = stack.template.body;
  const entries = viewTemplate(stack.template).listResources('all');
  const resources = Object.fromEntries(entries.map((one) => [one.logicalId, one.declaration]));
  const listNeeded = (value: JsonValue): readonly string[] => {
    const names = new Set(listReferences(value));
    for (const name of names) {
      const resource = getOwnMember(resources, name) ?? null;
      const awaited = [getMember(resource, 'DependsOn') ?? []].flat().map(String);
      for (const other of [...listReferences(resource), ...awaited]) names.add(other);
    }
    return [...names];
  };
  const attachments = entries
    .filter(({ type, isNested }) => isNested || isAttachingType(type))
    .map(({ logicalId }) => listNeeded({ Ref: logicalId }))
    .filter((names) => !names.some((name) => faulty.includes(name)));
  const kept = new Set([...attachments.flat(), ...listNeeded(Conditions ?? null)]);
  const isKept = (name: string): boolean => kept.has(name) || name.startsWith('AWS::');
  const select = <Value>(section: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(section).filter(([name]) => isKept(name)));
  const outputs = Object.entries(toObject(Outputs)).filter(([, one]) =>
    listNeeded(one).every(isKept),
  );
  const sections = {
    Transform,
    Mappings,
    Conditions,
    Parameters: select(toObject(Parameters)),
    // A template needs a resource, even if the change removes its last attachment.
    Resources: {
      Remainder: { Type: 'AWS::CloudFormation::WaitConditionHandle' },
      ...select(resources),
    },
    Outputs: Object.fromEntries(outputs),
  };
  const body = Object.fromEntries(
    Object.entries(sections).flatMap(([name, value]) =>
      value && Object.keys(value).length > 0 ? [[name, value]] : [],
    ),
  );
  return {
    ...stack,
    faultyResources: faulty,
    template: { ...stack.template, body },
    parameters: select(stack.parameters),
    parameterSources: select(stack.parameterSources ?? {}),
  };
}

function listReferences(value: JsonValue): readonly string[] {
  const owners = JSON.stringify(value).match(/(?<="Fn::GetAtt":\[?")\w+|(?<=\$\{)\w+(?=\.)/g) ?? [];
  return [...listReferencedNames(value)].filter((name) => !name.includes('.')).concat(owners);
}
