import {
  canMatchPattern,
  containsPlaceholder,
  findLiteralParts,
  isObject,
  type JsonObject,
  type JsonValue,
  measureLiteralParts,
  type Path,
} from '../../base/common/index.ts';
import { isDeferredValue, toKnownNumber, toKnownString } from '../resources/index.ts';
import { type BrokenConstraint, describeViolation, type ViolationText } from './messages.ts';
import {
  compilePattern,
  findInputShape,
  findShape,
  type ModeledService,
  type Shape,
} from './shapes.ts';

export interface ModelViolation extends ViolationText {
  /** The location in the request, spelled as it was given. */
  readonly path: Path;
}

interface Visit {
  readonly service: ModeledService;
  readonly omitsEmpty: boolean;
  readonly placeholders: readonly string[];
  readonly violations: ModelViolation[];
}

/**
 * Checks a request against the API model of its operation. Member names are compared without case,
 * so a resource's properties can stand for the request. Unresolved values are assumed to be valid.
 *
 * @param placeholders - a value that contains one fails only for its literal part
 */
export function findModelViolations(
  service: ModeledService,
  operation: string,
  request: JsonObject,
  placeholders: readonly string[] = [],
): readonly ModelViolation[] {
  // Outside task definitions, ECS takes an empty string as an omitted one.
  const omitsEmpty = service === 'ecs' && !operation.endsWith('TaskDefinition');
  const visit: Visit = { service, omitsEmpty, placeholders, violations: [] };
  checkValue(visit, findInputShape(service, operation), request, []);
  return visit.violations;
}

function checkValue(visit: Visit, shape: Shape | undefined, value: JsonValue, path: Path): void {
  if (shape === undefined || isDeferredValue(value)) return;
  const broken = findBrokenConstraint(shape, value);
  const text = toKnownString(value);
  if (broken !== undefined && (text === undefined || isCertain(visit, broken, text))) {
    const shown = shape.isSensitive ? undefined : text;
    visit.violations.push({ ...describeViolation(visit.service, broken, shown, path), path });
  }
  const check = (name: string | undefined, item: JsonValue | undefined, ...steps: Path) => {
    if (item === undefined) return;
    checkValue(visit, findShape(visit.service, name), item, [...path, ...steps]);
  };
  if (Array.isArray(value)) {
    value.forEach((item, index) => {
      check(shape.item, item, index);
      // A template writes a map as a list of pairs.
      if (!isObject(item)) return;
      check(shape.key, item['Name'], index, 'Name');
      check(shape.value, item['Value'], index, 'Value');
    });
  } else if (isObject(value)) {
    const members = indexMembers(shape);
    for (const [name, item] of Object.entries(value)) {
      check(members.get(name.toLowerCase()), item, name);
      // The keys of a map are sensitive, so they are not part of the path.
      check(shape.key, name);
      check(shape.value, item);
    }
  }
}

function isCertain(
  { omitsEmpty, placeholders }: Visit,
  broken: BrokenConstraint,
  text: string,
): boolean {
  if (!containsPlaceholder(text, placeholders)) return !(omitsEmpty && text === '');
  const parts = findLiteralParts(text, placeholders);
  if (parts === undefined) return false;
  if (broken.kind === 'pattern') return !canMatchPattern(parts, compilePattern(broken.pattern));
  return (
    broken.kind === 'max' &&
    broken.unit === 'characters' &&
    measureLiteralParts(parts) > broken.limit
  );
}

const memberIndexes = new Map<Shape, ReadonlyMap<string, string>>();

function indexMembers(shape: Shape): ReadonlyMap<string, string> {
  const index =
    memberIndexes.get(shape) ??
    new Map(Object.entries(shape.members ?? {}).map(([name, to]) => [name.toLowerCase(), to]));
  memberIndexes.set(shape, index);
  return index;
}

/** The length comes first, which bounds the time that a pattern takes. */
function findBrokenConstraint(shape: Shape, value: JsonValue): BrokenConstraint | undefined {
  if (shape.isNumber) return checkBounds(shape, 'value', toKnownNumber(value));
  if (Array.isArray(value)) {
    // An unresolved item may turn out to be AWS::NoValue.
    return value.some(isDeferredValue) ? undefined : checkBounds(shape, 'items', value.length);
  }
  const text = toKnownString(value);
  if (text === undefined) return undefined;
  const { values, pattern } = shape;
  if (values !== undefined) return values.includes(text) ? undefined : { kind: 'enum', values };
  const length = checkBounds(shape, 'characters', [...text].length);
  if (length !== undefined || pattern === undefined) return length;
  return compilePattern(pattern).test(text) ? undefined : { kind: 'pattern', pattern };
}

function checkBounds(
  { min, max }: Shape,
  unit: 'value' | 'items' | 'characters',
  actual: number | undefined,
): BrokenConstraint | undefined {
  if (actual === undefined) return undefined;
  if (min !== undefined && actual < min) return { kind: 'min', unit, limit: min, actual };
  if (max !== undefined && actual > max) return { kind: 'max', unit, limit: max, actual };
  return undefined;
}
