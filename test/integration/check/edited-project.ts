// A project with each kind of file that `check` reads, and the versions that an edit can give a file.

import { createServiceResources } from '../../support/stack-folder.ts';

const toJson = (value: object) => JSON.stringify(value, null, 1);
const createService = (overrides: Parameters<typeof createServiceResources>[0], others = {}) =>
  toJson({ ...others, Resources: createServiceResources(overrides) });

const createExporter = (Name: string, ClusterName = 'shared') =>
  toJson({
    Resources: { Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName } } },
    Outputs: { Cluster: { Value: { Ref: 'Cluster' }, Export: { Name } } },
  });
const createImporter = (ServiceName: string, name = 'shared-cluster') =>
  createService({ service: { ServiceName, Cluster: { 'Fn::ImportValue': name } } });
const createParent = (TemplateURL: string) =>
  toJson({
    Resources: {
      ...createServiceResources(),
      Child: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL } },
    },
  });
const createSized = (Memory: string) =>
  createService(
    { task: { Cpu: { Ref: 'Cpu' }, Memory } },
    { Parameters: { Cpu: { Type: 'String', Default: '256' } } },
  );
const toParameters = (Cpu: string) => toJson([{ ParameterKey: 'Cpu', ParameterValue: Cpu }]);
const createIncluding = (Location: string) =>
  createService({ task: { 'Fn::Transform': { Name: 'AWS::Include', Parameters: { Location } } } });

const SOUND = createService({});
const WRONG_SIZE = createService({ task: { Memory: '4096' } });
const HALF_TYPED = SOUND.slice(0, -40);
const OWN_IMAGE = createService({
  container: { Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1' },
  task: { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution' },
});

/** The first version of each file gives a stable project. `undefined` is a missing file. */
export const VERSIONS = {
  'alone.json': [SOUND, WRONG_SIZE, HALF_TYPED, `\n\n${WRONG_SIZE}`, undefined],
  'added.json': [undefined, SOUND, createImporter('added', 'shared-clustr')],
  'cluster.json': [
    createExporter('shared-cluster'),
    createExporter('shared-clusters'),
    createExporter('shared-cluster', 'other'),
    undefined,
  ],
  'orders.json': [createImporter('orders'), createImporter('billing'), SOUND],
  'billing.json': [createImporter('billing'), createImporter('billing', 'shared-clusters')],
  'parent.json': [
    createParent('nested/child.json'),
    createParent('https://bucket.s3.amazonaws.com/nested/child.json'),
  ],
  'nested/child.json': [SOUND, WRONG_SIZE, HALF_TYPED, undefined],
  'including.json': [createIncluding('parts/family.json'), createIncluding('./parts/family.json')],
  'parts/family.json': [toJson({ Family: 'web' }), toJson({ Family: 'not valid' }), undefined],
  'sized.json': [createSized('2048'), createSized('512')],
  'sized-prod.json': [toParameters('512'), toParameters('1024'), toParameters('2048'), undefined],
  'sized-dev.json': [toParameters('256'), toParameters('4096'), '[', undefined],
  'shop.json': [OWN_IMAGE, OWN_IMAGE.replace('shop:1', 'shop:2')],
  'push.sh': ['docker build -t "$REGISTRY/shop" .\n', undefined],
  Dockerfile: [
    'FROM node:22\nCMD ["node", "server.js"]\n',
    'FROM alpine:3.20\nCMD ["echo", "done"]\n',
    undefined,
  ],
  'scenario.yml': [
    'images: {}\n',
    'images: { "*/shop:1": { exits: { after: 2s, code: 1 } } }\n',
    'world: { exports: { shared-clustr: shared } }\n',
    'unknown: 1\n',
  ],
  'overcast-cfn.yml': [
    'scenario: scenario.yml\n',
    'scenario: scenario.yml\nignore: [IMPORT-UNMATCHED]\n',
    'scenario: scenario.yml\nstacks: { alone: { region: eu-west-1 } }\n',
    "parameters: { Cpu: '1024' }\n",
    undefined,
  ],
} as const satisfies { readonly [path: string]: readonly (string | undefined)[] };

export type ProjectPath = keyof typeof VERSIONS;
