/** An Aurora cluster and a task definition with an environment value, as Copilot's stacks have them. */
import assert from 'node:assert/strict';
import type { TestServer } from '../support/serve.ts';

export const TASK_VALUE = 'token-of-the-task';

export const DATABASE_RESOURCES = {
  Database: {
    Type: 'AWS::RDS::DBCluster',
    Properties: {
      DBClusterIdentifier: 'orders',
      Engine: 'aurora-postgresql',
      MasterUsername: 'postgres',
      MasterUserPassword: 'only-for-tests',
      ServerlessV2ScalingConfiguration: { MinCapacity: 0.5, MaxCapacity: 2 },
    },
  },
  DatabaseWriter: {
    Type: 'AWS::RDS::DBInstance',
    Properties: {
      DBInstanceIdentifier: 'orders-writer',
      DBClusterIdentifier: { Ref: 'Database' },
      DBInstanceClass: 'db.serverless',
      Engine: 'aurora-postgresql',
    },
  },
  ReportTask: {
    Type: 'AWS::ECS::TaskDefinition',
    Properties: {
      Family: 'report',
      ContainerDefinitions: [
        {
          Name: 'report',
          Image: 'report',
          Memory: 512,
          Environment: [{ Name: 'TOKEN', Value: TASK_VALUE }],
        },
      ],
    },
  },
};

/** Sends a Query request to moto, because the project has no RDS client. */
export async function callRds({ endpoint }: TestServer['config'], Action: string, input: object) {
  const members = Object.entries({ Action, ...input }).filter(([, one]) => typeof one === 'string');
  const response = await fetch(endpoint, {
    method: 'POST',
    headers: {
      authorization: 'AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/rds/aws4_request',
    },
    body: new URLSearchParams(members),
  });
  assert.equal(response.status, 200, await response.text());
}
