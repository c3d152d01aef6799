import {
  askAboutName,
  assertNever,
  type Help,
  type JsonValue,
  type Path,
  suggestName,
} from '../../base/common/index.ts';
import type { ModeledService } from './shapes.ts';

interface BrokenBound {
  readonly kind: 'min' | 'max';
  readonly unit: 'value' | 'items' | 'characters';
  readonly limit: number;
  readonly actual: number;
}

export type BrokenConstraint =
  | BrokenBound
  | { readonly kind: 'pattern'; readonly pattern: string }
  | { readonly kind: 'enum'; readonly values: readonly string[] };

export interface ViolationText extends Help {
  readonly message: string;
  /** A corrected value, if one can be derived. */
  readonly right?: JsonValue;
}

const MAX_QUOTED_LENGTH = 256;
const MAX_LISTED = 12;
const TAG_CHARACTERS = '\\p{L}\\p{Z}\\p{N}';

/** @param value - omitted for a list and for a sensitive value */
export function describeViolation(
  service: ModeledService,
  broken: BrokenConstraint,
  value: string | undefined,
  path: Path,
): ViolationText {
  const message =
    service === 'elbv2' || service === 'servicediscovery'
      ? formatStandardMessage(broken, value, path)
      : formatPlainMessage(broken, path);
  const name = String(path.findLast((step) => typeof step === 'string'));
  return { message, ...advise(broken, value, name) };
}

/** The wording of the request validation that most AWS services share. */
export function formatStandardMessage(
  broken: BrokenConstraint,
  value: string | undefined,
  path: Path,
): string {
  const steps = path.map((step) =>
    typeof step === 'number' ? `${step + 1}.member` : lowerFirst(step),
  );
  const quoted = value === undefined || value.length > MAX_QUOTED_LENGTH ? '' : ` '${value}'`;
  return `1 validation error detected: Value${quoted} at '${steps.join('.')}' failed to satisfy constraint: Member must ${formatRequirement(broken)}`;
}

function formatRequirement(broken: BrokenConstraint): string {
  switch (broken.kind) {
    case 'enum':
      return `satisfy enum value set: [${broken.values.join(', ')}]`;
    case 'pattern':
      return `satisfy regular expression pattern: ${broken.pattern}`;
    case 'min':
    case 'max':
      return `have ${broken.unit === 'value' ? 'value' : 'length'} ${broken.kind === 'min' ? 'greater' : 'less'} than or equal to ${broken.limit}`;
    default:
      return assertNever(broken);
  }
}

/** For ECS and App Runner. Only ECS's message for tags has been observed. */
function formatPlainMessage(broken: BrokenConstraint, path: Path): string {
  const member = path.filter((step) => typeof step === 'string').join('.');
  switch (broken.kind) {
    case 'enum':
      return `${member} should be one of [${broken.values.join(', ')}].`;
    case 'pattern':
      return broken.pattern.includes(TAG_CHARACTERS)
        ? 'Some tags contain invalid characters. Valid characters: UTF-8 letters, spaces, numbers and _ . / = + - : @.'
        : `${member} should match the pattern ${broken.pattern}`;
    case 'min':
    case 'max': {
      const bound = `at ${broken.kind === 'min' ? 'least' : 'most'} ${broken.limit}`;
      return `${member} should ${broken.unit === 'value' ? `be ${bound}` : `have ${bound} ${broken.unit}`}.`;
    }
    default:
      return assertNever(broken);
  }
}

type Advice = Omit<ViolationText, 'message'>;

function advise(broken: BrokenConstraint, value: string | undefined, name: string): Advice {
  if (broken.kind === 'enum') return suggestAllowedValue(value ?? '', broken.values);
  if (value === '') return { hint: `${name} is empty. Give it a value, or omit it.` };
  return broken.kind === 'pattern'
    ? { hint: describePattern(broken.pattern, name) }
    : adviseBound(broken, name);
}

function adviseBound({ kind, unit, limit, actual }: BrokenBound, name: string): Advice {
  const current = unit === 'value' ? `is ${actual}` : `has ${actual} ${unit}`;
  const hint = `${name} ${current}. Use ${limit} or ${kind === 'min' ? 'more' : 'less'}.`;
  // A port or a priority identifies something, so the nearest value is not what was meant.
  return unit === 'value' && !/(port|priority|order)$/i.test(name)
    ? { hint, right: limit }
    : { hint };
}

function describePattern(pattern: string, name: string): string {
  if (pattern.includes(TAG_CHARACTERS))
    return 'In tags, use only letters, digits, spaces and the characters _ . : / = + - @.';
  if (pattern === '.*' || pattern === '[^\\x0a\\x0d]+')
    return `Write ${name} as one line of text. In YAML, a block that starts with | or > ends with a line break, and one that starts with >- does not.`;
  return `Change ${name} to match the pattern in the message.`;
}

/** Suggests the allowed value that was probably meant, or lists the choices. */
export function suggestAllowedValue(value: string, values: readonly string[]): Advice {
  const corrected = values.find((other) => normalizeValue(other) === normalizeValue(value));
  // With only two values, such as internal and internet-facing, the nearest may be the wrong one.
  const near = corrected ?? (values.length > 2 ? suggestName(value, values) : undefined);
  const list = values.length > MAX_LISTED ? [...values.slice(0, MAX_LISTED), '…'] : values;
  return {
    ...(near === undefined ? { hint: `Use one of: ${list.join(', ')}.` } : askAboutName(near)),
    ...(corrected !== undefined && { right: corrected }),
  };
}

/** Removes case and punctuation, so that near misses compare as equal. */
export function normalizeValue(text: string): string {
  return text.toLowerCase().replace(/[^a-z0-9]/g, '');
}

function lowerFirst(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}
