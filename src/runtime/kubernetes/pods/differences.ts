import type { UnavailableDependency } from '../../containers/index.ts';

/** Collects the ways in which a pod differs from its task. */
export interface Differences {
  /** Sentences for the result's assumptions. */
  readonly assumed: string[];
  readonly unavailable: UnavailableDependency[];
}

interface Difference extends Omit<UnavailableDependency, 'hint' | 'symptom'> {
  readonly hint?: string;
  readonly symptom?: string | undefined;
}

/** Records something that a pod cannot provide, and without which a correct container can fail. */
export function addUnavailable(
  { assumed, unavailable }: Differences,
  { symptom, ...dependency }: Difference,
): void {
  const { container, name, reason, hint = 'Run the stack with --runtime docker.' } = dependency;
  const subject = container === undefined ? 'The task' : `Container ${container}`;
  assumed.push(`${subject} behaves the same without ${name} (${reason})`);
  unavailable.push({ ...dependency, hint, ...(symptom !== undefined && { symptom }) });
}
