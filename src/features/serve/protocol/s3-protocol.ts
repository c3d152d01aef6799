import {
  assertDefined,
  isObject,
  type JsonObject,
  type JsonValue,
  setMember,
} from '../../../base/common/index.ts';
import { ApiError } from './api.ts';
import { decodeAwsChunked } from './aws-chunked.ts';
import { findModel, listRequiredMembers, type Operation, type Schema } from './model.ts';
import { MIB, type Protocol, type WireRequest, type WireResponse } from './protocol.ts';
import { parseScalar } from './values.ts';
import { createXmlResponse, escapeXml, formatError, formatMembers, parseXml } from './xml.ts';

/** REST-XML with path-style addresses: `/bucket/key`. */
export const S3_PROTOCOL: Protocol = {
  maxBodyBytes: 128 * MIB,
  invalidInputCode: 'InvalidArgument',
  unsupported: { code: 'NotImplemented', status: 501 },

  readCall(request, body) {
    const model = assertDefined(findModel('s3'), 'the bundle contains the S3 schemas');
    const labels = readLabels(request.path);
    const [best] = [...model.operations.values()]
      .map((operation) => ({ name: operation.name, score: scoreRoute(operation, request, labels) }))
      .filter(({ score }) => score >= 0)
      .sort((a, b) => b.score - a.score || a.name.length - b.name.length);
    return {
      model,
      operation: best?.name ?? `${request.method} ${request.path}`,
      readInput({ input }) {
        const isChunked = String(request.headers['x-amz-content-sha256']).startsWith('STREAMING-');
        if (!isChunked) return readInput(input, request, labels, body);
        const { content, trailers } = decodeAwsChunked(body);
        const headers = { ...request.headers, ...trailers };
        return readInput(input, { ...request, headers }, labels, content);
      },
    };
  },

  writeOutput(_request, { protocol }, { name, output: schema, http }, output) {
    const status = output.ContentRange === undefined ? (http?.[2] ?? 200) : 206;
    const { headers, payload, members } = splitOutput(schema, output);
    const respond = (root: Schema, content: string): WireResponse => {
      const element = root.getMergedTraits().xmlName ?? root.getName();
      const document = `<${element} xmlns="${protocol.xmlNamespace}">${content}</${element}>`;
      const response = createXmlResponse(status, document);
      return { ...response, headers: { ...response.headers, ...headers } };
    };
    if (payload?.schema.isStructSchema()) {
      return respond(payload.schema, formatMembers(payload.schema, payload.value));
    }
    if (payload !== undefined) {
      const encoding = payload.schema.isBlobSchema() ? 'base64' : 'utf8';
      return { status, headers, body: Buffer.from(String(payload.value), encoding) };
    }
    // The only operation whose root element is its member. The schemas do not record this.
    if (name === 'GetBucketLocation') {
      return respond(schema, escapeXml(String(output.LocationConstraint ?? '')));
    }
    if (members === undefined) return { status, headers, body: '' };
    return respond(schema, formatMembers(schema, members));
  },

  writeError({ id }, error) {
    const document = `<Error>${formatError(error)}<RequestId>${id}</RequestId></Error>`;
    return createXmlResponse(error.status, document);
  },
};

function readLabels(path: string): JsonObject {
  const [, bucket, key] = /^\/([^/]*)\/?(.*)$/s.exec(path) ?? [];
  try {
    return {
      Bucket: bucket ? decodeURIComponent(bucket) : null,
      Key: key ? decodeURIComponent(key) : null,
    };
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw new ApiError('InvalidURI', "Couldn't parse the specified URI.");
  }
}

/** Returns -1 if the request does not match. Otherwise, a more specific route scores higher. */
function scoreRoute({ http, input }: Operation, request: WireRequest, labels: JsonObject): number {
  if (http?.[0] !== request.method) return -1;
  const [path = '', query] = http[1].split('?');
  const required = listRequiredMembers(input);
  if (!/^\/(\{Key\+\})?$/.test(path) || path.includes('Key') !== (labels.Key !== null)) return -1;
  if (required.includes('Bucket') !== (labels.Bucket !== null)) return -1;
  const literals = [...new URLSearchParams(query).keys()].filter((key) => key !== 'x-id');
  if (!literals.every((key) => request.query.has(key))) return -1;
  const bound = required.flatMap((name) => {
    const { httpQuery, httpHeader } = input.getMemberSchema(name).getMergedTraits();
    if (httpQuery !== undefined) return request.query.has(httpQuery);
    return httpHeader === undefined ? [] : httpHeader.toLowerCase() in request.headers;
  });
  // A subresource such as ?attributes names the operation even if a required value is missing.
  if (literals.length === 0 && bound.includes(false)) return -1;
  return literals.length * 10 + bound.filter(Boolean).length - (bound.includes(false) ? 5 : 0);
}

function readInput(schema: Schema, request: WireRequest, labels: JsonObject, body: Buffer) {
  const input: JsonObject = {};
  for (const [name, member] of schema.structIterator()) {
    const { httpLabel, httpPayload } = member.getMergedTraits();
    if (httpLabel) input[name] = labels[name] ?? null;
    else input[name] = httpPayload ? readPayload(member, body) : readBinding(member, request);
  }
  return input;
}

function readPayload(member: Schema, body: Buffer): JsonValue {
  if (member.isBlobSchema()) return body.toString('base64');
  if (body.length > 4 * MIB)
    throw new ApiError('MaxMessageLengthExceeded', 'Your request was too big.');
  if (body.length === 0) return null;
  return member.isStructSchema() ? parseXml(member, body) : body.toString();
}

function readBinding(member: Schema, { query, headers }: WireRequest): JsonValue {
  const { httpQuery, httpHeader, httpPrefixHeaders: prefix } = member.getMergedTraits();
  if (prefix !== undefined) {
    const map: JsonObject = {};
    for (const [name, value] of Object.entries(headers)) {
      if (name.startsWith(prefix)) setMember(map, name.slice(prefix.length), String(value));
    }
    return map;
  }
  const text =
    httpQuery === undefined ? headers[httpHeader?.toLowerCase() ?? ''] : query.get(httpQuery);
  if (typeof text !== 'string') return null;
  return member.isListSchema() ? text.split(/, */) : parseScalar(member, text);
}

/** Separates the members of the output by where they are sent. */
function splitOutput(schema: Schema, output: JsonObject) {
  const headers: { [name: string]: string } = {};
  let payload: { readonly schema: Schema; readonly value: JsonValue } | undefined;
  let members: JsonObject | undefined;
  for (const [name, member] of schema.structIterator()) {
    const { httpHeader, httpPrefixHeaders, httpPayload } = member.getMergedTraits();
    const value = output[name] ?? null;
    if (httpHeader === undefined && httpPrefixHeaders === undefined && !httpPayload) {
      members = { ...members, [name]: value };
    } else if (value !== null && httpPayload) {
      payload = { schema: member, value };
    } else if (isObject(value)) {
      for (const [key, item] of Object.entries(value))
        headers[httpPrefixHeaders + key] = String(item);
    } else if (value !== null && httpHeader !== undefined) {
      headers[httpHeader.toLowerCase()] = member.isTimestampSchema()
        ? new Date(Number(value) * 1000).toUTCString()
        : String(value);
    }
  }
  return { headers, payload, members };
}
