import type { CollectionTag, ScalarTag } from 'yaml';

/**
 * Maps YAML tags to intrinsic functions (CloudFormation rule F31). Rule functions also have tags,
 * although the user guide does not list them.
 */
const SHORT_FORMS: ReadonlyMap<string, string> = new Map([
  ['!Ref', 'Ref'],
  ['!Condition', 'Condition'],
  ...[
    'And',
    'Base64',
    'Cidr',
    'Contains',
    'EachMemberEquals',
    'EachMemberIn',
    'Equals',
    'FindInMap',
    'GetAZs',
    'GetAtt',
    'GetStackOutput',
    'If',
    'ImportValue',
    'Join',
    'Not',
    'Or',
    'RefAll',
    'Select',
    'Split',
    'Sub',
    'Transform',
    'ValueOf',
    'ValueOfAll',
  ].map((name): [string, string] => [`!${name}`, `Fn::${name}`]),
]);

/**
 * Functions of AWS::LanguageExtensions.
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/transform-aws-languageextensions.html
 */
export const WITHOUT_SHORT_FORM: ReadonlySet<string> = new Set(['Fn::Length', 'Fn::ToJsonString']);

export function toLongForm(tag: string | undefined): string | undefined {
  return tag === undefined ? undefined : SHORT_FORMS.get(tag);
}

export const SHORT_FORM_TAGS: readonly string[] = [...SHORT_FORMS.keys()];

/** Pass-through tags for `yaml-values.ts` to expand. Scalars stay strings, as in `!Ref 012`. */
export const shortFormTags: readonly (ScalarTag | CollectionTag)[] = SHORT_FORM_TAGS.flatMap(
  (tag): (ScalarTag | CollectionTag)[] => [
    { tag, resolve: (text: string) => text },
    { tag, collection: 'seq' },
    { tag, collection: 'map' },
  ],
);
