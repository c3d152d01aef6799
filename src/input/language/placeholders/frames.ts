// Opens the templates through which a value passes, with what is known about their parameters.

import {
  getAtPath,
  getPartition,
  getUrlSuffix,
  isObject,
  isScalar,
  type JsonObject,
  type JsonValue,
  memoizeWeakly,
  toObject,
  UNKNOWN_PART,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { EnclosingStack, ExpandedStack } from '../compile-types.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import type { StackModel } from '../model.ts';
import { type ParameterDeclaration, readParameters } from '../parameters/declarations.ts';
import { createPartialEvaluator, type PartialEvaluator, toUnknownText } from '../partial.ts';
import type { FittingContext } from './property-use.ts';

/** A template as one stack uses it. */
export interface Frame {
  readonly template: Template;
  readonly values: { readonly [parameter: string]: string };
  readonly evaluator: PartialEvaluator;
  /** Set for a nested stack. */
  readonly expanded?: ExpandedStack;
  /** The stack that reads the outputs, and its resource for this one. */
  readonly parent: { readonly frame: Frame; readonly logicalId: string } | undefined;
}

interface NestedTemplate {
  readonly template: Template;
  readonly declarations: ReadonlyMap<string, ParameterDeclaration>;
}

/** Returns the frame of the template that is compiled, within those of the enclosing stacks. */
export function openOwnFrame(context: FittingContext): Frame {
  const { template, inputs } = context;
  const enclose = (parent: Frame['parent'], { model, logicalId }: EnclosingStack) => ({
    frame: createFrame(toEvaluatedTemplate(model, template), {}, parent, context),
    logicalId,
  });
  const parent = inputs.enclosing?.reduce(enclose, undefined);
  return createFrame(template, inputs.parameters, parent, context);
}

function createFrame(
  template: Template,
  values: Frame['values'],
  parent: Frame['parent'],
  { inputs }: FittingContext,
): Frame {
  const known = {
    ...values,
    'AWS::AccountId': inputs.accountId,
    'AWS::Partition': getPartition(inputs.region),
    'AWS::Region': inputs.region,
    'AWS::URLSuffix': getUrlSuffix(inputs.region),
  };
  const resolve = (name: string) => {
    const { Type, Default } = toObject(getAtPath(template.body, ['Parameters', name]));
    const value = getAtPath(known, [name]) ?? Default ?? null;
    const isKnown =
      value !== null && isScalar(value) && !/List|::Value</.test(JSON.stringify(Type));
    return isKnown ? { text: String(value), sources: [] } : toUnknownText();
  };
  const evaluator = createPartialEvaluator(template.body, { resolve });
  return { template, values, evaluator, parent };
}

const evaluated = new WeakMap<StackModel['resources'], Template>();

/** Presents a model as a template without parameters or conditions. Only its file and body apply. */
export function toEvaluatedTemplate({ resources, outputs }: StackModel, like: Template): Template {
  const all = Object.values(resources);
  const template = evaluated.get(resources) ?? {
    ...like,
    file: all[0]?.source.file ?? like.file,
    body: {
      Resources: Object.fromEntries(
        all.map((one) => [one.logicalId, { Type: one.type, Properties: one.properties }]),
      ),
      Outputs: Object.fromEntries(
        Object.entries(outputs).map(([name, { value }]) => [name, { Value: value }]),
      ),
    },
  };
  evaluated.set(resources, template);
  return template;
}

/** Evaluates the functions whose results are known. The others become an unresolved `Ref`. */
export function evaluateKnown(value: JsonValue, frame: Frame): JsonValue {
  if (Array.isArray(value)) return value.map((item) => evaluateKnown(item, frame));
  if (!isObject(value)) return value;
  if (parseIntrinsic(value) === undefined)
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, evaluateKnown(item, frame)]),
    );
  const { text } = frame.evaluator.evaluate(value);
  return text.includes(UNKNOWN_PART) ? UNKNOWN_VALUE : text;
}

export const UNKNOWN_VALUE: JsonObject = { Ref: UNKNOWN_PART };

/** Returns undefined unless exactly one template fits the resource. */
export function openNestedFrame(
  frame: Frame,
  logicalId: string,
  context: FittingContext,
): (Frame & NestedTemplate) | undefined {
  const { template, values: known, evaluator } = frame;
  const own =
    frame.expanded ??
    context.lookups.expand?.(template, { 'AWS::Region': context.inputs.region, ...known });
  const expanded = own?.findChild(logicalId);
  if (expanded === undefined) return undefined;
  const passed = toObject(
    getAtPath(template.body, ['Resources', logicalId, 'Properties', 'Parameters']),
  );
  const values = Object.fromEntries(
    Object.entries(passed).map(([name, value]) => [name, evaluator.evaluate(value).text]),
  );
  const child = createFrame(expanded.template, values, { frame, logicalId }, context);
  return { ...child, expanded, declarations: readDeclarations(expanded.written) };
}

/** Every parameter of a parent asks for the same templates in each compilation. */
const readDeclarations = memoizeWeakly((template: Template) => readParameters(template, []));
