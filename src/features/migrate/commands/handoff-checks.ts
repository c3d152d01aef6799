/** The live checks of a handoff, which the inventory of a rebuild repeats. */

import { mapPairs } from '../../../base/common/index.ts';
import { type AccountReader, readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import type { Blocker, Handoff, HandoffService } from '../index.ts';
import { COPILOT_TAGS } from './inventory/reading.ts';

type Claim = Pick<Handoff, 'account' | 'region' | 'app' | 'env' | 'stacks'>;

/**
 * Checks that Copilot's stacks are gone, and that the service is the one in the Terraform state.
 *
 * @throws ReadError
 */
export async function checkHandoffLive(
  reader: AccountReader,
  claim: Claim,
  service: HandoffService,
): Promise<Blocker[]> {
  return (
    await Promise.all([checkStacks(reader, claim), checkService(reader, claim, service)])
  ).flat();
}

export async function checkStacks(
  reader: AccountReader,
  { app, env, stacks }: Claim,
): Promise<Blocker[]> {
  const blockers: Blocker[] = [];
  if (!stacks.includes(`${app}-${env}`)) {
    blockers.push({
      key: 'environment_kept',
      message: `The environment stack ${app}-${env} was not handed off, so Copilot can still change the network.`,
      hint: 'RUNBOOK.md says why the stack stays. To move the service to ECS without a handoff, use "migrate translate".',
    });
  }
  const { Stacks = [] } = await readAll(reader, 'cloudformation', 'DescribeStacks', {});
  for (const { StackName: name = '', StackStatus: status, Tags } of Stacks) {
    if (status === 'DELETE_COMPLETE') continue;
    const tags = mapPairs(Tags, 'Key', 'Value');
    if (stacks.includes(name)) {
      const message = `Stack ${name} still exists (${status}).`;
      blockers.push({
        key: 'stack_remains',
        message,
        hint: 'Delete it as RUNBOOK.md describes.',
      });
    } else if (tags[COPILOT_TAGS.app] === app && tags[COPILOT_TAGS.env] === env) {
      blockers.push({
        key: 'copilot_remains',
        message: `Stack ${name} still belongs to environment ${env} of the Copilot application ${app}.`,
        hint: 'Retain its resources with "migrate retain", move them to another owner, and delete it.',
      });
    }
  }
  return blockers;
}

export async function checkService(
  reader: AccountReader,
  { account, region }: Claim,
  { arn: ServiceArn, imageIdentifier }: HandoffService,
): Promise<Blocker[]> {
  const read = reader.read('apprunner', 'DescribeService', { ServiceArn });
  const service = (await unlessNotFound(/^ResourceNotFoundException$/, read))?.Service;
  const isHere = ServiceArn.includes(`:apprunner:${region}:${account}:`);
  if (!isHere || service?.ServiceArn !== ServiceArn || service.Status === 'DELETED') {
    const message = `${ServiceArn} is not a live service in account ${account} (${region}).`;
    return [{ key: 'service_missing', message, hint: 'Check the manifest and the profile.' }];
  }
  if (service.Status === 'OPERATION_IN_PROGRESS') {
    const message = 'An operation of the service is in progress, so its image is not certain.';
    return [{ key: 'service_busy', message, hint: 'Wait for the operation to end.' }];
  }
  const image = service.SourceConfiguration?.ImageRepository?.ImageIdentifier;
  if (imageIdentifier === undefined || image === imageIdentifier) return [];
  return [
    {
      key: 'image_mismatch',
      message: `The service has the image ${image ?? 'none'}, but the Terraform state has ${imageIdentifier || 'none'}.`,
      hint: 'Run "terraform apply -refresh-only", then run "migrate verify-handoff" with the new state.',
    },
  ];
}
