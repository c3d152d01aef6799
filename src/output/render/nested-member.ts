// The code of a change is merged into a construct's props. Pasted, it would replace a whole struct.

import type { CdkChange } from '../result/index.ts';
import type { CodeLanguage } from './code-layout.ts';

/** Matches a property whose value is a struct, and captures its name and members. */
const STRUCT_PROPERTY: Readonly<Record<CodeLanguage, RegExp>> = {
  ts: /^(\w+): \{\s*(.*?),?\s*\},$/s,
  python: /^(\w+)=[\w.]+\((.*)\),$/s,
  java: /^\.(\w+)\([\w.]+\.builder\(\)(.*)\.build\(\)\)$/s,
  csharp: /^(\w+) = new [\w.]+ \{ (.*) \},$/s,
  go: /^(\w+): &[\w.]+\{(.*)\},$/s,
};

/** Returns only the member that a change sets in a nested struct, and says where it belongs. */
export function selectMember(
  { kind, recipe = '' }: CdkChange,
  code: string,
  language: CodeLanguage,
): { readonly source: string; readonly instructions: readonly string[] } {
  if (kind !== 'properties') return { source: code, instructions: [] };
  const [, , ...nested] = recipe.split('.');
  const parents: string[] = [];
  let source = code;
  for (const _ of nested) {
    const [, name, member] = STRUCT_PROPERTY[language].exec(source) ?? [];
    if (name === undefined) return { source: code, instructions: ['Keep the other members'] };
    parents.push(name);
    source = `${member}${language === 'java' ? '' : ','}`;
  }
  const instructions = [
    ...(parents.length > 0 ? [`Add or replace only this member of ${parents.join('.')}:`] : []),
    ...(/\.(environment|secrets)$/.test(recipe) ? ['Keep the other entries of the map'] : []),
  ];
  return { source, instructions };
}
