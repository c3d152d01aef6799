import {
  digestSecret,
  isLikelyPassword,
  isObject,
  isSecretName,
  type JsonObject,
} from '../../base/common/index.ts';
import { noteSecrets } from '../../base/host/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findToken, hasDigest, listInventedValues } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** A deployment deletes and recreates a stack in these statuses (`decisions.md#redeployment`). */
const RECREATE_STATUSES = new Set(['ROLLBACK_COMPLETE', 'REVIEW_IN_PROGRESS']);

export function needsRecreation({ status }: Pick<Stack, 'status'>): boolean {
  return RECREATE_STATUSES.has(status);
}

/** Equal NoEcho values have equal tokens in all stacks that have taken each other's place. */
export function getDigestSalt({ model, stackId }: Pick<Stack, 'model' | 'stackId'>): string {
  return model.digestSalt ?? stackId;
}

/** Whether a NoEcho parameter of a saved stack has a value. */
export function hasHiddenValue(
  stack: Pick<Stack, 'model' | 'stackId'>,
  name: string,
  value: string,
): boolean {
  const { value: token = '' } = stack.model.parameters[name] ?? {};
  return hasDigest(token, digestSecret(getDigestSalt(stack), name, value));
}

/**
 * Fills in unspecified parameters and tags from the deployed stack, like `aws cloudformation
 * deploy` and `cdk deploy`. Previous values override the stored scenario and template defaults.
 */
export function applyPreviousValues(
  target: StackTarget,
  existing: Stack | undefined,
  scenario: Scenario | null | undefined,
): StackTarget {
  if (existing) noteSecrets(listStoredPasswords(existing));
  const declared = getDeclarations(target);
  const all = existing && !needsRecreation(existing) ? getPreviousValues(existing, declared) : {};
  const previous = Object.fromEntries(
    Object.entries(all).filter(([name]) => target.previousParameters?.includes(name) ?? true),
  );
  const known = Object.entries({ ...scenario?.parameters, ...previous });
  // A placeholder may have stood in for an empty default, and an explicit value would prevent that.
  const hasPlaceholders = listInventedValues(existing?.model ?? {}).length > 0;
  const isEmptyDefault = (name: string, value: unknown) =>
    hasPlaceholders && value === '' && previous[name] === '' && getDefault(declared, name) === '';
  const retained = Object.fromEntries(
    known.filter(
      ([name, value]) =>
        name in declared && !Object.hasOwn(target.parameters, name) && !isEmptyDefault(name, value),
    ),
  );
  const fromStack = Object.keys(retained).filter((name) => Object.hasOwn(previous, name));
  const keepsTags = target.keepsTags && existing !== undefined && !needsRecreation(existing);
  return {
    ...target,
    tags: keepsTags ? existing.tags : target.tags,
    parameters: { ...retained, ...target.parameters },
    retainedParameters: fromStack,
    files: { ...target.files, world: scenario?.world ?? target.files.world },
  };
}

/**
 * A parameter that the stack would not have on AWS takes its default from the current template.
 *
 * @param onAws - The values that the stack would have there
 */
export function omitPreviousDefaults(
  target: StackTarget,
  { model }: Stack,
  onAws: StackTarget['parameters'] = {},
): StackTarget {
  const previousParameters = (target.previousParameters ?? Object.keys(model.parameters)).filter(
    (name) =>
      Object.hasOwn(onAws, name) || model.origins?.inputs[`parameter ${name}`]?.kind !== 'default',
  );
  return { ...target, previousParameters };
}

/**
 * For a command without `--invent`: keeps the placeholders of the required parameters that still have
 * no value. They remain placeholders, and nothing else is generated.
 */
export function applyPreviousPlaceholders(
  target: StackTarget,
  existing: Stack | undefined,
): StackTarget {
  if (existing === undefined) return target;
  const declared = getDeclarations(target);
  // As on AWS, a stack that is created again does not keep the values that the user gave.
  const given = needsRecreation(existing) ? getPreviousValues(existing, declared) : {};
  const kept = Object.entries(existing.model.parameters)
    .filter(([name]) => !Object.hasOwn(given, name))
    .filter(([name]) => name in declared && !Object.hasOwn(target.parameters, name))
    .filter(([name]) => getDefault(declared, name) === undefined)
    .filter(([name, { noEcho }]) => !noEcho && (target.previousParameters?.includes(name) ?? true))
    .map(([name, { shown }]) => ({ kind: 'parameter', name, value: shown }) as const);
  if (kept.length === 0) return target;
  return {
    ...target,
    parameters: {
      ...Object.fromEntries(kept.map(({ name, value }) => [name, value])),
      ...target.parameters,
    },
    inventions: [...(target.inventions ?? []), ...kept],
  };
}

/**
 * Omits placeholders so that they are generated again. A NoEcho value stays masked unless its
 * digest matches the template's default.
 */
export function getPreviousValues(
  { model, stackId }: Pick<Stack, 'model' | 'stackId'>,
  declared: JsonObject,
): { readonly [name: string]: string } {
  const { parameters, invented = [], origins } = model;
  const isInvented = (name: string, shown: string): boolean => {
    const origin = origins?.inputs[`parameter ${name}`];
    return (
      invented.includes(shown) || (origin?.kind === 'invented' && origin.input === 'parameter')
    );
  };
  const values = Object.entries(parameters).flatMap(([name, { type, noEcho, shown, value }]) => {
    if (!noEcho) return isInvented(name, shown) ? [] : [[name, shown]];
    if (type.startsWith('AWS::SSM::')) return []; // The SSM parameter name is not stored.
    const defaultValue = getDefault(declared, name);
    const isDefault =
      defaultValue !== undefined && hasHiddenValue({ model, stackId }, name, defaultValue);
    return isDefault ? [] : [[name, [value].flat().join(',')]];
  });
  return Object.fromEntries(values);
}

export function getDefault(declared: JsonObject, name: string): string | undefined {
  const declaration = declared[name];
  const defaultValue = isObject(declaration) ? declaration['Default'] : undefined;
  return defaultValue === undefined ? undefined : String(defaultValue);
}

/** Reports retained values that are masked or differ from the template's default. */
export function describeRetainedParameters(target: StackTarget): readonly string[] {
  const declared = getDeclarations(target);
  return (target.retainedParameters ?? []).flatMap((name) => {
    const value = target.parameters[name] ?? '';
    if (findToken(value) !== undefined) {
      return `NoEcho parameter ${name} keeps its previous value, which is not stored`;
    }
    const defaultValue = getDefault(declared, name);
    if (defaultValue === undefined || defaultValue === value) return [];
    return `Parameter ${name} keeps its previous value "${value}"; the default "${defaultValue}" applies only to new stacks (change it with --parameter-overrides ${name}=…)`;
  });
}

export function getDeclarations({ template }: Pick<StackTarget, 'template'>): JsonObject {
  const declared = template.body['Parameters'];
  return isObject(declared) ? declared : {};
}

/** A change set shows the stack's earlier values, which no file of this command has. */
function listStoredPasswords({ model }: Stack): readonly string[] {
  return Object.entries(model.parameters)
    .flatMap(([name, { shown }]) => (isSecretName(name) && isLikelyPassword(shown) ? shown : []))
    .filter((value) => !listInventedValues(model).includes(value));
}
