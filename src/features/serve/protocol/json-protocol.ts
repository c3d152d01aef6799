import { parseObject } from '../../../base/common/index.ts';
import { loadSdk } from '../../../base/sdk/index.ts';
import { ApiError } from './api.ts';
import { findModel, findModelBy, type ServiceModel } from './model.ts';
import { MIB, type Protocol, type WireRequest } from './protocol.ts';
import { toSdkValue } from './values.ts';

const EPOCH_SECONDS = 7;

/** JSON 1.0 and 1.1. Clients of REST-JSON services, which are not served, also read its errors. */
export const JSON_PROTOCOL: Protocol = {
  maxBodyBytes: 4 * MIB,
  invalidInputCode: 'ValidationException',
  unsupported: { code: 'UnknownOperationException', status: 400 },

  readCall({ headers, scope, method, path }, body) {
    const [target, operation] = method === 'POST' ? String(headers['x-amz-target']).split('.') : [];
    const matches = ({ protocol }: ServiceModel) =>
      protocol.name.startsWith('Json') && protocol.target === target;
    const model = scope === undefined ? findModelBy(matches) : findModel(scope.service);
    return {
      model: model !== undefined && matches(model) ? model : undefined,
      operation: operation ?? `${method} ${path}`,
      readInput() {
        const input = body.length === 0 ? {} : parseObject(body.toString());
        if (input !== undefined) return input;
        throw new ApiError('SerializationException', 'The request body is not a JSON object.');
      },
    };
  },

  writeOutput(request, _model, { output: schema }, output) {
    const serializer = new (loadSdk().protocols().JsonCodec)({
      timestampFormat: { useTrait: true, default: EPOCH_SECONDS },
      jsonName: false,
    }).createSerializer();
    serializer.write(schema, toSdkValue(schema, output));
    const body = schema.isUnitSchema() ? '{}' : serializer.flush();
    return { status: 200, headers: getHeaders(request), body };
  },

  writeError(request, { code, status, message }) {
    return {
      status,
      headers: { ...getHeaders(request), 'x-amzn-errortype': code },
      body: JSON.stringify({ __type: code, message }),
    };
  },
};

function getHeaders({ headers }: WireRequest) {
  const version = headers['content-type']?.endsWith('1.0') ? '1.0' : '1.1';
  return { 'content-type': `application/x-amz-json-${version}` };
}
