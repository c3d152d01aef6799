import type { Template } from '../../template/index.ts';
import type { CompileInputs, GeneratedPlaceholder, PlaceholderChoice } from '../compile-types.ts';

type ChoiceSubject = Pick<GeneratedPlaceholder, 'kind' | 'name'> &
  Pick<PlaceholderChoice, 'source'> & { readonly isWritten?: true };

/** Returns the first value, unless the inputs select an alternative. */
export function chooseValue(
  { kind, name, source, isWritten }: ChoiceSubject,
  first: string,
  listAlternatives: () => readonly string[],
  { substitutions, onChoice }: CompileInputs,
): string {
  const key = `${kind} ${name}`;
  const index = substitutions?.choices?.[key] ?? 0;
  if (index === 0 && onChoice === undefined) return first;
  const values = [...new Set([first, ...listAlternatives()])];
  const value = values[index] ?? first;
  if (values.length > 1)
    onChoice?.({ key, value, count: values.length, source, isWritten: isWritten === true });
  return value;
}

/** Such a value is validated. Exempting it would also exempt the template's own uses of it. */
export function isWrittenAlternative(
  { kind, name, value }: GeneratedPlaceholder,
  { inputs, template }: { readonly inputs: CompileInputs; readonly template: Template },
): boolean {
  const isAlternative = inputs.substitutions?.choices?.[`${kind} ${name}`] !== undefined;
  return isAlternative && template.text.includes(value);
}
