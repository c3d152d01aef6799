/** Runs a command in a container. It does not take the state lock. */

import { type ServiceArn, UserError } from '../../base/common/index.ts';
import type { ExecRequest } from '../../deploy/requests/index.ts';
import { openReader } from '../../deploy/workspace/reader.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { createAmbiguityError } from './names/name-errors.ts';
import type { DatabaseSubject, ListedTask, Selection, Subject } from './names/subject.ts';
import {
  createEngines,
  createNoServerError,
  createSimulatedError,
  findRunningServer,
  openSelection,
  validateContainer,
} from './selection.ts';

export async function runExec(workspace: Workspace, request: ExecRequest): Promise<number> {
  const { target, command, streams } = request;
  const selection = await openSelection(workspace, request, target);
  const subject = selectSubject(selection, target);
  const engines = createEngines(workspace, request);
  const access = await engines.open(subject.world);
  if (subject.kind === 'database') {
    const server = await findRunningServer(engines, subject);
    if (access === undefined || server === undefined) throw createNoServerError(subject);
    return access.exec(
      { server },
      await connectClient(workspace, request, subject, server),
      streams,
    );
  }
  if (access === undefined) throw createSimulatedError('exec', target);
  const container = request.container ?? selection.container;
  validateContainer([subject], target, container);
  return access.exec(selectContainer(subject.listTasks(), target, container), command, streams);
}

/** A stack stands for its only service. */
function selectSubject({ kind, subjects }: Selection, target: string): Subject {
  const services = subjects.filter((one) => kind !== 'stack' || one.kind === 'service');
  const [only, ...others] = services.length > 0 ? services : subjects;
  if (only !== undefined && others.length === 0) return only;
  if (only !== undefined)
    throw createAmbiguityError(`${target} is a stack with several services`, subjects);
  throw new UserError('UnknownService', `Stack ${target} has no service`, {
    hint: 'Run "overcast-cfn services" to list the services.',
  });
}

function selectContainer(
  tasks: readonly ListedTask[],
  target: string,
  container: string | undefined,
) {
  const listRunning = ({ containers }: ListedTask) =>
    containers
      .filter(({ name, lastStatus }) => lastStatus === 'RUNNING' && name === (container ?? name))
      .map(({ name }) => name);
  const candidates = tasks.filter((task) => listRunning(task).length > 0);
  const task = candidates.findLast(({ lastStatus }) => lastStatus === 'RUNNING') ?? candidates[0];
  const [name, ...others] = task === undefined ? [] : listRunning(task);
  if (task === undefined || name === undefined) {
    const subject = container === undefined ? 'No container' : `No container named ${container}`;
    throw new UserError('NotAvailable', `${subject} is running in ${target}`, {
      hint: `Run "overcast-cfn logs ${target}" to see why. To replace stopped tasks, deploy the stack again.`,
    });
  }
  if (others.length > 0) {
    throw new UserError('InvalidOption', `Several containers are running in ${target}`, {
      hint: `Specify one of ${[name, ...others].join(', ')} with --container.`,
    });
  }
  return { task: task.taskId, container: name };
}

/** A user or database name that is not saved, such as a NoEcho value, falls back to the default. */
async function connectClient(
  workspace: Workspace,
  request: ExecRequest,
  { world, env }: DatabaseSubject,
  key: string,
): Promise<readonly string[]> {
  const { describeServer, mergeAccounts, toClientCommand } = await import(
    '../../runtime/backing/index.ts'
  );
  const { createValueSource } = await import('../../runtime/backends/containers/values.ts');
  const { worlds } = openReader(workspace, request);
  const { resource } = world.docker[env]?.dataVolumes?.[key] ?? {};
  const server =
    resource && describeServer(mergeAccounts({ world, worlds }, env).account.other, resource);
  if (server === undefined || typeof server === 'string') return request.command;
  const values = createValueSource([world, ...worlds], { hidden: {}, secrets: {} });
  const [account, region] = env.split('/');
  const owner = `arn:aws:ecs:${region}:${account}:service` as ServiceArn; // Only selects the account.
  const reveal = (text = '') => {
    const value = values.reveal(owner, text);
    return typeof value === 'string' ? value : undefined;
  };
  const login = { user: reveal(server.user), database: reveal(server.database) };
  return toClientCommand(server, login, request.command);
}
