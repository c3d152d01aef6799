import { askAboutName, type Hint } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import type { TemplateErrors } from '../collect-errors.ts';
import type { TemplateLookups } from '../compile-types.ts';
import { toTemplateError } from '../errors.ts';
import { descend } from '../linked-path.ts';
import { isCustomType } from './resources.ts';
import type { TemplateSections } from './sections.ts';

export type TypeLookups = Pick<TemplateLookups, 'isKnownType' | 'suggestType'>;

/** SAM types cannot appear in a processed template. */
const SAM_PREFIX = 'AWS::Serverless::';
const PARAMETER_TYPE = /^(String|Number|CommaDelimitedList|List<.+>)$/;

/** As on AWS, the first error lists all unknown types (CloudFormation rule T32). */
export function validateResourceTypes(
  template: Template,
  { resources }: TemplateSections,
  lookups: TypeLookups,
): TemplateErrors {
  const unknown = [...resources.values()].filter(
    ({ type }) =>
      !isCustomType(type) && (type.startsWith(SAM_PREFIX) || !lookups.isKnownType(type)),
  );
  const types = [...new Set(unknown.map(({ type }) => type))].join(', ');
  return unknown.map(({ type, at }, index) => {
    const message = `Template format error: Unrecognized resource types: [${index === 0 ? types : type}]`;
    return toTemplateError(template, message, descend(at, 'Type'), formatTypeHint(type, lookups));
  });
}

function formatTypeHint(type: string, lookups: TypeLookups): Hint {
  if (PARAMETER_TYPE.test(type)) {
    return `${type} is a parameter type. Move the declaration from Resources to Parameters.`;
  }
  if (type.startsWith(SAM_PREFIX)) {
    return 'This type requires the AWS::Serverless-2016-10-31 transform. Add it to the Transform section.';
  }
  const suggestion = lookups.suggestType(type);
  return suggestion === undefined
    ? 'Check the spelling of the resource type. Its format is Organization::Service::Resource.'
    : askAboutName(suggestion);
}
