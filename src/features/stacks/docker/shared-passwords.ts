// A NoEcho value is never saved, but a database in another stack needs it to start. The application's stack usually has it too.

import { digestSecret, getMember } from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { toSavedTarget } from '../../../deploy/execution/other-stacks.ts';
import type { OperationRunner } from '../../../deploy/execution/run-operation.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import {
  getDeclarations,
  getDigestSalt,
  hasHiddenValue,
} from '../../../deploy/workspace/stored-parameters.ts';
import {
  appendDigest,
  indexNoEchoValues,
  type NoEchoValues,
} from '../../../input/language/index.ts';
import { getFoundSecrets } from '../../../runtime/backends/containers/container-secrets.ts';
import { listAllStacks, listRootStacks } from '../../../runtime/world/index.ts';
import { surveyStacks } from './needed-stacks.ts';

type Values = Readonly<Record<string, string>>;

/** Returns those of the values that the target declares as NoEcho. */
export function selectNoEchoValues(
  target: StackTarget,
  values: Values = target.parameters,
): Values {
  const declared = getDeclarations(target);
  return Object.fromEntries(
    Object.entries(values).filter(
      ([name]) => String(getMember(declared[name], 'NoEcho')).toLowerCase() === 'true',
    ),
  );
}

/** Returns the NoEcho parameters of a saved stack that have one of the values, as their digests show. */
function recoverParameters(stack: Stack, candidates: readonly string[]): Values {
  return Object.fromEntries(
    Object.entries(stack.model.parameters).flatMap(([name, { noEcho, type }]) =>
      (noEcho && type === 'String' ? candidates : [])
        .filter((one) => hasHiddenValue(stack, name, one))
        .map((one) => [name, one]),
    ),
  );
}

/** Indexes the recovered parameters by the tokens that the stack's resources have. */
function recoverHiddenValues(stack: Stack, candidates: readonly string[]): NoEchoValues {
  const values = Object.entries(recoverParameters(stack, candidates)).map(([name, value]) =>
    indexNoEchoValues(
      stack.stackName,
      appendDigest(name, digestSecret(getDigestSalt(stack), name, value)),
      value,
    ),
  );
  return Object.assign({}, ...values);
}

/** The NoEcho values of the saved stacks that a command can recover. */
export interface SharedPasswords {
  readonly hidden: NoEchoValues;
  /** Gives a stack that moves the values that are known, and lets it invent its placeholders again. */
  restore(target: StackTarget, stack: Stack): StackTarget;
}

export function recoverPasswords(
  context: DeployContext,
  targets: readonly StackTarget[],
  further: readonly string[] = [],
): SharedPasswords {
  const given = targets.flatMap((one) => Object.values(selectNoEchoValues(one)));
  const invented = context.known.invented ? inventAgain(context) : [];
  const all = [
    ...new Set([...given, ...further, ...Object.values(context.known.secrets), ...invented]),
  ];
  const hidden = listAllStacks(context.tx.worlds).map((one) => recoverHiddenValues(one, all));
  return {
    hidden: Object.assign({}, context.known.hidden, ...hidden),
    restore(target, stack) {
      const [known, placeholders] = [
        recoverParameters(stack, given),
        recoverParameters(stack, invented),
      ];
      const entries = Object.entries(target.parameters).flatMap(([name, value]) => {
        if (value !== stack.model.parameters[name]?.value) return [[name, value]];
        return Object.hasOwn(placeholders, name) ? [] : [[name, known[name] ?? value]];
      });
      return {
        ...target,
        parameters: Object.fromEntries(entries),
        ...(Object.keys(placeholders).length > 0 && { invents: true }),
      };
    },
  };
}

/** A rollback returns a database to its earlier password, which only the running containers still have. */
export async function restoreEarlierPasswords(
  { tx, known }: DeployContext,
  runner: OperationRunner,
): Promise<void> {
  const session = tx.session('docker');
  const found = [...getFoundSecrets(session.world)];
  const recovered = listAllStacks([session.world])
    .filter(({ status }) => status.startsWith('UPDATE_ROLLBACK'))
    .map((stack) => recoverHiddenValues(stack, found));
  known.hidden = Object.assign({}, known.hidden, ...recovered);
  await (await runner.connect(session)).flush?.();
}

/** A template gets the same placeholders each time. */
function inventAgain(context: DeployContext): readonly string[] {
  const targets = context.tx.worlds.flatMap((world) =>
    listRootStacks(world)
      .filter(
        ({ model }) => model.body && Object.values(model.parameters).some(({ noEcho }) => noEcho),
      )
      .map((stack): StackTarget => {
        const saved = toSavedTarget(world, stack);
        const open = Object.entries(saved.parameters).filter(
          ([name]) => !stack.model.parameters[name]?.noEcho,
        );
        return { ...saved, parameters: Object.fromEntries(open), previousParameters: [] };
      }),
  );
  return surveyStacks(context, targets).flatMap(({ hidden }) => Object.values(hidden));
}
