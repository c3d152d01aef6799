import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { assertDefined } from '../../src/base/common/index.ts';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { createDockerCli, type DockerCli, listContainers } from './docker-cli.ts';
import { buildStandIn, DOCKER_CLI } from './stand-ins.ts';

const APP_IMAGE = 'registry.invalid/aws-client:1';
const PASSWORD = 'correct-horse-battery';

const docker = async (...args: string[]) =>
  (await promisify(execFile)(DOCKER_CLI, args)).stdout.trim();

const ROLE = `
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }]`;

function buildTemplate(resources: string, variables: string, hasRole = true): string {
  return `
Parameters:
  Password: { Type: String, NoEcho: true, Default: '' }
Resources:
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: main } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: web
      ${hasRole ? 'TaskRoleArn: !GetAtt Role.Arn' : ''}
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '1024'
      Memory: '2048'
      ContainerDefinitions:
        - Name: app
          Image: ${APP_IMAGE}
          Command: [sleep, infinity]
          LinuxParameters: { InitProcessEnabled: true }
          Environment: [${variables}]
  Web:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, ServiceName: web, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } }
${ROLE}${resources}`;
}

/** Runs Python in the task's container, and returns the lines that it prints. */
async function runPython(cli: DockerCli, code: string): Promise<string[]> {
  const app = (await cli.containers()).find(
    ({ Labels }) => Labels['overcast-cfn.container'] === 'app',
  );
  const prelude = 'import boto3, json, socket, urllib.request\nfrom os import environ as env\n';
  const id = assertDefined(app, 'the task is running').Id;
  return (await docker('exec', id, 'python3', '-c', prelude + code)).split('\n');
}

async function deploy(cli: DockerCli, template: string, options = '') {
  cli.write('web.yaml', template);
  const output = await cli.json(
    `deploy web.yaml --runtime docker --region eu-west-1 ${options}`.trim(),
  );
  assert.equal(output.code, 0, output.stderr);
  return output;
}

const listAll = ({ folder }: DockerCli) =>
  listContainers(`overcast-cfn.state-folder=${join(folder, '.overcast-cfn')}`);

const queue = (name: string, more = '') => `
  ${name}: { Type: AWS::SQS::Queue, Properties: { QueueName: ${name}, ${more} } }`;

const LIST_QUEUES = `
print(*sorted(url.split('/')[-1] for url in boto3.client('sqs').list_queues()['QueueUrls']))`;

describe('AWS calls from containers', { concurrency: 2 }, () => {
  before(() => Promise.all([buildStandIn('moto', MOTO_IMAGE), buildStandIn('node', APP_IMAGE)]));

  test("the emulator has the deployment's resources, follows updates and is filled again", async (t) => {
    const cli = createDockerCli(t);
    const key = (name: string) => `KeySchema: [{ AttributeName: ${name}, KeyType: HASH }]`;
    const kept = (index: string) => `${queue('Dead')}
  ${queue('Jobs', 'VisibilityTimeout: 7, RedrivePolicy: { deadLetterTargetArn: !GetAtt Dead.Arn, maxReceiveCount: 2 }')}
  Topic: { Type: AWS::SNS::Topic }
  Table:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      TableName: items
      ${key('id')}
      AttributeDefinitions: [{ AttributeName: id, AttributeType: S }]
      ${index}
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: !Ref Password } }
  Url: { Type: AWS::SSM::Parameter, Properties: { Name: /app/url, Type: String, Value: !Ref Jobs } }`;
    const removed = `
  Files: { Type: AWS::S3::Bucket, Properties: { BucketName: files } }
  Subscription:
    Type: AWS::SNS::Subscription
    Properties: { TopicArn: !Ref Topic, Protocol: sqs, Endpoint: !GetAtt Jobs.Arn, RawMessageDelivery: true }`;
    const variables = ['Jobs', 'Topic', 'Secret'].map((id) => `{ Name: ${id}, Value: !Ref ${id} }`);
    const password = `--parameter-overrides Password=${PASSWORD}`;
    const first = await deploy(cli, buildTemplate(kept('') + removed, `${variables}`), password);
    const results = await runPython(
      cli,
      `
sqs, s3 = boto3.client('sqs'), boto3.client('s3')
boto3.client('sns').publish(TopicArn=env['Topic'], Message='hello')
own = boto3.client('sqs', endpoint_url=env['Jobs'].rsplit('/', 2)[0])
print(own.receive_message(QueueUrl=env['Jobs'])['Messages'][0]['Body'])
found = sqs.get_queue_attributes(QueueUrl=env['Jobs'], AttributeNames=['All'])['Attributes']
print(found['QueueArn'], found['VisibilityTimeout'], json.loads(found['RedrivePolicy'])['maxReceiveCount'])
for key in ['a', 'b/c d+e&f', '../items']: s3.put_object(Bucket='files', Key=key, Body=b'text', ACL='public-read')
print(urllib.request.urlopen(env['AWS_ENDPOINT_URL'].replace('//', '//files.') + '/a').read().decode())
boto3.client('dynamodb').put_item(TableName='items', Item={'id': {'S': '1'}})
print(boto3.client('secretsmanager').get_secret_value(SecretId=env['Secret'])['SecretString'])
print(boto3.client('ssm').get_parameter(Name='/app/url')['Parameter']['Value'] == env['Jobs'])
print(socket.gethostbyname('sqs.eu-west-1.amazonaws.com') == socket.gethostbyname(env['AWS_ENDPOINT_URL'][7:].split(':')[0]))`,
    );
    const attributes = 'arn:aws:sqs:eu-west-1:000000000000:Jobs 7 2';
    assert.deepEqual(results, ['hello', attributes, 'text', PASSWORD, 'True', 'True']);

    const index = `GlobalSecondaryIndexes: [{ IndexName: byId, ${key('id')}, Projection: { ProjectionType: ALL } }]`;
    const updated = buildTemplate(kept(index) + queue('New'), `${variables}`);
    const second = await deploy(cli, updated, password);
    assert.doesNotMatch(first.stderr + second.stderr, /the AWS mock/i);
    const describe = `${LIST_QUEUES}
print(len(boto3.client('s3').list_buckets()['Buckets']), len(boto3.client('sns').list_subscriptions()['Subscriptions']))
print(boto3.client('dynamodb').scan(TableName='items', IndexName='byId')['Count'])`;
    assert.deepEqual(await runPython(cli, describe), ['Dead Jobs New', '0 0', '1']);

    const all = await listAll(cli);
    const emulator = all.find(({ Labels }) => Labels['overcast-cfn.backing']?.startsWith('aws-'));
    await docker('restart', assertDefined(emulator, 'the mock is running').Id);
    await deploy(cli, buildTemplate(kept(index), `${variables}`), password);
    assert.deepEqual(await runPython(cli, LIST_QUEUES), ['Dead Jobs']);

    const files = readdirSync(join(cli.folder, '.overcast-cfn'), {
      recursive: true,
      withFileTypes: true,
    })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
    assert.ok(!JSON.stringify([files, all, first, second]).includes(PASSWORD));
    assert.equal((await cli.run('delete web')).code, 0);
    assert.deepEqual(await listAll(cli), []);
  });

  test('the calls of boto3 are reported until the role grants them', async (t) => {
    const cli = createDockerCli(t);
    const resources = `${queue('Jobs')}
  Topic: { Type: AWS::SNS::Topic }
  Files: { Type: AWS::S3::Bucket, Properties: { BucketName: files } }
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { Name: token, SecretString: opaque } }
  Table:
    Type: AWS::DynamoDB::Table
    Properties: { TableName: items, BillingMode: PAY_PER_REQUEST, KeySchema: [{ AttributeName: id, KeyType: HASH }],
      AttributeDefinitions: [{ AttributeName: id, AttributeType: S }] }`;
    const variables = ['Jobs', 'Topic'].map((id) => `{ Name: ${id}, Value: !Ref ${id} }`).join();
    const listDenied = async (grants: readonly (readonly string[])[]) => {
      const statements = grants.map(
        ([action, arn]) => `{ Effect: Allow, Action: '${action}', Resource: ${arn} }`,
      );
      const policy = `
  Policy:
    Type: AWS::IAM::RolePolicy
    Properties: { PolicyName: own, RoleName: !Ref Role, PolicyDocument: { Statement: [${statements}] } }`;
      const template = buildTemplate(resources + (grants.length > 0 ? policy : ''), variables);
      const { result } = await deploy(cli, template);
      assert.ok(!JSON.stringify(result).includes(PASSWORD));
      return result.diagnosis
        .filter(({ code }) => code === 'AWS-CALL-DENIED')
        .flatMap(({ evidence }) => evidence.map(({ text }) => /called (.*?), but/.exec(text)?.[1]));
    };
    assert.deepEqual(await listDenied([]), []);
    await runPython(
      cli,
      `
from botocore.config import Config
s3, table, body = boto3.client('s3'), boto3.client('dynamodb'), '${PASSWORD}'
boto3.client('sts').get_caller_identity()
boto3.client('sqs').send_message_batch(QueueUrl=env['Jobs'], Entries=[{'Id': '1', 'MessageBody': body}])
boto3.client('sns').publish(TopicArn=env['Topic'], Message=body)
s3.put_object(Bucket='files', Key='in/a b', Body=body)
hosted = boto3.client('s3', endpoint_url=env['AWS_ENDPOINT_URL'], config=Config(s3={'addressing_style': 'virtual'}))
hosted.copy_object(Bucket='files', Key='out/c', CopySource='files/in/a b')
hosted.list_objects_v2(Bucket='files')
s3.delete_objects(Bucket='files', Delete={'Objects': [{'Key': 'out/c'}]})
table.transact_write_items(TransactItems=[{'Put': {'TableName': 'items', 'Item': {'id': {'S': body}}}}])
table.batch_get_item(RequestItems={'items': {'Keys': [{'id': {'S': body}}]}})
boto3.client('secretsmanager').get_secret_value(SecretId='token')
boto3.client('ssm').get_parameters_by_path(Path='/app')
boto3.client('sqs', aws_access_key_id='test', aws_secret_access_key='test').list_queues()
# The query protocol of older SDKs.

scope = 'AWS4-HMAC-SHA256 Credential=' + boto3.Session().get_credentials().access_key + '/20200101/eu-west-1/sqs/aws4_request,'
try: urllib.request.urlopen(urllib.request.Request(env['Jobs'], b'Action=PurgeQueue', {'Authorization': scope}))
except urllib.error.HTTPError: pass`,
    );
    const path = 'arn:aws:ssm:eu-west-1:000000000000:parameter/app';
    const first = [
      ['sqs:SendMessage', '!GetAtt Jobs.Arn', 'Jobs'],
      ['sns:Publish', '!Ref Topic', 'Topic'],
      ['s3:PutObject', "'arn:aws:s3:::files/in/a b'", 'Files/in/a b'],
      ['s3:PutObject', "'arn:aws:s3:::files/out/c'", 'Files/out/c'],
      ['s3:GetObject', "'arn:aws:s3:::files/in/a b'", 'Files/in/a b'],
      ['s3:ListBucket', '!GetAtt Files.Arn', 'Files'],
    ];
    const second = [
      ['s3:DeleteObject', "'arn:aws:s3:::files/out/c'", 'Files/out/c'],
      ['dynamodb:PutItem', '!GetAtt Table.Arn', 'Table'],
      ['dynamodb:BatchGetItem', '!GetAtt Table.Arn', 'Table'],
      ['secretsmanager:GetSecretValue', '!Ref Secret', 'Secret'],
      ['ssm:GetParametersByPath', `'${path}'`, path],
      ['sqs:PurgeQueue', '!GetAtt Jobs.Arn', 'Jobs'],
    ];
    const format = (grants: string[][]) => grants.map(([action, , name]) => `${action} on ${name}`);
    assert.deepEqual(await listDenied(first), format(second));
    assert.deepEqual(await listDenied(second), format(first));
    assert.deepEqual(await listDenied([...first, ...second]), []);
  });

  test('a task without a role gets metadata, but no credentials and no emulator', async (t) => {
    const cli = createDockerCli(t);
    const variables = '{ Name: Jobs, Value: !Ref Jobs }, { Name: AWS_EXECUTION_ENV, Value: own }';
    await deploy(cli, buildTemplate(queue('Jobs'), variables, false));
    const results = await runPython(
      cli,
      `
get = lambda path: json.load(urllib.request.urlopen(env['ECS_CONTAINER_METADATA_URI_V4'] + path))
print(env['AWS_EC2_METADATA_DISABLED'] == 'true' and boto3.Session().get_credentials(), env['AWS_EXECUTION_ENV'])
own, task = get(''), get('/task')
print(own['Networks'][0]['IPv4Addresses'] == [socket.gethostbyname(socket.gethostname())], task['Containers'] == get('/taskWithTags')['Containers'] == [own])
print(get('/stats')['memory_stats']['limit'], list(get('/task/stats')) == [own['DockerId']])
print(task['TaskARN'], task['Family'], task['Revision'], task['ServiceName'])`,
    );
    const [container] = await cli.containers();
    const arn = `arn:aws:ecs:eu-west-1:000000000000:task/main/${container?.Labels['overcast-cfn.task']}`;
    assert.deepEqual(results, ['None own', 'True True', `${2 ** 31} True`, `${arn} web 1 web`]);
    const backing = (await listAll(cli)).flatMap(
      ({ Labels }) => Labels['overcast-cfn.backing'] ?? [],
    );
    assert.deepEqual(backing, ['metadata']);
  });

  test("a user's emulator on a loopback port is reachable, and keeps what it already had", async (t) => {
    const cli = createDockerCli(t);
    const endpoint = 'http://127.0.0.1:45661';
    const id = await docker(
      ...['run', '--detach', '--pull', 'never', '--network', 'host'],
      ...['--env', 'MOTO_ACCOUNT_ID=000000000000', MOTO_IMAGE, '-H', '127.0.0.1', '-p', '45661'],
    );
    t.after(() => docker('rm', '--force', id));
    const callSqs = async (action: string, input: object) => {
      const headers = {
        authorization: 'AWS4-HMAC-SHA256 Credential=test/20200101/eu-west-1/sqs/aws4_request,',
        'content-type': 'application/x-amz-json-1.0',
        'x-amz-target': `AmazonSQS.${action}`,
      };
      return (
        await fetch(endpoint, { method: 'POST', headers, body: JSON.stringify(input) })
      ).json();
    };
    while (!(await callSqs('CreateQueue', { QueueName: 'Theirs' }).catch(() => false)))
      await sleep(100, undefined, { signal: t.signal });
    const resources = queue('Theirs') + queue('Ours');
    await deploy(cli, buildTemplate(resources, ''), `--aws-endpoint ${endpoint}`);
    await deploy(cli, buildTemplate(resources + queue('Added'), ''));
    assert.deepEqual(await runPython(cli, LIST_QUEUES), ['Added Ours Theirs']);
    assert.equal((await cli.run('delete web')).code, 0);
    assert.deepEqual(await callSqs('ListQueues', {}), {
      QueueUrls: [`${endpoint}/000000000000/Theirs`],
    });
    assert.deepEqual(await listAll(cli), []);
  });
});
