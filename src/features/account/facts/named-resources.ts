import { type AccountReader, tryRead } from '../../../base/sdk/index.ts';
import type { CompiledStack } from './compile-stacks.ts';
import { addMissing, type Facts, isDescribed, isOwned } from './facts.ts';
import { isCreatedBy } from './references.ts';

/** Whether a name or ARN belongs to the account and Region that are read. */
export function isLocal({ accountId, reader }: Facts, reference: string): boolean {
  if (!reference.startsWith('arn:')) return true;
  const [, , , region, account] = reference.split(':');
  return account === accountId && (region === '' || region === reader.region);
}

export async function readLogGroup(
  facts: Facts,
  stacks: readonly CompiledStack[],
  name: string,
): Promise<void> {
  const type = 'AWS::Logs::LogGroup';
  const isKnown = isDescribed(facts, 'log_groups', name) || isOwned(facts, type, name);
  if (isKnown || !/^[\w./#-]+$/.test(name) || isCreatedBy(stacks, type, 'LogGroupName', name))
    return;
  await tryRead(`log group ${name}`, facts.unread.resources, async () => {
    if (await findLogGroup(facts.reader, name)) facts.logGroups.push(name);
    else addMissing(facts, 'log_groups', name);
  });
}

/** AWS sorts log groups by name, so the exact name precedes the longer ones with that prefix. */
export async function findLogGroup(reader: AccountReader, name: string) {
  const pages = reader.readPages('logs', 'DescribeLogGroups', { logGroupNamePrefix: name });
  for await (const { logGroups = [] } of pages)
    if (logGroups.length > 0) return logGroups.find(({ logGroupName }) => logGroupName === name);
  return undefined;
}
