/** What can keep a generated service from starting here, or make its comparison with the base unfair. */
import { parse, stringify } from 'yaml';

export interface Obstacle {
  readonly name: string;
  /** Set if no version can start here: the step that the result must print. */
  readonly remedy?: RegExp;
  /** What a harmless edit must say about its start. */
  readonly says?: RegExp;
  readonly hasBalancer?: boolean;
  /** Whether the containers get only a part of their CPU time. */
  readonly isStarved?: true;
  apply(parts: ReturnType<typeof openParts>): void;
}

const [PROGRAM, DOCKERFILE, WORKFLOW] = [
  'orders/start.sh',
  'orders/Dockerfile',
  '.github/workflows/deploy.yml',
];
const UNPULLED = 'registry.invalid:5002/agent:1';
const SECRET = 'arn:aws:secretsmanager:eu-west-1:111122223333:secret:orders/host-AbCdEf';
const PAGE = 'echo "$GREETING" >/www/health';

function openParts(files: Record<string, string>, isBase: boolean) {
  const template = parse(files['infra/shop.yml']);
  const { Resources } = template;
  const [task, service] = [Resources.OrdersTask.Properties, Resources.OrdersService.Properties];
  const replace = (file: string, from: string, to: string) => {
    files[file] = files[file].replace(from, () => to);
  };
  const prepend = (line: string) => replace(PROGRAM, 'set -eu\n', `set -eu\n${line}\n`);
  return {
    files,
    isBase,
    template,
    Resources,
    task,
    service,
    container: task.ContainerDefinitions[0],
    replace,
    prepend,
  };
}

/** The project must have the one service `orders`, in one stack. */
export function addObstacle(files: Record<string, string>, obstacle: Obstacle, isBase: boolean) {
  const parts = openParts({ ...files }, isBase);
  obstacle.apply(parts);
  return { ...parts.files, 'infra/shop.yml': stringify(parts.template) };
}

export const OBSTACLES: readonly Obstacle[] = [
  {
    name: 'a server that answers 404 while it warms up',
    hasBalancer: true,
    apply({ replace, service }) {
      service.HealthCheckGracePeriodSeconds = 120;
      replace(PROGRAM, PAGE, `(sleep 15; ${PAGE}) &`);
    },
  },
  {
    name: 'a busy machine',
    hasBalancer: true,
    isStarved: true,
    apply({ replace, service, isBase }) {
      service.HealthCheckGracePeriodSeconds = 120;
      if (!isBase) replace(PROGRAM, PAGE, `(timeout 18 sh -c 'while :; do :; done' || ${PAGE}) &`);
    },
  },
  {
    name: 'a service that hangs in the simulation',
    hasBalancer: true,
    apply({ Resources, service }) {
      const Properties = {
        GroupDescription: 'No inbound rule',
        VpcId: Resources.OrdersGroup.Properties.VpcId,
      };
      Resources.Closed = { Type: 'AWS::EC2::SecurityGroup', Properties };
      service.NetworkConfiguration.AwsvpcConfiguration.SecurityGroups = [{ Ref: 'Closed' }];
    },
  },
  {
    name: 'another architecture',
    says: /cannot emulate|requires emulation/,
    apply({ task }) {
      task.RuntimePlatform = {
        CpuArchitecture: process.arch === 'arm64' ? 'X86_64' : 'ARM64',
        OperatingSystemFamily: 'LINUX',
      };
    },
  },
  {
    name: 'a sidecar and a log router that cannot be pulled',
    says: /the task ran without it/,
    apply({ task, container }) {
      const HealthCheck = { Command: ['CMD', 'check'] };
      task.ContainerDefinitions.push(
        { Name: 'setup', Image: UNPULLED, Essential: false },
        {
          Name: 'forwarder',
          Image: UNPULLED,
          HealthCheck,
          FirelensConfiguration: { Type: 'fluentbit' },
        },
      );
      container.LogConfiguration = { LogDriver: 'awsfirelens', Options: { Name: 'stdout' } };
      container.DependsOn = [
        { ContainerName: 'setup', Condition: 'SUCCESS' },
        { ContainerName: 'forwarder', Condition: 'HEALTHY' },
      ];
    },
  },
  {
    name: 'an agent that rejects its placeholder key',
    says: /the task ran without it/,
    apply({ task, files }) {
      task.ContainerDefinitions.push({
        Name: 'datadog-agent',
        Image: /FROM (.*)/.exec(files[DOCKERFILE])?.[1],
        Command: ['sh', '-c', 'echo "Error: AGENT_KEY is invalid"; exit 1'],
        Secrets: [{ Name: 'AGENT_KEY', ValueFrom: SECRET }],
      });
    },
  },
  {
    name: 'a new warm-up that answers 404 within its grace period',
    hasBalancer: true,
    apply({ service, replace, isBase }) {
      service.HealthCheckGracePeriodSeconds = 120;
      if (!isBase) replace(PROGRAM, PAGE, `(sleep 25; ${PAGE}) &`);
    },
  },
  {
    name: 'a base image of the repository',
    says: /Built common.Dockerfile/,
    apply({ files, replace }) {
      files['common/Dockerfile'] = files[DOCKERFILE];
      files['common/start.sh'] = files[PROGRAM];
      files[PROGRAM] = '';
      files[DOCKERFILE] = 'ARG BASE=shop-common\nFROM $BASE\nWORKDIR /app\n';
      replace(WORKFLOW, 'docker build', 'docker build -t shop-common common && docker build');
    },
  },
  {
    name: 'an error with a generated name and the time',
    remedy: /--image orders=<image>/,
    apply({ template, Resources, container, prepend, isBase }) {
      const Models = { Type: 'AWS::Logs::LogGroup', DeletionPolicy: 'Delete' };
      template.Resources = { ...(!isBase && { Added: { ...Models } }), ...Resources, Models };
      container.Environment.push({ Name: 'MODELS', Value: { Ref: 'Models' } });
      prepend('echo "$(date +%H.%M.%S) Error: $MODELS holds no model"; exit 1');
    },
  },
  {
    name: 'a build argument that the pipeline computes',
    remedy: /build argument SHA[\s\S]*--image orders=<image>/,
    apply({ files, replace, prepend }) {
      replace(WORKFLOW, 'docker build', 'docker build --build-arg SHA=$(git rev-parse HEAD)');
      files[DOCKERFILE] += 'ARG SHA\nENV RELEASE=$SHA\n';
      prepend('test -n "$RELEASE" || { echo "Error: RELEASE is empty"; exit 1; }');
    },
  },
  {
    name: 'a build secret',
    remedy: /--image orders=<image>/,
    apply({ files }) {
      files[DOCKERFILE] += 'RUN --mount=type=secret,id=token cat /run/secrets/token\n';
    },
  },
  {
    name: 'a worker that retries a placeholder',
    hasBalancer: false,
    remedy: /servers: \[postgres\]/,
    apply({ container, prepend }) {
      delete container.HealthCheck;
      container.Secrets = [{ Name: 'DB_HOST', ValueFrom: SECRET }];
      prepend('while :; do echo "could not connect to $DB_HOST, trying again"; sleep 1; done');
    },
  },
  {
    name: 'the longest health check interval',
    apply({ Resources, container }) {
      if (container.HealthCheck)
        container.HealthCheck = { ...container.HealthCheck, Interval: 300, StartPeriod: 0 };
      else Resources.OrdersGroup.Properties.HealthCheckIntervalSeconds = 300;
    },
  },
];
