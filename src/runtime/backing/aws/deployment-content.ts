// Gives a file of a BucketDeployment its content and headers. Source: the handler in aws-cdk-lib.

import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';

const CONTENT_HEADER = /^(cache-control|content-(disposition|encoding|language|type)|expires)$/;
const PLAIN_YAML = /^(?!(y|n|yes|no|true|false|on|off|null)$)[a-z][\w.-]*$/i;

/** Returns the text that replaces each marker. */
export function encodeMarkers(
  markers: JsonObject,
  { jsonEscape, markerEncodings }: JsonObject,
): Readonly<Record<string, string>> {
  const encode = (marker: string, value: JsonValue): string => {
    const text = formatAsPython(value);
    switch (
      getMember(markerEncodings, marker) ??
      (String(jsonEscape) === 'true' && 'UNQUOTED_JSON_VALUE')
    ) {
      case 'JSON_VALUE':
        return text;
      case 'UNQUOTED_JSON_VALUE':
        return text.replace(/^"(.*)"$/, '$1');
      case 'YAML_STRING':
        return PLAIN_YAML.test(String(value)) ? String(value) : text;
      default:
        return String(value);
    }
  };
  return Object.fromEntries(
    Object.entries(markers).map(([marker, value]) => [marker, encode(marker, value)]),
  );
}

/** Like `json.dumps`. CloudFormation passes a number or a boolean to a custom resource as a string. */
function formatAsPython(value: JsonValue): string {
  if (Array.isArray(value)) return `[${value.map(formatAsPython).join(', ')}]`;
  if (isObject(value))
    return `{${Object.entries(value)
      .map((entry) => entry.map(formatAsPython).join(': '))
      .join(', ')}}`;
  return JSON.stringify(String(value)).replace(
    /[^ -~]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Encryption and the storage class do not change what a client reads, so they are left out. */
export function listObjectHeaders({
  SystemMetadata,
  UserMetadata,
}: JsonObject): Readonly<Record<string, string>> {
  const system = Object.entries(toObject(SystemMetadata)).flatMap(([key, value]) => {
    const name = key.toLowerCase();
    if (name === 'website-redirect') return [['x-amz-website-redirect-location', value]];
    if (name === 'acl') return [['x-amz-acl', value]];
    return CONTENT_HEADER.test(name) ? [[name, value]] : [];
  });
  const user = Object.entries(toObject(UserMetadata)).map(([key, value]) => [
    `x-amz-meta-${key.toLowerCase()}`,
    value,
  ]);
  return Object.fromEntries([...system, ...user].map((entry) => entry.map(String)));
}
