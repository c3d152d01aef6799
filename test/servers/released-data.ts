/** The data of the fixtures `servers` and `servers-stopped`, and the calls that write and read it. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { COGNITO_IMAGE } from '../../src/runtime/backing/sign-in/server.ts';
import { buildFixtureImage } from '../compatibility/state-fixtures.ts';
import { ensureStandIn } from '../docker/stand-ins.ts';
import { buildServer, CLIENTS } from './project.ts';

export const DEPLOY_SERVERS = 'deploy servers.yml --stack-name app --runtime docker --no-predict';
export const USER = { Username: 'ann@example.com', Password: 'Only-for-tests-1' };
export const PAGE = 'A page that the configuration uploads';

export const toMongoCommand = (code: string, cluster = 'Documents'): string =>
  `exec ${cluster} -- mongosh app --eval ${code}`;

export async function buildServerImages(): Promise<void> {
  await buildFixtureImage();
  await ensureStandIn('moto', MOTO_IMAGE);
  await ensureStandIn('ministack', COGNITO_IMAGE);
  await buildServer('clients', CLIENTS);
  await buildServer('mongo', 'mongo:7.0');
}

export function writeBucketFiles(project: string): void {
  mkdirSync(join(project, 'site'));
  writeFileSync(join(project, 'site/index.html'), PAGE);
  writeFileSync(join(project, 'overcast-cfn.yml'), 'buckets: { Uploads: site }\n');
}

export async function callPool(url: string, action: string, input: object) {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'x-amz-target': `AWSCognitoIdentityProviderService.${action}` },
    body: JSON.stringify(input),
  });
  return JSON.parse(await response.text());
}
