import { findModel, findModelBy } from './model.ts';
import { MIB, type Protocol } from './protocol.ts';
import { readQuery } from './query-reader.ts';
import { createXmlResponse, formatError, formatMembers } from './xml.ts';

const isQuery = (protocol: string): boolean => protocol === 'Query' || protocol === 'Ec2Query';

/** A form with `Action` and `Version`, answered in XML. */
export const QUERY_PROTOCOL: Protocol = {
  maxBodyBytes: 4 * MIB,
  invalidInputCode: 'ValidationError',
  unsupported: { code: 'InvalidAction', status: 400 },

  readCall({ scope }, body) {
    const form = new URLSearchParams(body.toString());
    const version = form.get('Version');
    const model =
      scope === undefined
        ? findModelBy(({ protocol }) => isQuery(protocol.name) && protocol.version === version)
        : findModel(scope.service);
    return {
      // Classic Load Balancers have the same service name, but another version.
      model:
        model && isQuery(model.protocol.name) && model.protocol.version === version
          ? model
          : undefined,
      operation: form.get('Action') ?? '(no Action)',
      readInput: ({ input }) => readQuery(input, form, model?.protocol.name === 'Ec2Query'),
    };
  },

  writeOutput({ id }, { protocol }, { name, output: schema }, output) {
    const members = formatMembers(schema, output);
    const metadata = `<ResponseMetadata><RequestId>${id}</RequestId></ResponseMetadata>`;
    const content =
      protocol.name === 'Ec2Query'
        ? `<requestId>${id}</requestId>${members}`
        : `<${name}Result>${members}</${name}Result>${metadata}`;
    return createXmlResponse(
      200,
      `<${name}Response xmlns="${protocol.xmlNamespace}">${content}</${name}Response>`,
    );
  },

  writeError({ id, scope }, error) {
    const type = error.status < 500 ? 'Sender' : 'Receiver';
    const element = `<Error><Type>${type}</Type>${formatError(error)}</Error>`;
    return createXmlResponse(
      error.status,
      scope?.service === 'ec2'
        ? `<Response><Errors>${element}</Errors><RequestID>${id}</RequestID></Response>`
        : `<ErrorResponse>${element}<RequestId>${id}</RequestId></ErrorResponse>`,
    );
  },
};
