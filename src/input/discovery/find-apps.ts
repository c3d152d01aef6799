import { posix } from 'node:path';
import { asNonEmptyString, getMember } from '../../base/common/index.ts';
import {
  type FoundCommand,
  listAppCommands,
  orderAppCommands,
  selectAppCommands,
} from './app-commands.ts';
import { findScript, groupByEntry, hasSideEffect, mayDefineService } from './app-entries.ts';
import { findStages } from './environments/app-stages.ts';
import type { ProjectApp, ProjectChoice, ProjectFiles, UnreadFile } from './model.ts';
import { findEnvironmentWord } from './path-words.ts';
import { isTestData } from './test-data.ts';
import { markUnread, parseSettingsFile, readOrMark } from './unread.ts';

/** A variable of a project generator, as in the CDK's own templates or cookiecutter. */
const GENERATOR_VARIABLE = /\{\{|%name[.%]/;

/** Finds the CDK apps, and the assemblies that none of them produces. */
export function findApps(
  files: ProjectFiles,
  environment?: string,
): { apps: ProjectApp[]; choices: ProjectChoice[] } {
  const apps: ProjectApp[] = [];
  const choices: ProjectChoice[] = [];
  const outputs: string[] = [];
  const skip = (subject: string, reason: string) =>
    choices.push({ kind: 'app', subject, chosen: null, reason });
  const directories = listNamed(files, 'cdk.json').map(posix.dirname);
  const byDirectory = listAppCommands(files, directories);
  for (const directory of new Set([...directories, ...byDirectory.keys()])) {
    const path = posix.join(directory, 'cdk.json');
    const settings = directories.includes(directory) ? readSettings(files, path) : undefined;
    const { app: written, output = 'cdk.out', unread } = settings ?? {};
    const all = byDirectory.get(directory) ?? [];
    const unsafe = all.filter(({ app }) => app && app !== written && hasSideEffect(app));
    for (const file of new Set(unsafe.map((one) => one.file)))
      skip(file, 'its app command could download or deploy something');
    const commands = all.filter((one) => !unsafe.includes(one));
    const app = written ?? commands.find((one) => one.app)?.app;
    if (app === undefined && !settings) continue;
    if (app === undefined && unread) markUnread(files, unread);
    else if (app === undefined) skip(path, 'it has no "app"');
    else if (isTestData(path, files)) skip(path, 'test data');
    else if (GENERATOR_VARIABLE.test(path + app)) skip(path, 'the source of a project generator');
    else {
      const cache = posix.join(directory, 'cdk.context.json');
      const problem = unread ?? parseSettingsFile(cache, files.read(cache) ?? '').unread;
      for (const one of listEntries(files, directory, { commands, written, environment })) {
        const script = one.entry && posix.join(directory, one.entry);
        if (script && !mayDefineService(files, script))
          skip(script, 'its source has no ECS or App Runner service');
        else apps.push({ ...one, ...(problem && { unread: markUnread(files, problem) }) });
      }
      outputs.push(posix.join(directory, output), posix.join(directory, 'cdk.out'));
    }
  }
  const marked = new Set(listNamed(files, 'cdk.out').map((path) => posix.dirname(path)));
  for (const path of listNamed(files, 'manifest.json')) {
    const directory = posix.dirname(path);
    const name = posix.basename(directory);
    const isAssembly = name === 'cdk.out' || marked.has(directory);
    if (!isAssembly || name.startsWith('assembly-') || outputs.includes(directory)) continue;
    const isCopy = apps.some((app) => !app.isAssembly && contains(app.directory, directory));
    if (isTestData(path, files)) skip(directory, 'test data');
    else if (isCopy) skip(directory, 'an assembly inside a CDK app');
    else {
      apps.push({ directory, isAssembly: true });
      const reason = 'an assembly that no CDK app of the project produces';
      choices.push({ kind: 'app', subject: directory, chosen: directory, reason });
    }
  }
  return { apps, choices };
}

interface EntrySources {
  readonly commands: readonly FoundCommand[];
  readonly written: string | undefined;
  readonly environment: string | undefined;
}

/** Each program is an app. Among several, one such as `bin/prod.ts` is a single stage. */
function listEntries(
  files: ProjectFiles,
  directory: string,
  { commands: all, written, environment }: EntrySources,
): readonly ProjectApp[] {
  const entries = groupByEntry(all, written);
  return [...entries].map(([entry, own]) => {
    const fitting = selectAppCommands(own, environment);
    const commands = orderAppCommands(
      entry && !fitting.some(({ app }) => app) ? own : fitting,
      written,
    );
    const script = findScript(entry ?? written ?? '');
    const name = entries.size > 1 && script && findEnvironmentWord(script);
    const stage = name && {
      name,
      file: posix.join(directory, script),
      commands: orderAppCommands(own, written),
    };
    // A command at the root can run an app whose source has a directory of its own.
    const home = listNamed(files, 'cdk.json')
      .map(posix.dirname)
      .findLast(
        (one) => entry && contains(directory, one) && contains(one, posix.join(directory, entry)),
      );
    return {
      directory,
      ...(entry !== undefined && { entry }),
      ...(commands.length > 0 && { commands }),
      ...(stage
        ? { stages: [stage], defaultStage: name }
        : findStages(files, home ?? directory, own, written)),
    };
  });
}

function listNamed({ paths }: ProjectFiles, name: string): readonly string[] {
  const suffix = `/${name}`;
  return paths.filter((path) => path === name || path.endsWith(suffix));
}

function contains(outer: string, inner: string): boolean {
  return outer === '.' || inner.startsWith(`${outer}/`);
}

function readSettings(
  files: ProjectFiles,
  path: string,
): { app?: string | undefined; output?: string | undefined; unread?: UnreadFile } {
  const text = readOrMark(files, path);
  const { body, unread } = parseSettingsFile(path, text);
  if (unread) return { app: /(?:^|[\s{,"'])app["']?\s*[:"](.*)/.exec(text)?.[1], unread };
  const app = getMember(body, 'app');
  return {
    app: asNonEmptyString(Array.isArray(app) ? app.join(' ') : app),
    output: asNonEmptyString(getMember(body, 'output')),
  };
}
