// Writes `overcast-cfn.yml` for `check --init`.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Document } from 'yaml';
import { CONFIG_FILES, UserError } from '../../base/common/index.ts';
import { findConfigFile } from './config.ts';
import type { Project, ProjectChoice, ProjectStack } from './model.ts';

const HEADER = `# yaml-language-server: $schema=./node_modules/overcast-cfn/data/configuration.schema.json
# Read by "overcast-cfn check". What this file omits is still discovered.
`;

/** How to settle each kind of open choice. */
const INSTRUCTIONS: { readonly [Kind in ProjectChoice['kind']]?: string } = {
  app: 'List the directory under "apps".',
  template: 'List the template under "stacks".',
  parameters: 'Set "parametersFile" in the stack, or in one of the "environments".',
  dependency: 'Set "dependsOn" in the stack.',
  dockerfile: 'Add an entry with "image" and "dockerfile" to "images".',
};

/**
 * Creates the configuration of a discovered project.
 *
 * @returns the path of the file
 * @throws UserError `InvalidOption` if the file exists or cannot be written
 */
export function writeProjectConfig(project: Project, file?: string): string {
  const target =
    file ?? findConfigFile(project.directory) ?? join(project.directory, CONFIG_FILES[0]);
  const content = formatProjectConfig(project);
  try {
    writeFileSync(target, content, { flag: 'wx' });
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw code === 'EEXIST'
      ? new UserError('InvalidOption', `--init: ${target} already exists`, {
          hint: 'Edit the file, or remove it to start again.',
        })
      : new UserError('InvalidOption', `--init: cannot write ${target} (${code})`, {
          hint: 'Check that the directory exists and is writable.',
          cause,
        });
  }
  return target;
}

/**
 * Parameter values are never copied: they may be secrets, and a copy would hide later changes to
 * the file that has them. Discovery finds them again.
 */
function formatProjectConfig(project: Project): string {
  const { account, region, scenario, ignore, stacks, apps, images, choices } = project;
  const sections = {
    account,
    region,
    scenario,
    ignore: orOmit(ignore),
    apps: orOmit(Object.fromEntries(apps.map((app) => [app.directory, { stacks: app.stacks }]))),
    stacks: orOmit(
      Object.fromEntries(stacks.map((stack) => [stack.name, describeStack(stack, choices)])),
    ),
    images: orOmit(
      images.map(
        ({ image, stack, dockerfile, context, target, buildArgs, unknownArgs, match }) => ({
          image,
          stack,
          dockerfile,
          context,
          target,
          buildArgs: orOmit(buildArgs),
          unknownArgs: orOmit(unknownArgs),
          match: match === 'guessed' ? match : undefined,
        }),
      ),
    ),
  };
  const blocks = Object.entries(sections).flatMap(([key, value]) =>
    value === undefined
      ? []
      : new Document({ [key]: value }, { aliasDuplicateObjects: false }).toString({ lineWidth: 0 }),
  );
  return [HEADER, ...blocks, ...choices.flatMap(formatOpenChoice)].join('\n');
}

function describeStack(stack: ProjectStack, choices: readonly ProjectChoice[]) {
  const { template, parameterSources = {}, dependsOn = [] } = stack;
  // Discovery finds the outputs again. Listing a stack here would confirm a guess.
  const guessed = Object.values(parameterSources).flatMap((one) => (one.isGuess ? one.stack : []));
  // Naming one of several files would keep --environment from selecting another.
  const isOpen = choices.some(
    ({ kind, subject, alternatives }) =>
      kind === 'parameters' && subject === template && alternatives?.length,
  );
  const parametersFile = isOpen ? undefined : stack.parametersFile;
  return {
    template,
    parametersFile,
    dependsOn: orOmit(dependsOn.filter((name) => !guessed.includes(name))),
  };
}

function orOmit<T extends object>(value: T | undefined): T | undefined {
  return value !== undefined && Object.keys(value).length > 0 ? value : undefined;
}

function formatOpenChoice({ kind, subject, chosen, alternatives = [], reason }: ProjectChoice) {
  const instruction = INSTRUCTIONS[kind];
  const isOpen = chosen === null || kind === 'parameters';
  if (!isOpen || alternatives.length === 0 || instruction === undefined) return [];
  const lines = [
    `Open: ${subject}: ${reason}`,
    ...(chosen === null ? [] : [`  ${chosen} (used)`]),
    ...alternatives.map((name) => `  ${name}`),
    instruction,
  ];
  // A line break in a file name would end the comment.
  return lines.map((line) => `# ${line.replace(/[\p{Cc}\u2028\u2029]/gu, ' ')}\n`).join('');
}
