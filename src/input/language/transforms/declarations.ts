import {
  askAboutName,
  type Hint,
  isObject,
  type JsonObject,
  type JsonValue,
  suggestName,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { toTemplateError, toUnsupportedError } from '../errors.ts';
import { descend, type LinkedPath } from '../linked-path.ts';

export const LANGUAGE_EXTENSIONS = 'AWS::LanguageExtensions';
export const INCLUDE = 'AWS::Include';
export const SERVERLESS = 'AWS::Serverless-2016-10-31';
const EXPANDED_TRANSFORMS = [LANGUAGE_EXTENSIONS, INCLUDE, SERVERLESS];

/** A transform in the Transform section or an Fn::Transform call. */
export interface TransformDeclaration {
  readonly name: string;
  readonly parameters: JsonObject;
  readonly at: LinkedPath;
}

/** Transforms that do not affect the outcome, with the assumption to record. */
export const SKIPPED_TRANSFORMS: Readonly<Record<string, string>> = {
  'AWS::CodeDeployBlueGreen':
    'AWS::CodeDeployBlueGreen only affects updates; its hooks do not run when a stack is created',
  'AWS::SecretsManager-2020-07-23': formatRotationAssumption('2020-07-23'),
  'AWS::SecretsManager-2024-09-16': formatRotationAssumption('2024-09-16'),
};

function formatRotationAssumption(version: string): string {
  return `The secret rotation functions added by AWS::SecretsManager-${version} deploy successfully`;
}

/** Rejects non-literal names and unsupported transforms (CloudFormation rules F36, T35, F43). */
export function readTransformSection(template: Template): readonly TransformDeclaration[] {
  const section = template.body['Transform'];
  return section === undefined
    ? []
    : parseTransforms(template, section, descend(undefined, 'Transform'));
}

/** Accepts a single transform or a list. */
export function parseTransforms(
  template: Template,
  value: JsonValue,
  at: LinkedPath,
): readonly TransformDeclaration[] {
  const items = Array.isArray(value) ? value : [value];
  return items.map((item, index) => {
    const childPath = Array.isArray(value) ? descend(at, index) : at;
    const name = readName(template, item, childPath);
    if (!isSupported(name)) {
      const message = `Transform ${name} is not supported`;
      throw toUnsupportedError(template, message, childPath, formatUnsupportedHint(name));
    }
    const parameters = isObject(item) ? item['Parameters'] : undefined;
    return { name, parameters: isObject(parameters) ? parameters : {}, at: childPath };
  });
}

function isSupported(name: string): boolean {
  return EXPANDED_TRANSFORMS.includes(name) || Object.hasOwn(SKIPPED_TRANSFORMS, name);
}

function readName(template: Template, item: JsonValue, at: LinkedPath): string {
  const name = isObject(item) ? item['Name'] : item;
  if (typeof name === 'string') return name;
  const hint = 'Specify the transform name as a literal string.';
  throw toTemplateError(template, 'Key Name of transform definition must be a string.', at, hint);
}

export const GET_PROCESSED_HINT =
  'To download it from a stack or change set, run `aws cloudformation get-template --template-stage Processed`.';

function formatUnsupportedHint(name: string): Hint {
  if (name === 'AWS::ServiceCatalog') {
    return 'Replace each `(CloudFormation rule servicecatalog:…)` with its value and remove the transform.';
  }
  const suggestion = name.startsWith('AWS::') ? suggestName(name, EXPANDED_TRANSFORMS) : undefined;
  if (suggestion !== undefined) return askAboutName(suggestion);
  const cause = name.startsWith('AWS::')
    ? ''
    : 'The macro is a Lambda function in your AWS account. ';
  return `${cause}Deploy the processed template instead. ${GET_PROCESSED_HINT}`;
}
