import { MASK, toInputKey } from '../../../base/common/index.ts';
import type { CompileInputs, GeneratedPlaceholder } from '../compile-types.ts';

interface ChoiceSubject extends Pick<GeneratedPlaceholder, 'kind' | 'name'> {
  readonly isWritten?: true;
  readonly isClosed?: boolean;
  /** The first choice, if another revision or stack decides it. */
  readonly known?: string;
  /** Adjusts an alternative to the uses of the value. */
  fit?(value: string): string;
}

/** Returns the deployed placeholder or else the generated one, unless the inputs select an alternative. */
export function chooseValue(
  { kind, name, isWritten, isClosed = false, known, fit = String }: ChoiceSubject,
  generated: string,
  listAlternatives: () => readonly string[],
  { substitutions, onChoice, deployed }: CompileInputs,
): string {
  const key = `${kind} ${name}`;
  // The template reads an SSM value through its parameter.
  const input = toInputKey({ input: kind === 'ssm' ? 'parameter' : kind, name });
  const origin = deployed?.origins?.inputs[input];
  const isKept =
    origin?.input === kind && /^(invented|assumed)$/.test(origin.kind) && origin.value !== MASK;
  const kept = isKept ? origin.value : undefined;
  const first = kept ?? known ?? generated;
  const index = substitutions?.choices?.[key] ?? 0;
  if (index === 0 && onChoice === undefined) return first;
  const [usual = first, ...others] = new Set([kept ?? generated, generated, ...listAlternatives()]);
  // An update inherits the indexes of its base, so a known value must not move the others.
  const values = [first, ...others, ...(usual === first ? [] : [usual])];
  const selected = values[index] ?? first;
  const value = selected === first || isClosed ? selected : fit(selected);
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
