// Recognizes that a container fails on an address that the configuration gives it.

import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import { computeDigest, quoteError } from '../../base/common/index.ts';
import { showsSymptom } from '../../base/messages/index.ts';
import type { AddressSetting, ContainerExit, ContainerTask } from './state.ts';

/** Returns the line in which a client rejects an address, or a server its login or database name. */
export function findRejectedAddress(lines: readonly string[]): string | undefined {
  return lines.findLast((line) =>
    showsSymptom(line, 'unreadable-address', 'unknown-database', 'rejected-login'),
  );
}

/** @param path - Its keys, joined with dots */
export function digestSetting(path: string, value: string): string {
  return computeDigest('sha256', `${path}=${value}`);
}

export function nameAddressSettings(settings: readonly AddressSetting[]): string {
  return `${settings.map(({ path }) => path).join(', ')} in overcast-cfn.yml`;
}

/** Lists those of a container, unless its previous version works with all of them. */
function listUnprovenSettings(
  { local, owner }: Pick<ContainerTask, 'local' | 'owner'>,
  container: string,
): readonly AddressSetting[] {
  const { addressSettings = [] } = local?.[container] ?? {};
  return addressSettings.every(({ digest }) => owner.tolerated?.includes(digest))
    ? []
    : addressSettings;
}

/** `check` compares a start with that of its base instead. */
export function findRejectedSetting(
  container: string,
  { logTail }: Pick<ContainerExit, 'logTail'>,
  task: ContainerTask,
): LocalProblem | undefined {
  const settings = task.isProbed ? [] : listUnprovenSettings(task, container);
  if (settings.length === 0 || !findRejectedAddress(quoteError(logTail))) return undefined;
  return {
    text: `Container ${container} cannot use the address that it gets from ${nameAddressSettings(settings)}`,
    hint: 'Remove that setting, unless you can correct it.',
    isDoubt: true,
  };
}
