import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  filterObjects,
  getAtPath,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../src/base/common/index.ts';
import { renderCheck } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { generateApp } from '../../support/generated-app.ts';
import type { Application } from '../../support/generated-application.ts';
import {
  checkPullRequest,
  createChooser,
  type Files,
  generateProject,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const CODE = 'OUTSIDE-DEPENDENCY';
const ECR = '111122223333.dkr.ecr.eu-west-1.amazonaws.com';
const select = ({ diagnosis }: ResultDocument) => diagnosis.filter(({ code }) => code === CODE);

function createService(
  container: JsonObject,
  files: Files = {},
  resources: JsonObject = {},
): Files {
  const Properties = {
    ExecutionRoleArn: { Ref: 'Role' },
    ContainerDefinitions: [{ Name: 'web', Image: 'acme/web-shop:1', Memory: 256, ...container }],
  };
  const Resources = {
    ...resources,
    Task: { Type: 'AWS::ECS::TaskDefinition', Properties },
    Service: {
      Type: 'AWS::ECS::Service',
      Properties: { Cluster: 'shared', TaskDefinition: { Ref: 'Task' }, DesiredCount: 1 },
    },
  };
  const Parameters = {
    Role: { Type: 'String' },
    Team: { Type: 'String' },
    Hidden: { Type: 'String', NoEcho: true, Default: 'hunter2' },
  };
  return { ...files, 'service.json': JSON.stringify({ Parameters, Resources }, null, 1) };
}

const read = (...names: JsonValue[]) => ({
  Secrets: names.map((ValueFrom, index) => ({ Name: `S${index}`, ValueFrom })),
});
const set = (Value: JsonValue) => ({ Environment: [{ Name: 'A', Value }] });
const log = (group: JsonValue, more: JsonObject = {}) => ({
  LogConfiguration: {
    LogDriver: 'awslogs',
    Options: { 'awslogs-group': group, 'awslogs-region': 'us-east-1', ...more },
  },
});
const store = (Name: JsonValue) => ({
  'store.json': JSON.stringify({
    Parameters: { Tier: { Type: 'String' } },
    Resources: {
      Value: { Type: 'AWS::SSM::Parameter', Properties: { Name, Type: 'String', Value: 'x' } },
    },
  }),
});
const toExporter = (suffix: string) => ({
  'exporter.json': JSON.stringify({
    Resources: { Queue: { Type: 'AWS::SQS::Queue' } },
    Outputs: {
      Url: { Value: 'x', Export: { Name: { 'Fn::Sub': `\${AWS::StackName}-${suffix}` } } },
    },
  }),
  'overcast-cfn.yml': 'stacks: { service: { template: service.json } }',
});
const script = (line: string) => ({ 'setup.sh': `#!/bin/sh\n${line}\n` });
const STORE = store('/shop/db-host');
const OPEN_STORE = store({ 'Fn::Sub': `/\${Tier}/db-host` });
const PUSH = script('docker push acme/web-shop:$TAG');
const CREATE = script('aws secretsmanager create-secret --name shop/token');
const LOGS = { Logs: { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: 'web' } } };
const RETAINED = { Logs: { ...LOGS.Logs, DeletionPolicy: 'Retain' } };

type Version = Parameters<typeof createService>;

const CASES: readonly (readonly [string, Version, Version, RegExp])[] = [
  [
    'warns of a name that replaces a reference',
    [log({ Ref: 'Logs' }), {}, LOGS],
    [log('/a#b'), {}, LOGS],
    /^warning .*--log-group-name '\/a#b' .*--region us-east-1$/s,
  ],
  [
    'accepts the name of the referenced resource',
    [log({ Ref: 'Logs' }), {}, LOGS],
    [log('web'), {}, LOGS],
    /^$/,
  ],
  ['accepts a retained resource', [log({ Ref: 'Logs' }), {}, RETAINED], [log('web')], /^$/],
  [
    'accepts a log group that the driver creates',
    [{}],
    [log('web', { 'awslogs-create-group': 'true' })],
    /^$/,
  ],
  [
    'warns of a replaced name of another template',
    [read('/shop/db-host'), STORE],
    [read('/other'), STORE],
    /^warning .*replaces.*store\.json/,
  ],
  [
    'warns of a replaced name with an unknown part',
    [read('/shop/db-host'), OPEN_STORE],
    [read('/shop/server'), OPEN_STORE],
    /^warning .*replaces/,
  ],
  [
    'warns of a misspelling',
    [{}, STORE],
    [read('/shop/db-hots'), STORE],
    /^warning .*nearly matches/,
  ],
  [
    'warns if another template renames what is needed',
    [read('/shop/db-host'), STORE],
    [read('/shop/db-host'), store('/shop/server')],
    /^warning .*removes it from store/,
  ],
  [
    'does not attribute an import to an export that only shares the word "export"',
    [set({ 'Fn::ImportValue': 'edge-export' }), toExporter('export')],
    [set({ 'Fn::ImportValue': 'cluster-export' }), toExporter('export')],
    /^note (?!.*exporter\.json)/s,
  ],
  [
    'attributes an import to an export with its last words',
    [{}, toExporter('queue-export')],
    [set({ 'Fn::ImportValue': 'jobs-queue-export' }), toExporter('queue-export')],
    /jobs-queue-export, which is assumed to exist It may come from exporter\.json/,
  ],
  [
    'only notes a sibling',
    [{}, STORE],
    [read('/shop/db-port'), STORE],
    /^note .*--name \/shop\/db-port --query Parameter\.ARN/s,
  ],
  [
    'accepts a rename on both sides',
    [read('/shop/db-host'), STORE],
    [read('/b/c'), store('/b/c')],
    /^$/,
  ],
  ['accepts what the base needs elsewhere', [read('/a/b', '/a/c')], [read('/a/c', '/a/b')], /^$/],
  [
    'warns of a repository other than the pushed one',
    [{}, PUSH],
    [{ Image: 'docker.io/acme/webshop:1' }, PUSH],
    /^warning .*setup\.sh/,
  ],
  ['accepts a new tag of a pushed image', [{}, PUSH], [{ Image: 'acme/web-shop:2' }, PUSH], /^$/],
  [
    'notes a new tag of another image',
    [{}],
    [{ Image: 'acme/web-shop:2' }],
    /^note .*docker manifest inspect acme\/web-shop:2$/s,
  ],
  [
    'names another account and Region',
    [{}],
    [{ Image: `${ECR}/api:1` }],
    /^note .*--registry-id 111122223333 --region eu-west-1$/s,
  ],
  [
    'notes what only a script creates',
    [{}, CREATE],
    [set('{{resolve:secretsmanager:shop/token}}'), CREATE],
    /^note .*setup\.sh.*describe-secret/s,
  ],
  [
    'ignores the suffix of an ARN',
    [{}, CREATE],
    [read('arn:aws:secretsmanager:us-east-1:123456789012:secret:shop/tokn-Ab12Cd:key::'), CREATE],
    /^warning .*tokn-Ab12Cd --query/s,
  ],
  [
    'marks the unknown part of an import',
    [{}],
    [set({ 'Fn::ImportValue': { 'Fn::Sub': `\${Team}-queue` } })],
    /^note .*Replace <Team>.*'Exports\[\?Name==`"<Team>-queue"`\]/s,
  ],
  ['hides a NoEcho value', [{}], [read({ 'Fn::Sub': `/shop/\${Hidden}` })], /^note (?!.*hunter2)/s],
];

describe('new outside dependencies', () => {
  for (const [title, base, head, expected] of CASES) {
    it(title, (t) => {
      const { result } = checkPullRequest(t, createService(...base), createService(...head));
      const found = select(result);
      assert.match(found.map((one) => `${one.severity} ${one.title} ${one.hint}`).join(), expected);
      assert.equal(result.verdict, 'stable');
      assert.equal(result.failedOnWarnings === true, found[0]?.severity === 'warning');
      const text = renderCheck(result, { color: 0, verbose: false, width: 100 });
      for (const { command } of found) assert.ok(command && text.includes(command), text);
    });
  }

  it('obeys --ignore', (t) => {
    const head = createService(read('/shop/db_host'), STORE);
    const { result } = checkPullRequest(t, createService({}, STORE), head, '--ignore', CODE);
    assert.deepEqual([select(result), result.suppressed?.map(({ code }) => code)], [[], [CODE]]);
  });

  const replaceLogGroup = ({ resources }: Application) => {
    for (const { Properties } of Object.values(resources))
      for (const one of filterObjects(Properties['ContainerDefinitions']))
        toObject(getAtPath(one, ['LogConfiguration', 'Options']))['awslogs-group'] = '/elsewhere';
  };
  for (const seed of listSeeds(Math.ceil(SEEDS / 50))) {
    it(`warns once of a replaced log group in any layout (seed ${seed})`, (t) => {
      const part = {
        name: 'shop',
        layout: createChooser(seed).layout(['access', 'balancer', 'task']),
      };
      const generate =
        seed % 2 === 0 && part.layout.link !== 'parameters' ? generateApp : generateProject;
      const { result } = checkPullRequest(
        t,
        generate(part),
        generate({ ...part, edits: [replaceLogGroup] }),
      );
      assert.deepEqual(
        select(result).map(({ severity }) => severity),
        ['warning'],
      );
    });
  }
});
