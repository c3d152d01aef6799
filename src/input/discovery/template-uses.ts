// Lists every template of a project with each source of its values, whether or not it has a service.

import { posix } from 'node:path';
import type { JsonObject } from '../../base/common/index.ts';
import { finishSteps } from '../../base/host/index.ts';
import type { Template } from '../template/index.ts';
import { chooseSettings } from './choose-settings.ts';
import { chooseStacks } from './deploy/choose-stacks.ts';
import { type CommandSettings, listCommandSettings } from './deploy/command-settings.ts';
import { findUnreadDeployer } from './deploy/unread-deployments.ts';
import { listDeployCommands, skipMergedParts } from './deploy-commands.ts';
import { findSurvey } from './environments/survey.ts';
import type { ProjectFiles, ProjectStack } from './model.ts';
import { isExample, matchParameterFiles } from './parameter-files.ts';
import type { StackSettings } from './parameter-values.ts';
import { namesEnvironment, rankEnvironment, splitWords } from './path-words.ts';
import { getProjectSources } from './project-sources.ts';
import { readSamConfigs } from './sam-config.ts';
import { scanFiles } from './scan-files.ts';
import { measureNameRoom } from './stack-name-room.ts';
import { fitStackNames, nameStacks } from './stack-names.ts';
import { type Survey, surveyProject } from './survey.ts';

export interface TemplateUse {
  readonly stack: ProjectStack;
  /** Undefined if the template is malformed or skipped. */
  readonly template: Template | undefined;
  readonly body: JsonObject | undefined;
  readonly settings?: StackSettings;
  /** The files that state its values. */
  readonly sources: readonly string[];
  /** Whether a parent stack or a command can replace defaults with values that are not known. */
  readonly hasUnknownValues: boolean;
  /** Whether the values are in a file that evidently belongs to the template. */
  readonly isOwnFile?: boolean;
  /** Whether a command or a SAM configuration deploys it with these values. */
  readonly isDeployed?: boolean;
  /** Why the project evidently does not deploy the file as it is. */
  readonly skipReason: string | undefined;
}

export const COPY_FOLDER =
  /(^|\/)[._]?(docs?|examples?|samples?|deprecated|archived?|old|obsolete|vendor|third[-_]?party)\//i;
const CACHE = new WeakMap<ProjectFiles, readonly TemplateUse[]>();

export function listTemplateUses(files: ProjectFiles): readonly TemplateUse[] {
  const uses = CACHE.get(files) ?? findUses(files);
  CACHE.set(files, uses);
  return uses;
}

/** Whether its template or the source of its values names only other environments. */
export function isForOtherEnvironment({ stack, settings }: TemplateUse, name: string): boolean {
  const label = `${stack.template} ${settings?.label ?? ''}`;
  return (
    !namesEnvironment(label, name) && splitWords(label).some((one) => rankEnvironment(one) >= 0)
  );
}

function findUses(files: ProjectFiles): readonly TemplateUse[] {
  const survey = findSurvey(files) ?? finishSteps(surveyProject(files, false));
  const isComplete = survey.roots.some(({ isChecked }) => isChecked);
  const {
    templates,
    stated,
    settings: found,
  } = isComplete ? survey : completeSurvey(survey, files);
  const paths = templates.map(({ path }) => path);
  const roots = new Set(survey.roots.map(({ path }) => path));
  const templateSources = getProjectSources(files);
  const names = fitStackNames(
    nameStacks(paths.map((path) => ({ path }))),
    templates.map(({ template }) => measureNameRoom(template, {}, undefined, templateSources)),
  );
  const serverless = files.paths
    .filter((path) => /(^|\/)serverless\.\w+$/.test(path))
    .map((path) => files.read(path))
    .join('\n');
  return templates.flatMap(({ path, template, skipReason }, index) => {
    const commands = stated.filter((one) => one.template === path);
    // A file that a command passes belongs only to that command's template.
    const others = found.filter(
      (one) =>
        one.template === path &&
        one.match !== 'taskcat' &&
        stated.every(({ source }) => source !== one.source),
    );
    const plain: TemplateUse = {
      stack: { name: names[index] ?? path, template: path },
      template,
      body: template?.body,
      sources: [],
      hasUnknownValues:
        !roots.has(path) ||
        commands.some(passesUnknownValues) ||
        findUnreadDeployer(path, survey, files) !== undefined,
      skipReason: skipReason ?? (commands.length > 0 ? undefined : explainUnused(path, serverless)),
    };
    const all: readonly (StackSettings & Partial<CommandSettings>)[] = [...commands, ...others];
    if (template === undefined || all.length === 0) return plain;
    return all.map((settings): TemplateUse => {
      const command = commands.filter((one) => one === settings);
      const [deployed] = command.length > 0 ? chooseStacks(template, [], command, undefined) : [];
      const chosen = deployed ?? chooseSettings(template, [settings], undefined);
      const { match, source, label } = settings;
      const isShared = found.some((one) => one.source === source && one.template !== path);
      // A command can add its own values to those of a file.
      const isPartial =
        match !== 'command' && commands.some((one) => !one.file && one.entries.size > 0);
      return {
        ...plain,
        isOwnFile:
          match === 'command' ||
          !(isExample(label) || COPY_FOLDER.test(label) || (isShared && match !== 'samconfig')),
        isDeployed: deployed !== undefined || match === 'samconfig',
        stack: { ...plain.stack, ...chosen.fields },
        settings,
        sources: [settings.source.replace(/ \[.*/, ''), settings.deployment?.file ?? []].flat(),
        hasUnknownValues:
          plain.hasUnknownValues ||
          isPartial ||
          Object.keys(chosen.values).length < settings.entries.size,
      };
    });
  });
}

/** Discovery reads no values for a project without a service. */
function completeSurvey(survey: Survey, files: ProjectFiles): Survey {
  const templates = skipMergedParts(files, survey.templates);
  const paths = templates.map(({ path }) => path);
  const matched = matchParameterFiles(files, finishSteps(scanFiles(files)).paths, templates);
  const stated = listCommandSettings(listDeployCommands(files, templates), files);
  return { ...survey, templates, stated, settings: [...readSamConfigs(files, paths), ...matched] };
}

function passesUnknownValues({ deployment }: CommandSettings): boolean {
  const { hasUnreadValues, computed, outputs } = deployment;
  return hasUnreadValues || computed.length + Object.keys(outputs).length > 0;
}

function explainUnused(path: string, serverless: string): string | undefined {
  if (serverless.includes(posix.basename(path))) return 'a source for the Serverless Framework';
  return COPY_FOLDER.test(path) ? 'an example or a copy that no command deploys' : undefined;
}
