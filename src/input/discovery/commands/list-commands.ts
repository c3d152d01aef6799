import { posix } from 'node:path';
import { memoize } from '../../../base/common/index.ts';
import { reuseWork } from '../../../base/host/index.ts';
import type { ProjectFiles } from '../model.ts';
import { markUnread } from '../unread.ts';
import { listCircleJobs } from './adapters/circleci.ts';
import { listPipelineStages } from './adapters/code-pipeline.ts';
import type { Entry } from './adapters/entries.ts';
import { listGitLabJobs } from './adapters/gitlab.ts';
import { markOtherDeployments } from './adapters/other-tools.ts';
import { isSceptreProject, listStackGroups } from './adapters/sceptre.ts';
import { runWindowsScript } from './adapters/windows-scripts.ts';
import { listArtifacts, listInlineBuildSpecs, runBuildSpec } from './build-specs.ts';
import { followCall, readPackageScripts, runPackageScript } from './follow-calls.ts';
import { loadMakefile } from './makefile.ts';
import type { EntryPoint, ProjectCommand, ProjectCommands } from './model.ts';
import { listTargets, runTarget } from './run-make.ts';
import { callFunction, runFile, runScript } from './run-shell.ts';
import {
  AT_ROOT,
  copyShell,
  createShell,
  LimitError,
  type Place,
  type ProjectReader,
  type Run,
  type Shell,
} from './shell-state.ts';
import {
  isShellScript,
  listCommandFiles,
  MENTIONS_TOOL,
  parseBuildFile,
  readCommandFile,
} from './sources.ts';
import { OriginTable, ROOT, USER_ARGUMENTS } from './values.ts';
import { listJobs, loadWorkflow, runJob } from './workflows.ts';

const MAKEFILE = /(^|\/)(GNUm|[Mm])akefile$|\.mk$/;
const MENTIONS_CALL =
  /\bmake\b|\(MAKE\)|\b(npm|yarn|pnpm|bun|source|include)\b|\.(ba)?sh\b|\.\/|\b(bin|scripts?)\//;
const STEPS_MAX = 1_000_000;
const CACHE = new WeakMap<ProjectFiles['unread'], ProjectCommands>();

/** Lists the commands of the entry points that can deploy a stack or build an image. */
export function listProjectCommands(files: ProjectFiles): ProjectCommands {
  const known = CACHE.get(files.unread) ?? readProject(files);
  CACHE.set(files.unread, known);
  return known;
}

function readProject(files: ProjectFiles): ProjectCommands {
  const paths = listCommandFiles(files);
  const reader = createReader(files);
  const direct = paths.filter(
    (path) => MENTIONS_TOOL.test(reader.read(path)) || isSceptreProject(path, reader.read(path)),
  );
  const callers = paths.filter(
    (path) => direct.length > 0 && MENTIONS_CALL.test(reader.read(path)),
  );
  const scripts = new Set(paths.filter((path) => !isPlainTemplate(path, reader.read(path))));
  const entries = [...new Set([...direct, ...callers])].filter((path) => scripts.has(path));
  // Most revisions and trials have the same scripts.
  const earlier = reuseWork(
    `commands ${JSON.stringify([entries, [...scripts], files.paths])}`,
    (): Reading[] => [],
  );
  const known = earlier.find(({ texts }) =>
    [...texts].every(([path, text]) => files.read(path) === text),
  );
  const reading = known ?? readEntries(entries, [...scripts], files);
  if (known === undefined) earlier.push(reading);
  const { commands, sourced, unread } = reading;
  for (const file of unread) markUnread(files, file);
  const unreadDeployers = markOtherDeployments(paths, commands, reader);
  return { commands, sourced, unreadDeployers, unread: [...files.unread.values()] };
}

function isPlainTemplate(path: string, text: string): boolean {
  return (
    /\.(ya?ml|template)$/.test(path) &&
    /^Resources:/m.test(text) &&
    !/AWS::Code(Pipeline::Pipeline|Build::Project)/.test(text)
  );
}

interface Reading extends Omit<ProjectCommands, 'unreadDeployers'> {
  /** The files on which it depends. */
  readonly texts: ReadonlyMap<string, string | undefined>;
}

function readEntries(
  entries: readonly string[],
  paths: readonly string[],
  files: ProjectFiles,
): Reading {
  const texts = new Map<string, string | undefined>();
  const reader = createReader({
    ...files,
    unread: new Map(),
    read: memoize((path) => files.read(path), texts),
  });
  const runs = entries.flatMap((file) => readEntryPoints(file, paths, reader));
  const order = new Map(paths.map((path, index) => [path, index]));
  const rank = ({ entry }: Run) => order.get(entry.file) ?? 0;
  const commands = selectRuns(runs, reader)
    .sort((a, b) => rank(a) - rank(b))
    .flatMap((run) => run.commands);
  return { commands, sourced: reader.sourced, unread: [...reader.files.unread.values()], texts };
}

export function createReader(files: ProjectFiles): ProjectReader {
  const texts = new Map<string, string>();
  let paths: Set<string> | undefined;
  let directories: Set<string> | undefined;
  return {
    files,
    get paths() {
      paths ??= new Set(files.paths);
      return paths;
    },
    origins: new OriginTable(),
    scripts: new Map(),
    called: new Set(),
    sourced: new Set(),
    stepsLeft: STEPS_MAX,
    follow: followCall,
    isDirectory(path) {
      directories ??= listDirectories(files.paths);
      return directories.has(path);
    },
    read(path) {
      const text = texts.get(path) ?? readCommandFile(files, path);
      texts.set(path, text);
      return text;
    },
  };
}

function listDirectories(paths: readonly string[]): Set<string> {
  const directories = new Set(['.']);
  for (const path of paths)
    for (let parent = posix.dirname(path); !directories.has(parent); parent = posix.dirname(parent))
      directories.add(parent);
  return directories;
}

/** Leaves out what another entry point calls, unless it has a command that no caller reaches. */
function selectRuns(runs: readonly Run[], { called }: ProjectReader): Run[] {
  const usesTool = ({ words, action }: ProjectCommand) =>
    !/^(echo|printf)$/.test(words[0] ?? '') && MENTIONS_TOOL.test(action?.name ?? words.join(' '));
  const locate = ({ commands }: Run) =>
    commands.filter(usesTool).map(({ file, line }) => `${file} ${line}`);
  const isCalled = ({ entry }: Run) =>
    called.has(entry.file) || called.has(`${entry.file} ${entry.name}`);
  const reached = new Set(runs.filter((run) => !isCalled(run)).flatMap(locate));
  return runs.filter((run) => locate(run).some((place) => !isCalled(run) || !reached.has(place)));
}

function readEntryPoints(
  file: string,
  paths: readonly string[],
  reader: ProjectReader,
): readonly Run[] {
  const text = reader.read(file);
  const directory = posix.dirname(file);
  const own: Place = { directories: [directory], isCertain: true };
  // A user or a pipeline can start a script anywhere.
  const nearby = [...new Set(['.', directory, posix.dirname(directory)])];
  const anywhere: Place = { directories: nearby, isCertain: nearby.length === 1 };
  const start = (
    kind: EntryPoint['kind'],
    name: string,
    place: Place,
    read: (shell: Shell) => void,
  ): Run => {
    const run: Run = {
      reader,
      entry: { kind, file, name },
      commands: [],
      defaults: new Set(),
      active: new Set(),
      steps: 0,
      depth: 0,
    };
    try {
      read(createShell(run, place));
    } catch (error) {
      if (!(error instanceof LimitError)) throw error;
      markUnread(reader.files, { path: file, reason: 'it has too many commands to follow' });
    }
    return run;
  };
  const name = posix.basename(file);
  const runs: Run[] = [];
  const startEach = (kind: EntryPoint['kind'], list: (shell: Shell) => readonly Entry[]) =>
    start(kind, name, AT_ROOT, (shell) => {
      for (const [id, read] of list(shell)) runs.push(start(kind, id, AT_ROOT, read));
    });
  if (text.includes('AWS::CodePipeline::Pipeline') && text.includes('TemplatePath'))
    startEach('declared', () => listPipelineStages(file, text));
  if (isSceptreProject(file, text)) {
    startEach('declared', () => listStackGroups(file, reader));
  } else if (file === '.gitlab-ci.yml') {
    startEach('job', (shell) => listGitLabJobs(file, shell));
  } else if (/^(\.circleci\/config|circle)\.yml$/.test(file)) {
    startEach('job', (shell) => listCircleJobs(file, shell));
  } else if (/\.(ps1|bat|cmd)$/.test(file)) {
    const isCalled = paths.some((path) => path !== file && reader.read(path).includes(name));
    runs.push(start('script', name, anywhere, (shell) => runWindowsScript(file, !isCalled, shell)));
  } else if (MAKEFILE.test(file)) {
    start('make', name, own, (first) => {
      for (const target of listTargets(loadMakefile(file, first, new Map())))
        runs.push(
          start('make', target, own, (shell) =>
            runTarget(target, file, loadMakefile(file, shell, new Map()), new Set()),
          ),
        );
    });
  } else if (name === 'package.json') {
    for (const key of Object.keys(readPackageScripts(file, reader)))
      runs.push(start('package', key, own, (shell) => runPackageScript(file, key, [], shell)));
  } else if (!/\.(ya?ml|template)$/.test(file)) {
    if (isShellScript(file, text))
      runs.push(start('script', name, anywhere, (shell) => runEntryScript(file, shell)));
  } else if (
    file.includes('.github/workflows/') ||
    (/^["']?jobs\b/m.test(text) && text.includes('runs-on'))
  ) {
    const root: Place = {
      directories: [/^(.+)\/\.github\//.exec(file)?.[1] ?? '.'],
      isCertain: true,
    };
    const recovered = start('workflow', name, root, (shell) => {
      const workflow = loadWorkflow(file, shell);
      const inherit = (job: Shell) => {
        for (const value of shell.run.defaults) job.run.defaults.add(value);
        return job;
      };
      for (const id of listJobs(workflow))
        runs.push(start('workflow', id, root, (job) => runJob(id, workflow, inherit(job))));
      if (workflow.unread === undefined) return;
      shell.source = { file, line: 1, unread: workflow.unread };
      runScript(text.replace(/(- )?\brun:|["']/g, '').replace(/\\?\n[ \t]*--/g, ' --'), shell);
    });
    runs.push(recovered);
  } else if (text.includes('AWS::CodeBuild::Project')) {
    startEach('buildspec', () => listInlineBuildSpecs(file, text));
  } else if (/^["']?phases\b/m.test(text)) {
    runs.push(
      start('buildspec', name, anywhere, (shell) => {
        shell.run.received = paths.flatMap((one) =>
          one === file ? [] : listArtifacts(reader.read(one)),
        );
        runBuildSpec(parseBuildFile(reader.files, file, text).body, shell);
      }),
    );
  }
  return runs;
}

function runEntryScript(file: string, shell: Shell): void {
  shell.script = `${ROOT}/${file}`;
  runFile(file, shell);
  const { run } = shell;
  if (!run.hasComputedCall) return;
  // A command such as `"$@"` lets a user call any function.
  const reached = new Set(run.commands.map((command) => `${command.file} ${command.line}`));
  for (const name of shell.functions.keys()) {
    const count = run.commands.length;
    callFunction(name, [USER_ARGUMENTS], {
      ...copyShell(shell),
      isConditional: true,
      jump: undefined,
    });
    for (const command of run.commands.splice(count))
      if (!reached.has(`${command.file} ${command.line}`)) run.commands.push(command);
  }
}
