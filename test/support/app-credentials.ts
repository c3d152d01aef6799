/** Runs CDK apps that write to a stand-in for SSM on loopback, which records their signed calls. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { ResultDocument } from '../../src/index.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createRepository } from '../integration/check/sample-repository.ts';
import { createTempDir } from './command.ts';
import { createChooser, type Files } from './generated-project.ts';
import { ROOT } from './root.ts';
import { createServiceResources } from './stack-folder.ts';

export interface AppShape {
  readonly revision: string;
  /** Whether it goes on if its call fails. */
  readonly isTolerant?: boolean;
  /** `named` and `computed` write the account. `stack` only gives it to the stack. */
  readonly account?: 'named' | 'computed' | 'stack' | undefined;
}

export type AppWriter = (shape: AppShape) => Files;

const Web = {
  type: 'aws:cloudformation:stack',
  environment: 'aws://unknown-account/unknown-region',
  properties: { templateFile: 'Web.template.json' },
};
const ASSEMBLY = JSON.stringify({
  'manifest.json': JSON.stringify({ version: '36.0.0', artifacts: { Web } }),
  'Web.template.json': JSON.stringify({ Resources: createServiceResources({}) }),
});
const KEYS = { AccessKeyId: 'dummy', SecretAccessKey: 'dummy', Expiration: '2099-01-01T00:00:00Z' };
const SOURCES = ['variables', 'profile', 'process', 'container', 'instance', 'identity'] as const;
export const ACCOUNT = '111122223333';

export const writeNodeApp: AppWriter = ({ revision, isTolerant, account }) => ({
  'cdk.json': '{ "app": "node app.cjs" }',
  'app.cjs': `const { SSM } = require(${JSON.stringify(join(ROOT, 'node_modules/@aws-sdk/client-ssm'))});
const node = { tryGetContext: (key) => JSON.parse(process.env.CDK_CONTEXT_JSON)[key] };
const stage = node.tryGetContext('stage') ?? 'own';
${account === 'stack' ? 'const props = { env: { account: process.env.CDK_DEFAULT_ACCOUNT } };' : ''}
const id = ${{ named: 'process.env.CDK_DEFAULT_ACCOUNT', computed: "process.env['CDK_DEFAULT_' + 'ACCOUNT']", stack: "'none'" }[account ?? 'stack']};
new SSM().putParameter({ Name: 'run', Value: '${revision} ' + stage + ' ' + id })${isTolerant ? '.catch(() => {})' : ''}.then(() => {
  require('fs').mkdirSync(process.env.CDK_OUTDIR, { recursive: true });
  for (const [name, text] of Object.entries(${ASSEMBLY}))
    require('fs').writeFileSync(process.env.CDK_OUTDIR + '/' + name, text);
});`,
});

export const writePythonApp: AppWriter = ({ revision, isTolerant, account }) => ({
  'cdk.json': '{ "app": "python3 app.py" }',
  'app.py': `import boto3, json, os
class node:
    try_get_context = json.loads(os.environ["CDK_CONTEXT_JSON"]).get
stage = node.try_get_context("stage") or "own"
id = ${{ named: 'os.getenv("CDK_DEFAULT_ACCOUNT")', computed: 'os.getenv("CDK_DEFAULT_" + "ACCOUNT")', stack: '"none"' }[account ?? 'stack']}
try:
    boto3.client("ssm").put_parameter(Name="run", Value=f"${revision} {stage} {id}")
except Exception:
    ${isTolerant ? 'pass' : 'raise'}
for name, text in ${ASSEMBLY}.items():
    with open(os.path.join(os.environ["CDK_OUTDIR"], name), "w") as file:
        file.write(text)
`,
});

/** The server also hands out dummy credentials, in the ways that the SDKs ask for them. */
export async function startRecorder(t: TestContext, source: (typeof SOURCES)[number] = 'profile') {
  const calls: string[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    if (request.headers.authorization) calls.push(JSON.parse(body).Value);
    const elements = Object.entries({ ...KEYS, SessionToken: 'dummy' }).map(
      ([name, value]) => `<${name}>${value}</${name}>`,
    );
    const action = 'AssumeRoleWithWebIdentity';
    if (body.includes(action))
      response.end(
        `<${action}Response><${action}Result><Credentials>${elements.join('')}</Credentials></${action}Result></${action}Response>`,
      );
    else if (/(token|credentials\/)$/.test(request.url ?? '')) response.end('dummy');
    else response.end(JSON.stringify({ ...KEYS, Token: 'dummy', Code: 'Success' }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = server.address();
  assert.ok(typeof address === 'object' && address);
  const url = `http://127.0.0.1:${address.port}`;
  const home = createTempDir(t);
  writeFiles(home, {
    keys: '[default]\naws_access_key_id = dummy\naws_secret_access_key = dummy\n',
    config: `[default]\ncredential_process = node "${join(home, 'keys.cjs')}"\n`,
    'keys.cjs': `console.log('${JSON.stringify({ ...KEYS, Version: 1 })}')`,
    token: 'dummy',
  });
  const sources = {
    variables: { AWS_ACCESS_KEY_ID: 'dummy', AWS_SECRET_ACCESS_KEY: 'dummy' },
    profile: { AWS_SHARED_CREDENTIALS_FILE: join(home, 'keys') },
    process: { AWS_CONFIG_FILE: join(home, 'config') },
    container: { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container` },
    instance: { AWS_EC2_METADATA_DISABLED: 'false' },
    identity: {
      AWS_WEB_IDENTITY_TOKEN_FILE: join(home, 'token'),
      AWS_ROLE_ARN: `arn:aws:iam::${ACCOUNT}:role/test`,
    },
  };
  const env = {
    ...Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^(AWS|CDK)_|_proxy$/i.test(name)),
    ),
    AWS_SHARED_CREDENTIALS_FILE: join(home, 'none'),
    AWS_CONFIG_FILE: join(home, 'none'),
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_EC2_METADATA_SERVICE_ENDPOINT: url,
    AWS_ENDPOINT_URL: url,
    AWS_REGION: 'eu-west-1',
    AWS_DEFAULT_REGION: 'eu-west-1',
    ...sources[source],
  };
  /** Runs a command with JSON output, and returns its result and the values that it wrote. */
  return async (cwd: string, args: readonly string[]) => {
    calls.length = 0;
    const child = spawn(process.execPath, [join(ROOT, 'bin/overcast-cfn.js'), ...args], {
      cwd,
      env,
    });
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
    assert.ok(stdout, stderr);
    const result: ResultDocument = JSON.parse(stdout);
    return { result, calls: [...new Set(calls)].sort() };
  };
}

export function createDeployScripts(...stages: string[]): Files {
  const scripts = stages.map((name) => [`deploy:${name}`, `cdk deploy -c stage=${name}`]);
  return { 'package.json': JSON.stringify({ scripts: Object.fromEntries(scripts) }) };
}

/** Only the work tree's app makes a signed call, and only if the user gave all its values. */
export async function assertOnlyOwnCalls(t: TestContext, write: AppWriter, seed: number) {
  const { some } = createChooser(seed);
  const source = SOURCES[seed % SOURCES.length];
  const [account] = some([undefined, undefined, 'named', 'computed'] as const, 1);
  const [stages = []] = some([[], ['prod', 'dev']], 1);
  const [stage] = some([undefined, '--environment=dev', '--context=stage=dev'], 1);
  const [place] = some([undefined, `--account=${ACCOUNT}`], 1);
  const [scope] = some(['--base=HEAD', '--base=HEAD', '--all-environments'], 1);
  const selection = stages.length > 0 && scope !== '--all-environments' ? stage : undefined;
  const shape = { isTolerant: true, account };
  const cwd = createRepository(
    t,
    { ...write({ ...shape, revision: 'old' }), ...createDeployScripts(...stages) },
    write({ ...shape, revision: 'new' }),
  );
  const args = ['check', '--output=json', ...[scope, selection, place].flatMap((one) => one ?? [])];
  const { result, calls } = await (await startRecorder(t, source))(cwd, args);
  const isOwn = (stages.length === 0 || selection) && (!account || place);
  const own = `new ${selection ? 'dev' : 'own'} ${account ? ACCOUNT : 'none'}`;
  const message = `SEED=${seed}: ${source} ${account} ${stages} ${args.join(' ')}`;
  assert.deepEqual(calls, isOwn ? [own] : [], `${message}: ${calls}`);
  assert.equal(result.verdict, 'stable', message);
}
