import { toInputKey } from '../../../base/common/index.ts';
import type { CompileInputs, GeneratedPlaceholder } from '../compile-types.ts';

interface ChoiceSubject extends Pick<GeneratedPlaceholder, 'kind' | 'name'> {
  readonly isWritten?: true;
  readonly isClosed?: boolean;
  /** Adjusts an alternative to the uses of the value. */
  fit?(value: string): string;
}

/** Returns the first value, unless the inputs select an alternative. */
export function chooseValue(
  { kind, name, isWritten, isClosed = false, fit = String }: ChoiceSubject,
  first: string,
  listAlternatives: () => readonly string[],
  { substitutions, onChoice }: CompileInputs,
): string {
  const key = `${kind} ${name}`;
  const index = substitutions?.choices?.[key] ?? 0;
  if (index === 0 && onChoice === undefined) return first;
  const values = [...new Set([first, ...listAlternatives()])];
  const selected = values[index] ?? first;
  const value = selected === first || isClosed ? selected : fit(selected);
  // The template reads an SSM value through its parameter.
  const input = toInputKey({ input: kind === 'ssm' ? 'parameter' : kind, name });
  if (values.length > 1)
    onChoice?.({
      key,
      input,
      value,
      count: values.length,
      isClosed,
      isWritten: isWritten === true,
    });
  return value;
}
