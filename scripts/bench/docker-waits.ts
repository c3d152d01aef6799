// Measures how long a user waits for an update, and for the verdict on a fault.
import {
  createDirectory,
  getRuns,
  measureCommand,
  measureInTurns,
  report,
  runCommand,
  toCli,
  WOULD_HANG,
} from './harness.ts';
import { createService, createTask, write } from './projects.ts';

type Variant = {
  isBalanced: boolean;
  version?: number;
  port?: number;
  check?: object;
  /** In seconds. If it is set, the image runs its own command. */
  timing?: { interval: number; grace: number };
};

/** Of the `local` preset. */
export const SETTLE_MS = 3_000;
const VERDICT_MARGIN_MS = 15_000;
export const COMPOSE = [
  ...(process.env['COMPOSE'] ?? 'docker compose').split(' '),
  ...['--file', 'compose.json'],
];
const COMPOSE_FACTOR = 1.5;
const GRACE_SECONDS = 60;
const PORT = 8080;
const ELB = 'AWS::ElasticLoadBalancingV2';

const serve = (port: number) => [
  'sh',
  '-c',
  `trap 'exit 0' TERM; mkdir -p /tmp/www; echo up >/tmp/www/index.html; httpd -f -p ${port} -h /tmp/www & wait`,
];

export async function measureWaits(image: string): Promise<void> {
  const cwd = createDirectory();
  const deploy = (variant: Variant, option: string, exitCodes = [0]) => {
    write(cwd, 'web.json', createTemplate(image, variant));
    return measureCommand(toCli(`deploy web.json --runtime docker ${option}`), { cwd, exitCodes });
  };
  const composeUp = (version: number) => {
    write(cwd, 'compose.json', createProject(image, version));
    return measureCommand([...COMPOSE, 'up', '--wait', '--pull', 'never'], { cwd });
  };
  for (const isBalanced of [false, true]) {
    const title = `update with --no-predict${isBalanced ? ', behind a load balancer' : ''}`;
    const update = (version: number) => deploy({ version, isBalanced }, '--no-predict');
    composeUp(0);
    try {
      update(0);
      const { median } = await measureInTurns(getRuns(5), {
        Compose: (run) => composeUp(run + 1),
        [title]: (run) => update(run + 1),
      });
      const limitMs = COMPOSE_FACTOR * median('Compose', 'wallMs') + SETTLE_MS;
      report(title, median(title, 'wallMs'), 'ms', limitMs);
    } finally {
      runCommand([...COMPOSE, 'down', '--timeout', '0'], { cwd });
      runCommand(toCli('delete web --no-predict'), { cwd });
    }
  }
  const faults = {
    'a wrong port': { port: PORT + 1 },
    'a failing container check': { check: { Command: ['CMD-SHELL', 'exit 1'], Interval: 10 } },
  };
  for (const [name, fault] of Object.entries(faults)) {
    const { wallMs } = deploy({ isBalanced: true, ...fault }, '--rm', [WOULD_HANG]);
    report(`verdict on ${name}`, wallMs, 'ms', GRACE_SECONDS * 1000 + VERDICT_MARGIN_MS);
  }
}

/** Compose waits for a health check that runs every second. */
function createProject(image: string, version: number) {
  const web = {
    image,
    entrypoint: serve(PORT),
    environment: { VERSION: `${version}` },
    ports: [`127.0.0.1::${PORT}`],
    cpus: 0.25,
    mem_limit: '512m',
    healthcheck: { test: ['CMD-SHELL', 'test -e /tmp/www/index.html'], interval: '1s' },
  };
  return { name: `overcast-bench-${process.pid}`, services: { web } };
}

export function createTemplate(
  image: string,
  { isBalanced, version = 0, port = PORT, check, timing }: Variant,
) {
  const Subnets = ['subnet-0aa1', 'subnet-0aa2'];
  const Task = createTask({
    Name: 'web',
    Image: image,
    ...(!timing && { EntryPoint: serve(port) }),
    Environment: [{ Name: 'VERSION', Value: `${version}` }],
    PortMappings: [{ ContainerPort: PORT }],
    HealthCheck: check,
  });
  if (!isBalanced) return { Resources: { Task, Web: createService({}, Subnets) } };
  const TargetGroupArn = { Ref: 'Group' };
  const balancing = {
    HealthCheckGracePeriodSeconds: timing?.grace ?? GRACE_SECONDS,
    LoadBalancers: [{ ContainerName: 'web', ContainerPort: PORT, TargetGroupArn }],
  };
  return {
    Resources: {
      Task,
      Balancer: { Type: `${ELB}::LoadBalancer`, Properties: { Subnets } },
      Group: {
        Type: `${ELB}::TargetGroup`,
        Properties: {
          VpcId: 'vpc-0aa1',
          TargetType: 'ip',
          Protocol: 'HTTP',
          Port: PORT,
          ...(timing && {
            HealthCheckIntervalSeconds: timing.interval,
            HealthCheckTimeoutSeconds: 4,
          }),
        },
      },
      Listener: {
        Type: `${ELB}::Listener`,
        Properties: {
          LoadBalancerArn: { Ref: 'Balancer' },
          Protocol: 'HTTP',
          Port: 80,
          DefaultActions: [{ Type: 'forward', TargetGroupArn }],
        },
      },
      Web: { ...createService(balancing, Subnets), DependsOn: 'Listener' },
    },
  };
}
