import type { JsonObject } from '../../base/common/index.ts';
import { toMaskedListing } from '../../deploy/masking/mask-passwords.ts';
import type { Listing, ReadOptions } from '../../deploy/requests/index.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { DatabaseSubject, Subject } from './names/subject.ts';
import {
  createEngines,
  createNoServerError,
  type Engines,
  findRunningServer,
  ignoreUnavailable,
  openSelection,
} from './selection.ts';

export async function queryTasks(
  workspace: Workspace,
  options: ReadOptions,
  name?: string,
): Promise<Listing> {
  const { kind, subjects } = await openSelection(workspace, options, name);
  const engines = createEngines(workspace, options);
  const describe = async (subject: Subject): Promise<readonly JsonObject[]> => {
    const service = { service: subject.label };
    if (subject.kind === 'service')
      return subject
        .describeTasks()
        .map((task) => (kind === 'stack' ? { ...service, ...task } : task));
    const pending = describeServer(engines, subject);
    const server = await (kind === 'stack' ? pending.catch(ignoreUnavailable) : pending);
    if (server === undefined && kind !== 'stack') throw createNoServerError(subject);
    return server === undefined ? [] : [{ ...service, ...server }];
  };
  return toMaskedListing((await Promise.all(subjects.map(describe))).flat());
}

/** Describes the server of a database like a task, if it is running. */
async function describeServer(
  engines: Engines,
  subject: DatabaseSubject,
): Promise<JsonObject | undefined> {
  const key = await findRunningServer(engines, subject);
  if (key === undefined) return undefined;
  const { server } = subject.world.docker[subject.env]?.dataVolumes?.[key] ?? {};
  const networkBindings =
    server?.hostPort === undefined || server.forwardCommand !== undefined
      ? []
      : [
          {
            bindIP: '127.0.0.1',
            hostPort: server.hostPort,
            containerPort: server.port,
            protocol: 'tcp',
          },
        ];
  const container = { name: subject.label, lastStatus: 'RUNNING', networkBindings };
  return {
    taskArn: null,
    lastStatus: 'RUNNING',
    containers: [{ ...container, ...(server && { image: server.image }) }],
  };
}
