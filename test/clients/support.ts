import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface ClientResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Clients {
  /** A temporary directory, which is also the working directory of the clients. */
  readonly home: string;
  readonly env: NodeJS.ProcessEnv;
  /** Runs a program such as `aws` or `cdk` without blocking a server in this process. */
  run(program: string, args: readonly string[]): Promise<ClientResult>;
  close(): void;
}

/** Prepares an otherwise empty environment in which AWS clients reach only `endpoint`. */
export function createClients(endpoint: string, region = 'us-east-1'): Clients {
  const home = mkdtempSync(join(tmpdir(), 'overcast-clients-'));
  const config = join(home, 'aws-config');
  writeFileSync(config, '');
  const env = {
    PATH: process.env.PATH,
    OVERCAST_CFN_COMMAND: 'overcast-cfn',
    HOME: home,
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: config,
    AWS_SHARED_CREDENTIALS_FILE: config,
    AWS_PAGER: '',
    AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: 'true',
    DOCKER_HOST: `unix://${join(home, 'no-docker.sock')}`,
    CDK_HOME: join(home, 'cdk'),
    CDK_DISABLE_CLI_TELEMETRY: 'true',
    CDK_DISABLE_VERSION_CHECK: 'true',
  };
  return {
    home,
    env,
    async run(program, args) {
      const child = spawn(program, program === 'cdk' ? [...args, '--no-notices'] : args, {
        cwd: home,
        env,
        stdio: ['ignore', 'pipe', 'pipe'],
        timeout: 180_000,
      });
      const output = { stdout: '', stderr: '' };
      for (const name of ['stdout', 'stderr'] as const) {
        child[name].setEncoding('utf8').on('data', (text) => {
          output[name] += text;
        });
      }
      const [status] = await once(child, 'close');
      return { status, ...output };
    },
    close: () => rmSync(home, { recursive: true, force: true }),
  };
}

export interface Moto {
  readonly url: string;
  close(): Promise<void>;
}

/** Starts moto's server on a free loopback port. Do not give it custom resources, which need Docker. */
export async function startMoto(variables: NodeJS.ProcessEnv = {}): Promise<Moto> {
  const { home, env, close } = createClients('');
  const child = spawn('moto_server', ['-H', '127.0.0.1', '-p', '0'], {
    cwd: home,
    env: { ...env, AWS_ENDPOINT_URL: undefined, ...variables },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = new Promise((resolve) => child.on('close', resolve)).then(close);
  const url = await new Promise<string>((resolve, reject) => {
    let log = '';
    const findUrl = (chunk: Buffer) => {
      log += chunk;
      const match = /Running on (http:\/\/127\.0\.0\.1:\d+)\D/.exec(log)?.[1];
      if (match === undefined) return;
      child.stderr.off('data', findUrl).resume();
      resolve(match);
    };
    child.stderr.on('data', findUrl);
    child.on('error', reject).on('exit', () => reject(new Error(`moto_server exited:\n${log}`)));
  });
  return {
    url,
    async close() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
