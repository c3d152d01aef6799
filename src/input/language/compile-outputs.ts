import type { JsonValue } from '../../base/common/index.ts';
import { runValidation, tryOrCollect } from './collect-errors.ts';
import { formatExcludedHint } from './compile-resources.ts';
import { toTemplateError } from './errors.ts';
import { createUnresolvedErrors, formatUnresolvedInOutputs } from './inspect-template.ts';
import { evaluate } from './intrinsics/evaluate.ts';
import { scalarToString } from './intrinsics/functions.ts';
import { NO_VALUE } from './intrinsics/no-value.ts';
import { descend } from './linked-path.ts';
import type { OutputModel } from './model.ts';
import { findToken } from './parameters/no-echo.ts';
import { isDeferred, type Scope } from './scope.ts';
import { createOutputError, type OutputDeclaration } from './sections/outputs.ts';

/** Compiles enabled outputs, converting known values to strings (CloudFormation rule F30). */
export function compileOutputs(scope: Scope): { readonly [name: string]: OutputModel } {
  const enabled = [...scope.sections.outputs.values()].filter(
    ({ condition }) => condition === undefined || scope.condition(condition),
  );
  return runValidation((errors) => {
    const outputs = enabled.flatMap((output): [string, OutputModel][] => {
      const compiled = tryOrCollect(errors, () => compileOutput(output, scope));
      return compiled === undefined ? [] : [[output.name, compiled]];
    });
    const absent = createUnresolvedErrors(scope.template, scope.absent, {
      known: [],
      message: formatUnresolvedInOutputs,
      hint: (name) => formatExcludedHint(name, scope),
    });
    errors.push(...absent);
    return Object.fromEntries(outputs);
  });
}

function compileOutput(output: OutputDeclaration, scope: Scope): OutputModel {
  const exportName = evaluateExportName(output, scope);
  return {
    value: evaluateValue(output, scope),
    ...(exportName === undefined ? {} : { exportName }),
    ...(output.description === undefined ? {} : { description: output.description }),
  };
}

function evaluateValue({ value, at }: OutputDeclaration, scope: Scope): JsonValue {
  const childPath = descend(at, 'Value');
  const evaluated = evaluate(value, childPath, scope);
  if (evaluated !== NO_VALUE && isDeferred(evaluated, scope) && !Array.isArray(evaluated)) {
    return evaluated;
  }
  const text = evaluated === NO_VALUE ? undefined : scalarToString(evaluated);
  if (text !== undefined) return text;
  const message =
    'Template format error: The Value field of every Outputs member must evaluate to a String.';
  const hint =
    evaluated === NO_VALUE
      ? 'An output cannot be AWS::NoValue. Add a Condition to omit it.'
      : 'Use Fn::Join to convert a list to a string.';
  throw toTemplateError(scope.template, message, childPath, hint);
}

/** Export names have few characters and cannot depend on resources (CloudFormation rule C15). */
function evaluateExportName(
  { name, exportName, at }: OutputDeclaration,
  scope: Scope,
): string | undefined {
  if (exportName === undefined) return undefined;
  const childPath = descend(at, 'Export', 'Name');
  const evaluated = evaluate(exportName, childPath, scope);
  const isKnown = evaluated !== NO_VALUE && !isDeferred(evaluated, scope);
  const text = isKnown ? scalarToString(evaluated) : undefined;
  if (text === undefined || text === '') {
    const hint = 'Set the export name to a non-empty string that does not depend on a resource.';
    throw createOutputError(scope.template, name, childPath, hint);
  }
  const invalid = findInvalidCharacter(text, scope);
  if (invalid === undefined) return text;
  const message = `Template format error: Output ${name} is malformed. The Name field of every Export member must be specified and consist only of alphanumeric characters, colons, or hyphens.`;
  const hint = `The export name is ${text}. Replace "${invalid}" with a hyphen, here and in the stacks that import it.`;
  throw toTemplateError(scope.template, message, childPath, hint);
}

/** Placeholders, NoEcho values and dynamic references are not the text that AWS sees. */
function findInvalidCharacter(name: string, { inputs, report }: Scope): string | undefined {
  if (findToken(name) !== undefined || name.includes('{{resolve:')) return undefined;
  const generated = report.inventions.flatMap(({ value }) => value.split(','));
  const placeholders = [...(inputs.invented ?? []), ...generated].filter(Boolean);
  const written = placeholders.reduce((text, value) => text.replaceAll(value, ''), name);
  return /[^A-Za-z0-9:-]/.exec(written)?.[0];
}
