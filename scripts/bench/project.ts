// Compares `check` with `deploy --ephemeral`, large projects with small ones, `check --base` with
// `check`, and this build with a baseline.
import { join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';
import {
  buildBaseline,
  type Cases,
  createDirectory,
  emptyCodeCache,
  getRuns,
  measureCommand,
  measureInTurns,
  readOptions,
  reportRatio,
  toCli,
} from './harness.ts';
import {
  CLUSTER,
  commitDirectory,
  createService,
  createTask,
  WEB_SERVICE,
  write,
} from './projects.ts';

/** Release 0.5.0. */
const BASELINE_COMMIT = 'ad6b8554';
const DEPLOY = '--ephemeral --invent --runtime simulation --progress none';
const root = createDirectory();

const writeJson = (path: string, body: object) => write(root, path, JSON.stringify(body, null, 1));

function createResources(name: string, Cluster: object, tag = 1) {
  return {
    Task: createTask({ Name: name, Image: `example.com/${name}:${tag}` }),
    Service: createService({ Cluster, DesiredCount: 2 }, ['subnet-0123abcd']),
  };
}

const createTemplate = (name: string, tag = 1) => ({
  Resources: { Cluster: CLUSTER, ...createResources(name, { Ref: 'Cluster' }, tag) },
});

/** Writes the same stacks as separate templates and as one assembly, which `deploy` can take. */
function writeStacks(count: number): void {
  const names = Array.from({ length: count }, (_, index) => `web${index}`);
  const artifacts: Record<string, object> = {};
  for (const name of names) {
    const templateFile = `${name}.template.json`;
    writeJson(`templates-${count}/${name}.json`, createTemplate(name));
    writeJson(`assembly-${count}/cdk.out/${templateFile}`, createTemplate(name));
    artifacts[name] = {
      type: 'aws:cloudformation:stack',
      environment: 'aws://unknown-account/unknown-region',
      properties: { templateFile },
    };
  }
  writeJson(`assembly-${count}/cdk.out/manifest.json`, { version: '36.0.0', artifacts });
}

/** Writes a root template with a nested stack for each service. */
function writeNestedStacks(count: number): void {
  const Resources: Record<string, object> = {};
  for (let index = 0; index < count; index++) {
    const TemplateURL = `services/web${index}.json`;
    writeJson(`nested-${count}/${TemplateURL}`, createTemplate(`web${index}`));
    Resources[`Web${index}`] = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL } };
  }
  writeJson(`nested-${count}/root.json`, { Resources });
}

/** Writes services that import one cluster, so that all stacks are deployed in one account. */
function writeLinkedStacks(count: number): void {
  for (let index = 0; index < count; index++) {
    const Resources = createResources(`web${index}`, { 'Fn::ImportValue': 'cluster' });
    writeJson(`linked-${count}/web${index}.json`, { Resources });
  }
  writeJson(`linked-${count}/cluster.json`, {
    Resources: { Cluster: CLUSTER },
    Outputs: { Cluster: { Value: { Ref: 'Cluster' }, Export: { Name: 'cluster' } } },
  });
}

/** Writes five stacks, and environments that each deploy them to an account of their own. */
function writeEnvironments(count: number): void {
  for (let index = 0; index < 5; index++)
    writeJson(`environments/web${index}.json`, createTemplate(`web${index}`));
  const entries = Array.from({ length: count }, (_, index) => [
    `env${index}`,
    { account: String(111122223300 + index) },
  ]);
  writeJson('environments/overcast-cfn.yml', { environments: Object.fromEntries(entries) });
}

/** Commits the stacks to a repository, and then changes the image of each, so that all are updated. */
function writeRepository(count: number): void {
  const directory = `repository-${count}`;
  const writeVersion = (tag: number) => {
    for (let index = 0; index < count; index++)
      writeJson(`${directory}/web${index}.json`, createTemplate(`web${index}`, tag));
  };
  writeVersion(1);
  commitDirectory(join(root, directory));
  writeVersion(2);
}

/** Commits a template for five environments, and then adds a container variable in the given spelling. */
function writeEdit(directory: string, property: string, parameter: string): void {
  const names = Array.from({ length: 20 }, (_, index) => `Setting${index}`);
  const writeVersion = (added: readonly object[]) => {
    const { Resources } = createTemplate('web');
    const Environment = [
      ...['Stage', ...names].map((Name) => ({ Name, Value: { Ref: Name } })),
      ...added,
    ];
    writeJson(`${directory}/web.json`, {
      Parameters: {
        ...Object.fromEntries(names.map((name) => [name, { Type: 'String' }])),
        Stage: { Type: 'String', AllowedValues: ['dev', 'test', 'qa', 'staging', 'prod'] },
      },
      Resources: {
        ...Resources,
        Task: createTask({ Name: 'web', Image: 'example.com/web:1', Environment }),
      },
    });
  };
  writeVersion([]);
  commitDirectory(join(root, directory));
  writeVersion([{ Name: 'ADDED', [property]: { Ref: parameter } }]);
}

const COMMANDS = {
  'check, sound edit': 'check edit-sound --base HEAD --only-new --strict',
  'check, misspelled Ref': 'check edit-ref --base HEAD --only-new --strict',
  'check, misspelled property': 'check edit-property --base HEAD --only-new --strict',
  'deploy, 1 template': `deploy templates-1/web0.json ${DEPLOY}`,
  'check, 1 template': 'check templates-1',
  'check, web service': 'check web-service',
  'explain, web service': 'explain --evidence failure.txt --template web-service',
  'check, closed port': 'check closed-port',
  'explain, closed port': 'explain --evidence failure.txt --template closed-port',
  'deploy, 5 stacks': `deploy assembly-5/cdk.out ${DEPLOY}`,
  'check, 5 stacks': 'check assembly-5',
  'check, 5 templates': 'check templates-5',
  'check, 50 templates': 'check templates-50',
  'check, 500 templates': 'check templates-500',
  'check, 10 nested stacks': 'check nested-10',
  'check, 100 nested stacks': 'check nested-100',
  'check, 10 linked stacks': 'check linked-10',
  'check, 100 linked stacks': 'check linked-100',
  'check, 1 environment': 'check environments --environment env0',
  'check, 10 environments': 'check environments --all-environments',
  'check, repository of 1': 'check repository-1',
  'check --base, repository of 1': 'check repository-1 --base HEAD',
  'check, repository of 5': 'check repository-5',
  'check --base, repository of 5': 'check repository-5 --base HEAD',
};

type Title = keyof typeof COMMANDS;

/** The groups of short commands that are compared with each other. */
const SHORT: readonly (readonly Title[])[] = [
  ['deploy, 1 template', 'check, 1 template'],
  ['check, web service', 'explain, web service'],
  ['check, closed port', 'explain, closed port'],
  ['deploy, 5 stacks', 'check, 5 stacks'],
  ['check --base, repository of 1', 'check, repository of 1'],
  ['check --base, repository of 5', 'check, repository of 5'],
];

/** Single runs of the largest project differ by 30%, so five do not give a steady median. */
const SEPARATE: readonly Title[] = [
  'check, 5 templates',
  'check, 50 templates',
  'check, 500 templates',
];

/** The commands that the baseline also runs. */
const COMPARED: readonly Title[] = [
  'deploy, 1 template',
  'check, web service',
  'check, 500 templates',
  'check, 100 nested stacks',
  'check, 100 linked stacks',
  'check --base, repository of 5',
];

for (const count of [1, 5, 50, 500]) writeStacks(count);
for (const count of [1, 5]) writeRepository(count);
for (const count of [10, 100]) writeNestedStacks(count);
for (const count of [10, 100]) writeLinkedStacks(count);
writeEnvironments(10);
writeEdit('edit-sound', 'Value', 'Stage');
writeEdit('edit-ref', 'Value', 'Stgae');
writeEdit('edit-property', 'Vaule', 'Stage');
write(root, 'web-service/web.yml', WEB_SERVICE);
write(root, 'closed-port/web.yml', WEB_SERVICE.replace(/(From|To)Port: \d+/g, '$1Port: 9'));
write(root, 'failure.txt', 'ECS Deployment Circuit Breaker was triggered');

const baseline = readOptions().baseline ?? buildBaseline(BASELINE_COMMIT);
const medians = new Map<string, (figure: string) => number>();

async function measureGroup(
  runs: number,
  titles: readonly Title[],
  warmUps: number,
): Promise<void> {
  const cases: Cases = {};
  for (const title of titles) {
    const measure = (build: string) =>
      measureCommand(toCli(COMMANDS[title], build), {
        cwd: root,
        exitCodes: /^check, (closed|misspelled)/.test(title) ? [1, 2, 3, 6] : [0],
      });
    cases[title] = () => measure(ROOT);
    if (COMPARED.includes(title)) cases[`baseline ${title}`] = () => measure(baseline);
  }
  for (const build of [ROOT, baseline]) emptyCodeCache(build);
  const { median } = await measureInTurns(getRuns(runs), cases, warmUps);
  for (const title of Object.keys(cases)) medians.set(title, (figure) => median(title, figure));
}

// Short commands vary more, and are cheap to repeat.
for (const titles of SHORT) await measureGroup(21, titles, 1);
await measureGroup(9, SEPARATE, 1);
const long = (Object.keys(COMMANDS) as Title[]).filter((title) => !medians.has(title));
await measureGroup(5, long, 1);
const compare = (title: string, other: string, figure: string, limit: number) => {
  const median = (one: string) => medians.get(one)?.(figure) ?? Number.NaN;
  reportRatio(title, other, figure, median(title) / median(other), limit);
};
compare('check, 1 template', 'deploy, 1 template', 'wallMs', 1.2);
compare('check, 5 stacks', 'deploy, 5 stacks', 'wallMs', 1.2);
compare('check, 50 templates', 'check, 5 templates', 'wallMs', 10);
compare('check, 500 templates', 'check, 50 templates', 'cpuMs', 10);
compare('check, 100 nested stacks', 'check, 10 nested stacks', 'cpuMs', 10);
compare('check, 100 linked stacks', 'check, 10 linked stacks', 'cpuMs', 10);
compare('check, 10 environments', 'check, 1 environment', 'cpuMs', 10);
for (const count of [1, 5])
  compare(`check --base, repository of ${count}`, `check, repository of ${count}`, 'cpuMs', 2.2);
for (const title of COMPARED) compare(title, `baseline ${title}`, 'cpuMs', 1.05);
for (const subject of ['web service', 'closed port'])
  compare(`explain, ${subject}`, `check, ${subject}`, 'cpuMs', 1.3);
for (const subject of ['Ref', 'property'])
  compare(`check, misspelled ${subject}`, 'check, sound edit', 'cpuMs', 1.5);
