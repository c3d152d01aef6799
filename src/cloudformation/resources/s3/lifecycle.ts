import { isDeferredValue, listEntries } from '../../../aws/resources/index.ts';
import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readNumber, readString } from '../generic/rules.ts';

interface StorageTransition {
  readonly days: number;
  readonly path: Path;
}

const ACTIONS =
  /^(Expiration|ExpiredObjectDeleteMarker|Transition|Noncurrent|AbortIncompleteMultipartUpload)/;

/**
 * Objects must transition before they expire.
 * Source: S3 API, PutBucketLifecycleConfiguration: Transition, LifecycleExpiration. S3 no longer
 * enforces the documented 30-day minimum for STANDARD_IA (observed in October 2026).
 */
export function validateLifecycle({ LifecycleConfiguration }: JsonObject) {
  return listEntries(getMember(LifecycleConfiguration, 'Rules')).flatMap(([index, rule]) =>
    validateLifecycleRule(rule, ['LifecycleConfiguration', 'Rules', index]),
  );
}

function validateLifecycleRule(rule: JsonValue, path: Path): readonly RuleViolation[] {
  if (
    isObject(rule) &&
    !isDeferredValue(rule) &&
    !Object.keys(rule).some((name) => ACTIONS.test(name))
  ) {
    const message = 'At least one action needs to be specified in a rule';
    return [{ message, path, hint: 'Add an action, such as ExpirationInDays: 30.' }];
  }
  const transitions = listTransitions(rule);
  const negative = transitions.find(({ days }) => days < 0);
  if (negative !== undefined) {
    const message = "'Days' in Transition action must be nonnegative";
    return [{ message, path: [...path, ...negative.path], hint: 'Use 0 or more days.' }];
  }
  const end = readNumber(rule, 'ExpirationInDays');
  if (end === undefined) return [];
  const at = [...path, 'ExpirationInDays'];
  if (end < 1) {
    const message = "'Days' for Expiration action must be a positive integer";
    return [{ message, path: at, hint: 'Use 1 or more days.' }];
  }
  const last = Math.max(...transitions.map(({ days }) => days));
  if (last < end) return [];
  const prefix = readString(rule, 'Prefix') ?? '';
  const message = `'Days' in the Expiration action for filter '(prefix=${prefix})' must be greater than 'Days' in the Transition action`;
  return [
    { message, path: at, hint: `Expire objects after day ${last}, or remove that transition.` },
  ];
}

/** Omits transitions whose number of days is unresolved. */
function listTransitions(rule: JsonValue): readonly StorageTransition[] {
  const all: readonly (readonly [Path, JsonValue | undefined])[] = [
    [['Transition'], getMember(rule, 'Transition')],
    ...listEntries(getMember(rule, 'Transitions')).map(
      ([index, transition]) => [['Transitions', index], transition] as const,
    ),
  ];
  return all.flatMap(([path, transition]) => {
    const days = readNumber(transition, 'TransitionInDays');
    return days === undefined ? [] : [{ days, path: [...path, 'TransitionInDays'] }];
  });
}
