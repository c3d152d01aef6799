/** What a start of a pull request check gets from the servers around it. */

import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createRepository } from '../integration/check/sample-repository.ts';
import { createServiceResources } from '../support/stack-folder.ts';
import { createCli } from './docker-cli.ts';
import { DOCKER_CLI, ensureStandIn } from './stand-ins.ts';

const CHECK = 'check --runtime docker --base HEAD --only-new --fail-on warning --start-watch 1s';
const READY = 'touch /tmp/ready; sleep 600';
const HealthCheck = { Command: ['CMD', 'test', '-f', '/tmp/ready'] };
const ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:database-AbCdEf';

function createProject(t, base: string, change: string, container: object, others = {}) {
  const task = {
    ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
    ...('Role' in others && { TaskRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } }),
  };
  const own = { Name: 'api', Image: 'registry.invalid/api:latest', HealthCheck, ...container };
  const files = {
    'api.json': JSON.stringify(
      { Resources: { ...createServiceResources({ task, container: own }), ...others } },
      null,
      1,
    ),
    'overcast-cfn.yml': 'images: [{ image: api, dockerfile: api/Dockerfile }]\n',
    'api/Dockerfile': 'FROM postgres:17\nCOPY start.sh /\nENTRYPOINT ["sh", "-e", "/start.sh"]\n',
    'api/start.sh': `${base}\n${READY}`,
  };
  const folder = createRepository(t, files, { 'api/start.sh': `${change}\n${READY}` });
  const configure = (entry: string) =>
    writeFiles(folder, { 'overcast-cfn.yml': files['overcast-cfn.yml'] + entry });
  return {
    configure,
    check: () => createCli(folder, true, { CDK_DOCKER: DOCKER_CLI }).json(CHECK),
  };
}

describe('the start of a changed service', { concurrency: true }, () => {
  before(async () => {
    await ensureStandIn('postgres', 'postgres:17');
    await ensureStandIn('moto', MOTO_IMAGE);
  });

  const query = 'psql "$DATABASE_URL" -c "select 1"';

  test('gets a database outside the stacks through the printed entry', async (t) => {
    const Secrets = [{ Name: 'DATABASE_URL', ValueFrom: ARN }];
    const { check, configure } = createProject(t, query, `echo starting; ${query}`, { Secrets });
    const first = await check();
    const { remedy = '' } = first.result.checklist.find(({ kind }) => kind === 'start');
    assert.match(remedy, /servers:/, first.stdout);
    configure(remedy.slice(remedy.indexOf('containers:')));
    const { result, stdout } = await check();
    assert.deepEqual(
      [result.verdict, result.project.services[0].outcome],
      ['stable', 'healthy'],
      stdout,
    );
  });

  test('gets the database of its stack, although the simulation cannot create that', async (t) => {
    const Database = {
      Type: 'AWS::RDS::DBInstance',
      DeletionPolicy: 'Delete',
      Properties: {
        Engine: 'postgres',
        DBInstanceClass: 'db.t3.micro',
        AllocatedStorage: '20',
        MasterUsername: 'app',
        MasterUserPassword: 'short',
      },
    };
    const Value = {
      'Fn::Sub': `postgresql://app:short@\${Database.Endpoint.Address}:\${Database.Endpoint.Port}/postgres`,
    };
    const container = { Environment: [{ Name: 'DATABASE_URL', Value }] };
    const { result, stdout } = await createProject(t, query, `echo starting; ${query}`, container, {
      Database,
    }).check();
    assert(
      result.diagnosis.some(({ logicalId }) => logicalId === 'Database'),
      stdout,
    );
    assert.equal(result.project.services[0].outcome, 'healthy', stdout);
  });

  test('is warned about a denied AWS call, which is new only if the base does not make it', async (t) => {
    const call = (operation: string) =>
      `curl -s --aws-sigv4 aws:amz:us-east-1:sqs -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" -H "X-Amz-Target: AmazonSQS.${operation}" -H "Content-Type: application/x-amz-json-1.0" -d "{\\"QueueUrl\\":\\"$QUEUE\\"}" "$AWS_ENDPOINT_URL/"`;
    const Statement = [
      {
        Effect: 'Allow',
        Principal: { Service: 'ecs-tasks.amazonaws.com' },
        Action: 'sts:AssumeRole',
      },
    ];
    const others = {
      Queue: { Type: 'AWS::SQS::Queue' },
      Role: { Type: 'AWS::IAM::Role', Properties: { AssumeRolePolicyDocument: { Statement } } },
    };
    const container = { Environment: [{ Name: 'QUEUE', Value: { Ref: 'Queue' } }] };
    const old = call('GetQueueAttributes');
    for (const [added, isNew] of [
      ['echo starting', false],
      [call('PurgeQueue'), true],
    ]) {
      const { result, stdout } = await createProject(
        t,
        old,
        `${old}\n${added}`,
        container,
        others,
      ).check();
      const denied = result.diagnosis.filter(({ code }) => code === 'AWS-CALL-DENIED');
      assert.notDeepEqual(denied, [], stdout);
      assert.equal(
        denied.some(({ introduced }) => introduced),
        isNew,
        stdout,
      );
    }
  });
});
