// Finds the steps of a project's pipelines that deploy a task definition file.

import { posix } from 'node:path';
import {
  asText,
  filterObjects,
  getMember,
  isObject,
  type JsonValue,
  memoizeWeakly,
} from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { Template } from '../../template/index.ts';
import { type CommandText, listProjectCommands, type ProjectCommand } from '../commands/index.ts';
import { getOption, listArguments } from '../deploy/arguments.ts';
import { listJobEnvironments } from '../environments/jobs.ts';
import type { NamedValues, ProjectFiles } from '../model.ts';
import { countSharedFolders, keepBest } from '../path-words.ts';
import { isTestData } from '../test-data.ts';
import { parseSettingsFile } from '../unread.ts';
import type { TaskDefinitionUse } from './model.ts';
import { traceFile } from './trace-file.ts';

const DEPLOY_ACTION = 'aws-actions/amazon-ecs-deploy-task-definition';
const RENDER_ACTION = 'aws-actions/amazon-ecs-render-task-definition';
const APP_SPEC = /(^|\/)appspec[^/]*\.(ya?ml|json)$/i;
const FIELD_OPTION =
  /^--(family|cpu|memory|volumes|container-definitions|network-mode|requires-compatibilities|runtime-platform|(execution|task)-role-arn)$/;
const DEFAULT_FILE = 'taskdef.json';

/** @param templates - Those that may define a pipeline */
export function listTaskDefinitionUses(
  files: ProjectFiles,
  templates: readonly Template[],
): readonly TaskDefinitionUse[] {
  const stated = listCommandUses(files);
  const others = listCodeDeployUses(files, templates).filter(({ path }) =>
    stated.every((use) => use.path !== path),
  );
  return [...stated, ...others].map((use) => ({ ...use, listener: findListener(use, files) }));
}

const listCommandUses = memoizeWeakly((files: ProjectFiles): readonly TaskDefinitionUse[] => {
  const { commands } = listProjectCommands(files);
  return commands.flatMap((command) => {
    const isAction = command.action?.name === DEPLOY_ACTION;
    if (!isAction && !callsEcs(command, 'register-task-definition')) return [];
    const own = commands.filter(({ entry }) => entry === command.entry);
    const earlier = own.slice(0, own.indexOf(command));
    const { file, ...deployment } = isAction
      ? readAction(command, earlier)
      : readCommand(command, own.slice(earlier.length + 1));
    if (file === undefined) return [];
    const [job] = listJobEnvironments([{ command }], files);
    const label = `${command.entry.name} ${job?.own ?? ''}`;
    return traceFile(file, earlier, command, files).flatMap((traced) =>
      deployment.services.map((service) => ({
        ...traced,
        ...service,
        source: command.file,
        ...(!isAction && { usesCli: true }),
        label,
        renders: deployment.renders,
        obstacle: traced.obstacle ?? deployment.obstacle,
      })),
    );
  });
});

interface Deployment extends Pick<TaskDefinitionUse, 'renders' | 'obstacle'> {
  readonly file: string | undefined;
  readonly services: readonly Pick<TaskDefinitionUse, 'service' | 'cluster'>[];
}

function callsEcs({ words }: ProjectCommand, operation: string): boolean {
  return (
    words.includes('ecs') && words.includes(operation) && !/^(echo|printf)$/.test(`${words[0]}`)
  );
}

function readAction(command: ProjectCommand, earlier: readonly ProjectCommand[]): Deployment {
  const { service, cluster, 'task-definition': written } = command.action?.inputs ?? {};
  const renders: NamedValues[] = [];
  let [input, steps] = [written, earlier];
  for (let step = findRender(input, steps); step; step = findRender(input, steps)) {
    const inputs = Object.entries(step.action?.inputs ?? {});
    renders.unshift(Object.fromEntries(inputs.map(([name, { text }]) => [name, text])));
    [input, steps] = [step.action?.inputs['task-definition'], steps.slice(0, steps.indexOf(step))];
  }
  const services = [{ service: service?.text || undefined, cluster: cluster?.text }];
  return { file: input?.text, renders, services };
}

function findRender(
  input: CommandText | undefined,
  steps: readonly ProjectCommand[],
): ProjectCommand | undefined {
  const [origin] = input?.origins ?? [];
  const expression = origin?.kind === 'expression' ? origin.expression : '';
  return steps.findLast(
    ({ action, stepId }) =>
      action?.name === RENDER_ACTION && expression === `steps.${stepId}.outputs.task-definition`,
  );
}

/** The updates before the next registration deploy this revision. */
function readCommand(command: ProjectCommand, later: readonly ProjectCommand[]): Deployment {
  const read = (one: ProjectCommand, option: RegExp) =>
    getOption(listArguments(one), option)[0]?.text;
  const end = later.findIndex((one) => callsEcs(one, 'register-task-definition'));
  const updates = (end < 0 ? later : later.slice(0, end))
    .filter((one) => callsEcs(one, 'update-service') && read(one, /^--task-def/) !== undefined)
    .map((one) => ({ service: read(one, /^--service$/), cluster: read(one, /^--cluster$/) }));
  const input = read(command, /^--cli-input-(json|yaml)$/);
  const option = listArguments(command).find(({ text }) => FIELD_OPTION.test(text))?.text;
  return {
    file: input?.startsWith('file://') ? input : undefined,
    obstacle: option && `${option} replaces a part of it`,
    renders: [],
    services: updates.length > 0 ? updates : [{}],
  };
}

/** Without an action in a template, an AppSpec file for ECS stands for one with the default settings. */
function listCodeDeployUses(
  files: ProjectFiles,
  templates: readonly Template[],
): readonly TaskDefinitionUse[] {
  const actions = templates
    .filter(({ text }) => text.includes('CodeDeployToECS'))
    .flatMap(({ body }) => findActions(body));
  const named = actions.map((settings) => ({
    name: asText(getMember(settings, 'TaskDefinitionTemplatePath') ?? DEFAULT_FILE),
    source: 'a CodeDeployToECS action',
  }));
  const implied = listAppSpecs(files).map(({ path }) => ({
    name: posix.join(posix.dirname(path), DEFAULT_FILE),
    source: path,
  }));
  const steps = listProjectCommands(files).commands.filter(
    ({ entry }) => entry.kind === 'buildspec',
  );
  return (named.length > 0 ? named : implied).flatMap(({ name, source }) =>
    (name === undefined ? [] : traceFile(name, steps, undefined, files)).map((traced) => ({
      ...traced,
      source,
      label: '',
      service: UNKNOWN,
      isCodeDeploy: true,
      renders: [],
    })),
  );
}

/** Returns the configuration of each action. */
function findActions(value: JsonValue): readonly JsonValue[] {
  if (typeof value !== 'object' || value === null) return [];
  return getMember(getMember(value, 'ActionTypeId'), 'Provider') === 'CodeDeployToECS'
    ? [getMember(value, 'Configuration') ?? {}]
    : Object.values(value).flatMap(findActions);
}

const listAppSpecs = memoizeWeakly((files: ProjectFiles) =>
  files.paths
    .filter((path) => APP_SPEC.test(path) && !isTestData(path, files))
    .map((path) => ({ path, text: files.read(path) ?? '' }))
    .filter(({ text }) => text.includes('AWS::ECS::Service')),
);

/** CodeDeploy takes the container and the port from the AppSpec file, and not from the service. */
function findListener(use: TaskDefinitionUse, files: ProjectFiles): TaskDefinitionUse['listener'] {
  const [spec, other] = keepBest(listAppSpecs(files), ({ path }) =>
    countSharedFolders(path, use.path),
  );
  if (spec === undefined || other !== undefined) return undefined;
  const [resource] = filterObjects(
    getMember(parseSettingsFile(spec.path, spec.text).body, 'Resources'),
  );
  const [target] = Object.values(resource ?? {});
  const info = getMember(getMember(target, 'Properties'), 'LoadBalancerInfo');
  if (!isObject(info)) return undefined;
  return {
    containerName: asText(info['ContainerName']) ?? UNKNOWN,
    containerPort: Number(info['ContainerPort']) || 0,
  };
}
