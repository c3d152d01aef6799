import type { ChildProcess, ForkOptions } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createTemporaryDirectory, type JsonObject, SECOND_MS } from '../../base/common/index.ts';
import {
  findUserCredentials,
  getWorkingDirectory,
  replaceCredentials,
} from '../../base/host/index.ts';
import type { ChildInvocation, HandlerLoadFailure } from './invocation.ts';
import { startResponseServer } from './response-server.ts';

export interface FunctionRequest {
  readonly name: string;
  readonly arn: string;
  readonly region: string;
  readonly code: { readonly text: string } | { readonly folder: string };
  readonly handler: string; // index.handler
  readonly environment: { readonly [name: string]: string };
  readonly timeoutSeconds: number;
  readonly requestId: string;
  readonly event: JsonObject; // without ResponseURL
}

export type FunctionResult =
  | { readonly type: 'responded'; readonly body: string; readonly afterMs: number }
  | { readonly type: 'silent'; readonly why: string } // exited without a response
  | { readonly type: 'unusable'; readonly why: string }; // could not be invoked

/**
 * Invokes a function in a child process that inherits no AWS credentials. The process is killed
 * when it responds or times out.
 *
 * @param program - the path of the compiled `child.js`
 */
export async function runFunction(
  program: string,
  request: FunctionRequest,
  signal: AbortSignal,
): Promise<FunctionResult> {
  const startedAt = performance.now();
  const home = createTemporaryDirectory('overcast-function-');
  const [server, { fork }] = await Promise.all([
    startResponseServer(request.requestId),
    import('node:child_process'), // most commands start no process
  ]);
  const child = fork(program, [], toForkOptions(request, home));
  const stop = () => child.kill('SIGKILL');
  signal.addEventListener('abort', stop);
  const exited = waitForExit(child, request);
  try {
    child.send(createInvocation(request, home, server.url));
    const responded = server.response.then((body): FunctionResult => {
      return { type: 'responded', body, afterMs: Math.round(performance.now() - startedAt) };
    });
    // Closing the server flushes a response that was in flight when the process exited.
    return await Promise.race([responded, exited.then((end) => server.close().then(() => end))]);
  } finally {
    signal.removeEventListener('abort', stop);
    stop();
    await exited;
    await server.close();
    rmSync(home, { recursive: true, force: true, maxRetries: 3 });
  }
}

function toForkOptions(
  { code, environment, ...request }: FunctionRequest,
  home: string,
): ForkOptions {
  const credentials = findUserCredentials(process.env);
  return {
    cwd: 'folder' in code ? code.folder : home,
    execArgv: [],
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    env: {
      ...Object.fromEntries(
        Object.entries(environment).map(([name, value]) => [
          name,
          replaceCredentials(value, credentials),
        ]),
      ),
      PATH: process.env['PATH'],
      HOME: home, // hides ~/.aws
      ...(process.platform === 'win32' && { USERPROFILE: home }),
      NODE_PATH: join(getWorkingDirectory(), 'node_modules'),
      AWS_REGION: request.region,
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_LAMBDA_FUNCTION_NAME: request.name,
    },
  };
}

function createInvocation(
  request: FunctionRequest,
  home: string,
  responseUrl: string,
): ChildInvocation {
  const { name, arn, code, handler, timeoutSeconds, requestId, event } = request;
  const folder = 'folder' in code ? code.folder : writeInlineCode(home, code.text);
  const dot = handler.lastIndexOf('.');
  return {
    module: join(folder, handler.slice(0, dot)),
    name: handler.slice(dot + 1),
    event: { ...event, ResponseURL: responseUrl },
    responseUrl,
    timeoutSeconds,
    context: {
      functionName: name,
      functionVersion: '$LATEST',
      invokedFunctionArn: arn,
      awsRequestId: requestId,
      logGroupName: `/aws/lambda/${name}`,
      logStreamName: `[$LATEST]${name}`, // constant, as for a warm function
    },
  };
}

/** The `cfn-response` module, which Lambda provides only to inline code. */
const CFN_RESPONSE = `const http = require('http');
exports.SUCCESS = 'SUCCESS';
exports.FAILED = 'FAILED';
exports.send = (event, context, Status, Data, id, NoEcho = false) =>
  new Promise((resolve, reject) => {
    const { StackId, RequestId, LogicalResourceId, ResponseURL } = event;
    const Reason = 'See the details in CloudWatch Log Stream: ' + context.logStreamName;
    const PhysicalResourceId = id || context.logStreamName;
    const echoed = { StackId, RequestId, LogicalResourceId };
    const body = JSON.stringify({ Status, Reason, PhysicalResourceId, ...echoed, NoEcho, Data });
    http.request(ResponseURL, { method: 'PUT' }, resolve).on('error', reject).end(body);
  });
`;

/** Lambda saves inline code as `index.js`. */
function writeInlineCode(home: string, text: string): string {
  const file = join(home, 'node_modules/cfn-response/index.js');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, CFN_RESPONSE);
  writeFileSync(join(home, 'index.js'), text);
  return home;
}

const OUTPUT_TAIL_LENGTH = 2_000;

function waitForExit(
  child: ChildProcess,
  { timeoutSeconds }: FunctionRequest,
): Promise<FunctionResult> {
  let output = '';
  let unusable: string | undefined;
  let timedOut = false;
  const capture = (part: Buffer) => {
    output = (output + part.toString('utf8')).slice(-OUTPUT_TAIL_LENGTH);
  };
  child.stdout?.on('data', capture);
  child.stderr?.on('data', capture);
  child.on('message', (message) => {
    unusable = (message as HandlerLoadFailure).unusable;
  });
  const timer = setTimeout(() => {
    timedOut = true;
    child.kill('SIGKILL');
  }, timeoutSeconds * SECOND_MS);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', () => {
      clearTimeout(timer);
      if (unusable !== undefined) return resolve({ type: 'unusable', why: unusable });
      const outcome = timedOut ? `reached its timeout of ${timeoutSeconds} s` : 'exited';
      const lastLine = output.trim().split('\n').at(-1) ?? '';
      const suffix = lastLine === '' ? '' : `; last output: ${lastLine}`;
      resolve({
        type: 'silent',
        why: `${outcome} without sending a response to its ResponseURL${suffix}`,
      });
    });
  });
}
