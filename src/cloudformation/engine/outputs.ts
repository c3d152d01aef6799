import { isObject, type JsonValue, UserError, withDetail } from '../../base/common/index.ts';
import { resolve } from '../../input/language/index.ts';
import type { EngineContext } from './context.ts';
import { ENGINE_FAILURES, type EngineFailure, toEngineFailure } from './failures.ts';
import { createLateReferences } from './late-references.ts';
import type { EngineState, Stack } from './model.ts';

/** Sets the stack's outputs and exports, or returns a failure (CloudFormation rules C13, C27). */
export function resolveStackOutputs(
  context: EngineContext,
  stack: Stack,
): EngineFailure | undefined {
  const late = createLateReferences(stack, context.registry);
  const outputs: { [name: string]: string } = {};
  const exports: { [name: string]: string } = {};
  for (const [name, output] of Object.entries(stack.model.outputs)) {
    let value: string;
    try {
      value = toOutputString(resolve(output.value, late));
    } catch (error) {
      return withDetail(toEngineFailure(error), { templatePath: ['Outputs', name, 'Value'] });
    }
    outputs[name] = value;
    if (output.exportName === undefined) continue;
    const isDuplicate = Object.hasOwn(exports, output.exportName);
    const owner = isDuplicate
      ? stack.stackName
      : (findExporter(context.state, stack, output.exportName) ??
        context.findOutsideExporter?.(stack, output.exportName));
    if (owner !== undefined) {
      const failure = ENGINE_FAILURES.exportTaken.create({ name: output.exportName, owner });
      return withDetail(failure, { templatePath: ['Outputs', name, 'Export', 'Name'] });
    }
    exports[output.exportName] = value;
  }
  const blocked = findBlockedExport(context, stack, exports);
  if (blocked !== undefined) return blocked;
  stack.outputs = outputs;
  stack.exports = exports;
  return undefined;
}

/** An imported export cannot be changed or removed (CloudFormation rule C12). */
function findBlockedExport(
  context: EngineContext,
  stack: Stack,
  exports: Stack['exports'],
): EngineFailure | undefined {
  for (const [name, value] of Object.entries(stack.exports)) {
    if (exports[name] === value) continue;
    const importers = context.formatImporters(stack, name);
    if (importers === undefined) continue;
    const [output] =
      Object.entries(stack.model.outputs).find(([, { exportName }]) => exportName === name) ?? [];
    const { exportDeleteBlocked, exportUpdateBlocked } = ENGINE_FAILURES;
    const format = output === undefined ? exportDeleteBlocked : exportUpdateBlocked;
    const templatePath = output === undefined ? ['Outputs'] : ['Outputs', output, 'Value'];
    return withDetail(format.create({ name, importers }), { templatePath });
  }
  return undefined;
}

function findExporter(state: EngineState, { stackId, place: env }: Stack, name: string) {
  const owner = Object.values(state.stacks).find(
    (other) =>
      other.stackId !== stackId &&
      other.place.accountId === env.accountId &&
      other.place.region === env.region &&
      Object.hasOwn(other.exports, name),
  );
  return owner?.stackName;
}

/** A list is not a valid output, even with one item (CloudFormation rule F30). */
function toOutputString(value: JsonValue): string {
  if (!Array.isArray(value) && !isObject(value)) return String(value);
  const message = 'Template format error: Every Value member must be a string.';
  throw new UserError('ValidationError', message, {
    hint: 'Convert the list to a string with Fn::Join.',
  });
}
