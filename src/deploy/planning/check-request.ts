import { checkResources, lintTemplate, runLintPass } from '../../analysis/lint/index.ts';
import {
  deriveSeed,
  digestSecret,
  type Environment,
  formatArn,
  getOwnMember,
  indexOrigins,
  memoizeWeakly,
  type Origin,
  type StackId,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import { assignToStack, type Finding } from '../../base/findings/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import {
  addAttributePlaceholders,
  type CompiledTemplate,
  type CompileInputs,
  type GeneratedPlaceholder,
  hasPendingToken,
  readPlaceholderTable,
} from '../../input/language/index.ts';
import { omitSecrets, type Template } from '../../input/template/index.ts';
import {
  countOperations,
  getSeedSuffix,
  isContinued,
  noteUpdateRead,
  type RejectedPart,
  type World,
} from '../../runtime/world/index.ts';
import { describeRejection } from '../documents/rejection.ts';
import { assignToTarget } from '../documents/template-paths.ts';
import { validateAnnotations } from '../targets/cdk/annotations.ts';
import type { StackTarget } from '../targets/targets.ts';
import {
  describeRetainedParameters,
  getDigestSalt,
  needsRecreation,
} from '../workspace/stored-parameters.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { compileOnce } from './compile-once.ts';
import { createLookups, type LookupAssumptions } from './lookups.ts';
import { createPendingOutputs, type OutputNames, type PendingOutputs } from './pending-outputs.ts';
import { describeChangedValues, listRenames, renamePlaceholders } from './placeholder-table.ts';
import { omitRejectedParts } from './rejected-parts.ts';
import { describeUnfilledParameters, isFirstSsmValue } from './ssm-origins.ts';
import { findUnknownAttributes } from './unknown-attributes.ts';

/** A request that CloudFormation would accept. */
export interface CheckedStack {
  readonly target: StackTarget;
  readonly stackId: StackId;
  readonly compiled: CompiledTemplate;
  readonly assumptions: readonly string[];
  readonly warnings: readonly Finding[];
}

export interface PlanOptions {
  readonly invent: boolean;
  readonly onChoice?: CompileInputs['onChoice'];
  readonly onChangedValue?: (() => void) | undefined;
  readonly onUnknown?: CompileInputs['onUnknown'];
  readonly capabilities: readonly string[];
  readonly rollbackDisabled?: boolean;
  /**
   * Import named resources that already exist instead of creating them (CloudFormation rule C11).
   */
  readonly importsExisting?: boolean;
  /** Set by `--assume-existing`. */
  readonly existsOnAws?: boolean;
  /** Worlds whose exports and outputs are visible. Defaults to the stack's own. */
  readonly worlds?: readonly World[];
}

/**
 * Compiles and validates a request without comparing it with the deployed stack.
 *
 * @throws UserError if CloudFormation would reject it
 */
export function checkRequest(
  world: World,
  registry: Registry,
  target: StackTarget,
  options: PlanOptions,
  pending: PendingOutputs = createPendingOutputs(),
): CheckedStack {
  const check = (template: Template): CheckedStack =>
    checkFirstSsmValues(target.stackName, template, (unfilled) =>
      compileRequest(world, registry, { ...target, template }, options, pending, unfilled),
    );
  const accepted = isContinued(world, target)
    ? checkAcceptedParts(world, target, check)
    : undefined;
  return accepted ?? check(target.template);
}

/**
 * Uses the first value of an earlier stack's SSM parameter, unless validation rejects it. Somebody
 * must then replace the value, so it is as unknown as that of an outside parameter.
 */
function checkFirstSsmValues(
  stackName: string,
  template: Template,
  check: (unfilled: readonly string[]) => CheckedStack,
  earlier: readonly Finding[] = [],
): CheckedStack {
  const listNames = (warnings: readonly Finding[]) =>
    warnings.flatMap(({ restsOn = [] }) => restsOn.map(({ name }) => name));
  const unfilled = listNames(earlier);
  const hasMore = (found: readonly Finding[]) =>
    listNames(found).some((name) => !unfilled.includes(name));
  let found: readonly Finding[];
  try {
    const checked = check(unfilled);
    const { model } = checked.compiled;
    const isGuessed = Object.values(model.origins?.inputs ?? {}).some(isFirstSsmValue);
    found = isGuessed ? describeUnfilledParameters(lintPlannedStack(checked), model) : [];
    if (!hasMore(found)) return earlier.length === 0 ? checked : addUnfilled(checked, earlier);
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'ValidationError') throw error;
    found = describeUnfilledParameters(describeRejection(error, stackName, template).findings);
    if (!hasMore(found)) throw error;
  }
  return checkFirstSsmValues(stackName, template, check, [...earlier, ...found]);
}

/** The origins keep the engine from resolving a dynamic reference to the first value. */
function addUnfilled(checked: CheckedStack, warnings: readonly Finding[]): CheckedStack {
  const { compiled } = checked;
  const { inputs, reads = [] } = compiled.model.origins ?? {};
  const unfilled = indexOrigins(warnings.flatMap(({ restsOn = [] }) => restsOn));
  const model = { ...compiled.model, origins: { inputs: { ...inputs, ...unfilled }, reads } };
  return {
    ...checked,
    compiled: { ...compiled, model },
    warnings: [...checked.warnings, ...warnings],
  };
}

/** Each round of compilation reports the errors of one phase, or a single one. */
const ROUNDS_MAX = 12;

/** Omits the rejected parts of a template, and records their errors in the continued world. */
function checkAcceptedParts(
  { continuation }: World,
  { stackName, template: original }: StackTarget,
  check: (template: Template) => CheckedStack,
): CheckedStack | undefined {
  let template = original;
  const recorded: RejectedPart[] = [];
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    let errors: readonly Finding[];
    try {
      const checked = check(template);
      if (checked.compiled.preflightFailure === undefined) return checked;
      errors = lintPlannedStack(checked).filter(({ code }) => code === 'STACK-FAILED');
    } catch (error) {
      if (!(error instanceof UserError) || error.code !== 'ValidationError') throw error;
      errors = describeRejection(error, stackName, template).findings;
    }
    const rest = omitRejectedParts(template, errors);
    if (rest === undefined) return undefined;
    template = rest.template;
    // The omission can be the cause of a resource's next error.
    const partial = recorded
      .filter((one) => !one.isRepaired)
      .flatMap(({ logicalId }) => logicalId ?? []);
    recorded.push(...rest.errors.filter(({ logicalId }) => !partial.includes(logicalId ?? '')));
    continuation?.rejections.set(stackName, recorded);
  }
  return undefined;
}

function compileRequest(
  world: World,
  registry: Registry,
  target: StackTarget,
  options: PlanOptions,
  pending: PendingOutputs,
  unfilledParameters: readonly string[],
): CheckedStack {
  const { stackName, place, template, files, pendingParameters = [], annotations = [] } = target;
  validateAnnotations(annotations);
  const existing = findStack(world.engine, place, stackName);
  const isNew = existing === undefined || needsRecreation(existing);
  const stackId = isNew ? generateStackId(world, place, stackName) : existing.stackId;
  const digestSalt = isNew ? (target.digestSalt ?? stackId) : getDigestSalt(existing);
  const assumed: LookupAssumptions = { texts: [] };
  const original = toStorableText(template);
  // Another release can generate other placeholders. A base was deployed by this command.
  const isRepeated =
    !isNew &&
    !world.base &&
    existing.model.body?.original === original &&
    Object.entries(target.parameters).every(([name, value]) => {
      const stored = existing.model.parameters[name];
      return stored === undefined || stored.noEcho || stored.shown === value;
    });
  const formerNames = isNew ? {} : listRenames(existing.model, target);
  const inputs: CompileInputs = {
    ...place,
    stackName,
    ...(target.ownName && { ownName: target.ownName }),
    stackId,
    parameters: target.parameters,
    invent: options.invent,
    invented: target.invented ?? [],
    origins: { ...target.origins, ...indexOrigins((target.inventions ?? []).map(toOrigin)) },
    substitutions: files.substitutions,
    deployed: isRepeated ? existing.model : undefined,
    earlier: isNew
      ? undefined
      : renamePlaceholders(readPlaceholderTable(existing.model), formerNames),
    ...(world.base && { formerNames }),
    onChoice: options.onChoice,
    onUnknown: options.onUnknown,
    ...(target.parentResource && { parentResource: target.parentResource }),
    enclosing: files.enclosing,
    digest: (name, value) => digestSecret(digestSalt, name, value),
    digestSalt,
  };
  const lookups = createLookups(
    {
      world,
      worlds: options.worlds ?? [world],
      place,
      registry,
      files,
      pendingParameters,
      unfilledParameters,
      reader: { stackName, isNested: target.parentResource !== undefined },
    },
    assumed,
    pending,
  );
  const result = compileOnce(template, inputs, lookups);
  const unknown = findUnknownAttributes(result.model, files, registry);
  const model = unknown
    ? addAttributePlaceholders(result.model, unknown, { template, inputs, lookups })
    : result.model;
  const changed = isNew ? [] : describeChangedValues(existing.model, model);
  if (changed.length > 0) options.onChangedValue?.();
  for (const [name, { shown, noEcho }] of Object.entries(
    world.base && !target.parentResource ? model.parameters : {},
  ))
    if (
      !noEcho &&
      !hasPendingToken(shown) &&
      model.origins?.inputs[`parameter ${name}`]?.kind !== 'invented'
    )
      noteUpdateRead(
        world,
        `parameter ${getOwnMember(formerNames, name) ?? name} of ${stackName}`,
        shown,
      );
  const inventions = [...(target.inventions ?? []), ...result.inventions];
  const body = {
    original,
    ...(result.template.body !== template.body && {
      processed: JSON.stringify(omitSecrets(result.template.body)),
    }),
  };
  const salt = digestSalt !== stackId && { digestSalt };
  const compiled = { ...result, model: { ...model, body, ...salt }, inventions };

  return {
    target,
    stackId,
    compiled,
    assumptions: [
      ...(target.assumptions ?? []),
      ...describeRetainedParameters(target),
      ...changed,
      ...new Set(assumed.texts),
      ...compiled.assumptions,
    ],
    warnings: [
      ...annotations,
      ...runLintPass('request', {
        ...compiled,
        template,
        capabilities: options.capabilities,
        fromAssembly: target.isDependency ?? target.fromAssembly,
      }).map((finding) => assignToStack(finding, stackName)),
    ],
  };
}

function toOrigin({ kind: input, name, value }: GeneratedPlaceholder): Origin {
  return { kind: 'invented', input, name, value };
}

/** Returns the static findings that can explain a failure of the stack. */
export function lintPlannedStack({
  compiled,
  target: { stackName },
}: Pick<CheckedStack, 'compiled' | 'target'>): readonly Finding[] {
  return assignToTarget(lintCompiled(compiled), { ...compiled, stackName });
}

/** A plan is linted for its placeholders, its prediction and its hidden findings. */
const lintCompiled = memoizeWeakly((compiled: CheckedStack['compiled']) => {
  const { resources, invented } = compiled.model;
  return lintTemplate(compiled, checkResources(Object.values(resources), getRegistry(), invented));
});

/** Keeps the text as written, unless it contains secrets or is wrapped in `get-template` output. */
export function toStorableText({ text, body, wrapper }: Template): string {
  const safe = omitSecrets(body);
  return safe === body && wrapper !== 'object' ? text : JSON.stringify(safe, null, 1);
}

export function listOutputNames({ model }: CompiledTemplate): OutputNames {
  const exports = Object.values(model.outputs).flatMap(({ exportName }) => exportName ?? []);
  return { exports, outputs: Object.keys(model.outputs) };
}

/** The ID is deterministic and known before any resource exists (CloudFormation rule F28). */
function generateStackId(world: World, env: Environment, stackName: string): StackId {
  const count = countOperations(world, env, stackName);
  const digits = deriveSeed(`${toEnvironmentKey(env)} ${stackName} ${count}${getSeedSuffix(world)}`)
    .toString(16)
    .padStart(8, '0');
  const more = deriveSeed(`${digits} ${stackName}`).toString(16).padStart(8, '0');
  const uuid = `${digits}-${more.slice(0, 4)}-11f0-a${more.slice(4, 7)}-0${more}${digits.slice(0, 3)}`;
  return formatArn('cloudformation', env, `stack/${stackName}/${uuid}`) as StackId;
}
