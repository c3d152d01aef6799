import {
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import type { Expansion } from './expansion.ts';
import { toText } from './values.ts';

/** Points references such as `Function.Alias`, and those to layers, at the generated resources. */
export function renameReferences({ renamed, resources }: Expansion, body: JsonObject): void {
  if (renamed.size === 0) return;
  /** Renames the start of `Name`, `Name.Attribute` or `Name.Alias.Attribute`. */
  const rename = (reference: string): string => {
    const parts = reference.split('.');
    for (const length of [2, 1]) {
      const [id] = renamed.get(parts.slice(0, length).join('.')) ?? [];
      if (id !== undefined) return [id, ...parts.slice(length)].join('.');
    }
    return reference;
  };
  const renameVariables = (text: string, variables: JsonObject) =>
    text.replace(/\$\{([\w.]+)\}/g, (all, name) =>
      Object.hasOwn(variables, name) ? all : `\${${rename(name)}}`,
    );
  const visit = (value: JsonValue): void => {
    if (typeof value !== 'object' || value === null) return;
    Object.values(value).forEach(visit);
    if (!isObject(value)) return;
    const { Ref: name, 'Fn::GetAtt': attribute, 'Fn::Sub': sub } = value;
    if (typeof name === 'string') value['Ref'] = rename(name);
    const parts = wrapInArray(attribute);
    if (parts.length > 0 && parts.every((part) => typeof part === 'string')) {
      const [id = '', ...rest] = rename(parts.join('.')).split('.');
      if (rest.length > 0 && id !== parts[0]?.split('.')[0])
        value['Fn::GetAtt'] = [id, rest.join('.')];
    }
    if (typeof sub === 'string') value['Fn::Sub'] = renameVariables(sub, {});
    else if (Array.isArray(sub) && typeof sub[0] === 'string')
      sub[0] = renameVariables(sub[0], toObject(sub[1]));
  };
  visit(body);
  for (const resource of Object.values(resources).map(toObject)) {
    const names = wrapInArray(resource['DependsOn']);
    const find = (name: JsonValue) =>
      toText(name).includes('.') ? undefined : renamed.get(toText(name));
    if (names.some(find))
      resource['DependsOn'] = names.flatMap((name) => [...(find(name) ?? [name])]);
  }
}
