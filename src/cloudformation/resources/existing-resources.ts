import type { Account } from '../../aws/account/index.ts';
import { findResource } from '../../aws/resources/index.ts';
import { getResourceDefinition } from './registry.ts';
import { isNameTaken } from './taken-names.ts';

/** Whether a stack has created the resource, or the scenario declares it. */
export function hasResource(account: Account, type: string, identifier: string): boolean {
  const declared = getResourceDefinition(type).existingNames?.list(account) ?? {};
  return (
    Object.hasOwn(declared, identifier) ||
    isNameTaken(account, type, identifier) ||
    findResource(account.other, type, identifier) !== undefined
  );
}
