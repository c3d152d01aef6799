// `run`: starts a one-off task in a Docker stack, and waits for its end.

import { COMMAND_SUFFIX, EcsException, RUN_SUFFIX } from '../../../aws/ecs/index.ts';
import {
  filterObjects,
  getMember,
  ignoreUserError,
  omitUndefined,
  toEnvironmentKey,
  toObject,
  UserError,
} from '../../../base/common/index.ts';
import { existsSync, resolve } from '../../../base/host/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { createSlowStepNotes } from '../../../deploy/containers/slow-steps.ts';
import type { StackWaiter } from '../../../deploy/containers/stack-waiter.ts';
import { createRunner, type RunnerOptions } from '../../../deploy/execution/run-operation.ts';
import { syncTime } from '../../../deploy/execution/run-world.ts';
import type { OneOffTask } from '../../../deploy/handlers/one-off-tasks.ts';
import { startOneOffTask, toStarterName } from '../../../deploy/handlers/one-off-tasks.ts';
import { readTaskEnd } from '../../../deploy/outcomes/failed-jobs.ts';
import type { ResolvedDeploy } from '../../../deploy/requests/index.ts';
import { DEFAULTS } from '../../../deploy/requests/index.ts';
import type { RunTaskRequest, TaskOutcome } from '../../../deploy/requests/queries.ts';
import type { DockerProject } from '../../../deploy/targets/open-app.ts';
import { readText } from '../../../deploy/targets/read-text.ts';
import { collectSensitiveValues } from '../../../deploy/targets/secret-values.ts';
import { openReader } from '../../../deploy/workspace/reader.ts';
import type { Transaction } from '../../../deploy/workspace/transaction.ts';
import { runTransaction } from '../../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import { maskNoEchoDeep } from '../../../input/language/index.ts';
import { parseTemplate } from '../../../input/template/index.ts';
import { resolveAddresses } from '../../../runtime/backends/containers/database-references.ts';
import type { SensitiveValues } from '../../../runtime/backends/sensitive-values.ts';
import type { ContainerSettings, World } from '../../../runtime/world/index.ts';
import { getContainerSettings, listAllStacks } from '../../../runtime/world/index.ts';
import { hadPlaceholders } from '../deploy-runtime.ts';
import { recoverPasswords } from '../docker/shared-passwords.ts';
import type { SelectedTask } from './select-task.ts';
import { selectMainContainer, selectTask } from './select-task.ts';

type EntryReader = (
  source: NonNullable<ContainerSettings['entriesSource']>,
) => Promise<DockerProject>;

/** @param readEntries - Reads the test values that the stack was deployed with */
export async function runOneOffTask(
  workspace: Workspace,
  input: RunTaskRequest,
  readEntries: EntryReader,
): Promise<TaskOutcome> {
  const reader = openReader(workspace, input);
  selectMainContainer(selectTask(reader, input.target), input); // Before the lock creates a state directory.
  return runTransaction(
    workspace,
    { ...DEFAULTS.common, ...input, isTask: true },
    `run ${input.target}`,
    async (tx) => {
      const selected = selectTask({ ...reader, worlds: tx.worlds }, input.target);
      const { stack } = selected;
      if (stack.operation !== null)
        throw new UserError('NotAvailable', `Stack ${stack.stackName} is in ${stack.status}`, {
          hint: 'Deploy it again to finish that operation.',
        });
      const main = selectMainContainer(selected, input);
      const known = await restoreValues(tx, selected, input, readEntries);
      let task: OneOffTask | undefined;
      const isMain = (container: string): boolean => main === undefined || container === main;
      const selectStdout: RunnerOptions['selectStdout'] = (of) =>
        of.task === task?.id && isMain(of.container) ? input.stdout : undefined;
      const runner = createRunner(tx, { follow: true, selectStdout }, known, {
        note: (text) => input.note?.(text),
        output: (line) =>
          line.task === task?.id &&
          input.output?.({ ...line, ...(!isMain(line.container) && { isSidecar: true }) }),
      });
      const session = tx.session('docker');
      try {
        const waiter = await runner.createWaiter(session, stack);
        syncTime(session.world, workspace.clock);
        task = startTask(session.world, selected, main, input.command ?? []);
        const outcome = await awaitTask(waiter, task, main, input);
        if (outcome === undefined)
          throw new UserError('EngineUnavailable', `Docker stopped responding: ${runner.lost}`, {
            hint: 'Start Docker, and deploy the stack again.',
          });
        session.commit();
        if (outcome.exitCode === 0 || outcome.interrupted) return outcome;
        const { proposeRunSetup } = await import('../setup/run-setup.ts');
        const setup = await proposeRunSetup({
          tx,
          selected,
          task,
          known,
          readEntries,
          command: input.command ?? [],
        });
        return setup ? { ...outcome, setup } : outcome;
      } finally {
        await runner.close();
      }
    },
  );
}

/** Secrets, NoEcho values and test values are not saved, so they are read or invented again. */
async function restoreValues(
  tx: Transaction,
  { world, stack }: SelectedTask,
  { secretsFile, parameterOverrides = {} }: RunTaskRequest,
  readEntries: EntryReader,
): Promise<SensitiveValues> {
  const root = world.engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  const { entriesSource, entriesDigest, usesProject } = getContainerSettings(world, root);
  const invent = hadPlaceholders(tx, root);
  const project =
    entriesDigest === undefined ? undefined : entriesSource && (await readEntries(entriesSource));
  // The task must get the test servers of the services, which need no entry.
  const setup =
    project ??
    (invent && usesProject && entriesSource
      ? await readEntries(entriesSource).catch(ignoreUserError)
      : undefined);
  const request: ResolvedDeploy = {
    ...DEFAULTS.deploy,
    target: '',
    invent,
    openSetup: setup && (() => setup),
    // Without entries, a task gets no environment files either.
    ...omitUndefined({ secretsFile, localContainers: project?.containers ?? (usesProject && {}) }),
    localSettings: project?.local?.settings,
  };
  const known = collectSensitiveValues(request, []);
  const context = { tx, request, known, scenario: undefined, defaultRuntime: 'docker' } as const;
  const defaults = listAllStacks(tx.worlds).flatMap((one) => listHiddenDefaults(tx, one));
  const scope = { worlds: [world], env: toEnvironmentKey(stack.place), local: known.local };
  const configured = (known.local?.parameters ?? []).map(({ value }) =>
    resolveAddresses(scope, value),
  );
  const { hidden } = recoverPasswords(
    context,
    [],
    [...Object.values(parameterOverrides), ...defaults, ...configured],
  );
  return { ...known, hidden };
}

/** The state has no default of a NoEcho parameter. Only a value with the saved digest is used. */
function listHiddenDefaults({ workspace }: Transaction, { model }: Stack): readonly string[] {
  if (!Object.values(model.parameters).some(({ noEcho }) => noEcho)) return [];
  const { file = '' } = Object.values(model.resources)[0]?.source ?? {};
  const path = [file, resolve(workspace.stateDir, '..', file)].find((one) => existsSync(one));
  if (path === undefined) return [''];
  try {
    const { body } = parseTemplate(readText(path, ''), file);
    const declared = Object.values(toObject(body['Parameters']));
    return ['', ...declared.map((one) => String(getMember(one, 'Default') ?? ''))];
  } catch (error) {
    if (error instanceof UserError) return ['']; // The task then names the value that it lacks.
    throw error;
  }
}

function startTask(
  world: World,
  { stack, logicalId, request, fullName }: SelectedTask,
  main: string | undefined,
  command: readonly string[],
): OneOffTask {
  const starter = toStarterName(stack, logicalId);
  const overrides = toObject(request['overrides']);
  const stated = filterObjects(overrides['containerOverrides']);
  const own = stated.find(({ name }) => name === main);
  const containerOverrides = [
    { ...own, name: main ?? '', command: [...command] },
    ...stated.filter((one) => one !== own),
  ];
  try {
    return command.length === 0
      ? startOneOffTask(world, stack, request, `${starter}${RUN_SUFFIX}`)
      : startOneOffTask(
          world,
          stack,
          { ...request, overrides: { ...overrides, containerOverrides } },
          `${starter}${COMMAND_SUFFIX}`,
        );
  } catch (error) {
    if (!(error instanceof EcsException)) throw error;
    throw new UserError('NotAvailable', `Cannot run ${fullName}: ${error.message}`, {
      hint: 'Correct the template, and deploy it again.',
    });
  }
}

/** Returns undefined if the runtime is lost. */
async function awaitTask(
  waiter: StackWaiter,
  task: OneOffTask,
  main: string | undefined,
  { interruptible }: RunTaskRequest,
): Promise<TaskOutcome | undefined> {
  const { world, stack } = waiter;
  const steps = createSlowStepNotes(waiter);
  const until = (isOver: () => boolean): Promise<void> =>
    waiter.until(() => {
      steps.update();
      return isOver();
    });
  let interrupted = false;
  interruptible?.(() => {
    interrupted = true;
  }, 'stopping the task');
  const { tasks = {} } = world.docker[toEnvironmentKey(stack.place)] ?? {};
  // The task would outlive a container that is not essential.
  const hasMainEnded = (): boolean =>
    tasks[task.id]?.phase === 'up' && tasks[task.id]?.containers[main ?? '']?.status === 'stopped';
  await until(() => interrupted || hasMainEnded() || task.findEnd() !== undefined);
  task.stop(interrupted ? 'The command was interrupted' : `Container ${main} has exited`);
  await until(() => task.findEnd() !== undefined);
  const ended = task.findEnd();
  if (ended === undefined) return undefined;
  const { container, problem } = readTaskEnd(world, ended);
  // A container that was stopped because another one failed can still exit with 0.
  const exitCode =
    container?.exitCode ||
    ((ended.containers.find(({ name }) => name === main) ?? container)?.exitCode ?? null);
  return maskNoEchoDeep({
    taskId: task.id,
    exitCode,
    stoppedReason:
      ended.containers.find(({ reason }) => reason)?.reason ?? ended.stop?.reason ?? '',
    ...(exitCode !== 0 && problem && { localProblem: { text: problem.text, hint: problem.hint } }),
    interrupted,
  });
}
