import type { JsonObject, JsonValue, UserError } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { toTemplateError } from '../errors.ts';
import type { LinkedPath } from '../linked-path.ts';
import { LANGUAGE_EXTENSIONS } from './declarations.ts';
import { createTransformError } from './failure.ts';
import type { NodeOriginMap } from './origins.ts';
import {
  createStaticEvaluator,
  getRawMappings,
  type StaticEvaluator,
  type TransformContext,
} from './static-evaluator.ts';

/** The state of an AWS::LanguageExtensions expansion. */
export interface ExtensionContext {
  readonly template: Template;
  readonly evaluator: StaticEvaluator;
  readonly mappings: ReadonlyMap<string, JsonObject>;
  readonly origins: NodeOriginMap;
  /** The current item of each enclosing loop, by identifier. */
  readonly items: ReadonlyMap<string, string>;
  /** The number of enclosing loops. */
  readonly depth: number;
  /** Adds to the output size. Throws a UserError if it exceeds the template size limit. */
  addSize(size: number, at: LinkedPath): void;
}

/** Each generated value counts as at least one byte toward this limit (CloudFormation rule T4). */
const MAX_TEMPLATE_BYTES = 1_000_000;

export function createExtensionContext(
  template: Template,
  origins: NodeOriginMap,
  conditions: ReadonlyMap<string, JsonValue>,
  context: TransformContext,
): ExtensionContext {
  let size = 0;
  return {
    template,
    origins,
    evaluator: createStaticEvaluator(template, conditions, context),
    mappings: getRawMappings(template),
    items: new Map(),
    depth: 0,
    addSize(bytes, at) {
      size += bytes;
      if (size <= MAX_TEMPLATE_BYTES) return;
      const message = `Template may not exceed ${MAX_TEMPLATE_BYTES} bytes in size.`;
      const hint =
        'The limit applies after loops are expanded. Reduce their output or split the template.';
      throw toTemplateError(template, message, at, hint);
    },
  };
}

export function createExtensionError(
  { template }: ExtensionContext,
  message: string,
  at: LinkedPath,
  hint: string,
): UserError {
  return createTransformError(LANGUAGE_EXTENSIONS, { template, at }, message, hint);
}
