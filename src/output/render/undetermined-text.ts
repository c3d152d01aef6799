import type { ResultDocument, StackResult } from '../result/index.ts';

/** The findings that make a stack undetermined, and what each one means. */
const REASONS: ReadonlyMap<string, string> = new Map([
  ['VALUE-INVENTED', 'the failure rests on a guess, and may not occur with the real value'],
  ['ENGINE-LOST', 'the connection to the container runtime was lost'],
  ['ONLY-HERE', 'a task failed here, and what differs from AWS can be the cause'],
  ['IMAGE-BUILD-UNAVAILABLE', 'an image cannot be built on this machine'],
  ['IMAGE-PLACEHOLDER', 'a container has a placeholder instead of its image'],
  ['START-NOT-CHECKED', 'a service does not start here, which may not be due to the change'],
  ['NOT-SIMULATED', 'a resource that can decide the outcome is not simulated'],
  ['FACTS-UNREAD', 'part of the AWS account could not be read'],
  ['STACK-NOT-MATCHED', 'no deployed stack has the guessed name, so no update was checked'],
  ['SERVICE-NOT-CHECKED', 'no service was deployed, so none was checked'],
]);

/** Says why a stack is undetermined. The cause can be in a nested stack, or suppressed. */
export function explainUndetermined(
  { stackName, failure }: StackResult,
  { diagnosis, suppressed = [], runtime }: ResultDocument,
): string {
  const causes = [...diagnosis, ...suppressed].filter(({ code }) => REASONS.has(code));
  const own = causes.filter((cause) => cause.stackName === stackName);
  const codes = new Set((own.length > 0 ? own : causes).map(({ code }) => code));
  const reasons = [...REASONS].flatMap(([code, reason]) => (codes.has(code) ? reason : []));
  if (reasons.length > 0) return `Inconclusive: ${reasons.join('; ')}.`;
  return failure !== null && runtime.kind !== 'simulation'
    ? 'Inconclusive: the local run ended before the containers showed an outcome.'
    : 'Inconclusive: the run does not show whether the stack stabilizes on AWS.';
}
