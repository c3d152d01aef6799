import type { ParameterDeclaration } from './declarations.ts';
import { compileAllowedPattern } from './pattern.ts';

/** The size limit of a value (CloudFormation rule T4). AWS's error message is unverified. */
const MAX_VALUE_BYTES = 4_096;

/** Returns AWS's message. Skips unsupported patterns (CloudFormation rules P5 to P9). */
export function findConstraintViolation(
  value: string,
  declaration: ParameterDeclaration,
): string | undefined {
  const { name, kind, allowedValues, allowedPattern } = declaration;
  const isNumber = kind.element === 'Number';
  if (isInvalidNumber(value, declaration)) return `Parameter '${name}' must be a number.`;
  if (Buffer.byteLength(value) > MAX_VALUE_BYTES) {
    return `Parameter '${name}' must contain at most ${MAX_VALUE_BYTES} characters`;
  }
  if (allowedValues !== undefined && !isAllowedValue(allowedValues, value, isNumber)) {
    return `Parameter '${name}' must be one of AllowedValues`;
  }
  if (
    allowedPattern !== undefined &&
    compileAllowedPattern(allowedPattern)?.test(value) === false
  ) {
    return `Parameter '${name}' must match pattern ${allowedPattern}`;
  }
  const length = validateLength(value, declaration);
  return length ?? (isNumber ? validateRange(Number(value), declaration) : undefined);
}

export function isInvalidNumber(value: string, { kind }: ParameterDeclaration): boolean {
  return kind.element === 'Number' && !/^\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?\s*$/.test(value);
}

function isAllowedValue(allowed: readonly string[], value: string, isNumber: boolean): boolean {
  return (
    allowed.includes(value) || (isNumber && allowed.some((item) => Number(item) === Number(value)))
  );
}

function validateLength(
  value: string,
  { name, minLength = 0, maxLength = Number.POSITIVE_INFINITY }: ParameterDeclaration,
): string | undefined {
  if (value.length < minLength)
    return `Parameter '${name}' must contain at least ${minLength} characters`;
  if (value.length > maxLength)
    return `Parameter '${name}' must contain at most ${maxLength} characters`;
  return undefined;
}

function validateRange(
  value: number,
  { name, minValue, maxValue }: ParameterDeclaration,
): string | undefined {
  if (minValue !== undefined && value < minValue) {
    return `Parameter '${name}' must be a number not less than ${minValue}`;
  }
  if (maxValue !== undefined && value > maxValue) {
    return `Parameter '${name}' must be a number not greater than ${maxValue}`;
  }
  return undefined;
}
