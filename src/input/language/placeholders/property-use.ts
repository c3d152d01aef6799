import { getAtPath, type JsonValue, type Path } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { CompileInputs, TemplateLookups } from '../compile-types.ts';

export interface FittingContext {
  readonly template: Template;
  readonly inputs: CompileInputs;
  readonly lookups: TemplateLookups;
}

/** A property that receives a placeholder, alone or as part of a string. */
export interface PropertyUse {
  readonly type: string;
  /** The path within `Properties`, without functions. */
  readonly property: Path;
  /** The object that has the property. */
  readonly owner: JsonValue | undefined;
  /** The function that joins the placeholder with other text, if any. */
  readonly joined: { readonly name: string; readonly argument: JsonValue | undefined } | undefined;
}

/** The functions that read a value which can be a placeholder. */
export const REFERENCES: Path = ['Ref', 'Fn::GetAtt', 'Fn::ImportValue', 'Fn::GetStackOutput'];

export function toPropertyUse({ body }: Template, path: Path): PropertyUse | undefined {
  const type = getAtPath(body, [...path.slice(0, 2), 'Type']);
  if (path[0] !== 'Resources' || path[2] !== 'Properties' || typeof type !== 'string')
    return undefined;
  const property: (string | number)[] = [];
  let owner: JsonValue | undefined;
  for (let index = 3; index < path.length; index += 1) {
    const step = path[index] ?? '';
    if (REFERENCES.includes(step)) {
      // A parameter in the name of an export is not the property's value.
      const isName = step !== 'Ref' && index < path.length - 1;
      return isName ? undefined : { type, property, owner, joined: undefined };
    }
    if (step === 'Fn::Join' || step === 'Fn::Sub') {
      const argument = getAtPath(body, path.slice(0, index + 1));
      return { type, property, owner, joined: { name: step, argument } };
    }
    if (step === 'Fn::If') index += 1;
    else if (String(step).startsWith('Fn::')) return undefined;
    else {
      property.push(step);
      if (typeof step === 'string') owner = getAtPath(body, path.slice(0, index));
    }
  }
  return { type, property, owner, joined: undefined };
}
