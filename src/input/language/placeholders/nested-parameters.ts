// Follows a value into the nested templates that receive it.

import {
  getAtPath,
  isScalar,
  type Path,
  toObject,
  UNKNOWN_PART,
} from '../../../base/common/index.ts';
import { describeNestedMismatch, parseTemplate, type Template } from '../../template/index.ts';
import { tryOrCollect } from '../collect-errors.ts';
import { flattenPath } from '../linked-path.ts';
import { type ParameterDeclaration, readParameters } from '../parameters/declarations.ts';
import type { ParameterUses } from '../parameters/references.ts';
import { createPartialEvaluator, type PartialEvaluator } from '../partial.ts';
import { findParameterUses } from '../transforms/parameter-uses.ts';
import { type FittingContext, toPropertyUse } from './property-use.ts';

/** Where one template uses a value, and its name there. */
export interface ValueUses {
  readonly template: Template;
  readonly name: string;
  readonly paths: readonly Path[];
  readonly declaration?: ParameterDeclaration;
}

interface NestedTemplate {
  readonly template: Template;
  readonly declarations: ReadonlyMap<string, ParameterDeclaration>;
  readonly uses: ParameterUses;
}

/** Returns the uses in each nested template that gets the whole value, after the given ones. */
export function addNestedUses(own: ValueUses, context: FittingContext): readonly ValueUses[] {
  const all = [own];
  for (const parent of all) {
    for (const path of parent.paths) {
      const name = findPassedName(parent, path);
      if (name === undefined) continue;
      const child = openNested(parent.template, path, context);
      const declaration = child?.declarations.get(name);
      if (!child || !declaration || declaration.kind.fromSsm) continue;
      const { template, uses } = child;
      if (all.some((one) => one.template.file === template.file && one.name === name)) continue;
      all.push({
        template,
        name,
        declaration,
        paths: (uses.get(name) ?? []).map((at) => flattenPath(at)),
      });
    }
  }
  return all;
}

/** Returns the parameter of a nested stack that gets the whole value at a path. */
export function findPassedName({ template, name }: ValueUses, path: Path): string | undefined {
  const { type, property = [], joined } = toPropertyUse(template, path) ?? {};
  if (type !== 'AWS::CloudFormation::Stack' || property[0] !== 'Parameters') return undefined;
  const isWhole =
    joined === undefined ||
    joined.argument === `\${${name}}` ||
    getAtPath(joined.argument, [1, 'Ref']) === name;
  return isWhole ? String(property[1]) : undefined;
}

function openNested(
  parent: Template,
  path: Path,
  { template: root, inputs, lookups }: FittingContext,
): NestedTemplate | undefined {
  const { TemplateURL, Parameters } = toObject(getAtPath(parent.body, path.slice(0, 3)));
  const isRoot = parent === root;
  const url = createUrlEvaluator(parent, {
    'AWS::Region': inputs.region,
    ...(isRoot && inputs.parameters),
  }).evaluate(TemplateURL).text;
  const passed = Object.keys(toObject(Parameters));
  // The deployment of the nested stack reports the errors of its template.
  const files =
    tryOrCollect([], () => lookups.listNestedTemplates?.(url, parent.file, isRoot)) ?? [];
  const [only, other] = files
    .flatMap(({ text, file }) => tryOrCollect([], () => parseNested(parent, text, file)) ?? [])
    .filter(({ template }) => describeNestedMismatch(template.body, passed) === undefined);
  return other === undefined ? only : undefined;
}

function createUrlEvaluator(
  { body }: Template,
  values: { readonly [name: string]: string },
): PartialEvaluator {
  const getName = (url: string) => url.slice(url.lastIndexOf('/') + 1);
  return createPartialEvaluator(body, {
    resolve(name) {
      const { Default, AllowedValues } = toObject(getAtPath(body, ['Parameters', name]));
      const value = getAtPath(values, [name]) ?? Default ?? getAtPath(AllowedValues, [0]) ?? null;
      return {
        text: value !== null && isScalar(value) ? String(value) : UNKNOWN_PART,
        sources: [],
      };
    },
    mergeBranches: (a, b) => `${UNKNOWN_PART}${getName(a) === getName(b) ? getName(a) : ''}`,
  });
}

/** Every parameter of a parent asks for the same files in each compilation. */
const parsed = new WeakMap<Template, Map<string, NestedTemplate & { readonly text: string }>>();

function parseNested(parent: Template, text: string, file: string): NestedTemplate {
  const known = parsed.get(parent)?.get(file);
  if (known?.text === text) return known;
  const template = parseTemplate(text, file);
  const declarations = readParameters(template, []);
  const child = { text, template, declarations, uses: findParameterUses(template, declarations) };
  parsed.set(parent, (parsed.get(parent) ?? new Map()).set(file, child));
  return child;
}
