// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { getFindingText } from '../../../support/finding-text.ts';
import { createSession, type DeployOptions, deployText } from '../../../support/world.ts';

/** A stack that outputs an attribute from the response of a custom resource's function. */
const template = (code: object, more: object = {}) =>
  JSON.stringify({
    Resources: {
      Seeder: {
        Type: 'AWS::Lambda::Function',
        Properties: {
          Runtime: 'nodejs20.x',
          Handler: 'index.handler',
          Role: 'arn:aws:iam::000000000000:role/a',
          Code: code,
          Timeout: 30,
          Environment: { Variables: { GREETING: 'hello' } },
          ...more,
        },
      },
      Seed: {
        Type: 'Custom::Seed',
        Properties: { ServiceToken: { 'Fn::GetAtt': ['Seeder', 'Arn'] }, Rows: 3 },
      },
    },
    Outputs: { Said: { Value: { 'Fn::GetAtt': ['Seed', 'Said'] } } },
  });

const INLINE = `const response = require('cfn-response');
exports.handler = (event, context) => {
  const { RequestType, ResourceProperties: { Rows } } = event;
  const Said = [process.env.GREETING, RequestType, typeof Rows, process.env.AWS_PROFILE].join();
  response.send(event, context, response.SUCCESS, { Said }, 'seed-1');
};`;

/** Responds over HTTPS to the host and path of the URL, as functions written for AWS do. */
const MODULE = `import https from 'node:https';
export const handler = async (event) => {
  const { hostname, pathname: path } = new URL(event.ResponseURL);
  const body = { ...event, Status: 'SUCCESS', PhysicalResourceId: 'm', Data: { Said: 'module' } };
  await new Promise((resolve, reject) => {
    const request = https.request({ hostname, port: 443, path, method: 'PUT' }, resolve);
    request.on('error', reject).end(JSON.stringify(body));
  });
};`;

const SILENT = `exports.handler = async () => { console.log('seeded'); return { Status: 'SUCCESS' }; };`;
const FAILS = `exports.handler = async (event) => {
  const body = JSON.stringify({ Status: 'FAILED', Reason: event.RequestType });
  await fetch(event.ResponseURL, { method: 'PUT', body });
};`;

interface Row {
  readonly what: string;
  readonly text: string;
  readonly options?: DeployOptions;
  readonly outcome: readonly [status: string, output: string | undefined];
  readonly reason?: RegExp;
  readonly title?: RegExp;
  readonly assumes?: RegExp;
}

const rows: readonly Row[] = [
  {
    what: 'C22, C23: inline code responds',
    text: template({ ZipFile: INLINE }),
    outcome: ['CREATE_COMPLETE', 'hello,Create,string,'],
  },
  {
    what: 'C26: the function fails on Create and on Delete',
    text: template({ ZipFile: FAILS }),
    outcome: ['ROLLBACK_FAILED', undefined],
    reason: /^Received response status \[FAILED\] from custom resource. Message returned: Create /,
  },
  {
    what: 'C25: the function returns its response instead of sending it',
    text: template({ ZipFile: SILENT }),
    outcome: ['ROLLBACK_FAILED', undefined],
    reason: /^CloudFormation did not receive a response/,
    title: /^Seeder exited without sending a response to its ResponseURL; last output: seeded$/m,
  },
  {
    what: 'C25: the function times out',
    text: template({ ZipFile: 'exports.handler = () => setInterval(() => 0, 9);' }, { Timeout: 1 }),
    outcome: ['ROLLBACK_FAILED', undefined],
    reason: /^CloudFormation did not receive a response/,
    title: /Seeder reached its timeout of 1 s without/,
  },
  {
    what: 'another language is not run',
    text: template({ ZipFile: '' }, { Runtime: 'python3.12' }),
    outcome: ['CREATE_COMPLETE', 'Seed-Said'],
    assumes: /^Function Seeder is not run: only Node.js is supported, not python3.12$/,
  },
  {
    what: 'a package that is missing locally causes an assumption, not a failure',
    text: template({ ZipFile: `require('@nobody/has-this');` }),
    outcome: ['CREATE_COMPLETE', 'Seed-Said'],
    assumes: /^Function Seeder is not run: Cannot find module '@nobody\/has-this'$/,
  },
  {
    what: 'the scenario takes precedence over the code',
    text: template({ ZipFile: FAILS }),
    options: { scenario: 'world: { functions: { Seeder: { responds: success } } }' },
    outcome: ['CREATE_COMPLETE', 'Seed-Said'],
  },
];

async function check({ text, options, outcome, reason, title, assumes }: Row, files = {}) {
  const session = createSession();
  const given = { functionFiles: files, ...options };
  const { result, findings, assumptions } = await deployText(session, text, given);
  assert.deepEqual([result.status, result.outputs['Said']], outcome, result.failure?.reason);
  assert.match(result.failure?.reason ?? '', reason ?? /^$/);
  if (title !== undefined) assert.match(getFindingText(findings[0]), title);
  if (assumes !== undefined)
    assert(
      assumptions.some((assumption) => assumes.test(assumption)),
      `${assumptions}`,
    );
  return session.world;
}

for (const row of rows) test(`--run-functions: ${row.what}`, async () => void (await check(row)));

test('--run-functions runs an asset in place, and marks the run as nondeterministic', async (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'index.mjs'), MODULE);
  const files = { 'a.zip': { hash: 'a', path: folder, packaging: 'zip' } };
  const text = template({ S3Bucket: 'assets', S3Key: 'a.zip' });
  const world = await check({ what: '', text, outcome: ['CREATE_COMPLETE', 'module'] }, files);
  assert.equal(world.deterministic, false);
});

test('the prediction for AWS uses the local responses of functions', async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'seed.json');
  const run = async (code: string, stackName: string) => {
    writeFileSync(target, template({ ZipFile: code }));
    const stateDir = join(folder, stackName);
    const request = { target, stateDir, runtime: 'simulation', runFunctions: true } as const;
    return (await deploy(request)).result.stacks[0];
  };
  const failed = await run(FAILS, 'fails');
  assert.deepEqual([failed?.verdict, failed?.onAws?.verdict], ['failed', 'failed']);
  const succeeded = await run(INLINE, 'well');
  assert.deepEqual([succeeded?.verdict, succeeded?.onAws?.verdict], ['stable', 'stable']);
});
