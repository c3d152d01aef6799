import { text } from 'node:stream/consumers';
import { createLimiter } from '../../../base/common/index.ts';
import { type Cluster, ClusterError, ClusterTimeoutError, type PodContainer } from './cluster.ts';
import { hasStatus } from './errors.ts';
import { readLines, splitLines } from './lines.ts';
import { parseStatusMessage, requireSuccess, type Transport } from './transport.ts';

const CONCURRENT_LOGS = 8;
/** The API server passes these requests to a node, which may be lost. */
const NODE_TIMING = { timeoutMs: 10_000, retryForMs: 1_000 };
/** The kubelet sends this with status 200 for a container that was removed. */
const NO_LOG = /^unable to retrieve container logs for \S+$/;

/** The HTTP requests that the API server passes to a node or pod. */
export function createPodMethods(
  transport: Transport,
): Pick<Cluster, 'readLog' | 'followLog' | 'proxy'> {
  const limit = createLimiter(CONCURRENT_LOGS);
  const toLogPath = ({ pod, container }: PodContainer) => `/pods/${pod}/log?container=${container}`;
  return {
    async readLog(of, lines, timestamps = false) {
      const path = `${toLogPath(of)}&tailLines=${lines}${timestamps ? '&timestamps=true' : ''}`;
      const request = { ...NODE_TIMING, path };
      try {
        const log = await limit(() =>
          transport.send(request, async (response) => text(await requireSuccess(response))),
        );
        return NO_LOG.test(log) ? [] : splitLines(log);
      } catch (error) {
        if (isLogUnavailable(error)) return [];
        throw error;
      }
    },
    async followLog(of, { fromStart, tail, signal, onLine }) {
      const lines = fromStart ? tail : 0;
      const path = `${toLogPath(of)}&follow=true${lines === undefined ? '' : `&tailLines=${lines}`}`;
      const request = { ...NODE_TIMING, path, signal: AbortSignal.any([signal]) };
      try {
        const response = await limit(() => transport.send(request, requireSuccess));
        void (async () => {
          for await (const line of readLines(response)) if (!NO_LOG.test(line)) onLine(line);
        })();
        return true;
      } catch (error) {
        if (signal.aborted || isLogUnavailable(error)) return false;
        throw error;
      }
    },
    proxy({ pod, port, isTls, path }, signal) {
      // Resolving dot segments first keeps the request below the pod's path.
      const { pathname, search } = new URL(`http://pod/${path.replace(/^\//, '')}`);
      const target = `/pods/${isTls ? 'https:' : ''}${pod}:${port}/proxy${pathname}${search}`;
      // The signal enforces the health check's timeout, which is at most two minutes.
      const request = { path: target, signal, timeoutMs: 150_000, retryForMs: 2_000 };
      return transport.send(request, async (response) => {
        const { statusCode: status = 0, headers } = response;
        const mayBeStatus = status >= 400 && headers['content-type'] === 'application/json';
        const message = mayBeStatus ? parseStatusMessage(await text(response)) : undefined;
        response.resume();
        if (message === undefined) return { status };
        if (status === 400 || status === 404 || message.includes('error trying to reach service'))
          return { dialError: message };
        throw new ClusterError(message, status);
      });
    },
  };
}

/** The container has not started or is gone, or its node does not respond. */
function isLogUnavailable(error: unknown): boolean {
  return error instanceof ClusterTimeoutError || hasStatus(error, 400, 404, 500, 502, 503, 504);
}
