// Limits a project to the template that the user named, and the stacks that it needs.

import { posix } from 'node:path';
import { omitUndefined, UserError } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import {
  findSuccessors,
  listsStacks,
  type Project,
  type ProjectChoice,
  type ProjectConfig,
  type ProjectStack,
  type ProjectVersion,
  readProjectConfig,
} from '../../input/discovery/index.ts';
import { listNeeded } from './stack-order.ts';

/** Adds the template to a configuration that lists its stacks, unless some environment has it. */
export function listTemplate(
  config: ProjectConfig,
  found: Project,
  template: string,
): ProjectConfig {
  const { file, environments, settings } = config;
  const stack = found.stacks.find((one) => one.template === template);
  if (stack === undefined || !listsStacks(config)) return config;
  const all = environments.map((environment) =>
    readProjectConfig(found.directory, { file, environment }),
  );
  const isListed = [config, ...all]
    .flatMap((one) => Object.entries(one?.settings.stacks ?? {}))
    .some(([name, entry]) => (entry.template ? entry.template === template : name === stack.name));
  if (isListed) return config;
  const name = Object.hasOwn(settings.stacks ?? {}, stack.name) ? `${stack.name}-2` : stack.name;
  return {
    ...config,
    settings: { ...settings, stacks: { ...settings.stacks, [name]: { template } } },
  };
}

export function keepTemplate(project: Project, templates: readonly string[]): Project {
  const kept = keepStacks(
    project,
    project.stacks.filter((one) => templates.includes(one.template)),
  );
  const others =
    [...project.stacks, ...(project.unused ?? []), ...project.apps].length - kept.stacks.length;
  const choices = templates.map(
    (template): ProjectChoice => ({
      kind: 'template',
      subject: template,
      chosen: template,
      reason: 'named in the command, so stacks that it does not need are not checked',
    }),
  );
  return others === 0 ? kept : { ...kept, isPartial: true, choices: [...choices, ...kept.choices] };
}

/** Keeps only an assembly, with the values of the app that wrote it. A version that lacks it has nothing. */
export function keepAssembly({ project, files }: ProjectVersion, directory: string): Project {
  const { parameters, stacks } =
    project.apps.find((one) => [directory, posix.dirname(directory)].includes(one.directory)) ?? {};
  const app = { ...omitUndefined({ parameters, stacks }), directory, isAssembly: true } as const;
  const exists = existsSync(join(files.directory, directory, 'manifest.json'));
  return {
    ...keepStacks(project, []),
    apps: exists ? [app] : [],
    deployments: [],
    environment: undefined,
  };
}

/** Keeps the stacks of the base that the work tree updates, even if their templates have moved. */
export function keepPredecessors(base: ProjectVersion, head: ProjectVersion): Project {
  return keepStacks(base.project, [...findSuccessors(head, base).keys()]);
}

export function keepStacks(project: Project, roots: readonly ProjectStack[]): Project {
  const { linking } = project;
  const stacks = listNeeded(
    roots.map(({ name }) => name),
    new Map(project.stacks.map((one) => [one.name, one])),
  );
  const isKept = (path: string) => stacks.some(({ template }) => template === path);
  const isRelevant = ({ kind, subject }: ProjectChoice) =>
    kind !== 'app' &&
    (isKept(subject) ||
      (kind !== 'template' && project.stacks.every(({ template }) => template !== subject)));
  return {
    ...project,
    apps: [],
    unused: [],
    // Only several stacks of one template can still exclude each other.
    stacks: stacks.map(({ group, rivals, ...stack }) =>
      roots.length > 1 && group !== undefined ? { ...stack, group } : stack,
    ),
    choices: project.choices.filter(isRelevant),
    // Linking with a base would otherwise bring back every stack that has a service.
    ...(linking && {
      linking: {
        ...linking,
        inputs: linking.inputs.map((one) =>
          roots.some(({ template }) => template === one.stack.template)
            ? one
            : { ...one, hasService: false, isDeployed: false },
        ),
      },
    }),
  };
}

export function createUndeployedError(template: string, environment?: string): UserError {
  const message = environment
    ? `The environment ${environment} has no stack with the template ${template}`
    : `Cannot read ${template} as a template`;
  return new UserError('InvalidOption', message, {
    hint: environment
      ? 'Select another environment, or remove --environment.'
      : 'Specify a readable CloudFormation template.',
  });
}
