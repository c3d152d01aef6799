import type { AccountReader, Aws, Reading } from '../../base/sdk/index.ts';
import { type RemoteService, readServices } from './stack-services.ts';
import { type RemoteStack, readStackTree } from './stack-tree.ts';

/** The state of a stack and its services at one moment. */
export interface StackSnapshot extends Reading {
  readonly atMs: number;
  readonly root: RemoteStack;
  readonly services: readonly RemoteService[];
}

export async function takeSnapshot(
  reader: AccountReader,
  description: Aws.Stack,
): Promise<StackSnapshot> {
  const reading = { reader, gaps: [] };
  const root = await readStackTree(reading, description, { withEvents: true });
  const services = await readServices(reading, root);
  return { ...reading, root, services, atMs: Date.now() };
}
