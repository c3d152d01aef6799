// Reads what a project's files suggest about running its application locally. All of it is a guess.

import { posix } from 'node:path';
import {
  filterObjects,
  getMember,
  type JsonValue,
  mayNameSecret,
  omitUndefined,
  parseObject,
  quoteShellWord,
  toObject,
} from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { UNKNOWN } from '../images/index.ts';
import { EXAMPLE_FILE, isFiller, readExample } from './app-hints.ts';
import { findBundlePath, isBundleName } from './bundle-paths.ts';
import { listProjectCommands } from './commands/index.ts';
import type { ProjectFiles } from './model.ts';
import { isTestData } from './test-data.ts';

export interface MigrationHint {
  /** A shell command, or a program and its arguments. */
  readonly command: string | readonly string[];
  readonly file: string;
  /** The package of a program that the application itself does not need. */
  readonly tool?: string;
  /** Set if a script gives the command to this container in `aws ecs run-task`. */
  readonly container?: string;
}

export interface SetupHints {
  /** The most likely one is first. */
  readonly migrations: readonly MigrationHint[];
  /** Whether the start command of an image migrates. */
  readonly migratesAtStart: boolean;
  /** Whether a command, or a script of a package that it names, may erase data or has a database of its own. */
  isHarmful(command: string): boolean;
  /** The images with pgvector or PostGIS that Compose files run. */
  readonly extensionImages: readonly { readonly image: string; readonly file: string }[];
  /** The directories to which front ends are built, from the working directory. */
  readonly builds: readonly string[];
  /** Where images may have Amazon's RDS bundle. */
  readonly bundles: readonly { readonly path: string; readonly file: string }[];
  /** Returns the values that example files give a variable, unless they may be secrets. */
  listExamples(variable: string): readonly string[];
  /** Returns the scheme of the URL that an example file gives a variable. */
  findScheme(variable: string): string | undefined;
}

const MIGRATION =
  /migrat|alembic|flyway|liquibase|db[: ](push|prepare|setup|upgrade|init)|init[-_:]?db|schema|createcachetable/i;
/** A program that runs the migration itself. */
const MIGRATION_CALL =
  /\b(exec\w*|spawn\w*|run|system|call\w*)\(.{0,80}(migrat|alembic)|migrat\w*(\.\w+)?\(|^[^#\n]*\b(npm|npx|alembic|python3?)\b.*(migrat|upgrade)/im;
const ERASURE =
  /reset|drop|fresh|wipe|truncate|delete|purge|clean|accept-data-loss|\bdown(grade)?\b|revert|roll-?back|undo|\b(redo|zero)\b|schema:load/i;
/** These write or list migrations, or add rows each time. */
const OTHER_TASK =
  /generate|make-?migrat|[: ]create\b|\bnew\b|status|show|[: ]check|[: ]dev\b|seed/i;

/** A migration must go to the container's database. */
const OWN_DATABASE = /\w:\/\/|\.amazonaws\.com/;

function mayEraseData(text: string): boolean {
  return ERASURE.test(text);
}

/** Whether a name or a command is that of a migration that can run again without harm. */
export function isMigration(text: string): boolean {
  return MIGRATION.test(text) && !mayEraseData(text) && !OTHER_TASK.test(text);
}

const TOOLS: readonly (readonly [marker: RegExp, command: string])[] = [
  [/(^|\/)manage\.py$/, 'python manage.py migrate --noinput'],
  [/(^|\/)alembic\.ini$/, 'alembic upgrade head'],
  [/(^|\/)prisma\/migrations\/[^/]+\/migration\.sql$/, 'npx prisma migrate deploy'],
  [/(^|\/)bin\/rails$/, 'bin/rails db:migrate'],
  [/(^|\/)artisan$/, 'php artisan migrate --force'],
  [/(^|\/)knexfile\.[cm]?js$/, 'npx knex migrate:latest'],
  [/(^|\/)\.sequelizerc$/, 'npx sequelize-cli db:migrate'],
];
const TOOL_NAME = /^alembic|(?<=^npx )\S+/;
const START_FILE = /(^|\/)((docker-)?entrypoint[\w.-]*|start\.sh|[\w.-]*Dockerfile[\w.-]*)$/i;
const DOCKERFILE = /(^|\/)[\w.-]*Dockerfile[\w.-]*$/i;
const EXTENSION_IMAGE = /^[ \t]+image: +["']?([\w./:-]*(?:pgvector|postgis)[\w./:-]*)/gm;
const COMPOSE_FILE = /(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/;

export function readSetupHints(files: ProjectFiles): SetupHints {
  const select = (pattern: RegExp): readonly string[] =>
    files.paths
      .filter((path) => pattern.test(path) && !isTestData(path, files))
      .toSorted((a, b) => a.split('/').length - b.split('/').length);
  const listValues = (variable: string): readonly string[] => {
    const assignment = new RegExp(
      `^[ \\t#-]*(?:export )?["']?${RegExp.escape(variable)}(?:=|: +)["']?(?:\\$\\{\\w+:?-)?([^\\s"'#}]+)`,
      'gm',
    );
    return [
      ...select(EXAMPLE_FILE).map((path) => readExample(files, path)),
      ...select(COMPOSE_FILE).map((path) => files.read(path) ?? ''),
    ].flatMap((text) => [...text.matchAll(assignment)].map(([, value = '']) => value));
  };
  const tools = TOOLS.flatMap(([marker, command]) =>
    select(marker)
      .slice(0, 1)
      .map((file) => ({ command, file, ...omitUndefined({ tool: TOOL_NAME.exec(command)?.[0] }) })),
  );
  const packages = select(/(^|\/)package\.json$/);
  const bodies = packages.flatMap((file) => readScripts(files, file));
  const isHarmful = (command: string): boolean => {
    const texts = new Set([command]);
    for (const text of texts)
      for (const [name, body] of bodies)
        if (/\b(p?npm|yarn|bun|run-[sp])\b/.test(text) && text.split(/\s+/).includes(name))
          texts.add(String(body));
    return [...texts].some((text) => mayEraseData(text) || OWN_DATABASE.test(text));
  };
  const scripts = packages.flatMap((file) => listScripts(files, file));
  return {
    migrations: [...joinOverrides(listOverrides(files)), ...tools, ...scripts].filter(
      ({ command }) => !isHarmful([command].flat().join(' ')),
    ),
    isHarmful,
    extensionImages: select(COMPOSE_FILE).flatMap((file) =>
      [...(files.read(file) ?? '').matchAll(EXTENSION_IMAGE)].map(([, image = '']) => ({
        image,
        file,
      })),
    ),
    builds: listBuildOutputs(files, packages),
    bundles: listBundles(files, select(DOCKERFILE)),
    migratesAtStart: select(START_FILE).some((path) => {
      const lines = (files.read(path) ?? '')
        .split('\n')
        .filter((line) => !/^\s*(#|COPY|ADD|RUN|FROM|ENV|ARG)/.test(line));
      const programs = lines.join().match(/[\w./-]+\.([cm]?[jt]s|py|sh)\b/g) ?? [];
      const read = (name: string): string =>
        files.read(posix.join(posix.dirname(path), name)) ?? '';
      return (
        lines.some((line) => MIGRATION.test(line)) ||
        programs.some((name) => MIGRATION_CALL.test(read(name)))
      );
    }),
    listExamples: (variable) =>
      mayNameSecret(variable)
        ? []
        : listValues(variable).filter((one) => /^[\w.:/,-]{1,60}$/.test(one) && !isFiller(one)),
    findScheme: (variable) =>
      listValues(variable).flatMap((one) => /^([a-z][\w+:]{1,30}):\/\//.exec(one)?.[1] ?? [])[0],
  };
}

/** By the package that builds a front end. */
const BUILD_OUTPUTS = [
  ['vite', 'dist'],
  ['react-scripts', 'build'],
  ['next', 'out'],
  ['astro', 'dist'],
  ['@vue/cli-service', 'dist'],
  ['@angular/cli', 'dist'],
  ['parcel', 'dist'],
] as const;

function listBuildOutputs(files: ProjectFiles, packages: readonly string[]): readonly string[] {
  const built = packages.flatMap((file) => {
    const { dependencies, devDependencies } = parseObject(files.read(file) ?? '') ?? {};
    const own = { ...toObject(dependencies), ...toObject(devDependencies) };
    const [, output] = BUILD_OUTPUTS.find(([name]) => Object.hasOwn(own, name)) ?? [];
    return output ? posix.join(posix.dirname(file), output) : [];
  });
  // Pages without a build are in a directory of their own, and not among the sources of one.
  const plain = files.paths
    .filter(
      (path) =>
        /(^|\/)(dist|build|out|site|www|frontend|public|static)\/index\.html$/.test(path) &&
        !isTestData(path, files),
    )
    .map((path) => posix.dirname(path));
  const hasPage = (path: string): number => Number(existsSync(join(path, 'index.html')));
  return (built.length > 0 ? built : plain)
    .map((path) => join(files.directory, path))
    .toSorted((a, b) => hasPage(b) - hasPage(a));
}

/** A Dockerfile can also copy the bundle with the rest of its directory. */
function listBundles(files: ProjectFiles, dockerfiles: readonly string[]): SetupHints['bundles'] {
  const stated = dockerfiles.flatMap((file) => {
    const path = findBundlePath(files.read(file) ?? '');
    return path === undefined ? [] : { path, file };
  });
  const copied = files.paths
    .filter(isBundleName)
    .flatMap((file) =>
      dockerfiles
        .map((one) => posix.relative(posix.dirname(one), file))
        .flatMap((path) => (path.startsWith('..') ? [] : { path, file })),
    );
  return [...stated, ...copied];
}

function readScripts(files: ProjectFiles, file: string): readonly (readonly [string, JsonValue])[] {
  return Object.entries(toObject(getMember(parseObject(files.read(file) ?? ''), 'scripts')));
}

/** A script for production needs no tools that an image lacks. */
function listScripts(files: ProjectFiles, file: string): readonly MigrationHint[] {
  return readScripts(files, file)
    .filter(
      ([name, text]) =>
        /^[\w:.-]+$/.test(name) && isMigration(name) && isMigration(`${name} ${text}`),
    )
    .toSorted(([a], [b]) => Number(/prod|deploy/.test(b)) - Number(/prod|deploy/.test(a)))
    .flatMap(([name, text]) => {
      const rest = findArguments(files, posix.dirname(file), String(text));
      return rest === undefined ? [] : { command: `npm run ${name}${rest}`, file };
    });
}

/** A program can need the file that it runs. Returns undefined if the package has no harmless one. */
function findArguments(files: ProjectFiles, directory: string, script: string): string | undefined {
  const program = /^node +([\w./-]+)$/.exec(script)?.[1];
  if (!program || !/usage:.{0,80}\.sql/i.test(files.read(posix.join(directory, program)) ?? ''))
    return '';
  const schema = files.paths
    .map((path) => posix.relative(directory, path))
    .find((path) => /^([\w-]+\/)*(schema|init)\.sql$/.test(path));
  const text = schema && files.read(posix.join(directory, schema));
  return text && !/\b(drop\s+(table|schema|database)|truncate|delete\s+from)\b/i.test(text)
    ? ` -- ${schema}`
    : undefined;
}

/** The migrations that one file gives to a container run in their order. */
function joinOverrides(all: readonly MigrationHint[]): readonly MigrationHint[] {
  return all.map((hint) => {
    const own = all.filter(
      ({ file, container }) => file === hint.file && container === hint.container,
    );
    const lines = [
      ...new Set(own.map(({ command }) => [command].flat().map(quoteShellWord).join(' '))),
    ];
    return lines.length > 1 ? { ...hint, command: lines.join(' && ') } : hint;
  });
}

function listOverrides(files: ProjectFiles): readonly MigrationHint[] {
  return listProjectCommands(files).commands.flatMap(({ words, file, directory }) => {
    if (!words.includes('ecs') || !words.includes('run-task')) return [];
    const index = words.findIndex((word) => /^--overrides(=|$)/.test(word));
    const text = index < 0 ? '' : words[index]?.slice('--overrides='.length) || words[index + 1];
    const path =
      text?.startsWith('file://') && posix.join(directory ?? '.', text.slice('file://'.length));
    return filterObjects(
      getMember(parseObject((path ? files.read(path) : text) ?? ''), 'containerOverrides'),
    ).flatMap(({ name, command }) => {
      const own = Array.isArray(command) ? command.map(String) : [];
      const isUsable = isMigration(own.join(' ')) && !own.join().includes(UNKNOWN);
      return isUsable ? { command: own, file, container: String(name) } : [];
    });
  });
}
