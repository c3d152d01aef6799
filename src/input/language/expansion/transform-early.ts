// Applies the transforms that decide what a template contains, before all of its parameters are known.

import {
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
  UNKNOWN_PART,
  UserError,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { createCompileReport } from '../compile.ts';
import type { TemplateLookups } from '../compile-types.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { readParameters } from '../parameters/declarations.ts';
import { readTransformSection, SERVERLESS } from '../transforms/declarations.ts';
import { type NodeOrigin, replaceTemplateBody } from '../transforms/origins.ts';
import { applyTransforms, hasTransforms } from '../transforms/process.ts';

interface TransformedTemplate {
  readonly template: Template;
  /** False if a macro, an unavailable file or an unknown collection can add resources. */
  readonly isComplete: boolean;
}

/** A transform reads no account and no schema. */
const NO_LOOKUPS: Omit<TemplateLookups, 'includedFile'> = {
  ssmParameter: () => 'later',
  exportValue: () => undefined,
  stackOutput: () => 'no-stack',
  availabilityZones: () => [],
  listAttributes: () => undefined,
  isKnownType: () => true,
  suggestType: () => undefined,
  findPropertySchemas: () => [],
};

/**
 * SAM resources stay as they are, because none of them becomes a container.
 *
 * @param getValue - Returns a parameter or a pseudo parameter, which can contain `UNKNOWN_PART`
 */
export function transformEarly(
  written: Template,
  getValue: (name: string) => string,
  includedFile: TemplateLookups['includedFile'],
): TransformedTemplate {
  if (!/Transform|Fn::ForEach/.test(written.text)) return { template: written, isComplete: true };
  // The deployment reports why a transform fails.
  const transformed = !hasTransforms(written)
    ? written
    : ignoreRejection(() => {
        const declarations = readParameters(written, []);
        const parameters = new Map(
          [...declarations].map(([name, { kind }]) => {
            const text = getValue(name);
            const value = kind.list ? text.split(',').map((item) => item.trim()) : text;
            return [
              name,
              { value, model: { type: 'String', value: text, shown: text, noEcho: false } },
            ];
          }),
        );
        const [stackName = '', region = '', accountId = ''] = [
          'AWS::StackName',
          'AWS::Region',
          'AWS::AccountId',
        ].map(getValue);
        return applyTransforms(
          written,
          readTransformSection(written).filter(({ name }) => name !== SERVERLESS),
          {
            inputs: {
              stackName,
              stackId: UNKNOWN_PART,
              region,
              accountId,
              parameters: {},
              invent: false,
            },
            lookups: { ...NO_LOOKUPS, includedFile },
            report: createCompileReport(written),
            declarations,
            parameters,
          },
        );
      });
  const hasLoop = Object.keys(toObject(transformed?.body['Resources'])).some((key) =>
    key.startsWith('Fn::'),
  );
  return transformed && !hasLoop
    ? { template: transformed, isComplete: true }
    : { template: unrollOnce(written), isComplete: !canAddResources(written.body) };
}

function canAddResources(body: JsonObject): boolean {
  return (
    'Transform' in body ||
    'Fn::Transform' in body ||
    /"Fn::(Transform"|ForEach::)/.test(JSON.stringify(body['Resources'] ?? {}))
  );
}

function ignoreRejection(transform: () => Template): Template | undefined {
  try {
    return transform();
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

/** Lets one iteration stand for each loop. Its logical IDs have `UNKNOWN_PART` in place of the item. */
function unrollOnce(template: Template): Template {
  const origins = new WeakMap<object, Map<string, NodeOrigin>>();
  const unroll = (section: string): JsonObject => {
    const entries = new Map<string, JsonValue>();
    const places = new Map<string, NodeOrigin>();
    const add = (members: JsonValue | undefined, at: LinkedPath): void => {
      for (const [key, value] of Object.entries(toObject(members))) {
        const id = key.replace(/[$&]\{[^}]*\}/g, UNKNOWN_PART);
        if (Array.isArray(value)) add(value[2], descend(at, key, 2));
        if (!isObject(value) || key.startsWith('Fn::')) continue;
        entries.set(id, value);
        places.set(id, { template, at: descend(at, key) });
      }
    };
    add(template.body[section], descend(undefined, section));
    const unrolled = Object.fromEntries(entries);
    origins.set(unrolled, places);
    return unrolled;
  };
  return replaceTemplateBody(
    template,
    { ...template.body, Resources: unroll('Resources'), Outputs: unroll('Outputs') },
    origins,
  );
}
