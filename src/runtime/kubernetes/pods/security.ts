import type { V1SecurityContext } from '@kubernetes/client-node';
import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { addUnavailable, type Differences } from './differences.ts';
import { USER_SYMPTOM } from './symptoms.ts';

const MAX_ID = 2 ** 31 - 1;

/** `findRefusal` decides beforehand whether the task may have privileges. */
export function toSecurityContext(
  definition: ContainerDefinition,
  differences: Differences,
): V1SecurityContext {
  const { name, settings = {} } = definition;
  const { addedCapabilities = [], droppedCapabilities = [] } = settings.linuxParameters ?? {};
  const hasDevices = (settings.linuxParameters?.devices.length ?? 0) > 0;
  if (hasDevices && !settings.privileged) {
    differences.assumed.push(
      `Container ${name} runs in privileged mode, because a pod cannot open a device otherwise`,
    );
  }
  return {
    ...toUser(definition, differences),
    ...((settings.privileged || hasDevices) && { privileged: true }),
    ...(settings.readonlyRootFilesystem && { readOnlyRootFilesystem: true }),
    ...(addedCapabilities.length + droppedCapabilities.length > 0 && {
      capabilities: { add: [...addedCapabilities], drop: [...droppedCapabilities] },
    }),
  };
}

function toUser(
  { name: container, user = '' }: ContainerDefinition,
  differences: Differences,
): V1SecurityContext {
  if (user === '') return {};
  const [name = '', group = ''] = user.split(':');
  const [runAsUser, runAsGroup] = [parseId(name), parseId(group)];
  if (runAsUser === undefined || (group !== '' && runAsGroup === undefined)) {
    addUnavailable(differences, {
      container,
      name: `the user ${user}`,
      reason: 'Kubernetes accepts only numeric user and group IDs',
      hint: 'Set User to numeric IDs, such as 1000:1000, or run the stack with --runtime docker.',
      symptom: USER_SYMPTOM,
      canPreventStart: true,
    });
  }
  if (runAsUser === undefined) return {};
  return { runAsUser, ...(runAsGroup !== undefined && { runAsGroup }) };
}

function parseId(text: string): number | undefined {
  if (text === 'root') return 0;
  return /^\d+$/.test(text) && Number(text) <= MAX_ID ? Number(text) : undefined;
}
