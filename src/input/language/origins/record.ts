// Turns the uses that evaluation noted into the origins of a model or of an error.

import {
  getAtPath,
  getOwnMember,
  indexOrigins,
  isObject,
  MASK,
  type Origin,
  type Origins,
  type Path,
  toArray,
  toInputKey,
  toObject,
  type UserError,
} from '../../../base/common/index.ts';
import type { InputUse } from '../compile-types.ts';
import { flattenPath } from '../linked-path.ts';
import type { InputRead, StackModel, StackOrigins } from '../model.ts';
import type { Scope } from '../scope.ts';
import { findReferencedConditions } from '../sections/conditions.ts';
import { createModelPathMapper } from '../source-path.ts';
import { startsWithPath } from './trace.ts';

type Evaluation = Pick<Scope, 'template' | 'inputs' | 'report'>;

interface LocatedUse extends Omit<InputUse, 'at'> {
  readonly path: Path;
}

/** Returns undefined if the template reads no input. */
export function recordOrigins(
  scope: Scope,
  conditions: StackModel['conditions'],
): StackOrigins | undefined {
  const uses = listUses(scope);
  const absent = [...scope.sections.resources.values()].flatMap(({ type, condition: name }) =>
    name === undefined || conditions[name]
      ? []
      : ({ input: 'condition', name, path: ['Absent', type] } as const),
  );
  const expand = createExpander(scope, uses);
  const toModelPath = createModelPathMapper(scope.template, conditions);
  const reads = new Map<string, InputRead>();
  for (const use of [...uses, ...absent]) {
    if (use.path[0] === 'Conditions' || use.path[0] === 'Rules') continue;
    if (scope.report.preflightFailure === undefined && namesOtherInput(use)) continue;
    const path = toModelPath(replaceLoops(use.path));
    for (const input of expand(use)) {
      const read: InputRead = {
        input,
        path,
        ...(use.input === 'condition' && { isCondition: true }),
      };
      reads.set(`${input}/${read.isCondition}/${path.join('/')}`, read);
    }
  }
  const inputs = listInputs(scope);
  if (reads.size === 0 && Object.keys(inputs).length === 0) return undefined;
  return { inputs, reads: [...reads.values()] };
}

/** Adds to each error the inputs of the expression that failed, and returns them for the model. */
export function recordRejection(error: UserError, evaluation: Evaluation): StackOrigins {
  const uses = listUses(evaluation);
  const expand = createExpander(evaluation, uses);
  const inputs = listInputs(evaluation);
  const rejections = [error, ...error.others].flatMap(({ message, detail }) => {
    if (detail?.kind !== 'rejected-value') return [];
    const [section, name] = detail.path;
    const read = uses.filter(({ path }) => startsWithPath(path, detail.path)).flatMap(expand);
    const keys = section === 'Parameters' ? [`parameter ${name}`] : [...new Set(read)];
    const origins = keys.flatMap((key) => inputs[key] ?? findImport(key, uses) ?? []);
    detail.origins.splice(0, detail.origins.length, ...origins);
    return [[message, keys] as const];
  });
  return { inputs, reads: [], rejections: Object.fromEntries(rejections) };
}

function findImport(key: string, uses: readonly LocatedUse[]): Origin | undefined {
  const { input, name = '' } = uses.find((use) => `${use.input} ${use.name}` === key) ?? {};
  return input === 'export' || input === 'output' ? { kind: 'given', input, name } : undefined;
}

function listUses({ report }: Evaluation): readonly LocatedUse[] {
  return [
    ...report.parameterUses.map(
      ({ parameter: name, at }) => ({ input: 'parameter', name, path: flattenPath(at) }) as const,
    ),
    ...report.otherUses.map(({ input, name, at }) => ({ input, name, path: flattenPath(at) })),
  ];
}

/** Returns a function that gives the key of an input, or the keys of what a condition reads. */
function createExpander(
  { template }: Evaluation,
  uses: readonly LocatedUse[],
): (use: LocatedUse) => readonly string[] {
  const own = new Map<unknown, Set<string>>();
  for (const { input, name, path } of uses) {
    if (path[0] === 'Conditions' && input !== 'condition')
      own.set(path[1], (own.get(path[1]) ?? new Set()).add(toInputKey({ input, name })));
  }
  const expanded = new Map<string, readonly string[]>();
  const visited = new Set<string>();
  // Chains of conditions can be too long for recursion.
  const expand = (requested: string): readonly string[] => {
    const pending = [requested];
    for (let name = pending.pop(); name !== undefined; name = pending.pop()) {
      if (expanded.has(name)) continue;
      const value = getOwnMember(template.body['Conditions'], name) ?? null;
      const needed = [...findReferencedConditions(value)];
      if (visited.has(name)) {
        const inherited = needed.flatMap((other) => expanded.get(other) ?? []);
        expanded.set(name, [...new Set([...(own.get(name) ?? []), ...inherited])]);
      } else {
        visited.add(name);
        pending.push(name, ...needed);
      }
    }
    return expanded.get(requested) ?? [];
  };
  return ({ input, name }) =>
    input === 'condition' ? expand(name) : [toInputKey({ input, name })];
}

/** The value of an import does not depend on the parameters from which its name is built. */
function namesOtherInput({ path, input }: LocatedUse): boolean {
  const index = path.findIndex(
    (step) => step === 'Fn::ImportValue' || step === 'Fn::GetStackOutput',
  );
  return index !== -1 && (index < path.length - 1 || input === 'parameter');
}

/** A loop is evaluated before its resources have names, so its reads apply to any resource. */
function replaceLoops(path: Path): Path {
  const [section = '', first] = path;
  if (!String(first).startsWith('Fn::ForEach::')) return path;
  let body = 1;
  while (String(path[body]).startsWith('Fn::ForEach::')) body += 2;
  return [section, '*', ...path.slice(body + 1)];
}

function listInputs({ template, inputs, report }: Evaluation): Origins {
  const parameters = Object.entries(toObject(template.body['Parameters'])).flatMap(
    ([name, declaration]): Origin | readonly Origin[] => {
      if (Object.hasOwn(inputs.parameters, name))
        return { kind: 'given', input: 'parameter', name };
      if (!isObject(declaration) || declaration['Default'] === undefined) return [];
      const isHidden = String(declaration['NoEcho'] ?? false) !== 'false';
      const value = isHidden ? MASK : String(declaration['Default']);
      const nested = inputs.parentResource && { source: 'a nested template' };
      return { kind: 'default', input: 'parameter', name, value, ...nested };
    },
  );
  // A parameter that allows only one value is a constant.
  const isConstant = (name: string): boolean =>
    toArray(getAtPath(template.body, ['Parameters', name, 'AllowedValues'])).length === 1;
  const invented = report.inventions.flatMap(({ kind: input, name, value }): Origin | [] =>
    input === 'ssm' || (input === 'parameter' && isConstant(name))
      ? []
      : { kind: 'invented', input, name, value },
  );
  const stored = [...report.ssmOrigins].map(([name, origin]) => [`parameter ${name}`, origin]);
  return {
    ...indexOrigins(parameters),
    ...inputs.origins,
    ...indexOrigins(invented),
    ...Object.fromEntries(stored),
    ...indexOrigins(report.otherUses.flatMap(({ origin }) => origin ?? [])),
  };
}
