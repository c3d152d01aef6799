// Writes `overcast-cfn.yml` for `check --init`.

import { writeFileSync } from 'node:fs';
import { Document, isScalar, visit } from 'yaml';
import {
  CONFIG_FILES,
  getAtPath,
  omitUndefined,
  toObject,
  UserError,
} from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { findConfigFile } from './config.ts';
import { listGuessedLinks, listQuestions } from './config-questions.ts';
import { type Deployment, hoistShared } from './config-sharing.ts';
import { DEFAULT_ENVIRONMENT } from './environments/selectors.ts';
import { listBuildSources } from './images.ts';
import type { Project, ProjectChoice, ProjectFiles, ProjectImage, ProjectStack } from './model.ts';

interface DiscoveredDeployments {
  /** What `check` selects by default. */
  readonly project: Project;
  readonly environments: ReadonlyMap<string, Project>;
  readonly files: ProjectFiles;
}

const SCHEMA = './node_modules/overcast-cfn/data/configuration.schema.json';
const HEADER = `# Read by "overcast-cfn check". Values stay in the files under "valuesFrom".
# "stacks", "apps" and "images" replace discovery, so list new templates, apps and Dockerfiles here.
`;

/** How to settle each kind of open choice. */
const INSTRUCTIONS: { readonly [Kind in ProjectChoice['kind']]?: string } = {
  app: 'List the directory under "apps".',
  template: 'List the template under "stacks".',
  parameters: 'Add the file to "valuesFrom" in the stack.',
  dependency: 'Set "dependsOn" in the stack.',
  dockerfile: 'Add an entry with "image" and "dockerfile" to "images".',
  'task-definition': 'List each file with its service under "taskDefinitions".',
};

/** Returns the path that the configuration of a project has, or would get. */
export function locateConfig(directory: string, file?: string): string {
  return file ?? findConfigFile(directory) ?? join(directory, CONFIG_FILES[0]);
}

/**
 * Creates a configuration file.
 *
 * @throws UserError `InvalidOption` if the file exists or cannot be written
 */
export function writeProjectConfig(target: string, content: string): void {
  try {
    writeFileSync(target, content, { flag: 'wx' });
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw code === 'EEXIST'
      ? new UserError('InvalidOption', `--init: ${target} already exists`, {
          hint: 'Edit the file, or remove it to start again. With --runtime docker, the command prints what the services need.',
        })
      : new UserError('InvalidOption', `--init: cannot write ${target} (${code})`, {
          hint: 'Check that the directory exists and is writable.',
          cause,
        });
  }
}

/**
 * Values are never copied: they may be secrets, and a copy would hide later changes to the file that
 * has them. The configuration names that file instead.
 */
export function formatProjectConfig({
  project,
  environments,
  files,
}: DiscoveredDeployments): string {
  const { account, region, apps } = project;
  const own = describeDeployment(project, files);
  const named = new Map(
    [...environments].map(([name, one]) => [name, describeDeployment(one, files)]),
  );
  const listNames = (one: typeof own | undefined) =>
    Object.keys(one?.stacks ?? {})
      .sort()
      .join();
  const isNamed = listNames(named.get(project.environment ?? '')) === listNames(own);
  if (named.size > 0 && !isNamed && !named.has(DEFAULT_ENVIRONMENT))
    named.set(DEFAULT_ENVIRONMENT, own);
  const { shared, rest } = hoistShared(named);
  const sections = {
    account,
    region,
    apps: orOmit(
      Object.fromEntries(apps.map((app) => [app.directory, { stacks: orOmit(app.stacks) }])),
    ),
    ...(named.size === 0
      ? { stacks: own.stacks, images: own.images }
      : {
          ...shared,
          defaultEnvironment: isNamed ? project.environment : DEFAULT_ENVIRONMENT,
          environments: rest,
        }),
  };
  const blocks = Object.entries(sections).flatMap(([key, value]) =>
    value === undefined ? [] : formatBlock(key, value),
  );
  const all = [project, ...environments.values()];
  const open = all.flatMap(({ choices }) => choices.flatMap(formatOpenChoice));
  const questions = listQuestions(all, files).map((text) => `# Confirm: ${toOneLine(text)}\n`);
  // An editor reports a missing schema as an error, and a global installation has no portable path.
  const hasSchema = existsSync(join(files.directory, SCHEMA));
  const schema = hasSchema ? `# yaml-language-server: $schema=${SCHEMA}\n` : '';
  return [schema + HEADER + questions.join(''), ...blocks, ...new Set(open)].join('\n');
}

/** A list of words takes one line, and so does an entry of an environment that has only such a list. */
function formatBlock(key: string, value: unknown): string {
  const document = new Document({ [key]: value }, { aliasDuplicateObjects: false });
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
    Map(_, map) {
      const [only, other] = map.items;
      map.flow = !other && key === 'environments' && String(only?.key) === 'valuesFrom';
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

function describeDeployment(project: Project, files: ProjectFiles): Deployment {
  const stacks = Object.fromEntries(
    project.stacks.map((one) => [one.name, describeStack(one, project)]),
  );
  const images = project.images.map((one) => describeImage(one, files));
  const declared = Object.fromEntries(
    project.stacks.map(({ name, template }) => {
      const found = project.candidates?.find((one) => one.stack.template === template);
      return [name, Object.keys(toObject(found?.template.body['Parameters']))];
    }),
  );
  // An empty list would turn off the discovery of what is added later.
  return { stacks: orOmit(stacks), images: orOmit(images), declared };
}

function describeStack(stack: ProjectStack, { candidates = [], environment, stacks }: Project) {
  const { name, template, parameterSources = {}, dependsOn = [], origins = [] } = stack;
  const own = candidates.filter((one) => one.stack.template === template);
  const found = own.find((one) => one.stack.name === name) ?? own[0];
  // Listing one of these under `dependsOn` would confirm it.
  const guessed = listGuessedLinks(stack);
  const isAddition = (other: string): boolean =>
    stacks.some((one) => one.name === other && one.isAttached);
  const selecting = Object.entries(stack.parameters ?? {}).filter(
    ([key]) =>
      origins.some(
        (one) =>
          one.name === key &&
          one.kind === 'discovered' &&
          one.source === `environment ${environment}`,
      ) && getAtPath(found?.template.body, ['Parameters', key, 'NoEcho']) === undefined,
  );
  const outputs = Object.entries(parameterSources)
    .filter(([, { isGuess }]) => isGuess)
    .map(([key, one]) => [key, { stack: one.stack, output: one.output, match: 'guessed' }]);
  return omitUndefined({
    template,
    valuesFrom: orOmit(found?.sources),
    parameters: orOmit(Object.fromEntries([...selecting, ...outputs])),
    dependsOn: orOmit(dependsOn.filter((other) => !guessed.includes(other) && !isAddition(other))),
    match: stack.isOptional && 'guessed',
  });
}

function describeImage(found: ProjectImage, files: ProjectFiles) {
  const { image, stack, dockerfile, context, target, match } = found;
  const valuesFrom = orOmit(listBuildSources(files, found));
  const isGuess = match === 'guessed';
  return omitUndefined({
    image,
    stack,
    dockerfile,
    target,
    ...(valuesFrom ? { valuesFrom } : { context }),
    ...(isGuess && { match }),
  });
}

/** A line break in a name would end a comment. */
function toOneLine(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029]/gu, ' ');
}

function orOmit<T extends object>(value: T | undefined): T | undefined {
  return value !== undefined && Object.keys(value).length > 0 ? value : undefined;
}

function formatOpenChoice({ kind, subject, chosen, alternatives = [], reason }: ProjectChoice) {
  const instruction = INSTRUCTIONS[kind];
  if (chosen !== null || alternatives.length === 0 || instruction === undefined) return [];
  const lines = [
    `Open: ${subject}: ${reason}`,
    ...alternatives.map((name) => `  ${name}`),
    instruction,
  ];
  return lines.map((line) => `# ${toOneLine(line)}\n`).join('');
}
