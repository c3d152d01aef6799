import type { TestContext } from 'node:test';
import { type ApiHandlers, startServer } from '../../../../../src/features/serve/protocol/index.ts';
import { setEnvironment } from '../../../../support/environment.ts';

/** Starts a server for one test, and returns the configuration of its SDK clients. */
export async function serveHandlers(t: TestContext, handlers: ApiHandlers) {
  setEnvironment(t, { AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: 'true' });
  const errors: unknown[] = [];
  const server = await startServer({ handlers, port: 0, onError: (error) => errors.push(error) });
  t.after(() => server.close());
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const config = {
    endpoint: server.url,
    region: 'eu-west-1',
    credentials,
    defaultsMode: 'standard' as const,
  };
  return { url: server.url, errors, config };
}
