import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { S3 } from '@aws-sdk/client-s3';
import { waitUntil } from '../../test/unit/features/serve/account-support.ts';
import type { Recording } from './recording.ts';

/**
 * Records what `serve` leaves: the stack `app` with the change set `next`, its template in S3, and
 * the stack `pending`, whose creation is in progress. `signal` ends the last server.
 */
export async function recordServed(recording: Recording, signal: NodeJS.Signals): Promise<void> {
  const TemplateURL = 'https://templates.s3.us-east-1.amazonaws.com/service.yml';
  await withServer(recording, 10_000, 'SIGTERM', async (cloudFormation, s3) => {
    const Body = readFileSync(join(recording.project, 'service.yml'));
    await s3.createBucket({ Bucket: 'templates' });
    await s3.putObject({ Bucket: 'templates', Key: 'service.yml', Body });
    await cloudFormation.createStack({
      StackName: 'app',
      TemplateURL,
      ClientRequestToken: 'first',
    });
    await waitUntil(async () => {
      const { Stacks } = await cloudFormation.describeStacks({ StackName: 'app' });
      return Stacks?.[0]?.StackStatus === 'CREATE_COMPLETE';
    });
    await cloudFormation.createChangeSet({
      StackName: 'app',
      ChangeSetName: 'next',
      UsePreviousTemplate: true,
      Parameters: [{ ParameterKey: 'Revision', ParameterValue: 'stored' }],
    });
  });
  await withServer(recording, 0.001, signal, async (cloudFormation, s3) => {
    // The first save of a server writes `world.json`, and later ones go to the change log.
    await s3.createBucket({ Bucket: 'assets' });
    await cloudFormation.createStack({ StackName: 'pending', TemplateURL });
  });
  await recording.saveState();
}

async function withServer(
  recording: Recording,
  speed: number,
  signal: NodeJS.Signals,
  use: (cloudFormation: CloudFormation, s3: S3) => Promise<unknown>,
): Promise<void> {
  const { child, ended } = recording.start(`serve --port 0 --speed ${speed} --output json`);
  try {
    const [line] = await once(createInterface(child.stdout), 'line');
    const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
    const config = { endpoint: JSON.parse(line).url, region: 'us-east-1', credentials };
    await use(new CloudFormation(config), new S3({ ...config, forcePathStyle: true }));
  } finally {
    child.kill(signal);
    await ended;
  }
}
