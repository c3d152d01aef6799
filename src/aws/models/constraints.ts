import { isObject, type JsonObject, type JsonValue, type Path } from '../../base/common/index.ts';
import { isDeferredValue, toKnownNumber, toKnownString } from '../resources/index.ts';
import { type BrokenConstraint, describeViolation, type ViolationText } from './messages.ts';
import {
  findInputShape,
  findShape,
  type ModeledService,
  matchesPattern,
  type Shape,
} from './shapes.ts';

export interface ModelViolation extends ViolationText {
  /** The location in the request, spelled as it was given. */
  readonly path: Path;
}

interface Visit {
  readonly service: ModeledService;
  readonly isSkipped: (text: string) => boolean;
  readonly violations: ModelViolation[];
}

/**
 * Checks a request against the API model of its operation. Member names are compared without case,
 * so a resource's properties can stand for the request. Unresolved values are assumed to be valid.
 *
 * @param isUnknown - whether a string or number stands for a value that is not known
 */
export function findModelViolations(
  service: ModeledService,
  operation: string,
  request: JsonObject,
  isUnknown: (text: string) => boolean = () => false,
): readonly ModelViolation[] {
  // Outside task definitions, ECS takes an empty string as an omitted one.
  const omitsEmpty = service === 'ecs' && !operation.endsWith('TaskDefinition');
  const visit: Visit = {
    service,
    isSkipped: (text) => (omitsEmpty && text === '') || isUnknown(text),
    violations: [],
  };
  checkValue(visit, findInputShape(service, operation), request, []);
  return visit.violations;
}

function checkValue(visit: Visit, shape: Shape | undefined, value: JsonValue, path: Path): void {
  if (shape === undefined || isDeferredValue(value)) return;
  const broken = findBrokenConstraint(shape, value);
  const text = toKnownString(value);
  if (broken !== undefined && (text === undefined || !visit.isSkipped(text))) {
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
  return matchesPattern(pattern, text) ? undefined : { kind: 'pattern', pattern };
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
