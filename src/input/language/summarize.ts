import { getMember, getOwnMember, toObject, toStrings } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { getRequiredCapabilities } from './capabilities.ts';
import { runValidation, type TemplateErrors } from './collect-errors.ts';
import { toTemplateError } from './errors.ts';
import { inspectTemplate } from './inspect-template.ts';
import { type ParameterDeclaration, readParameters } from './parameters/declarations.ts';
import { type TypeLookups, validateResourceTypes } from './sections/resource-types.ts';
import { readSections, type TemplateSections } from './sections/sections.ts';
import { readTransformSection } from './transforms/declarations.ts';
import { hasTransforms, needsAutoExpand } from './transforms/process.ts';

interface TemplateSummary {
  readonly parameters: readonly ParameterDeclaration[];
  readonly resources: readonly { readonly logicalId: string; readonly type: string }[];
  readonly capabilities: readonly string[];
  readonly transforms: readonly string[];
}

/**
 * Validates what does not depend on parameter values, as ValidateTemplate does. Transforms are not
 * applied, so only the parameters of a template that has one are validated.
 *
 * @throws UserError (ValidationError)
 */
export function summarizeTemplate(template: Template, lookups: TypeLookups): TemplateSummary {
  const transforms = readTransformSection(template);
  const parameters = runValidation((errors) => {
    if (hasTransforms(template)) return readParameters(template, errors);
    const sections = readSections(template, false, errors);
    errors.push(...validateResourceTypes(template, sections, lookups));
    inspectTemplate(template, sections, errors);
    errors.push(...validateOutputLookups(template, sections));
    return sections.parameters;
  });
  const resources = Object.entries(toObject(template.body['Resources'])).flatMap(
    ([logicalId, resource]) => {
      const type = getMember(resource, 'Type');
      const properties = toObject(getMember(resource, 'Properties'));
      return typeof type === 'string' ? [{ logicalId, type, properties }] : [];
    },
  );
  return {
    parameters: [...parameters.values()],
    resources,
    capabilities: getRequiredCapabilities(
      resources,
      hasTransforms(template) && needsAutoExpand(template, transforms),
    ),
    transforms: transforms.map(({ name }) => name),
  };
}

/** Checks each unconditional output that is an Fn::FindInMap with literal keys. */
function validateOutputLookups(template: Template, sections: TemplateSections): TemplateErrors {
  return [...sections.outputs.values()].flatMap(({ value, at, condition }) => {
    const argument = getMember(value, 'Fn::FindInMap');
    const isLiteral = Array.isArray(argument) && argument.every((key) => typeof key === 'string');
    if (!isLiteral || condition !== undefined) return [];
    const [map = '', key = '', attribute = ''] = toStrings(argument);
    if (getOwnMember(getOwnMember(sections.mappings.get(map), key), attribute) !== undefined)
      return [];
    const message = `Template error: Unable to get mapping for ${map}::${key}::${attribute}`;
    return toTemplateError(template, message, at, 'Use keys that the mapping has.');
  });
}
