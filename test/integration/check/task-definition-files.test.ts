// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stringify } from 'yaml';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { overcast } from '../../support/command.ts';
import { checkProject, checkPullRequest, createChooser } from '../../support/generated-project.ts';
import {
  createDeployStep,
  createPipelineProject,
  DEFINITION_FILE,
  DEPLOYERS,
  formatWorkflow,
  type PipelineProject,
  REGISTRY,
  SECRET,
} from '../../support/pipeline-project.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const WORKFLOW = '.github/workflows/deploy.yml';
const COUNT = Math.ceil(SEEDS / 34);
const REGISTER = 'aws ecs register-task-definition --cli-input-json file://';

const secret = (valueFrom: string) => ({ secrets: [{ name: 'TOKEN', valueFrom }] });
const replace = (from: string | RegExp, to: string) => (text: string) => text.replace(from, to);

/** Each is an edit of the text that leaves the file sound. */
const VARIATIONS: Record<string, (text: string) => string> = {
  'another account': replace(/111122223333/g, '444455556666'),
  'another Region': replace(/eu-west-1/g, 'ap-southeast-2'),
  'variables for the account': replace(/111122223333/g, `\${AWS_ACCOUNT_ID}`),
  'tokens for the Region': replace(/eu-west-1/g, '<REGION>'),
  'a token for the image': replace(/"image": ".*"/, '"image": "<IMAGE1_NAME>"'),
  'a variable for the tag': replace(':latest', ':$TAG'),
  'a variable for the role': replace(/"arn:aws:iam.*"/, `"\${EXECUTION_ROLE_ARN}"`),
  'a role outside the stack': replace('shop-execution', 'ecsTaskExecutionRole'),
  'a generated secret name': replace('shop/database-AbCdEf', 'Database-x7Kq2LmNp0Rs-AbCdEf'),
  'a log group outside the stack': replace('/ecs/shop', '/ecs/other'),
  'a variable for the size': replace('"256"', `"\${CPU}"`),
  'a number for the size': replace('"512"', '512'),
  'a variable without quotes': replace(/"containerPort": 80/, `"containerPort": \${PORT}`),
  'a token for the family': replace('"family": "shop"', '"family": "__FAMILY__"'),
  'read-only fields': replace(
    '{',
    '{ "revision": 7, "status": "ACTIVE", "compatibilities": ["EC2"],',
  ),
  'empty members': replace(
    '"name": "api",',
    '"name": "api", "links": null, "mountPoints": [], "user": "",',
  ),
  'a parameter by name': replace(
    '"secrets": [',
    '"secrets": [{ "name": "A", "valueFrom": "/shop/API_URL" },',
  ),
  'a file system': replace(
    '{',
    '{ "volumes": [{ "name": "v", "efsVolumeConfiguration": { "fileSystemId": "fs-0a1b2c3d" } }],',
  ),
  'variables with tokens': replace(
    '"portMappings"',
    `"environment": [{ "name": "DB_URL", "value": "\${DB_URL}" }], "portMappings"`,
  ),
  'Windows line endings': (text) => `\uFEFF${text.replace(/^\uFEFF/, '').replaceAll('\n', '\r\n')}`,
};

const FAULTS: Record<string, readonly [PipelineProject, code: string, line: RegExp]> = {
  'an invalid size': [{ task: { cpu: '300' } }, 'ECS-TASK-SIZE', /"(cpu|memory)"/],
  'another port': [
    { container: { portMappings: [{ containerPort: 81 }] } },
    'ECS-LOAD-BALANCER',
    /containerDefinitions/,
  ],
  'a missing key of a secret': [
    { container: secret(`${SECRET}:pasword::`) },
    'TASK-LACKS',
    /valueFrom/,
  ],
  'no execution role': [{ task: { executionRoleArn: undefined } }, 'ECS-REQUEST', /./],
  'a syntax error': [{ task: replace('"awsvpc",', '"awsvpc"') }, 'PIPELINE-CANNOT-DEPLOY', /./],
};

function listProblems({ diagnosis }: ResultDocument) {
  return diagnosis.filter(({ severity }) => severity !== 'note');
}

function listChoices({ project }: ResultDocument, kind = 'task-definition') {
  return (project?.choices ?? []).filter((one) => one.kind === kind);
}

function describeChoices(result: ResultDocument): readonly string[] {
  return listChoices(result).map(
    ({ subject, chosen, reason }) => `${subject}: ${chosen ?? reason}`,
  );
}

describe('a task definition file that a pipeline deploys', () => {
  for (const seed of listSeeds(COUNT)) {
    const { one, some } = createChooser(seed);
    const deployer = DEPLOYERS[seed % DEPLOYERS.length];
    const names = some(Object.keys(VARIATIONS), one([2, 4, 6]));
    const service = { DesiredCount: one([0, 1, 2]) };
    const vary = (text: string) =>
      names.reduce((all, name) => VARIATIONS[name]?.(all) ?? all, text);
    const common = { ...(deployer && { deployer }), service };

    test(`is tried and passes with ${names.join(', ')} (${deployer}, SEED=${seed})`, (t) => {
      const [base, head] = [
        createPipelineProject(common),
        createPipelineProject({ ...common, task: vary }),
      ];
      const { result, code: status } = checkPullRequest(t, base, head);
      assert.deepEqual([listProblems(result), status], [[], 0]);
      assert.ok(result.assumptions.some((text) => text.includes(`deploys ${DEFINITION_FILE}`)));
      assert.equal(result.project?.uncheckedChanges, undefined);
    });

    const [name, [fault, code, line]] = one(Object.entries(FAULTS));
    test(`stops a change that adds ${name}, and no later one (${deployer}, SEED=${seed})`, (t) => {
      const faulty = createPipelineProject({ ...common, ...fault });
      const { result, code: status } = checkPullRequest(t, createPipelineProject(common), faulty);
      const [finding] = listProblems(result);
      assert.deepEqual([finding?.code, finding?.where?.file], [code, DEFINITION_FILE]);
      assert.match(finding?.where?.lineText ?? '', line);
      assert.notEqual(status, 0);
      const edited = {
        ...faulty,
        [DEFINITION_FILE]: `${faulty[DEFINITION_FILE]}`.replace(':latest', ':2'),
      };
      const later = checkPullRequest(t, faulty, edited);
      assert.deepEqual([listProblems(later.result)[0]?.introduced, later.code], [false, 0]);
    });
  }

  test('a permission that the role of the stack lacks is reported', (t) => {
    const container = secret('arn:aws:ssm:eu-west-1:111122223333:parameter/billing/token');
    const { result } = checkProject(t, createPipelineProject({ container }));
    assert.deepEqual(
      listProblems(result).map(({ code }) => code),
      ['TASK-NOT-ALLOWED'],
    );
  });

  test('a change of the template that breaks the unchanged file is new', (t) => {
    const Database = {
      Type: 'AWS::SecretsManager::Secret',
      Properties: { Name: 'shop/database', SecretString: '{"pin":"1"}' },
    };
    const { result } = checkPullRequest(
      t,
      createPipelineProject(),
      createPipelineProject({ resources: { Database } }),
    );
    assert.deepEqual(
      listProblems(result).map(({ code, introduced }) => [code, introduced]),
      [['TASK-LACKS', true]],
    );
  });

  test('a render step for a container that the file lacks is reported', (t) => {
    const files = createPipelineProject({ deployer: 'render', container: { name: 'web' } });
    assert.match(
      listProblems(checkProject(t, files).result)[0]?.title ?? '',
      /has no container api/,
    );
  });

  test('a YAML file that is only registered belongs to the service of its family', (t) => {
    const task = (text: string) => stringify({ ...JSON.parse(text), cpu: 300 });
    const files = {
      [WORKFLOW]: formatWorkflow({ run: `${REGISTER.replace('json', 'yaml')}${DEFINITION_FILE}` }),
    };
    const { result } = checkProject(t, createPipelineProject({ task, files }));
    assert.equal(listProblems(result)[0]?.code, 'ECS-TASK-SIZE');
    const other = checkProject(
      t,
      createPipelineProject({ task: { family: 'migrate', cpu: '300' }, files }),
    ).result;
    assert.deepEqual([listProblems(other), listChoices(other)[0]?.chosen], [[], null]);
  });

  test('the AppSpec file names the container and the port for a CodeDeployToECS action', (t) => {
    const files = createPipelineProject({
      deployer: 'codedeploy',
      container: { name: 'web', image: '<IMAGE1_NAME>' },
    });
    const Configuration = { TaskDefinitionTemplatePath: 'deploy/blue.json' };
    const Stages = [
      { Actions: [{ ActionTypeId: { Provider: 'CodeDeployToECS' }, Configuration }] },
    ];
    const { result } = checkProject(t, {
      ...files,
      'deploy/blue.json': `${files[DEFINITION_FILE]}`,
      'deploy/appspec.yaml': `${files['deploy/appspec.yaml']}`.replace('Name: api', 'Name: web'),
      'pipeline.json': JSON.stringify({
        Resources: { Pipeline: { Type: 'AWS::CodePipeline::Pipeline', Properties: { Stages } } },
      }),
    });
    assert.deepEqual(
      [listProblems(result), describeChoices(result)],
      [[], ['deploy/blue.json: shop/Service']],
    );
  });

  for (const [run, expected] of [
    [`sed -i 's/TASK_CPU/512/g' ${DEFINITION_FILE}`, 'shop/Service'],
    [
      `sed -e "s|TASK_CPU|$CPU|" ${DEFINITION_FILE} > next.json && mv next.json ${DEFINITION_FILE}`,
      'shop/Service',
    ],
    [
      `jq '.cpu = "512"' ${DEFINITION_FILE} > next.json; cp next.json ${DEFINITION_FILE}`,
      'jq can change it before it is registered',
    ],
    [`python3 fill.py ${DEFINITION_FILE}`, 'python3 can change it before it is registered'],
    [`aws ecs describe-task-definition --task-definition shop > ${DEFINITION_FILE}`, undefined],
  ] as const) {
    test(`does not fail after ${run}`, (t) => {
      const files = {
        [WORKFLOW]: `jobs:\n  deploy:\n${stringify({ steps: [{ run }, createDeployStep()] }, { lineWidth: 0 }).replace(/^/gm, '    ')}`,
      };
      const { result } = checkProject(
        t,
        createPipelineProject({ task: { cpu: '1 x TASK_CPU' }, files }),
      );
      assert.deepEqual(listProblems(result), []);
      assert.deepEqual(
        describeChoices(result),
        expected ? [`${DEFINITION_FILE}: ${expected}`] : [],
      );
    });
  }

  test('a file that an option of register-task-definition overrides is listed', (t) => {
    const files = {
      [WORKFLOW]: formatWorkflow({ run: `${REGISTER}${DEFINITION_FILE} --cpu 256` }),
    };
    const { result } = checkProject(t, createPipelineProject({ task: { cpu: '300' }, files }));
    assert.deepEqual(listProblems(result), []);
    assert.deepEqual(describeChoices(result), [`${DEFINITION_FILE}: --cpu replaces a part of it`]);
  });

  test('a service of a nested stack gets its file', (t) => {
    const { 'shop.json': child = '', ...files } = createPipelineProject({ task: { cpu: '300' } });
    const Shop = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
    const root = JSON.stringify({ Resources: { Shop } });
    const { result } = checkProject(t, { ...files, 'child.json': child, 'root.json': root });
    assert.deepEqual(describeChoices(result), [`${DEFINITION_FILE}: root/Shop/Service`]);
    assert.equal(listProblems(result)[0]?.where?.file, DEFINITION_FILE);
  });

  test('a file that fits two services is a listed choice', (t) => {
    const { Service: Twin } = createServiceResources();
    const files = {
      [WORKFLOW]: formatWorkflow(createDeployStep({ service: `\${{ vars.SERVICE }}` })),
    };
    const { result } = checkProject(
      t,
      createPipelineProject({ task: { cpu: '300' }, resources: { Twin }, files }),
    );
    assert.deepEqual(listProblems(result), []);
    assert.deepEqual(listChoices(result)[0]?.alternatives, ['shop/Service', 'shop/Twin']);
  });

  test('each environment has the file that its name selects', (t) => {
    const files = createPipelineProject({ task: { cpu: '300' } });
    const step = (name: string) => createDeployStep({ 'task-definition': `deploy/${name}.json` });
    const project = {
      ...files,
      'deploy/prod.json': `${files[DEFINITION_FILE]}`,
      'deploy/dev.json': `${createPipelineProject()[DEFINITION_FILE]}`,
      [WORKFLOW]: formatWorkflow(step('dev'), step('prod')),
      'overcast-cfn.yml': 'environments: { dev: {}, prod: {} }',
    };
    const count = (...args: string[]) =>
      listProblems(checkProject(t, project, ...args).result).length;
    assert.deepEqual(
      [count('--environment', 'dev'), count('--environment', 'prod'), count()],
      [0, 1, 0],
    );
  });

  test('its image has a Dockerfile, which the bootstrap image of the template does not get', (t) => {
    const files = { Dockerfile: 'FROM scratch\nCOPY server /\nCMD ["/server"]\n' };
    const healthCheck = { command: ['CMD-SHELL', 'curl -f http://localhost/'] };
    for (const image of [`${REGISTRY}/shop:1`, '<IMAGE1_NAME>']) {
      const { result } = checkProject(
        t,
        createPipelineProject({ container: { image, healthCheck }, files }),
      );
      assert.equal(listChoices(result, 'dockerfile')[0]?.chosen, 'Dockerfile');
      assert.equal(result.verdict, 'stable');
      assert.deepEqual(
        listProblems(result).map(({ where }) => where?.file),
        [DEFINITION_FILE],
      );
    }
  });

  test('a secret in a variable is not shown', (t) => {
    const container = { environment: [{ name: 'API_TOKEN', value: 'tk-93hd72hs' }] };
    const task = (text: string) => JSON.stringify({ ...JSON.parse(text), cpu: '300' });
    const { result } = checkProject(t, createPipelineProject({ container, task }));
    assert.equal(listProblems(result).length, 1);
    assert.doesNotMatch(JSON.stringify(result), /93hd72hs/);
  });
});

describe('taskDefinitions in the configuration', () => {
  test('an empty list uses no file', (t) => {
    const files = { 'overcast-cfn.yml': 'taskDefinitions: []' };
    const { result } = checkProject(t, createPipelineProject({ task: { cpu: '300' }, files }));
    assert.deepEqual([listProblems(result), listChoices(result)], [[], []]);
  });

  for (const [entry, message] of [
    [
      `{ file: ${DEFINITION_FILE}, service: Servce }`,
      /no ECS service named Servce.*overcast-cfn.yml:2.*Did you mean "Service"/s,
    ],
    ['{ file: task.json, service: shop }', /task.json does not exist.*overcast-cfn.yml:2/s],
    [`{ file: ${DEFINITION_FILE} }`, /service.*overcast-cfn.yml:2/s],
  ] as const) {
    test(`${entry} is rejected with its position`, (t) => {
      const files = createPipelineProject({
        files: { 'overcast-cfn.yml': `taskDefinitions:\n  - ${entry}\n` },
      });
      const { code: status, stdout, stderr } = overcast(['check'], writeProjectFolder(t, files));
      assert.equal(status, 2);
      assert.match(stdout + stderr, message);
    });
  }
});
