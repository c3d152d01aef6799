import { containsUnresolved, listEntries, toKnownString } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  parseObject,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { ANY_ARN } from '../generic/references.ts';
import { TRUST_HINT } from '../generic/rules.ts';

interface StateTransition {
  readonly name: string;
  readonly at: Path;
}

interface TransitionError {
  readonly reason: string;
  readonly at: Path;
  readonly hint: string;
}

const STATES_ROLE_UNTRUSTED = defineFailure(
  'states-role-untrusted',
  'Neither the global service principal states.amazonaws.com, nor the regional one is authorized to assume the provided role.',
  { variants: /to assume the provided role\.$/, hint: TRUST_HINT },
);

/**
 * Every state must be reachable, and every transition target must exist.
 * Source: Amazon States Language, "Transitions"; messages from
 * https://github.com/aws-cloudformation/cfn-lint/issues/4073 and
 * https://github.com/aws-cloudformation/cfn-lint/issues/4074
 */
function validateStateMachine(machine: JsonObject): readonly RuleViolation[] {
  const { Definition, DefinitionString: text } = machine;
  const definition = Definition ?? parseObject(toKnownString(text) ?? '');
  // A substitution could resolve to any state name.
  if (definition === undefined || JSON.stringify(definition).includes('${')) return [];
  const errors = findErrors(definition, []);
  if (errors[0] === undefined) return [];
  const reasons = errors.map(
    ({ reason, at }) => `MISSING_TRANSITION_TARGET: ${reason} at ${formatPath(at)}`,
  );
  return [
    {
      message: `Invalid State Machine Definition: '${reasons.join(', ')}'`,
      path: Definition === undefined ? ['DefinitionString'] : ['Definition', ...errors[0].at],
      hint: errors[0].hint,
    },
  ];
}

function findErrors(machine: JsonValue, at: Path): readonly TransitionError[] {
  const states = getMember(machine, 'States');
  if (!isObject(states) || containsUnresolved(Object.values(states).map(pickTransitions)))
    return [];
  const names = Object.keys(states);
  const steps = [
    ...toTransition(getMember(machine, 'StartAt'), [...at, 'StartAt']),
    ...names.flatMap((name) => listTransitions(states[name], [...at, 'States', name])),
  ];
  const dangling = steps.filter(({ name }) => !names.includes(name));
  const unreachable = names.filter((name) => !steps.some((step) => step.name === name));
  return [
    ...dangling.map((step) => ({
      reason: `Missing 'Next' target: ${step.name}`,
      at: step.at,
      hint: `No state has this name. Use one of: ${names.join(', ')}.`,
    })),
    ...unreachable.map((name) => ({
      reason: `State "${name}" is not reachable.`,
      at: [...at, 'States', name],
      hint: "Refer to this state in another state's Next, or remove it.",
    })),
    ...names.flatMap((name) => findNestedErrors(states[name], [...at, 'States', name])),
  ];
}

/** Checks the state machines inside Parallel and Map states. */
function findNestedErrors(state: JsonValue | undefined, at: Path): readonly TransitionError[] {
  const branches = listEntries(getMember(state, 'Branches')).map(
    ([index, branch]) => [branch, [...at, 'Branches', index]] as const,
  );
  const loops = ['ItemProcessor', 'Iterator'].map(
    (name) => [getMember(state, name) ?? {}, [...at, name]] as const,
  );
  return [...branches, ...loops].flatMap(([machine, path]) => findErrors(machine, path));
}

function listTransitions(state: JsonValue | undefined, at: Path): readonly StateTransition[] {
  return [
    ...['Next', 'Default'].flatMap((name) => toTransition(getMember(state, name), [...at, name])),
    ...['Choices', 'Catch'].flatMap((name) =>
      listEntries(getMember(state, name)).flatMap(([index, item]) =>
        toTransition(getMember(item, 'Next'), [...at, name, index, 'Next']),
      ),
    ),
  ];
}

function toTransition(name: JsonValue | undefined, at: Path): readonly StateTransition[] {
  return typeof name === 'string' ? [{ name, at }] : [];
}

function pickTransitions(state: JsonValue): JsonValue {
  const reference = ['Next', 'Default', 'Choices', 'Catch'].map((name) => getMember(state, name));
  return reference.filter((value) => value !== undefined);
}

function formatPath(at: Path): string {
  return at.map((step) => (typeof step === 'number' ? `[${step}]` : `/${step}`)).join('');
}

export const stepfunctionsStateMachine: ResourceDefinition = {
  type: 'AWS::StepFunctions::StateMachine',
  requestRules: [validateStateMachine],
  references: { RoleArn: ANY_ARN },
  // The role's trust is not checked: a test verified on AWS creates a state machine without it.
  failures: [STATES_ROLE_UNTRUSTED],
};
