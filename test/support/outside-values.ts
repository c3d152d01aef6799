// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub uses this syntax
// Replaces a literal of a template with a value that is not known locally.

import {
  getAtPath,
  type JsonObject,
  type JsonValue,
  type Path,
  toObject,
} from '../../src/base/common/index.ts';

export const SOURCES = [
  'parameter',
  'ssm',
  'import',
  'unread-stack',
  'import-of-child',
  'custom-resource',
  'dynamic-reference',
] as const;

export const ROUTES = [
  'direct',
  'sub',
  'join',
  'if',
  'split',
  'child',
  'child-list',
  'split-child',
  'through-sibling',
] as const;

type Source = (typeof SOURCES)[number];
type Route = (typeof ROUTES)[number];
type Files = { [name: string]: JsonObject };

const HANDLE = { Handle: { Type: 'AWS::CloudFormation::WaitConditionHandle' } };

function nest(TemplateURL: string, Parameters: JsonObject = {}): JsonObject {
  return { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL, Parameters } };
}

function addMembers(template: JsonObject, section: string, members: JsonObject): void {
  template[section] = { ...toObject(template[section]), ...members };
}

/** Declares the source in the root template, and returns the expression that reads it. */
function declareSource(source: Source, root: JsonObject, files: Files): JsonValue {
  const addResource = (Outside: JsonObject) => addMembers(root, 'Resources', { Outside });
  switch (source) {
    case 'parameter':
      addMembers(root, 'Parameters', { Setting: { Type: 'String' } });
      return { Ref: 'Setting' };
    case 'ssm':
      addMembers(root, 'Parameters', {
        Setting: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/shop/setting' },
      });
      return { Ref: 'Setting' };
    case 'import':
      return { 'Fn::ImportValue': 'shared-setting' };
    case 'unread-stack':
      addResource(nest('https://templates.s3.amazonaws.com/shared/v3.yaml'));
      return { 'Fn::GetAtt': ['Outside', 'Outputs.Setting'] };
    case 'import-of-child':
      files['importer.json'] = {
        Resources: HANDLE,
        Outputs: { Setting: { Value: { 'Fn::ImportValue': 'shared-setting' } } },
      };
      addResource(nest('importer.json'));
      return { 'Fn::GetAtt': ['Outside', 'Outputs.Setting'] };
    case 'custom-resource':
      addResource({
        Type: 'Custom::Lookup',
        Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:lookup' },
      });
      return { 'Fn::GetAtt': ['Outside', 'Setting'] };
    case 'dynamic-reference':
      return '{{resolve:ssm:/shop/setting}}';
  }
}

/** @param path - A logical ID, and a path within its properties */
export function moveOutside(
  original: object,
  [logicalId = '', ...property]: Path,
  source: Source,
  requested: Route,
): { readonly root: JsonObject; readonly files: Files } {
  // Functions see the text of a dynamic reference, not its value.
  const isOpaque = source === 'dynamic-reference' && requested.startsWith('split');
  const route = isOpaque ? 'child-list' : requested;
  const template: JsonObject = JSON.parse(JSON.stringify(original));
  const isNested = route.includes('child');
  const root: JsonObject = isNested ? {} : template;
  const files: Files = isNested ? { 'child.json': template } : {};
  const value = declareSource(source, root, files);
  const second = { 'Fn::Select': [1, { 'Fn::Split': [',', value] }] };
  const pass = (Type: string, Passed: JsonValue): JsonValue => {
    addMembers(template, 'Parameters', { Passed: { Type } });
    addMembers(root, 'Resources', { Child: nest('child.json', { Passed }) });
    return { Ref: 'Passed' };
  };
  const expressions: { readonly [name in Route]: () => JsonValue } = {
    direct: () => value,
    sub: () => ({ 'Fn::Sub': ['${text}', { text: value }] }),
    join: () => ({ 'Fn::Join': ['', [value]] }),
    if() {
      addMembers(template, 'Conditions', { Always: { 'Fn::Equals': ['a', 'a'] } });
      return { 'Fn::If': ['Always', value, { Ref: 'AWS::NoValue' }] };
    },
    split: () => second,
    child: () => pass('String', value),
    'child-list': () => ({ 'Fn::Select': [2, pass('CommaDelimitedList', value)] }),
    'split-child': () => pass('String', second),
    'through-sibling'() {
      files['relay.json'] = {
        Parameters: { In: { Type: 'String' } },
        Resources: HANDLE,
        Outputs: { Out: { Value: { Ref: 'In' } } },
      };
      addMembers(root, 'Resources', { Relay: nest('relay.json', { In: value }) });
      return { 'Fn::GetAtt': ['Relay', 'Outputs.Out'] };
    },
  };
  const owner = ['Resources', logicalId, 'Properties', ...property.slice(0, -1)];
  const replacement = expressions[route]();
  Object.assign(getAtPath(template, owner) ?? {}, { [String(property.at(-1))]: replacement });
  return { root, files };
}
