import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import { HAPROXY_IMAGE } from '../../src/runtime/containers/index.ts';
import { listSeeds } from '../support/seeds.ts';
import { buildTemplate, createDockerCli, listContainers } from './docker-cli.ts';
import { buildPublicStack, ELB, FORWARD } from './public-stack.ts';
import { buildStandIn } from './stand-ins.ts';

const IMAGE = 'registry.invalid/mirror:1';
const SECRET = `tok%[src]#"\\$HOME{}en`;
await buildStandIn('mirror', IMAGE);

const toBehavior = (more: string, origin = 'web') =>
  `{ TargetOriginId: ${origin}, ViewerProtocolPolicy: allow-all, ${more} }`;
const UNCACHED = 'CachePolicyId: 4135ea2d-6df8-44a3-9df3-4b5a84be39ad';
const toIntegration = (name: string, key: string, more: string) => `
  ${name}: { Type: AWS::ApiGatewayV2::Integration, Properties: { ApiId: !Ref Http, IntegrationType: HTTP_PROXY, IntegrationMethod: ANY, PayloadFormatVersion: '1.0', ConnectionType: VPC_LINK, ConnectionId: abc123, ${more} } }
  ${name}Route: { Type: AWS::ApiGatewayV2::Route, Properties: { ApiId: !Ref Http, RouteKey: '${key}', Target: !Sub 'integrations/\${${name}}' } }`;
const RESOURCES = `
  Rule:
    Type: ${ELB}::ListenerRule
    Properties: { ListenerArn: !Ref Listener, Priority: 1, Actions: ${FORWARD}, Conditions: [{ Field: host-header, Values: [admin.example.com, !Ref Hidden] }] }
  Edge:
    Type: AWS::CloudFront::Distribution
    Properties:
      DistributionConfig:
        Enabled: true
        Aliases: [www.example.com]
        ViewerCertificate: { AcmCertificateArn: !Ref Certificate, SslSupportMethod: sni-only }
        Origins:
          - { Id: web, DomainName: notes.example.com, OriginPath: /app, CustomOriginConfig: { OriginProtocolPolicy: https-only }, OriginCustomHeaders: [{ HeaderName: X-Token, HeaderValue: !Ref Token }] }
          - { Id: api, DomainName: !Sub '\${Rest}.execute-api.us-east-1.amazonaws.com', OriginPath: /prod, CustomOriginConfig: { OriginProtocolPolicy: https-only } }
          - { Id: files, DomainName: files.s3.amazonaws.com, S3OriginConfig: {} }
        CacheBehaviors:
          - ${toBehavior(`PathPattern: '/static/*', ${UNCACHED}`, 'files')}
          - ${toBehavior(`PathPattern: 'orders/*', ${UNCACHED}`, 'api')}
          - ${toBehavior(`PathPattern: '*.css', ${UNCACHED}`)}
          - ${toBehavior(`PathPattern: "/a\\" } #\\n(", ${UNCACHED}`, 'files')}
        DefaultCacheBehavior: ${toBehavior(`${UNCACHED}, OriginRequestPolicyId: 216adef6-5c7f-47e4-b989-5492eafa07d3`)}
  Rest: { Type: AWS::ApiGateway::RestApi, Properties: { Name: rest } }
  Proxy: { Type: AWS::ApiGateway::Resource, Properties: { RestApiId: !Ref Rest, ParentId: !GetAtt Rest.RootResourceId, PathPart: '{proxy+}' } }
  Any:
    Type: AWS::ApiGateway::Method
    Properties:
      RestApiId: !Ref Rest
      ResourceId: !Ref Proxy
      HttpMethod: ANY
      AuthorizationType: AWS_IAM
      RequestParameters: { method.request.path.proxy: true }
      Integration:
        Type: HTTP_PROXY
        IntegrationHttpMethod: ANY
        Uri: !Sub 'https://\${Balancer.DNSName}/v1/{rest}'
        RequestParameters: { integration.request.path.rest: method.request.path.proxy, integration.request.header.X-Via: "'rest'" }
  Release: { Type: AWS::ApiGateway::Deployment, DependsOn: Any, Properties: { RestApiId: !Ref Rest, StageName: prod } }
  Http: { Type: AWS::ApiGatewayV2::Api, Properties: { Name: http, ProtocolType: HTTP } }
  Stage: { Type: AWS::ApiGatewayV2::Stage, Properties: { ApiId: !Ref Http, StageName: live, AutoDeploy: true } }
  Names: { Type: AWS::ServiceDiscovery::PrivateDnsNamespace, Properties: { Name: shop.local, Vpc: vpc-0aa1 } }
  Name: { Type: AWS::ServiceDiscovery::Service, Properties: { Name: web, NamespaceId: !Ref Names, DnsConfig: { DnsRecords: [{ Type: SRV, TTL: 10 }] } } }
${toIntegration('All', '$default', 'IntegrationUri: !Ref Listener')}
${toIntegration('One', 'GET /items/{id}', `IntegrationUri: !GetAtt Name.Arn, RequestParameters: { 'overwrite:path': '/item/$request.path.id', 'append:header.x-via': map }`)}
Parameters:
  Token: { Type: String, NoEcho: true }
  Hidden: { Type: String, NoEcho: true }`;

function send(url: string, headers = {}, body?: object): Promise<{ status; headers; body }> {
  return new Promise((resolve, reject) => {
    request(
      url,
      { headers, method: body ? 'POST' : 'GET', signal: AbortSignal.timeout(60_000) },
      (response) =>
        resolve(
          text(response).then((content) => ({
            status: response.statusCode,
            headers: response.headers,
            body: content,
          })),
        ),
    )
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
}

async function assertReceived(url: string, headers: object, expected: object) {
  const received = JSON.parse((await send(url, headers)).body);
  assert.deepEqual(
    Object.fromEntries(Object.keys(expected).map((name) => [name, received[name]])),
    expected,
  );
}

test('each public name has a local URL', async (t) => {
  const cli = createDockerCli(t);
  const service = 'ServiceRegistries: [{ RegistryArn: !GetAtt Name.Arn, Port: 8080 }], ';
  cli.write('web.yml', buildPublicStack(IMAGE, { resources: RESOURCES, service }));
  const command = `deploy web.yml --runtime docker --parameter-overrides Token=${SECRET} Hidden=hidden.example.com`;
  const { result, stdout, stderr } = await cli.json(command);
  assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis));
  const [{ urls, listeners, localOutputs, browserOutputs }] = result.stacks;
  const find = (name: string) =>
    urls.find((one) => one.publicUrl === `https://${name}` || one.logicalId === name)?.url ??
    assert.fail(stderr);
  const [notes, short, admin, edge] = [
    'notes.example.com',
    'a.io',
    'admin.example.com',
    'www.example.com',
  ].map(find);

  await t.test('the distribution comes first, and the listener is unchanged', async () => {
    assert.equal(urls[0].url, edge);
    const { url } = listeners.find(({ protocol }) => protocol === 'HTTPS');
    assert.deepEqual(
      [localOutputs, browserOutputs],
      [{ Url: `${url}/start` }, { Url: `${notes}/start` }],
    );
    await assertReceived(url, { origin: url }, { host: new URL(url).host, origin: url });
  });

  await t.test('only local hosts and origins are translated', async () => {
    await assertReceived(
      notes,
      { origin: notes, referer: `${admin}/a?b` },
      {
        host: 'notes.example.com',
        origin: 'https://notes.example.com',
        referer: 'https://admin.example.com/a?b',
        'x-forwarded-proto': 'https',
      },
    );
    const host = `other.test:${new URL(notes).port}`;
    for (const origin of ['null', 'http://127.0.0.1:1', `${notes}.other.test`, `http://${host}`])
      await assertReceived(notes, { origin }, { origin });
    await assertReceived(
      notes,
      { host, origin: `http://${host}` },
      { host, origin: `http://${host}` },
    );
    assert.equal((await send(edge, { host })).status, 403);
  });

  await t.test('redirects, cookies and allowed origins stay local', async () => {
    const { headers } = await send(
      `${notes}/respond`,
      {},
      {
        status: 302,
        headers: {
          location: 'https://admin.example.com:443/in',
          'access-control-allow-origin': 'https://a.io',
          'set-cookie': [
            'a=1; Domain=.example.com; Secure; Path=/',
            '__Host-b=2; Secure',
            'c=3; Domain=ample.com',
          ],
        },
      },
    );
    assert.deepEqual(
      [headers.location, headers['access-control-allow-origin'], headers['set-cookie']],
      [`${admin}/in`, short, ['a=1; Path=/', '__Host-b=2; Secure', 'c=3; Domain=ample.com']],
    );
  });

  await t.test('a page has exactly its public URLs replaced, however it is split', async () => {
    const escapeSlashes = (url: string) => url.replaceAll('/', '\\/');
    const kept = [
      'https://a.io.uk',
      'https://a.io:8443',
      'ftp://a.io',
      'me@a.io',
      'é',
      'x'.repeat(400),
      '/'.repeat(9),
    ];
    const pairs = [
      ['https://a.io', short],
      ['//a.io/b', `${short.slice(5)}/b`],
      ['wss://a.io', short.replace('http', 'ws')],
      ['HTTP://Notes.example.com.', `${notes}.`],
      [escapeSlashes('https://www.example.com/x'), escapeSlashes(`${edge}/x`)],
      ...kept.map((one) => [one, one]),
    ];
    for (const seed of listSeeds(120)) {
      const random = seedRandom(String(seed));
      const pick = (count: number) => nextInt(random, count);
      const kinds = 1 + pick(pairs.length);
      const chosen = Array.from(
        { length: [1, 5, 300, 60_000][seed % 4] },
        () => pairs[pick(kinds)],
      );
      const [page, expected] = [0, 1].map((side) => chosen.map((pair) => pair[side]).join('"'));
      const cuts = [0, ...Array.from({ length: pick(12) }, () => pick(page.length))].sort(
        (a, b) => a - b,
      );
      const chunks = cuts.map((cut, index) => page.slice(cut, cuts[index + 1]));
      const headers = {
        'content-type': 'text/html',
        ...(pick(2) && { 'content-length': Buffer.byteLength(page) }),
      };
      const { body } = await send(
        `${notes}/respond`,
        {},
        { headers, chunks, version: ['1.0', '1.1'][pick(3)], pauses: pick(2) },
      );
      assert.ok(
        body === expected,
        `seed ${seed}: ${body.length} of ${expected.length}: ${body.slice(0, 200)}`,
      );
    }
  });

  await t.test('slow, canceled and empty pages do not disturb each other', async () => {
    const headers = { 'content-type': 'text/html' };
    const read = async (count: number, index: number) => {
      const body = JSON.stringify({
        headers,
        chunks: ['//a.io '.repeat(count)],
        version: index > 3 && '1.0',
      });
      const response = await fetch(`${notes}/respond`, {
        method: 'POST',
        body,
        signal: AbortSignal.timeout(60_000),
      });
      await sleep(500 * index);
      if (index === 1) return response.body.cancel();
      assert.ok((await response.text()) === `${short.slice(5)} `.repeat(count), `${count} links`);
    };
    await Promise.all([0, 500_000, 1, 500_000, 9_000, 300_000].map(read));
  });

  await t.test('a download is unchanged', async () => {
    for (const headers of [
      { 'content-type': 'image/png' },
      { 'content-type': 'text/html', 'content-disposition': 'attachment' },
    ])
      assert.equal(
        (await send(`${notes}/respond`, {}, { headers, chunks: ['https://a.io'] })).body,
        'https://a.io',
      );
  });

  await t.test('a distribution applies its behaviors, and names what does not run', async () => {
    const cookie = 'a=1';
    await assertReceived(
      `${edge}/a%20b?c`,
      { cookie },
      { url: '/app/a%20b?c', host: 'www.example.com', cookie, 'x-token': SECRET },
    );
    await assertReceived(
      `${edge}/a.css?c`,
      { cookie },
      { url: '/app/a.css', host: 'notes.example.com', cookie: undefined },
    );
    await assertReceived(`${edge}/orders/1`, {}, { url: '/v1/orders/1' });
    assert.equal((await send(edge, {}, {})).status, 403);
    assert.match((await send(`${edge}/static/a`)).body, /does not run the origin of \/static/);
    assert.match(result.assumptions.join('\n'), /origin of \/static.*caching/);
  });

  await t.test('an API applies its stage, routes and mappings', async () => {
    await assertReceived(`${find('Rest')}/a/b?c`, {}, { url: '/v1/a/b?c', 'x-via': 'rest' });
    assert.equal((await send(find('Rest'))).status, 403);
    await assertReceived(`${find('Http')}/a`, {}, { url: '/live/a' });
    await assertReceived(`${find('Http')}/items/7`, {}, { url: '/item/7', 'x-via': 'map' });
    assert.match(result.assumptions.join('\n'), /Rest runs locally without authorization/);
  });

  await t.test('no hidden value is shown or saved', () => {
    const files = readdirSync(join(cli.folder, '.overcast-cfn'), {
      recursive: true,
      withFileTypes: true,
    });
    const saved = files
      .filter((one) => one.isFile())
      .map((one) => readFileSync(join(one.parentPath, one.name), 'utf8'));
    assert.doesNotMatch([stdout, stderr, ...saved].join(), /hidden\.example|tok%/);
  });

  await t.test('a deletion leaves nothing, and a new stack has the same URLs', async () => {
    await cli.run('delete web');
    assert.deepEqual(
      await listContainers(`overcast-cfn.state-folder=${cli.folder}/.overcast-cfn`),
      [],
    );
    const again = (await cli.run(command)).stdout;
    assert.ok(again.includes(`\nOpen  ${edge} `), again);
    for (const { url } of urls) assert.ok(again.includes(url), `${url} in ${again}`);
  });
});

test('the configuration names a service whose load balancer is outside the stacks', async (t) => {
  const cli = createDockerCli(t);
  cli.write('Dockerfile', `FROM ${IMAGE}\n`);
  cli.write(
    'overcast-cfn.yml',
    'containers: { app: { publicUrls: ["https://shop.example.com"] } }',
  );
  const image = '000000000000.dkr.ecr.us-east-1.amazonaws.com/app:1';
  cli.write(
    'web.yml',
    buildTemplate(image, { container: 'PortMappings: [{ ContainerPort: 8080 }]' }),
  );
  const { result } = await cli.json('deploy web.yml --runtime docker');
  await assertReceived(
    result.stacks[0].urls[0].url,
    {},
    { host: 'shop.example.com', 'x-forwarded-proto': 'https' },
  );
});

test('a stack deploys without the image of the proxies', async (t) => {
  const cli = createDockerCli(t);
  cli.write('web.yml', buildPublicStack(IMAGE));
  const { result } = await cli.json(
    `deploy web.yml --runtime docker --image ${HAPROXY_IMAGE}=registry.invalid/none:1`,
  );
  assert.deepEqual([result.verdict, result.stacks[0].urls], ['stable', undefined]);
  assert.match(result.assumptions.join(), /does not forward requests/);
});
