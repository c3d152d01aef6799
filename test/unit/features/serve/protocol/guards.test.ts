import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type OutgoingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import { startServer } from '../../../../../src/features/serve/protocol/index.ts';
import { serveHandlers } from './support.ts';

const FORM = { 'content-type': 'application/x-www-form-urlencoded' };
const JSON_CALL = { 'x-amz-target': 'AmazonEC2ContainerServiceV20141113.RegisterTaskDefinition' };
const CREATE_STACK = 'Action=CreateStack&Version=2010-05-15&StackName=a';
const OVERSIZE = 4 * 1024 * 1024 + 1;

async function serve(t: TestContext) {
  const inputs: JsonObject[] = [];
  const record = (input: JsonObject) => {
    inputs.push(input);
    return {};
  };
  const { url, errors } = await serveHandlers(t, {
    cloudformation: { CreateStack: record },
    ecs: { RegisterTaskDefinition: record },
    s3: { PutObject: record, GetObject: record, DeleteObjects: record },
  });
  /** Returns the status and the body. Without a body, only the headers are sent. */
  const send = async (line: string, headers: OutgoingHttpHeaders, body?: string | Buffer) => {
    const [method, path] = line.split(' ');
    const sent = request(url, { method, path, headers });
    if (body === undefined) sent.flushHeaders();
    else sent.end(body);
    const [response] = await once(sent, 'response');
    const answer = `${response.statusCode} ${await text(response)}`;
    sent.destroy();
    return answer;
  };
  return { url, port: Number(new URL(url).port), inputs, errors, send };
}

describe('server guards', () => {
  it('rejects what a web page can send, before any handler runs', async (t) => {
    const { port, inputs, send } = await serve(t);
    const foreign = [
      { host: `example.com:${port}` },
      { host: `localhost.example.com:${port}` },
      { host: '127.0.0.1.example.com' },
      { origin: 'https://example.com' },
      { origin: 'null' },
      { origin: `http://127.0.0.1:${port + 1}` },
      { origin: 'http://localhost:3000' },
      { 'sec-fetch-site': 'cross-site' },
      { 'sec-fetch-site': 'same-site' },
    ];
    for (const headers of foreign) {
      assert.match(await send('POST /', { ...FORM, ...headers }, CREATE_STACK), /^403 /);
      assert.match(await send('GET /bucket/key', headers, ''), /^403 /);
      assert.match(await send('OPTIONS /', headers, ''), /^403 /);
    }
    assert.deepEqual(inputs, []);
    assert.match(
      await send('POST /', { ...FORM, host: `localhost:${port}` }, CREATE_STACK),
      /^200 /,
    );
  });

  it('does not let a stored object run as a page', async (t) => {
    const { url } = await serve(t);
    const { headers } = await fetch(`${url}/bucket/page.html`);
    assert.match(headers.get('content-security-policy') ?? '', /^sandbox;/);
    assert.equal(headers.get('access-control-allow-origin'), null);
  });

  it('limits declared and chunked bodies', async (t) => {
    const { inputs, send } = await serve(t);
    assert.match(await send('POST /', { ...FORM, 'content-length': OVERSIZE }), /^413 /);
    assert.match(await send('PUT /bucket/key', { 'content-length': 2 ** 31 }), /^413 /);
    const chunked = { ...JSON_CALL, 'transfer-encoding': 'chunked' };
    assert.match(await send('POST /', chunked, Buffer.alloc(OVERSIZE)), /^413 .*4 MiB/);
    assert.deepEqual(inputs, []);
  });

  it('answers malformed requests with client errors', async (t) => {
    const { inputs, errors, send } = await serve(t);
    const streaming = { 'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER' };
    const cases = [
      ['POST /', FORM, `${CREATE_STACK}&Tags.member.999999999.Key=a`, 'indexes from 1'],
      ['POST /', FORM, `${CREATE_STACK}&Tags.member.__proto__.Key=a`, 'indexes from 1'],
      ['POST /', FORM, `${CREATE_STACK}&Tags=a`, 'be a list'],
      ['POST /', FORM, `${CREATE_STACK}&DisableRollback=yes`, 'be a boolean'],
      ['POST /', FORM, 'Action=constructor&Version=2010-05-15', 'InvalidAction'],
      ['POST /', JSON_CALL, '{', 'SerializationException'],
      ['POST /', JSON_CALL, '{"family":"a","containerDefinitions":[null]}', 'be a structure'],
      ['GET /bucket/%ff', {}, '', 'InvalidURI'],
      ['PUT /bucket/key', streaming, 'ff\r\nshort\r\n', 'IncompleteBody'],
      ['PUT /bucket/key', streaming, '', 'IncompleteBody'],
      ['POST /bucket?delete', {}, '<Delete><Object>', 'InvalidArgument'],
    ] as const;
    for (const [line, headers, body, expected] of cases) {
      assert.match(await send(line, headers, body), new RegExp(`^400 .*${expected}`, 's'));
    }
    assert.deepEqual([...inputs, ...errors], []);
  });

  it('treats __proto__ as an ordinary map key, and drops unknown members', async (t) => {
    const { inputs, send } = await serve(t);
    const known = '"family":"a","containerDefinitions":[{"dockerLabels":{"__proto__":"x"}}]';
    await send('POST /', JSON_CALL, `{${known},"__proto__":{"cpu":"1"}}`);
    await send('POST /', FORM, `${CREATE_STACK}&__proto__.a=1&constructor.prototype.a=1`);
    assert.deepEqual(inputs, [JSON.parse(`{${known}}`), { StackName: 'a' }]);
    assert.equal('a' in {}, false);
  });

  it('names a port that is in use', async (t) => {
    const { port } = await serve(t);
    await assert.rejects(startServer({ handlers: {}, port }), {
      code: 'InvalidOption',
      message: new RegExp(`127\\.0\\.0\\.1:${port}`),
    });
  });
});
