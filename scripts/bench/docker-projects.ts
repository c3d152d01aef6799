// The applications that `deploy` and Docker Compose both start.
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { ROOT } from '../../test/support/root.ts';
import { createDirectory } from './harness.ts';
import { WEB_SERVICE, write } from './projects.ts';

export interface DockerProject {
  readonly cwd: string;
  readonly target: string;
  readonly stackName: string;
  /** Makes the application answer `/version` with this text. */
  edit(version: string): void;
}

export const COMPOSE_PORT = 18_080;

const toServer = (version: string): string => `import http.server, signal, socketserver, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"${version}")
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
socketserver.ThreadingTCPServer(("", 80), Handler).serve_forever()
`;

/** Returns the README's sample with a small Python server. */
export function createServer(tasks = 1): DockerProject {
  const cwd = createDirectory();
  write(cwd, 'app/Dockerfile', 'FROM python:3.15-slim\nCOPY app.py /\nCMD ["python", "/app.py"]\n');
  const template = WEB_SERVICE.replace(/(?<= Image: ).*/, 'registry.invalid/app:1');
  write(cwd, 'web.yml', template.replace(/(?<=DesiredCount: ).*/, String(tasks)));
  write(cwd, 'overcast-cfn.yml', 'images: [{ image: app, dockerfile: app/Dockerfile }]\n');
  write(
    cwd,
    'compose.yml',
    `services: { app: { build: app, ports: ['127.0.0.1:${COMPOSE_PORT}:80'] } }`,
  );
  const edit = (version: string): void => write(cwd, 'app/app.py', toServer(version));
  return { cwd, target: 'web.yml', stackName: 'web', edit };
}

/** Each service waits only for what it cannot start without. */
const SHOP_COMPOSE = `x-app: &app
  image: bench-shop
  pull_policy: never
  environment:
    API_URL: http://api:8000
    AWS_ACCESS_KEY_ID: test
    AWS_SECRET_ACCESS_KEY: test
    AWS_EC2_METADATA_DISABLED: 'true'
    AWS_ENDPOINT_URL: http://aws:5000
    AWS_REGION: us-east-1
    QUEUE_URL: http://aws:5000/123456789012/orders
    DB_HOST: database
    DB_NAME: shop
    DB_USER: postgres
    DB_PASSWORD: test
    REDIS_HOST: cache
services:
  database:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: test, POSTGRES_DB: shop }
    healthcheck: { test: pg_isready -h 127.0.0.1, start_period: 60s, start_interval: 250ms }
  cache: { image: 'redis:7.0' }
  aws: { image: '${MOTO_IMAGE}', init: true }
  queue:
    <<: *app
    command: [python, -c, "import boto3; boto3.client('sqs', 'us-east-1').create_queue(QueueName='orders')"]
    restart: on-failure
  migrate: { <<: *app, command: python migrate.py, depends_on: { database: { condition: service_healthy } } }
  api: { <<: *app, command: python api.py, depends_on: { migrate: { condition: service_completed_successfully } } }
  worker: { <<: *app, command: python worker.py, depends_on: [api, queue], restart: on-failure }
  web: { <<: *app, build: app, depends_on: [api], ports: ['127.0.0.1:${COMPOSE_PORT}:8000'] }
`;

/** Returns `templates/shop`. Its new route answers only if the API and the database do. */
export function createShop(): DockerProject {
  const cwd = createDirectory();
  cpSync(join(ROOT, 'templates/shop'), cwd, { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'node_modules'));
  write(cwd, 'compose.yml', SHOP_COMPOSE);
  const read = (file: string): string => readFileSync(join(cwd, 'app', file), 'utf8');
  // Without the setting, the driver uses TLS if the server offers it.
  write(cwd, 'app/database.py', read('database.py').replace('ssl_context=True,', ''));
  const web = read('web.py');
  const edit = (version: string): void => {
    const route = `app.add_url_rule("/version", "version", lambda: [list_orders(), "${version}"])`;
    write(cwd, 'app/web.py', web.replace('server.serve(', `${route}\n$&`));
    const env = { ...process.env, CDK_OUTDIR: 'cdk.out' };
    execFileSync(process.execPath, ['shop.js'], { cwd, env, stdio: 'pipe' });
  };
  return { cwd, target: 'cdk.out', stackName: 'Shop', edit };
}
