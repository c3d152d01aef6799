import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { DeployRequest, Outcome } from '../../../src/deploy/requests/index.ts';
import {
  deleteStacks,
  deploy,
  diff,
  printScenario,
  rollBack,
} from '../../../src/features/index.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { withEnvironment } from '../../support/environment.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { manifest, stack } from '../../unit/input/assembly/support.ts';
import {
  type ContainerDaemon,
  type DaemonOptions,
  startContainerDaemon,
} from '../../unit/runtime/docker/container-daemon.ts';
import { errorResponse } from '../../unit/runtime/docker/fake-daemon.ts';

const IMAGES = Object.fromEntries(
  [
    'good:1',
    'better:1',
    'crash:1',
    'late:1',
    'lock:1',
    'sick:1',
    'degrades:1',
    'waits:1',
    'client:1',
    'lookup:1',
    'no-user:1',
    'secret:1',
    'starved:1',
  ].map((image) => [image, 'linux/amd64']),
);
/** Describes the same behavior that the fake daemon implements. */
const SCENARIO = `
images:
  'good:1': { healthcheck: pass }
  'better:1': {}
  'crash:1': { exits: { after: 0s, code: 1 } }
  'late:1': { exits: { after: 4s, code: 1 } }
  'lock:1': { exits: { after: 4s, code: 1 } }
  'sick:1': { healthcheck: fail }
`;

const DATABASE = 'db.c0ffee.us-east-1.rds.amazonaws.com';

/** Containers of these images print a message and exit. */
const EXIT_MESSAGES: { readonly [image: string]: string } = {
  'crash:1': 'fatal',
  'late:1': 'no database',
  'lock:1': 'another one has the lock',
  'client:1': 'Error: Unable to locate credentials',
  'lookup:1': `${DATABASE}: no such host`,
};

const UNKNOWN_USER = 'unable to find user node: no matching entries in passwd file';

/**
 * Exits or reports health shortly after a container starts. The first lock:1 container keeps
 * running.
 */
const simulateContainer: DaemonOptions['reply'] = ({ path }, daemon) => {
  const [, measured = '', verb] = /^\/containers\/([^/]+)\/(stats|top)$/.exec(path) ?? [];
  if (daemon.containers.get(measured)?.body.Image === 'starved:1')
    return { status: 200, body: JSON.stringify(simulateStarvation(daemon, measured, verb)) };
  const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
  const { Image = '', Env = [], Healthcheck } = daemon.containers.get(name)?.body ?? {};
  if (Image === 'no-user:1') return errorResponse(400, UNKNOWN_USER);
  const variable = Env.find((item) => item.startsWith('SAYS='))?.slice('SAYS='.length);
  const message = variable ?? (Env.includes('FAILS=1') ? 'it fails' : EXIT_MESSAGES[Image]);
  const afterMs = Image === 'late:1' || Image === 'lock:1' ? 4_000 : 10;
  const [oldest] = findContainers(daemon, Image);
  setTimeout(() => {
    if (!daemon.containers.has(name)) return;
    if (Image === 'starved:1') return;
    if (Image === 'lock:1' && oldest === name) return;
    const container = daemon.containers.get(name);
    if (Image === 'waits:1') container?.output.push(`waiting for ${DATABASE}: connection refused`);
    if (Env.includes('ENDS=1')) daemon.exit(name, 0, 'migrated');
    else if (message !== undefined) daemon.exit(name, 1, message);
    else if (Healthcheck !== undefined) {
      const isSick = Image === 'sick:1' || Image === 'waits:1';
      daemon.setHealth(name, isSick ? 'unhealthy' : 'healthy', 'checked');
    }
  }, afterMs);
  return undefined;
};

/** The container wants the CPU and gets 5 ms per reading. It fails its check before it passes it. */
function simulateStarvation(daemon: ContainerDaemon, name: string, verb?: string): object {
  if (verb === 'top') return { Titles: ['PID', 'STAT'], Processes: [['7', 'Rs']] };
  const readings = daemon.requests.filter(({ path }) => path.endsWith(`${name}/stats`)).length;
  if (readings === 5) daemon.setHealth(name, 'unhealthy', 'not ready');
  if (readings === 9) daemon.setHealth(name, 'healthy', 'ready');
  return { cpu_stats: { cpu_usage: { total_usage: readings * 5e6 } } };
}

function findContainers(daemon: ContainerDaemon, image: string): string[] {
  return [...daemon.containers.values()]
    .filter(({ body }) => body.Image === image)
    .map(({ name }) => name);
}

type DaemonTest = (t: TestContext, daemon: ContainerDaemon) => Promise<void>;
const daemonTests: [title: string, run: DaemonTest][] = [];

/**
 * Registers a test that overlaps with the others, since they mostly wait on real timers. They share
 * one fake daemon because DOCKER_HOST is process-wide, so a test that manipulates containers needs
 * its own image.
 */
function concurrentTest(title: string, run: DaemonTest): void {
  daemonTests.push([title, run]);
}

interface Service {
  readonly name?: string;
  /** Extra service properties, as YAML. */
  readonly more?: string;
  /** Extra container properties, as YAML. */
  readonly container?: string;
  readonly resources?: string;
}

const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }';

/** The service's subnet has outbound access unless `resources` defines it. */
function serviceTemplate(
  image: string,
  { name = 'web', more = BREAKER, container = '', resources = '' }: Service = {},
) {
  return `
Resources:
  Definition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { Family: ${name}, ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution', Cpu: 256, Memory: 512, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE],
        ContainerDefinitions: [{ Name: app, Image: '${image}'${container} }] }
  Web:
    Type: AWS::ECS::Service
    Properties:
      { ServiceName: ${name}, TaskDefinition: !Ref Definition, LaunchType: FARGATE,
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [${resources === '' ? 'subnet-1' : '!Ref Subnet'}] } }, ${more} }
${resources}`;
}

const NO_ROUTE = `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }
  OfSubnet: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Table } }
`;
/** Has no containers, so it is always simulated. */
const NETWORK = `Resources:${NO_ROUTE}Outputs: { Subnet: { Value: !Ref Subnet, Export: { Name: private } } }`;
const PARENT =
  'Resources: { Child: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: child.yml } } }';

interface CommandContext {
  readonly folder: string;
  readonly options: Pick<DeployRequest, 'runtime' | 'scenario'>;
}

/** Runs in a directory shared with the preceding commands. */
type Command = (context: CommandContext) => Promise<Outcome>;

function deploys(
  files: { readonly [name: string]: string },
  more: Partial<DeployRequest> = {},
): Command {
  return ({ folder, options }) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const [first = ''] = Object.keys(files);
    const target = join(folder, first === 'manifest.json' ? '.' : first);
    return deploy({ target, stateDir: join(folder, 'state'), watchMs: 0, ...options, ...more });
  };
}

const deletes =
  (...stackNames: string[]): Command =>
  ({ folder }) =>
    deleteStacks({ stackNames, stateDir: join(folder, 'state') });
const rollsBack =
  (stackName: string): Command =>
  ({ folder }) =>
    rollBack({ stackName, stateDir: join(folder, 'state') });

const web = (text: string) => ({ 'web.yml': text });
const nested = (child: string) => ({ 'root.yml': PARENT, 'child.yml': child });
const several = (templates: { readonly [name: string]: string }) => ({
  'manifest.json': JSON.stringify(
    manifest(
      Object.fromEntries(
        Object.keys(templates).map((name) => [
          name,
          stack([], { properties: { templateFile: `${name}.yml` } }),
        ]),
      ),
    ),
  ),
  ...Object.fromEntries(Object.entries(templates).map(([name, text]) => [`${name}.yml`, text])),
});
const CHECKED = ', HealthCheck: { Command: [CMD, check], Interval: 5, Retries: 1 }';
const ONE_AT_MOST = 'DeploymentConfiguration: { MinimumHealthyPercent: 100, MaximumPercent: 150 }';

const rows: readonly { what: string; commands: readonly Command[]; onAws: readonly string[] }[] = [
  {
    what: 'an update that rolls back, then a delete',
    commands: [
      deploys(web(serviceTemplate('good:1'))),
      deploys(web(serviceTemplate('crash:1'))),
      deletes('web'),
    ],
    onAws: ['stable CREATE_COMPLETE', 'failed UPDATE_ROLLBACK_COMPLETE', 'stable DELETE_COMPLETE'],
  },
  {
    what: 'an update that hangs and has a fix',
    commands: [
      deploys(web(serviceTemplate('good:1', { more: ONE_AT_MOST }))),
      deploys(web(serviceTemplate('better:1', { more: ONE_AT_MOST }))),
    ],
    onAws: ['stable CREATE_COMPLETE', 'would-hang UPDATE_ROLLBACK_COMPLETE'],
  },
  {
    what: 'nested stacks whose tasks have no outbound route',
    commands: [deploys(nested(serviceTemplate('good:1', { resources: NO_ROUTE })))],
    onAws: ['failed ROLLBACK_COMPLETE, failed DELETE_COMPLETE'],
  },
  {
    what: 'nested stacks that are updated',
    commands: [
      deploys(nested(serviceTemplate('good:1'))),
      deploys(nested(serviceTemplate('better:1'))),
    ],
    onAws: [
      'stable CREATE_COMPLETE, stable CREATE_COMPLETE',
      'stable UPDATE_COMPLETE, stable UPDATE_COMPLETE',
    ],
  },
  {
    what: 'several stacks in one command',
    commands: [
      deploys(
        several({
          web: serviceTemplate('good:1'),
          api: serviceTemplate('crash:1', { name: 'api' }),
        }),
      ),
      deletes('web', 'api'),
    ],
    onAws: [
      'stable CREATE_COMPLETE, failed ROLLBACK_COMPLETE',
      'stable DELETE_COMPLETE, stable DELETE_COMPLETE',
    ],
  },
  {
    what: 'an update whose containers fail their checks',
    commands: [
      deploys(web(serviceTemplate('good:1', { container: CHECKED }))),
      deploys(web(serviceTemplate('sick:1', { container: CHECKED }))),
    ],
    onAws: ['stable CREATE_COMPLETE', 'failed UPDATE_ROLLBACK_COMPLETE'],
  },
  {
    what: 'a program that exits after its stack is complete',
    commands: [deploys(web(serviceTemplate('late:1')), { watchMs: 10_000 })],
    onAws: ['failed ROLLBACK_COMPLETE'],
  },
  {
    what: 'a program that exits late in a stack deployed with remove',
    commands: [deploys(web(serviceTemplate('late:1')), { watchMs: 10_000, remove: true })],
    onAws: ['failed ROLLBACK_COMPLETE'],
  },
  {
    what: 'tasks that keep exiting while another keeps running',
    commands: [
      deploys(web(serviceTemplate('lock:1', { more: `${BREAKER}, DesiredCount: 2` })), {
        watchMs: 10_000,
      }),
    ],
    onAws: ['failed ROLLBACK_COMPLETE'],
  },
  {
    what: 'tasks in an isolated subnet of another stack',
    commands: [
      deploys({ 'network.yml': NETWORK }, { runtime: 'simulation' }),
      deploys(web(serviceTemplate('good:1').replace('subnet-1', '!ImportValue private'))),
    ],
    onAws: ['stable CREATE_COMPLETE', 'failed ROLLBACK_COMPLETE'],
  },
  {
    what: 'a stack that is removed at the end',
    commands: [deploys(web(serviceTemplate('good:1')), { remove: true })],
    onAws: ['stable CREATE_COMPLETE'],
  },
  {
    what: 'a failed update with rollback disabled, then a manual rollback',
    commands: [
      deploys(web(switched('Definition'))),
      deploys(web(switched('Other')), { disableRollback: true }),
      rollsBack('web'),
    ],
    onAws: ['stable CREATE_COMPLETE', 'failed UPDATE_FAILED', 'stable UPDATE_ROLLBACK_COMPLETE'],
  },
];

/** Changes only the service, because rollback cannot be disabled for a replacement. */
function switched(definition: string): string {
  const other = serviceTemplate('crash:1', { name: 'other' });
  const start = other.indexOf('  Definition:');
  const resources = other.slice(start, other.indexOf('  Web:')).replace('Definition:', 'Other:');
  const text = serviceTemplate('good:1').replace('!Ref Definition', `!Ref ${definition}`);
  return `${text}${resources}`;
}

async function runCommands(
  t: TestContext,
  commands: readonly Command[],
  options: CommandContext['options'],
) {
  const context = { folder: createTempDir(t), options };
  writeFileSync(join(context.folder, 'scenario.yml'), SCENARIO);
  const scenario = options.runtime === 'simulation' && {
    scenario: join(context.folder, 'scenario.yml'),
  };
  const results: ResultDocument[] = [];
  for (const command of commands) {
    const { result } = await command({ ...context, options: { ...options, ...scenario } });
    results.push(result);
  }
  return results;
}

const summarizePrediction = ({ stacks }: ResultDocument) =>
  stacks.map(({ onAws }) => `${onAws?.verdict} ${onAws?.status}`).join(', ');

for (const { what, commands, onAws } of rows) {
  concurrentTest(`the prediction matches a simulation: ${what}`, async (t) => {
    const local = await runCommands(t, commands, { runtime: 'docker' });
    const simulated = await runCommands(t, commands, { runtime: 'simulation' });
    assert.deepEqual(local.map(summarizePrediction), onAws);
    assert.deepEqual(simulated.map(summarizePrediction), onAws);
    for (const [at, { diagnosis }] of local.entries()) {
      const same = simulated[at];
      const summarize = (item: ResultDocument['diagnosis'][number]) =>
        `${item.code} ${item.logicalId} ${item.fix?.summary}`;
      // Only Docker offers to run a task definition that no service uses.
      const shared = diagnosis.filter(({ code }) => code !== 'TASK-NOT-RUN');
      assert.deepEqual(shared.map(summarize), same?.diagnosis.map(summarize));
      const times = diagnosis.flatMap(({ evidence }) => evidence.map((item) => item.at ?? ''));
      const now = new Date().toISOString();
      assert(
        times.every((time) => time <= now),
        'evidence has no future timestamps from the prediction',
      );
    }
  });
}

concurrentTest(
  'an image that did not start locally is undetermined on AWS, unless the task fails there anyway',
  async (t) => {
    const image = '111122223333.dkr.ecr.us-east-1.amazonaws.com/web:1';
    const [inconclusive] = await runCommands(t, [deploys(web(serviceTemplate(image)))], {
      runtime: 'docker',
    });
    assert.equal(inconclusive?.verdict, 'undetermined');
    assert(inconclusive.diagnosis.some(({ code }) => code === 'ONLY-HERE'));
    assert.equal(inconclusive.stacks[0]?.onAws?.verdict, 'undetermined');
    assert(
      inconclusive.assumptions.includes(
        `Image ${image} starts and keeps running (it has not run locally)`,
      ),
    );
    const slow =
      `${serviceTemplate(image)}  Network: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }\n`.replace(
        'Type: AWS::ECS::Service',
        '$&\n    DependsOn: Network',
      );
    const [inDocker] = await runCommands(t, [deploys(web(slow))], { runtime: 'docker' });
    const [simulated] = await runCommands(t, [deploys(web(slow))], { runtime: 'simulation' });
    const getTimes = ({ stacks: [{ onAws }] }) => [onAws.minutes, onAws.criticalPath];
    assert.deepEqual(getTimes(inDocker), getTimes(simulated));
    const cutOff = serviceTemplate(image, { resources: NO_ROUTE });
    const [fails] = await runCommands(t, [deploys(web(cutOff))], { runtime: 'docker' });
    assert.deepEqual(
      [fails?.localVerdict, fails?.stacks[0]?.onAws?.verdict],
      ['undetermined', 'failed'],
    );
    assert(fails?.diagnosis.some(({ code }) => code === 'TASK-CANNOT-REACH'));
  },
);

/** Adds a dependency on a container with the same image, whose environment controls its exit. */
const withJob = (variable: string, value = '1') =>
  `, DependsOn: [{ ContainerName: migrate, Condition: SUCCESS }] }, { Name: migrate, Image: 'good:1', Essential: false, Environment: [{ Name: ${variable}, Value: "${value}" }]`;

for (const { what, template, onAws, culprit = '' } of [
  {
    what: 'a migration',
    template: serviceTemplate('good:1', { container: withJob('ENDS') }),
    onAws: 'stable CREATE_COMPLETE',
  },
  {
    what: 'a migration that fails',
    template: serviceTemplate('good:1', { container: withJob('FAILS') }),
    onAws: 'failed ROLLBACK_COMPLETE',
    culprit: 'Web',
  },
  {
    what: 'one service of two that fails',
    template: `${serviceTemplate('good:1')}${secondService('good:1', ', Environment: [{ Name: FAILS, Value: "1" }]')}`,
    onAws: 'failed ROLLBACK_COMPLETE',
    culprit: 'Other',
  },
]) {
  concurrentTest(
    `predictions and scenarios distinguish containers of one image by environment: ${what}`,
    async (t) => {
      const [folder, again] = [createTempDir(t), createTempDir(t)];
      const command = deploys(web(template));
      const { result } = await command({ folder, options: { runtime: 'docker' } });
      const scenario = join(folder, 'scenario.yml');
      writeFileSync(scenario, await printScenario({ stateDir: join(folder, 'state') }));
      const { result: simulated } = await command({ folder: again, options: { scenario } });
      for (const item of [result, simulated]) {
        assert.equal(summarizePrediction(item), onAws);
        assert(item.stacks[0]?.onAws?.dominatedBy.includes(`${culprit} (AWS::ECS::Service)`));
      }
    },
  );
}

/** The same template for two tenants. */
const TENANTS = {
  'root.yml': `Resources:
  Good: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: child.yml, Parameters: { Fails: '0' } } }
  Bad: { Type: AWS::CloudFormation::Stack, DependsOn: Good, Properties: { TemplateURL: child.yml, Parameters: { Fails: '1' } } }`,
  'child.yml': `Parameters: { Fails: { Type: String } }
${serviceTemplate('good:1', { container: ', Environment: [{ Name: FAILS, Value: !Ref Fails }]' }).replace('ServiceName: web, ', '')}`,
};

concurrentTest(
  'distinguishes services with the same logical ID in different nested stacks',
  async (t) => {
    const folder = createTempDir(t);
    const { result } = await deploys(TENANTS)({ folder, options: { runtime: 'docker' } });
    const { onAws } = result.stacks[0] ?? {};
    assert.equal(onAws?.status, 'ROLLBACK_COMPLETE');
    const { images } = parseScenario(await printScenario({ stateDir: join(folder, 'state') }), '');
    const known = Object.values(images).map(({ exits, containers }) => [exits?.code, containers]);
    assert.deepEqual(known, [[1, { 'Good/Web/app': { output: [] } }]]);
    const failed = result.stacks.filter((stack) => stack.onAws?.verdict === 'failed');
    assert.deepEqual(
      failed.map(({ stackName }) => stackName.split('-')[1]),
      [undefined, 'Good', 'Bad'],
    );
  },
);

concurrentTest(
  'a secret missing from one command does not affect the next command',
  async (t, daemon) => {
    const more = 'DesiredCount: 1'; // without a circuit breaker
    const container = ", Secrets: [{ Name: LEVEL, ValueFrom: '/level' }]";
    const files = {
      ...web(serviceTemplate('secret:1', { more, container })),
      'secrets.json': '{"/level":"1"}',
    };
    const folder = createTempDir(t);
    const deployForVerdict = async (more: Partial<DeployRequest>) =>
      (
        await deploys(files, { predict: false, ...more })({
          folder,
          options: { runtime: 'docker' },
        })
      ).result.verdict;
    const secretsFile = join(folder, 'secrets.json');
    assert.equal(await deployForVerdict({ secretsFile }), 'stable');
    for (const name of findContainers(daemon, 'secret:1')) daemon.exit(name, 137);
    assert.equal(await deployForVerdict({}), 'undetermined');
    assert.equal(await deployForVerdict({ secretsFile }), 'stable');
  },
);

concurrentTest(
  'a generated scenario includes services that an update did not change',
  async (t) => {
    const folder = createTempDir(t);
    const both = (value: string) =>
      web(
        `${serviceTemplate('good:1')}${secondService('good:1', `, Environment: [{ Name: FAILS, Value: "${value}" }]`)}`,
      );
    for (const value of ['0', '1'])
      await deploys(both(value))({ folder, options: { runtime: 'docker' } });
    const { images } = parseScenario(await printScenario({ stateDir: join(folder, 'state') }), '');
    const known = Object.values(images).map(({ exits, containers }) => [exits?.code, containers]);
    assert.deepEqual(known, [[1, { 'Web/app': { output: [] } }]]);
  },
);

for (const { what, template, options = {} } of [
  {
    what: 'before it listens',
    template: serviceTemplate('waits:1', {
      container: `${CHECKED}, Environment: [{ Name: DB_HOST, Value: ${DATABASE} }]`,
    }),
  },
  {
    what: 'in a container that another one waits for',
    template: serviceTemplate('good:1', {
      container: withJob('DB_HOST', DATABASE).replace('good:1', 'lookup:1'),
    }),
  },
  {
    what: 'in a dependency that never completes',
    template: serviceTemplate('good:1', {
      container: withJob('DB_HOST', DATABASE).replace('good:1', 'waits:1'),
    }),
    // No task ever fails here. In the other rows, a timeout would race with the third failure.
    options: { stabilizeTimeoutMs: 15_000 },
  },
]) {
  concurrentTest(
    `a program that waits for a database on AWS is undetermined: ${what}`,
    async (t) => {
      const command = deploys(web(template), options);
      const [result] = await runCommands(t, [command], { runtime: 'docker' });
      assert.deepEqual(
        [result?.verdict, result?.localVerdict, result?.stacks[0]?.onAws?.verdict],
        ['undetermined', 'undetermined', 'undetermined'],
      );
      assert.deepEqual(
        result?.diagnosis.map(({ code }) => code),
        ['ONLY-HERE', 'VARIABLE-WITHHELD'],
      );
      assert.match(
        result?.diagnosis[0]?.hint ?? '',
        /depends on the value of DB_HOST, which is not available locally: it is withheld/,
      );
    },
  );
}

concurrentTest('a missing module is a failure although a variable has a host on AWS', async (t) => {
  const container = `, Environment: [{ Name: DB_HOST, Value: ${DATABASE} }, { Name: SAYS, Value: 'ModuleNotFoundError: No module named x' }]`;
  const command = deploys(web(serviceTemplate('good:1', { container })));
  const [result] = await runCommands(t, [command], { runtime: 'docker' });
  assert.deepEqual([result?.verdict, result?.diagnosis[0]?.code], ['failed', 'CONTAINER-EXITED']);
});

concurrentTest('a timeout shows the failing check, and predicts no success', async (t) => {
  const more = 'HealthCheckGracePeriodSeconds: 600';
  const template = serviceTemplate('sick:1', { container: CHECKED, more });
  const command = deploys(web(template), { stabilizeTimeoutMs: 15_000 });
  const [result] = await runCommands(t, [command], { runtime: 'docker' });
  assert.match(result?.stacks[0]?.failure?.reason ?? '', /a task fails its container health check/);
  assert.notEqual(result?.stacks[0]?.onAws?.verdict ?? 'stable', 'stable');
});

concurrentTest(
  'a crash is undetermined with an external task role, and a failure without one',
  async (t) => {
    const text = serviceTemplate('client:1');
    const withRole = text.replace(
      'Cpu: 256',
      'TaskRoleArn: arn:aws:iam::000000000000:role/r, Cpu: 256',
    );
    const [inconclusive] = await runCommands(t, [deploys(web(withRole))], { runtime: 'docker' });
    const verdicts = ({ localVerdict, stacks }: ResultDocument) =>
      `${localVerdict} ${stacks[0]?.onAws?.verdict}`;
    assert.equal(inconclusive && verdicts(inconclusive), 'undetermined undetermined');
    assert.match(
      inconclusive?.diagnosis[0]?.title ?? '',
      /^Web does not keep running here, where its inputs differ/,
    );
    assert.equal(inconclusive?.diagnosis[0]?.evidence.at(-1)?.text, EXIT_MESSAGES['client:1']);
    const [fails] = await runCommands(t, [deploys(web(text))], { runtime: 'docker' });
    assert.equal(fails && verdicts(fails), 'failed failed');
  },
);

concurrentTest('a crash is undetermined if the AWS mock cannot be pulled', async (t) => {
  const container = ', Environment: [{ Name: QUEUE, Value: !Ref Queue }]';
  const queue = '  Queue: { Type: AWS::SQS::Queue, Properties: { QueueName: jobs } }';
  const text = (serviceTemplate('client:1', { container }) + queue).replace(
    'Cpu: 256',
    'TaskRoleArn: arn:aws:iam::000000000000:role/r, Cpu: 256',
  );
  const [result] = await runCommands(t, [deploys(web(text))], { runtime: 'docker' });
  assert.equal(result?.localVerdict, 'undetermined');
  assert.match(
    result?.diagnosis[0]?.hint ?? '',
    /the queue jobs.*motoserver\/moto\S+ cannot be pulled/,
  );
  assert.match(String(result?.assumptions), /do not need ECS_CONTAINER_METADATA_URI_V4/);
});

/** A second service, created after the first. */
function secondService(image: string, container: string): string {
  return serviceTemplate(image, { name: 'other', container })
    .replace('\nResources:\n', '')
    .replace(/^ {2}Definition:/m, '  OtherDefinition:')
    .replace('!Ref Definition', '!Ref OtherDefinition')
    .replace(/^ {2}Web:/m, '  Other:\n    DependsOn: Web');
}

concurrentTest(
  'a health check that fails after the service stabilizes is a warning',
  async (t, daemon) => {
    const template = `${serviceTemplate('good:1')}${secondService('degrades:1', CHECKED)}`;
    const recorded: DeployRequest['recorded'] = (events) => {
      if (!events.some((event) => event.type === 'stack' && event.status === 'CREATE_COMPLETE'))
        return;
      setTimeout(() => {
        for (const name of findContainers(daemon, 'degrades:1'))
          daemon.setHealth(name, 'unhealthy', 'no answer');
      }, 500);
    };
    const [result] = await runCommands(t, [deploys(web(template), { watchMs: 10_000, recorded })], {
      runtime: 'docker',
    });
    assert.equal(result?.verdict, 'stable');
    const [finding] = result.diagnosis;
    assert.deepEqual([finding?.code, finding?.severity], ['CHECK-FAILS', 'warning']);
    assert.equal(finding?.evidence[0]?.text, 'Health check output: no answer');
    assert(!result.assumptions.some((text) => text.includes('scenario')));
  },
);

concurrentTest('diff and the update of a stack in containers find the same downtime', async (t) => {
  const running = serviceTemplate('good:1');
  const stopped = serviceTemplate('good:1', { more: 'DesiredCount: 0' });
  const previews: Command = async (context) => {
    const target = join(context.folder, 'web.yml');
    writeFileSync(target, stopped);
    const outcome = await diff({ target, stateDir: join(context.folder, 'state') });
    assert.ok('changes' in outcome);
    assert.match(outcome.changes.diagnosis[0]?.title ?? '', /scales service Web to zero/);
    return deploys(web(stopped))(context);
  };
  const [, result] = await runCommands(t, [deploys(web(running)), previews], { runtime: 'docker' });
  assert.match(result?.diagnosis[0]?.title ?? '', /scales service Web to zero/);
});

/** The service is in host network mode, in which the runtime itself finds a conflict. */
const hostPortTemplate = (image: string, instances: number) => `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: ami-0123456789abcdef0
        InstanceType: t3.large
        IamInstanceProfile: { Name: instances }
        UserData:
          Fn::Base64: !Sub "#!/bin/bash\\necho ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config"
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      { MinSize: ${instances}, MaxSize: ${instances}, VPCZoneIdentifier: [subnet-1],
        LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber } }
  Definition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { NetworkMode: host, ContainerDefinitions: [{ Name: app, Image: '${image}', Memory: 64, PortMappings: [{ ContainerPort: 8080 }] }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Definition, LaunchType: EC2 }
`;

for (const [instances, verdict] of [
  [1, 'would-hang'],
  [2, 'undetermined'],
] as const) {
  concurrentTest(
    `a rollout onto a fixed host port is ${verdict} with a group of ${instances}`,
    async (t) => {
      const commands = ['good:1', 'better:1'].map((image) =>
        deploys(web(hostPortTemplate(image, instances))),
      );
      const results = await runCommands(t, commands, { runtime: 'docker' });
      assert.deepEqual(
        results.map((result) => result.verdict),
        ['stable', verdict],
      );
      const codes = results[1]?.diagnosis.map(({ code }) => code);
      assert.equal(codes?.[0], instances === 1 ? 'PORT-TAKEN' : 'ONLY-HERE');
    },
  );
}

concurrentTest('a container that waits for CPU time gets more time to start', async (t) => {
  const text = serviceTemplate('starved:1', { container: CHECKED });
  const [result] = await runCommands(t, [deploys(web(text))], { runtime: 'docker' });
  assert.equal(result && summarizePrediction(result), 'stable CREATE_COMPLETE');
  assert.equal(result?.verdict, 'stable');
});

concurrentTest('6.84: a container that the daemon rejects also fails on AWS', async (t) => {
  const text = serviceTemplate('no-user:1', { container: ', User: node' });
  const [result] = await runCommands(t, [deploys(web(text))], { runtime: 'docker' });
  assert.equal(result && summarizePrediction(result), 'failed ROLLBACK_COMPLETE');
  const [cause] = result?.diagnosis ?? [];
  assert.equal(cause?.code, 'CONTAINER-REFUSED');
  assert.equal(cause.title, `Container app cannot start: ${UNKNOWN_USER} (3 tasks)`);
});

// The tests share the fake daemon's event loop, so too many at once would make its responses time out.
test('predictions after a run in containers', { concurrency: 8 }, async (t) => {
  const daemon = await startContainerDaemon(t, { localImages: IMAGES, reply: simulateContainer });
  await withEnvironment({ DOCKER_HOST: toDockerHost(daemon.socketPath) }, () =>
    Promise.all(
      daemonTests.map(([title, run]) => t.test(title, (subtest) => run(subtest, daemon))),
    ),
  );
});
