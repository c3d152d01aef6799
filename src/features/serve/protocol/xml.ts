import type { JsonValue } from '../../../base/common/index.ts';
import { loadSdk } from '../../../base/sdk/index.ts';
import type { Schema } from './model.ts';
import type { WireError, WireResponse } from './protocol.ts';
import { InputError, toSdkValue } from './values.ts';

const DATE_TIME = 5;

function createCodec(xmlNamespace: string) {
  return new (loadSdk().protocols().XmlCodec)({
    timestampFormat: { useTrait: true, default: DATE_TIME },
    httpBindings: true,
    xmlNamespace,
    serviceNamespace: '',
  });
}

/** Returns the content of a structure's element. The protocol supplies the element's name. */
export function formatMembers(schema: Schema, value: JsonValue): string {
  if (schema.isUnitSchema()) return '';
  const serializer = createCodec('').createSerializer();
  serializer.write(schema, toSdkValue(schema, value));
  const element = String(serializer.flush());
  const start = element.indexOf('>') + 1;
  return start === element.length ? '' : element.slice(start, element.lastIndexOf('<'));
}

/** @throws InputError */
export function parseXml(schema: Schema, body: Buffer): JsonValue {
  try {
    return JSON.parse(JSON.stringify(createCodec('').createDeserializer().read(schema, body)));
  } catch (cause) {
    throw new InputError('The XML is not well-formed or does not match the schema.', { cause });
  }
}

export function formatError({ code, message }: WireError): string {
  return `<Code>${escapeXml(code)}</Code><Message>${escapeXml(message)}</Message>`;
}

export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

export function createXmlResponse(status: number, document: string): WireResponse {
  // XML cannot represent most control characters, which container output may contain.
  const text = document.replace(/[^\t\n\r -\uFFFD]/g, '\uFFFD');
  const body = `<?xml version="1.0" encoding="UTF-8"?>\n${text}`;
  return { status, headers: { 'content-type': 'text/xml' }, body };
}
