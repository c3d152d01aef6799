import { request as httpRequest } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request as httpsRequest } from 'node:https';
import { connect } from 'node:net';
import type { ProbeResponse, TargetCheck } from '../../aws/elbv2/index.ts';
import { sanitizeLocation, type TargetAddress } from '../containers/index.ts';

/**
 * The Docker proxy accepts every connection to a published port, then closes it if the container
 * refuses. A connection that stays open this long counts as accepted. On a busy machine, the proxy
 * can take several hundred milliseconds to close it.
 */
const HANG_UP_MS = 1000;
const USER_AGENT = 'ELB-HealthChecker/2.0';
const CLASSIC_USER_AGENT = 'ELB-HealthChecker/1.0';
/** An uncompressed gRPC message of length 0. */
const EMPTY_MESSAGE = Buffer.alloc(5);

type AnswerCallback = (answer: ProbeResponse) => void;
/** Sends a request and returns a function that cancels it. */
type CheckSender = (
  check: TargetCheck,
  address: TargetAddress,
  report: AnswerCallback,
) => () => void;

/** Sends one load balancer health check. Resolves as a timeout if `signal` aborts. */
export async function sendHealthCheck(
  check: TargetCheck,
  address: TargetAddress,
  signal: AbortSignal,
): Promise<ProbeResponse> {
  const { protocol, isGrpc } = check.request;
  const send = protocol === 'TCP' ? sendTcpCheck : isGrpc === true ? sendGrpcCheck : sendHttpCheck;
  return new Promise((resolve) => {
    const cancel = send(check, address, (answer) => end(answer));
    const timer = setTimeout(() => end({ type: 'timeout' }), check.timeoutMs);
    const onAbort = () => end({ type: 'timeout' });
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) onAbort();

    function end(answer: ProbeResponse): void {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      resolve(answer);
      cancel();
    }
  });
}

const sendTcpCheck: CheckSender = ({ timeoutMs }, { host, port }, report) => {
  const socket = connect(port, host);
  let timer: NodeJS.Timeout | undefined;
  socket.on('connect', () => {
    timer = setTimeout(() => report({ type: 'answers' }), Math.min(HANG_UP_MS, timeoutMs / 2));
  });
  socket.on('data', () => report({ type: 'answers' }));
  socket.on('error', () => report({ type: 'refuses' }));
  socket.on('close', () => report({ type: 'refuses' }));
  return () => {
    clearTimeout(timer);
    socket.destroy();
  };
};

const sendHttpCheck: CheckSender = (
  { targetGroup, request: { protocol, path } },
  { host, port, authority },
  report,
) => {
  // A Classic Load Balancer's name takes the place of the target group's ARN.
  const agent = targetGroup.startsWith('arn:') ? USER_AGENT : CLASSIC_USER_AGENT;
  const send = protocol === 'HTTPS' ? httpsRequest : httpRequest;
  const headers = {
    ...(authority && { Host: authority }),
    'User-Agent': agent,
    Connection: 'close',
  };
  // Load balancers do not validate target certificates.
  const options = { host, port, path, headers, agent: false, rejectUnauthorized: false };
  const request = send(options, ({ statusCode: code = 0, headers: received }) => {
    const location = sanitizeLocation(received.location ?? '');
    report({ type: 'code', code, ...(location !== '' && { location }) });
  });
  request.on('error', () => report({ type: 'refuses' }));
  request.end();
  return () => request.destroy();
};

/** The gRPC status arrives in the trailers, or in the headers if the response has no body. */
const sendGrpcCheck: CheckSender = (
  { request: { protocol, path } },
  { host, port, authority },
  report,
) => {
  const scheme = protocol === 'HTTPS' ? 'https' : 'http';
  const hostname = host.includes(':') ? `[${host}]` : host;
  const session = connectHttp2(`${scheme}://${hostname}:${port}`, { rejectUnauthorized: false });
  const call = session.request({
    ':method': 'POST',
    ':path': path,
    ...(authority && { ':authority': authority }),
    'user-agent': USER_AGENT,
    te: 'trailers',
    'content-type': 'application/grpc',
  });
  const reportStatus = (headers: { readonly [name: string]: unknown }) => {
    const status = headers['grpc-status'];
    if (status !== undefined) report({ type: 'code', code: Number(status) });
  };
  call.on('response', reportStatus);
  call.on('trailers', reportStatus);
  call.on('error', () => report({ type: 'refuses' }));
  call.on('close', () => report({ type: 'refuses' }));
  session.on('error', () => report({ type: 'refuses' }));
  call.resume();
  call.end(EMPTY_MESSAGE);
  return () => session.destroy();
};
