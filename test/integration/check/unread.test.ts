// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub uses the same syntax.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../src/base/common/index.ts';
import { toForwardSlashes } from '../../../src/base/host/index.ts';
import { check, deploy } from '../../../src/index.ts';
import { renderCheck, renderResult } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

type Files = Record<string, string>;

const format = (body: object) => JSON.stringify(body, null, 2);
/** Fails with any size but 512, 1024 or 2048. */
const WEB = format({
  Parameters: { Size: { Type: 'String', Default: '512' }, Token: { Type: 'String', Default: '' } },
  Resources: createServiceResources({ task: { Memory: { Ref: 'Size' } } }),
});
const SOUND = '{"Size": "1024"}';
const COMMAND = 'aws cloudformation deploy --stack-name web --template-file web.json';

function createImporter(name: JsonValue, rest: JsonObject = {}): string {
  const task = { Tags: [{ Key: 'queue', Value: { 'Fn::ImportValue': name } }] };
  return format({ Resources: createServiceResources({ task }), ...rest });
}

const createExporter = (name: string, indentation = '') => `Resources:
  Jobs:
    Type: AWS::SQS::Queue
${indentation}    Properties: {}
Outputs:
  Url:
    Value: !Ref Jobs
    Export:
      Name: ${name}
`;

async function run(t: TestContext, files: Files, options: Parameters<typeof check>[0] = {}) {
  const directory = writeFiles(createTempDir(t), { 'web.json': WEB, ...files });
  return (await check({ directory, predict: false, ...options })).result;
}

const render = (result: ResultDocument) =>
  (result.project ? renderCheck : renderResult)(result, { color: 0, verbose: false });
const listUnread = ({ project }: ResultDocument) =>
  project?.choices.filter(({ kind }) => kind === 'file').map(({ subject }) => subject);
const listWarnings = ({ diagnosis }: ResultDocument, code: string) =>
  diagnosis.filter((one) => one.code === code && one.severity === 'warning');

describe('a malformed file that check would have used', () => {
  const importer = { 'web.json': createImporter('queue-JobsUrl') };
  const rows: readonly [path: string, text: string, line: number, others?: Files][] = [
    ['params/prod/web.json', '{\n"Token": "hunter2",}', 2, { 'params/dev/web.json': SOUND }],
    ['parameters.json', '[\n{"ParameterKey": "Token"\n"ParameterValue": "hunter2"}]', 3],
    ['web-params.json', '{"Parameters": {\n"Size": \'512\'}, "Tags": {"a":"b","c":"d"}}', 2],
    ['web.params.json', '[\n"Size=512"\n"Token=hunter2"]', 3],
    ['params.json', '{\n<<<<<<< HEAD\n"Size": "512"\n=======\n"Size": "1024"\n>>>>>>> b\n}', 2],
    ['params.yml', 'Size: 512\nToken: hunter2: a\n', 2],
    ['prod.yml', 'template-file-path: web.json\nparameters:\n  Size: a: b\n', 3],
    ['samconfig.toml', '[default.deploy.parameters]\nparameter_overrides = "Token=hunter2\n', 2],
    ['samconfig.yaml', 'default:\n  deploy:\n    parameters: a: b\n', 3],
    [
      'sam/values.yaml',
      'Size: a: b',
      1,
      {
        'samconfig.toml':
          '[default.deploy.parameters]\nparameter_overrides = "file://sam/values.yaml"',
      },
    ],
    ['.taskcat.yml', 'tests:\n  one:\n    template: web.json\n    regions: a: b\n', 4],
    ['app/cdk.json', '{\n"app": "node app.js",\n}', 3],
    ['app/cdk.context.json', '{\n"a" 1}', 2, { 'app/cdk.json': '{"app": "node app.js"}' }],
    ['deploy.sh', `set -e\n${COMMAND} \\\n  --parameter-overrides "Size=512 Token=hunter2\n`, 3],
    [
      '.github/workflows/deploy.yml',
      `jobs:\n  a: b: c\n    steps:\n      - run: ${COMMAND} --parameter-overrides Size=512\n`,
      2,
    ],
    ['queue.yml', createExporter('queue-JobsUrl', '\t'), 4, importer],
    ['infra/queue.yml', createExporter("!Sub '${AWS::StackName}-JobsUrl'", '\t'), 4, importer],
    [
      'queue.json',
      format({
        Resources: { Jobs: { Type: 'AWS::SQS::Queue' } },
        Outputs: {
          Url: { Value: 'a', Export: { Name: { 'Fn::Join': ['-', ['queue', 'JobsUrl']] } } },
        },
      }).replace('Queue"', 'Queue",'),
      5,
      importer,
    ],
    [
      'root.yml',
      'Resources:\n  Web:\n    Type: AWS::CloudFormation::Stack\n\tProperties: { TemplateURL: web.json }',
      4,
    ],
  ];
  for (const [path, text, line, others] of rows) {
    test(`is invalid, with the line and without its secrets: ${path}`, async (t) => {
      const result = await run(t, { ...others, [path]: text });
      const [error] = result.diagnosis.filter(({ severity }) => severity === 'error');
      assert.equal(result.verdict, 'invalid');
      const file = toForwardSlashes(error?.where?.file ?? '');
      assert.deepEqual([file.endsWith(path), error?.where?.line], [true, line]);
      assert.deepEqual(listUnread(result), []);
      assert.doesNotMatch(JSON.stringify(result), /hunter2/);
    });
  }
});

describe('a file that check cannot read and does not need', () => {
  const padding = '# padding\n';
  const rows: readonly [path: string, text: string, others?: Files][] = [
    ['params/dev/web.json', '{"Size": "512",}', { 'params/prod/web.json': SOUND }],
    ['params.example.json', '{"Size": ...}'],
    ['params.json', '{"Size": ${SIZE}}'],
    ['params/prod.json', ''],
    ['web.properties', 'Size=512\nToken\n'],
    [
      'samconfig-dev.toml',
      '[default.deploy',
      { 'params.json': SOUND, 'samconfig.toml': '[default.deploy.parameters]\nstack_name="a"' },
    ],
    ['.taskcat.yml', 'tests:\n  one:\n    template: web.json\n  a: b: c', { 'params.json': SOUND }],
    ['queue.yml', createExporter('other-Url', '\t')],
    [
      'copy/queue.yml',
      createExporter('queue-JobsUrl', '\t'),
      { 'web.json': createImporter('queue-JobsUrl'), 'queue.yml': createExporter('queue-JobsUrl') },
    ],
    ['deploy.sh', `${COMMAND}\n${padding.repeat(30_000)}`],
    ['large.yml', `${createExporter('a')}${padding.repeat(510_000)}`],
    ['parameters.json', `{"Size": "300", "Token": "${'a'.repeat(200_000)}"}`],
    [
      'params/prod/web.json',
      '{"Size": "512",}',
      { 'own.json': SOUND, 'overcast-cfn.yml': 'stacks: { web: { parametersFile: own.json } }' },
    ],
  ];
  for (const [path, text, others] of rows) {
    test(`is listed: ${path}`, async (t) => {
      const result = await run(t, { ...others, [path]: text });
      assert.deepEqual([result.verdict, listUnread(result)], ['stable', [path]]);
      assert.ok(render(result).includes(`file ${path}: not read`));
    });
  }

  test('is not mentioned if it is unrelated or test data', async (t) => {
    const result = await run(t, {
      'tsconfig.json': '{ // Size\n"compilerOptions": {"strict": true,},}',
      'notes.txt': 'The Size of a task\nis in the template.',
      'test/fixtures/params.json': '{"Size": "512",}',
    });
    assert.deepEqual([result.verdict, listUnread(result)], ['stable', []]);
  });

  const command = `${COMMAND} --parameter-overrides Size=300\n`;
  const readable: Files = {
    'deploy.sh': `${padding.repeat(10_000)}${command}`,
    '.github/workflows/a.yml': format({
      jobs: { a: { steps: [{ run: padding.repeat(3000) + command }] } },
    }),
    'params.yml': '{Size: 300}',
  };
  for (const [path, text] of Object.entries(readable)) {
    test(`a long or unusual file is read: ${path}`, async (t) => {
      assert.equal((await run(t, { [path]: text })).verdict, 'failed');
    });
  }
});

describe('--environment', () => {
  const specific = { 'params/dev/web.json': SOUND, 'params/prod/web.json': SOUND };
  const general = { ...specific, 'params/web.json': SOUND };
  const templates = { 'web.json': '', 'web-dev.json': WEB, 'web-prod.json': WEB };
  const colors = { 'params/blue/web.json': SOUND, 'params/green/web.json': SOUND };
  const unknown: readonly [Files, name: string, hint: RegExp][] = [
    [specific, 'prdo', /Did you mean "prod"/],
    [specific, 'staging', /Use one of: dev, prod\./],
    [general, 'producton', /Did you mean "prod"/],
    [general, 'staging', /Use one of: default, dev, prod\./],
    [general, 'dev2', /Use one of: default, dev, prod\./],
    [templates, 'dve', /Did you mean "dev"/],
    [templates, 'qa', /Use one of: dev, prod\./],
    [colors, 'gren', /Did you mean "green"/],
  ];
  for (const [files, environment, hint] of unknown) {
    test(`rejects ${environment} among ${Object.keys(files)}`, async (t) => {
      await assert.rejects(run(t, files, { environment }), { code: 'InvalidOption', hint });
    });
  }

  const known: readonly [Files, name: string][] = [
    [{}, 'prod'],
    [{ 'web.json': '', 'demo/web.json': WEB }, 'prod'],
    [specific, 'production'],
    [general, 'default'],
    [templates, 'prod'],
    [colors, 'blue'],
    [{ ...specific, 'params/qa/web.json': '{}' }, 'qa'],
    [{ ...specific, 'samconfig.toml': '[qa.deploy.parameters]\ns3_prefix = "a"' }, 'qa'],
    [{ ...specific, 'overcast-cfn.yml': 'environments: { edge: {} }' }, 'edge'],
    [{ ...specific, 'params/prod/web.json': '{"Size": "512",}' }, 'dev'],
  ];
  for (const [files, environment] of known) {
    test(`accepts ${environment} among ${Object.keys(files)}`, async (t) => {
      assert.equal((await run(t, files, { environment })).verdict, 'stable');
    });
  }
});

describe('an import that gets a placeholder', () => {
  const queue = createExporter('queue-JobsUrl');
  const staged = { Parameters: { STAGE: { Type: 'String', Default: 'dev' } } };
  const own = { Outputs: { A: { Value: 'a', Export: { Name: 'web-A' } } } };
  const rows: readonly [name: string, warning: RegExp | undefined, rest?: JsonObject][] = [
    ['queue-JobUrl', /queue\.yml exports queue-JobsUrl/],
    ['queue-JobsURL', /queue\.yml exports queue-JobsUrl/],
    ['queue_JobsUrl', /No export can be named .* Use queue-JobsUrl/],
    ['network.VpcId', /No export can be named/],
    ['web-A', /its own export/, own],
    ['${images-url}:1', /No export can be named .* does not replace \$\{images-url\}/],
    ['${AWS::StackName}-Url', /Fn::Sub/],
    ['${Stage}-JobsUrl', /Fn::Sub/],
    ['${STAGE}-JobsUrl', /Fn::Sub/, staged],
    ['$STAGE-JobsUrl', /Fn::Sub/, staged],
    ['{STAGE}-JobsUrl', /Fn::Sub/, staged],
    ['${STAGE}-jobs.url', /No export can be named .* Use the name/],
    ['${STAGE}-JobsUrl', undefined],
    ['${STAGE:-dev}-JobsUrl', undefined],
    ['${opt:stage}-JobsUrl', undefined],
    ['{{ stage }}-JobsUrl', undefined],
    ['__STAGE__-JobsUrl', undefined],
    ['queue-JobsUrl2', undefined],
    ['network-VpcId', undefined],
  ];
  for (const [name, warning, rest] of rows) {
    test(`is ${warning ? '' : 'not '}reported: ${name}`, async (t) => {
      const result = await run(t, { 'web.json': createImporter(name, rest), 'queue.yml': queue });
      const found = listWarnings(result, 'IMPORT-UNMATCHED');
      assert.equal(found.length, warning ? 1 : 0);
      if (warning) assert.match(`${found[0]?.title} ${found[0]?.hint}`, warning);
    });
  }

  test('is reported in a nested stack that lacks Fn::Sub', async (t) => {
    const Web = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'web.json' } };
    const files = {
      'root.json': format({ Resources: { Web } }),
      'web.json': createImporter('${Stage}-Url'),
    };
    assert.equal(listWarnings(await run(t, files), 'IMPORT-UNMATCHED').length, 1);
  });

  test('is not reported if Fn::Sub inserts a placeholder', async (t) => {
    const Parameters = { Domain: { Type: 'String' } };
    const files = { 'web.json': createImporter({ 'Fn::Sub': '${Domain}-Url' }, { Parameters }) };
    assert.deepEqual(listWarnings(await run(t, files), 'IMPORT-UNMATCHED'), []);
  });
});

describe('a parameter without a default', () => {
  const web = WEB.replace(/,\s*"Default": "512"/, ', "AllowedValues": ["512"]');
  const rows: readonly [script: string, isReported: boolean][] = [
    [COMMAND, true],
    [`${COMMAND} --region "$REGION" --parameter-overrides Token=$TOKEN`, true],
    [`${COMMAND} --parameter-overrides Size=$SIZE`, false],
    [`${COMMAND} --parameter-overrides file://values.json`, false],
    [`${COMMAND} --parameter-overrides $(cat values)`, false],
    [`${COMMAND} "$@"`, false],
    [`${COMMAND} --no-fail-on-empty-changeset $EXTRA`, false],
    [`${COMMAND}\n${COMMAND} --parameter-overrides Size=512`, false],
  ];
  for (const [script, isReported] of rows) {
    test(`is ${isReported ? '' : 'not '}reported for ${script.replaceAll(COMMAND, 'deploy')}`, async (t) => {
      const result = await run(t, { 'web.json': web, 'deploy.sh': script });
      assert.equal(listWarnings(result, 'PARAMETER-NOT-PASSED').length, Number(isReported));
    });
  }
});

describe('a run without a service', () => {
  const { Service, ...others } = createServiceResources({});
  const switched = {
    'web.json': format({
      Parameters: { On: { Type: 'String', Default: 'no' } },
      Conditions: { IsOn: { 'Fn::Equals': [{ Ref: 'On' }, 'yes'] } },
      Resources: { ...others, Service: { ...(Service as JsonObject), Condition: 'IsOn' } },
    }),
  };

  test('is undetermined if only a default switches the services off', async (t) => {
    const result = await run(t, switched);
    assert.deepEqual([result.verdict, result.stacks[0]?.verdict], ['undetermined', 'undetermined']);
    assert.match(listWarnings(result, 'SERVICE-NOT-CHECKED')[0]?.hint ?? '', /On=<value>/);
  });

  test('checks the service if a script enables it in a later step', async (t) => {
    const script = ['no', 'yes Token=$A'].map(
      (value) => `${COMMAND} --parameter-overrides On=${value}`,
    );
    const result = await run(t, { ...switched, 'deploy.sh': script.join('\n') });
    assert.ok(result.stacks[0]?.resources.some(({ logicalId }) => logicalId === 'Service'));
  });

  test('is stable and says so if the user or the project decides it', async (t) => {
    for (const result of [
      await run(t, switched, { parameterOverrides: { On: 'no' } }),
      await run(t, switched, { ignore: ['SERVICE-NOT-CHECKED'] }),
      await run(t, { ...switched, 'params.json': '{"On": "no"}' }),
    ]) {
      assert.equal(result.verdict, 'stable');
      assert.match(render(result), /IsOn switches this service off[\s\S]*no service checked/);
    }
  });

  test('keeps its verdict whether or not the stack of another service is valid', async (t) => {
    const invalid = format({
      Resources: { ...others, Service: { ...(Service as JsonObject), DependsOn: 'Gone' } },
    });
    const { stacks } = await run(t, { ...switched, 'api.json': invalid });
    assert.deepEqual(stacks.map((one) => `${one.stackName} ${one.verdict}`).sort(), [
      'api invalid',
      'web stable',
    ]);
  });

  test('names the absent service if another one ran', async (t) => {
    const result = await run(t, { ...switched, 'api.json': WEB });
    assert.equal(result.verdict, 'stable');
    assert.match(render(result), /web\/Service: not used/);
    assert.doesNotMatch(render(result), /no service checked/);
  });

  test('deploy stays stable and says so', async (t) => {
    const target = join(writeFiles(createTempDir(t), { 'a.yml': createExporter('a') }), 'a.yml');
    const { result } = await deploy({ target, ephemeral: true, runtime: 'simulation' });
    assert.match(render(result), /^STABLE .*no service checked/m);
  });
});

describe('an interrupted run', () => {
  const interruptible = (interrupt: () => void) => interrupt();

  test('of check is undetermined', async (t) => {
    const result = await run(t, { 'api.json': WEB }, { interruptible });
    assert.deepEqual([result.verdict, result.localVerdict], ['undetermined', 'undetermined']);
    assert.match(render(result), /^UNDETERMINED {2}Interrupted/m);
  });

  test('of deploy is undetermined', async (t) => {
    const target = join(writeFiles(createTempDir(t), { 'web.json': WEB }), 'web.json');
    const options = { target, ephemeral: true, runtime: 'simulation', interruptible } as const;
    const { result, interrupted } = await deploy(options);
    assert.deepEqual(
      [result.verdict, result.interrupted, interrupted],
      ['undetermined', true, true],
    );
  });
});
