import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { type TemplateErrors, tryOrCollect } from '../collect-errors.ts';
import { didYouMean, toTemplateError } from '../errors.ts';
import { isForEachKey } from '../intrinsics/functions.ts';
import { descend, type LinkedPath } from '../linked-path.ts';

export interface SectionEntry {
  readonly name: string;
  readonly value: JsonValue;
  readonly at: LinkedPath;
}

type SectionName = 'Parameters' | 'Mappings' | 'Rules' | 'Conditions' | 'Resources' | 'Outputs';

/** Returns the entries in template order, or none if the section is missing. */
export function getSectionEntries(
  template: Template,
  section: SectionName,
): readonly SectionEntry[] {
  const body = template.body[section];
  if (body === undefined) return [];
  const top = descend(undefined, section);
  if (!isObject(body)) throw createNotObjectError(template, section, top);
  return Object.entries(body).map(([name, value]) => {
    const at = descend(top, name);
    if (section === 'Resources' && isForEachKey(name)) throw createForEachError(template, name, at);
    return { name, value, at };
  });
}

/** Reads entries independently. `fallback` replaces an invalid one to prevent cascading errors. */
export function readEntries<Declaration>(
  members: readonly SectionEntry[],
  errors: TemplateErrors,
  {
    read,
    fallback,
  }: { read(member: SectionEntry): Declaration; fallback(member: SectionEntry): Declaration },
): ReadonlyMap<string, Declaration> {
  return new Map(
    members.map((member) => [
      member.name,
      tryOrCollect(errors, () => read(member)) ?? fallback(member),
    ]),
  );
}

/** Fn::ForEach was used without its transform (CloudFormation rule T38). */
function createForEachError(template: Template, name: string, at: LinkedPath): Error {
  const message = `Template format error: [/Resources/${name}] resource definition is malformed`;
  const hint =
    'Fn::ForEach requires the AWS::LanguageExtensions transform. Add it to the Transform section.';
  return toTemplateError(template, message, at, hint);
}

/** Declarations must be maps (CloudFormation rule T18). */
export function requireObjectEntry(
  template: Template,
  section: string,
  member: SectionEntry,
): JsonObject {
  if (isObject(member.value)) return member.value;
  throw createNotObjectError(template, section, member.at);
}

export function createNotObjectError(template: Template, section: string, at: LinkedPath): Error {
  const message = `Template format error: Any ${section} member must be an object.`;
  return toTemplateError(template, message, at, 'Specify a map of keys and values.');
}

/** Names must be alphanumeric (CloudFormation rules T5, T21, T22). */
export function validateEntryName(
  template: Template,
  kind: string,
  { name, at }: SectionEntry,
): void {
  if (/^[a-zA-Z0-9]{1,255}$/.test(name)) return;
  const message = `Template format error: ${kind} name ${name} is non alphanumeric.`;
  throw toTemplateError(
    template,
    message,
    at,
    'Use only letters and digits, up to 255 characters.',
  );
}

/** Rejects unknown keys in a declaration (CloudFormation rule T20). */
export function validateEntryKeys(
  template: Template,
  kind: 'resource' | 'parameter' | 'output',
  { value, at }: { readonly value: JsonObject; readonly at: LinkedPath },
  known: ReadonlySet<string>,
): void {
  for (const key of Object.keys(value)) {
    if (known.has(key)) continue;
    // The usual mistake is a resource property placed outside Properties.
    const prefix =
      kind === 'resource' ? 'If this is a resource property, move it under Properties. ' : '';
    const hint = didYouMean(key, known, `${prefix}Valid keys are ${[...known].join(', ')}.`);
    throw toTemplateError(
      template,
      `Invalid template ${kind} property '${key}'`,
      descend(at, key),
      hint,
    );
  }
}
