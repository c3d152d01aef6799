import { assertNever } from '../../../base/common/index.ts';
import type { QueryComparison, QueryExpression, QueryOperator } from './expression.ts';
import { type ContainerInstance, countGroupTasks, getInstanceAttribute } from './instance.ts';

/** Evaluates a `memberOf` expression for an instance (ECS rule 7.6). */
export function matchesExpression(
  instance: ContainerInstance,
  expression: QueryExpression,
): boolean {
  switch (expression.type) {
    case 'and':
      return expression.of.every((item) => matchesExpression(instance, item));
    case 'or':
      return expression.of.some((item) => matchesExpression(instance, item));
    case 'not':
      return !matchesExpression(instance, expression.of);
    case 'comparison':
      return evaluateComparison(instance, expression);
    default:
      return assertNever(expression);
  }
}

/** Whether the expression can have the outcome if the instance has unknown custom attributes. */
export function mayMatchExpression(
  instance: ContainerInstance,
  expression: QueryExpression,
  outcome = true,
): boolean {
  if (expression.type === 'not') return mayMatchExpression(instance, expression.of, !outcome);
  if (expression.type !== 'comparison') {
    const results = expression.of.map((item) => mayMatchExpression(instance, item, outcome));
    return (expression.type === 'and') === outcome ? results.every(Boolean) : results.some(Boolean);
  }
  const { subject } = expression;
  const isUnknown =
    subject.type === 'attribute' &&
    !subject.name.startsWith('ecs.') &&
    getInstanceAttribute(instance, subject.name) === undefined;
  return isUnknown || evaluateComparison(instance, expression) === outcome;
}

/**
 * A missing attribute is neither equal nor unequal to a value: `attribute:stack != prod` selects
 * only instances that have the attribute (developer guide, "Exclude an attribute value"), while
 * `not(attribute:stack == prod)` also selects those without it. For `task:group`, unequal means
 * that no task on the instance is in the group.
 */
function evaluateComparison(instance: ContainerInstance, comparison: QueryComparison): boolean {
  const { subject, operator } = comparison;
  const positive = POSITIVE_OPERATORS[operator] ?? operator;
  const negated = positive !== operator;
  if (subject.type === 'task:group')
    return hasTaskGroup(instance, positive, comparison) !== negated;
  const value = readSubject(instance, subject);
  if (positive === 'exists') return (value !== undefined) !== negated;
  return value !== undefined && applyOperator(value, positive, comparison) !== negated;
}

function hasTaskGroup(
  instance: ContainerInstance,
  operator: QueryOperator,
  { values, pattern }: QueryComparison,
): boolean {
  if (operator === 'exists') return instance.taskCount > 0;
  if (operator !== 'matches') return values.some((group) => countGroupTasks(instance, group) > 0);
  return Object.keys(instance.tasksByGroup).some((group) => pattern?.test(group));
}

const POSITIVE_OPERATORS: { readonly [Name in QueryOperator]?: QueryOperator } = {
  not_equals: 'equals',
  not_exists: 'exists',
  not_in: 'in',
  not_matches: 'matches',
};

function readSubject(
  instance: ContainerInstance,
  subject: Exclude<QueryComparison['subject'], { type: 'task:group' }>,
): string | undefined {
  switch (subject.type) {
    case 'attribute':
      return getInstanceAttribute(instance, subject.name);
    case 'agentConnected':
      return String(instance.agentConnected);
    case 'agentVersion':
      return instance.agentVersion ?? undefined;
    case 'ec2InstanceId':
      return instance.ec2InstanceId ?? undefined;
    case 'registeredAt':
      return String(instance.registeredAtMs);
    case 'runningTasksCount':
      return String(instance.taskCount);
    default:
      return assertNever(subject);
  }
}

function applyOperator(
  value: string,
  operator: QueryOperator,
  comparison: QueryComparison,
): boolean {
  const { subject, values, pattern } = comparison;
  if (operator === 'matches') return pattern?.test(value) === true;
  if (subject.type === 'agentConnected')
    return values.some((operand) => operand.toLowerCase() === value);
  if (operator === 'in') return values.includes(value);
  const [operand = ''] = values;
  const order = compareValues(value, operand, subject.type);
  switch (operator) {
    case 'equals':
      return order === 0;
    case 'greater_than':
      return order > 0;
    case 'greater_than_equal':
      return order >= 0;
    case 'less_than':
      return order < 0;
    case 'less_than_equal':
      return order <= 0;
    default:
      return false; // The caller handles `exists` and negated operators.
  }
}

function compareValues(
  value: string,
  operand: string,
  type: QueryComparison['subject']['type'],
): number {
  if (type === 'agentVersion') return compareVersions(value, operand);
  if (type === 'registeredAt') return Number(value) - parseTimestamp(operand);
  if (type === 'runningTasksCount') return Number(value) - Number(operand);
  if (value === operand) return 0;
  const difference = Number(value) - Number(operand);
  if (!Number.isNaN(difference) && difference !== 0) return difference;
  return value < operand ? -1 : 1;
}

/** Compares numerically, so `1.14.5` precedes `1.51`. Missing parts count as 0. */
function compareVersions(value: string, operand: string): number {
  const [left, right] = [value.split('.').map(Number), operand.split('.').map(Number)];
  for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** The time defaults to midnight and the time zone to UTC. */
function parseTimestamp(date: string): number {
  return Date.parse(/T[\d:]+$/.test(date) ? `${date}Z` : date);
}
