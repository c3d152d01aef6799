import assert from 'node:assert/strict';
import { it } from 'node:test';
import { QueryShapeSerializer } from '@aws-sdk/core/protocols';
import * as fc from 'fast-check';
import { assertDefined, type JsonValue } from '../../../../../src/base/common/index.ts';
import { decodeAwsChunked } from '../../../../../src/features/serve/protocol/aws-chunked.ts';
import {
  findModel,
  listRequiredMembers,
  type Schema,
} from '../../../../../src/features/serve/protocol/model.ts';
import { readQuery } from '../../../../../src/features/serve/protocol/query-reader.ts';
import {
  checkInput,
  InputError,
  toSdkValue,
} from '../../../../../src/features/serve/protocol/values.ts';

const TEXT = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 6 }),
  fc.constantFrom('', 'a.1', '+&=%', '__proto__'),
);

/** Generates the values that a form can represent, which excludes empty structures and maps. */
function generateValue(schema: Schema): fc.Arbitrary<JsonValue> {
  if (schema.isListSchema())
    return fc.array(generateValue(schema.getValueSchema()), { maxLength: 11, size: 'xsmall' });
  if (schema.isMapSchema()) {
    const entry = fc.tuple(TEXT, generateValue(schema.getValueSchema()));
    return fc.array(entry, { minLength: 1, maxLength: 3 }).map(Object.fromEntries);
  }
  if (schema.isStructSchema()) {
    const members = [...schema.structIterator()];
    const requiredKeys = members
      .filter(([, member], index) => index === 0 || member.isIdempotencyToken())
      .map(([name]) => name)
      .concat(listRequiredMembers(schema));
    const model = Object.fromEntries(
      members.map(([name, member]) => [name, generateValue(member)]),
    );
    return fc.record(model, { requiredKeys, noNullPrototype: true }) as fc.Arbitrary<JsonValue>;
  }
  if (schema.isBooleanSchema()) return fc.boolean();
  if (schema.isBlobSchema())
    return fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('base64'));
  return schema.isStringSchema() ? TEXT : fc.integer();
}

function listInputs(service: string): readonly Schema[] {
  const { operations } = assertDefined(findModel(service), 'the service is served');
  return [...operations.values()].map(({ input }) => input);
}

function serialize(schema: Schema, value: JsonValue): URLSearchParams {
  const serializer = new QueryShapeSerializer({
    timestampFormat: { useTrait: true, default: 5 },
    serializeEmptyLists: true,
  });
  serializer.write(schema, toSdkValue(schema, value));
  return new URLSearchParams(String(serializer.flush()));
}

for (const service of ['cloudformation', 'elasticloadbalancing', 'sts']) {
  it(`the Query reader reads what the SDK writes for each ${service} operation`, async () => {
    for (const schema of listInputs(service)) {
      const property = fc.property(generateValue(schema), (value) => {
        assert.deepEqual(checkInput(schema, readQuery(schema, serialize(schema, value))), value);
      });
      await fc.assert(property, { seed: 1, numRuns: 4 });
    }
  });
}

it('the Query reader orders items by number', () => {
  const schema = assertDefined(
    findModel('cloudformation')?.operations.get('ListStacks'),
    'it exists',
  ).input;
  const form = new URLSearchParams('StackStatusFilter.member.10=b&StackStatusFilter.member.9=a');
  assert.deepEqual(readQuery(schema, form), { StackStatusFilter: ['a', 'b'] });
});

it('the Query reader rejects arbitrary keys only with validation errors', async () => {
  const schema = assertDefined(
    findModel('cloudformation')?.operations.get('CreateChangeSet'),
    'it exists',
  ).input;
  const step = fc.constantFrom(
    ...'ResourcesToImport ResourceIdentifier Tags member entry key value 0 1 2 __proto__'.split(
      ' ',
    ),
  );
  const key = fc.array(step, { maxLength: 7 }).map((steps) => steps.join('.'));
  const property = fc.property(fc.array(fc.tuple(key, TEXT)), (pairs) => {
    const form = new URLSearchParams([['StackName', 'a'], ['ChangeSetName', 'b'], ...pairs]);
    try {
      return checkInput(schema, readQuery(schema, form))['StackName'] === 'a';
    } catch (error) {
      return error instanceof InputError;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('aws-chunked bodies decode to their content, and never when they are cut short', async () => {
  const chunks = fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }));
  const property = fc.property(chunks, fc.nat(), fc.boolean(), (parts, cut, isSigned) => {
    const extension = isSigned ? ';chunk-signature=ab' : '';
    const framed = Buffer.concat(
      parts.flatMap((part) => [
        Buffer.from(`${part.length.toString(16)}${extension}\r\n`),
        part,
        Buffer.from('\r\n'),
      ]),
    );
    const end = Buffer.from(`0${extension}\r\nx-amz-checksum-sha256:abc=\r\n\r\n`);
    assert.deepEqual(decodeAwsChunked(Buffer.concat([framed, end])), {
      content: Buffer.concat(parts),
      trailers: { 'x-amz-checksum-sha256': 'abc=' },
    });
    const truncated = framed.subarray(0, cut % (framed.length + 1));
    assert.throws(() => decodeAwsChunked(truncated), { code: 'IncompleteBody' });
  });
  await fc.assert(property, { seed: 1 });
});
