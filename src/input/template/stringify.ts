import { Document, isMap, isScalar, type Node, Scalar, visit, type YAMLMap, YAMLSeq } from 'yaml';
import { isObject, type JsonObject, type JsonValue } from '../../base/common/index.ts';

/** Text that no YAML version reads as anything but a string. */
const PLAIN = /^(?!(y|n|yes|no|on|off|true|false|null)$)[a-z]([\w ,.:/@<>()-]*[\w>)])?$/i;

/** Formats a template as ASCII YAML with short-form functions, which must not be directly nested. */
export function stringifyTemplate(body: JsonObject): string {
  const document = new Document(body, { aliasDuplicateObjects: false });
  visit(document, {
    Map: (_, map) => toShortForm(document, map),
    Scalar(role, scalar, path) {
      const { value } = scalar;
      if (typeof value === 'string' && (!PLAIN.test(value) || value.includes(': '))) {
        scalar.type = Scalar.QUOTE_DOUBLE;
      }
      const [parent, pair] = path.slice(-2);
      // Separate sections, and the entries of each section, with blank lines.
      const isLaterKey = role === 'key' && isMap(parent) && parent.items[0] !== pair;
      if (isLaterKey && path.length <= 5) scalar.spaceBefore = true;
    },
  });
  const text = document.toString({
    lineWidth: 0,
    doubleQuotedAsJSON: true,
    flowCollectionPadding: false,
  });
  // Only double-quoted strings contain these characters.
  return text.replace(/[^\n -~]/gu, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}

function toShortForm(document: Document, map: YAMLMap): Node | undefined {
  const [first, ...others] = map.items;
  const name = isScalar(first?.key) ? String(first.key.value) : '';
  if (others.length > 0 || !/^(Ref$|Fn::)/.test(name)) return undefined;
  const call: JsonValue = map.toJSON();
  const argument = isObject(call) ? call[name] : undefined;
  const isAttribute = name === 'Fn::GetAtt' && Array.isArray(argument);
  const node = document.createNode(isAttribute ? argument.join('.') : argument);
  node.tag = `!${name.replace('Fn::', '')}`;
  if (node instanceof YAMLSeq) node.flow = true;
  return node;
}
