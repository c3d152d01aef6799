/** A change of App Runner during the cutover, and the step that carries it over. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ECR } from '@aws-sdk/client-ecr';
import { pushImage } from './copilot-account.ts';
import { readStatus } from './emergency.ts';
import { describeAppRunner, listHostRecords, readBlocks } from './runbooks.ts';
import type { Session } from './workstation.ts';

/** Gives App Runner another image, which it returns, and the variable `DB_HOST`. */
export async function deployHotfix(session: Session): Promise<string> {
  const image = await pushImage(new ECR(session.moto), 'shop/api', 'v2');
  const { client, ServiceArn, variables } = await describeAppRunner(session);
  const describe = async () => (await client.describeService({ ServiceArn })).Service;
  const SourceConfiguration = (await describe())?.SourceConfiguration;
  const repository = SourceConfiguration?.ImageRepository ?? assert.fail();
  repository.ImageIdentifier = image;
  repository.ImageConfiguration = {
    ...repository.ImageConfiguration,
    RuntimeEnvironmentVariables: { ...variables, DB_HOST: 'db.internal' },
  };
  await client.updateService({ ServiceArn, SourceConfiguration });
  while ((await describe())?.Status === 'OPERATION_IN_PROGRESS') await sleep(100);
  return image;
}

/** @param blocked - The step that must block until the change is carried over. */
export async function carryOver(session: Session, blocked: string): Promise<void> {
  const records = await listHostRecords(session);
  const { stdout } = await session.attempt(readBlocks(session, 'rebuild').get(blocked) ?? '');
  assert.match(stdout, /source_differs: .* differ in the image, variable DB_HOST/);
  const { next, nextCommand } = await readStatus(session);
  assert.equal(next, 'carry-over');
  await session.run(nextCommand);
  assert.deepEqual(await listHostRecords(session), records);
  assert.equal((await readStatus(session)).next, blocked);
}
