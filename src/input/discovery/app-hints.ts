// What the files of a project say about the inputs of a CDK app.

import { posix } from 'node:path';
import {
  getMember,
  isObject,
  mayNameSecret,
  parseObject,
  toObject,
} from '../../base/common/index.ts';
import {
  existsSync,
  ignoreUnreadable,
  join,
  lstatSync,
  readFileSync,
} from '../../base/host/index.ts';
import { createIgnoreTest, parseIgnoreRules } from './ignore-rules.ts';
import type { ProjectApp, ProjectFiles } from './model.ts';
import {
  findEnvironmentWord,
  namesEnvironment,
  rankEnvironment,
  splitWords,
} from './path-words.ts';

export interface Suggestion {
  readonly value: string;
  /** A short phrase, such as `from package.json`. */
  readonly origin: string;
  /** The settings file or document that has the value. */
  readonly file?: string;
  /** Set unless the project is known to deploy with the value. */
  readonly isStandIn: boolean;
  /** Whether it comes from a sourced file, so that it is not printed. */
  readonly isSourced?: boolean;
}

export interface AppHints {
  /** The app's source files, joined. */
  readonly source: string;
  readonly sources: readonly string[];
  /** Lists the missing files that Git ignores and that have an example, those of the app first. */
  listExamples(): readonly { readonly path: string; readonly example: string }[];
  readExample(path: string): string;
  /** Lists values for a context key or variable, the most likely one first. */
  suggest(kind: 'context' | 'variable', name: string): readonly Suggestion[];
  /** Whether a value selects another environment than the requested one. */
  selectsOther(name: string, value: string): boolean;
  /** Whether a build or a pipeline can be expected to create a path, relative to the project. */
  isGenerated(path: string): boolean;
}

const SOURCE_FILE = /(?<!\.d|\.test|\.spec)\.([cm]?[jt]s|py|java|kt|go|cs)$/;
const EXAMPLE_BYTES_MAX = 500_000;
const SOURCE_FILES_MAX = 300;
/** Directories that usually hold the infrastructure, where it shares a directory with other code. */
const APP_FOLDER = /^((bin|lib|cdk|infra\w*|stacks?|config|constructs)\/|[^/]+$)/;
/** An example of a `.env` file. */
export const EXAMPLE_FILE =
  /(^|\/)(\.?env([.-][\w.-]+)?[.-](example|sample|template|dist|defaults)|(example|sample)\.env)$/;
const EXAMPLE_MARK =
  /[._-](example|sample|template|tmpl|dist|defaults?)(?=(\.\w+)?$)|(?<=^|\/)(example|sample)([._-](?=[^/]+\.\w+$)|(?=\.env$))/;
const BUILD_OUTPUT =
  /(^|\/)(\.?(dist|build|out|output|target|publish|next|open-next|bundle|artifacts?)([-_.][^/]*)?|node_modules)(\/|$)|\.(zip|jar|war|tar|t?gz)$/i;
const SOURCES = new WeakMap<ProjectFiles, Map<string, readonly string[]>>();

/** Whether the input selects one of several configurations, as `stage` and `DEPLOY_ENV` do. */
export function isSelectorName(name: string): boolean {
  return /(^| )(env|environment|stage|tier|(?<!(cpu|mem|memory|utilization|scaling|requests?) )target|config|profile|workspace|deployment)( (name|type|key|id))?$/.test(
    splitWords(name).join(' '),
  );
}

/** Whether a value only marks the place for a real one. */
export function isFiller(value: string): boolean {
  return /^$|^<|\$[{(A-Z]|xxx|\.\.\.|\byour[-_ ]|change[-_]?me|replace[-_]?me|^todo$/i.test(value);
}

export function readAppSource(files: ProjectFiles, directory: string): string {
  return readAppSources(files, directory).join('\n');
}

function readAppSources(files: ProjectFiles, directory: string): readonly string[] {
  const known = SOURCES.get(files) ?? new Map<string, readonly string[]>();
  SOURCES.set(files, known);
  const isUsual = (path: string) => Number(APP_FOLDER.test(posix.relative(directory, path)));
  const read = () =>
    listInside(files, directory)
      .filter((path) => SOURCE_FILE.test(path) && !/(^|\/)(tests?|__tests__)\//.test(path))
      .map((path) => ({ path, rank: isUsual(path) }))
      .sort((a, b) => b.rank - a.rank)
      .slice(0, SOURCE_FILES_MAX)
      .map(({ path }) => files.read(path) ?? '');
  const source = known.get(directory) ?? read();
  known.set(directory, source);
  return source;
}

/** @param app - Its directory is relative to the project */
export function createAppHints(
  files: ProjectFiles,
  { directory, commands = [] }: ProjectApp,
  environment: string | undefined,
): AppHints {
  const source = readAppSource(files, directory);
  const isNear = (path: string) =>
    ['.', directory, posix.dirname(directory)].includes(posix.dirname(path));
  const near = files.paths
    .filter((path) => (EXAMPLE_FILE.test(path) || /readme\.md$/i.test(path)) && isNear(path))
    .sort(
      (a, b) => Number(EXAMPLE_FILE.test(b)) - Number(EXAMPLE_FILE.test(a)) || b.length - a.length,
    );
  return {
    source,
    sources: readAppSources(files, directory),
    listExamples: () =>
      [...new Set([...listInside(files, directory), ...files.paths])]
        .filter((example) => EXAMPLE_MARK.test(example))
        .map((example) => ({ example, path: example.replace(EXAMPLE_MARK, '') }))
        .filter(({ path }) => !existsSync(join(files.directory, path)) && isIgnored(files, path)),
    readExample: (path) => readExample(files, path),
    suggest(kind, name) {
      if (mayNameSecret(name)) return [];
      const passed = commands.flatMap(({ file, deploys, context, variables, sourced }) => {
        const values = kind === 'context' ? context : variables;
        const value = Object.hasOwn(values, name) ? values[name] : undefined;
        return value === undefined
          ? []
          : {
              value,
              origin: `from ${file}`,
              isStandIn: !deploys,
              ...(sourced?.some((part) => value.includes(part)) && { isSourced: true }),
            };
      });
      const isSelector = isSelectorName(name);
      const examples = near.flatMap((path) =>
        listAssignedValues(readExample(files, path), kind, name).map((value) => ({
          value,
          file: path,
          origin: `from ${path}`,
          isStandIn: true,
        })),
      );
      if (!isSelector) return [...passed, ...examples];
      const deployed = examples.filter(({ value }) => !/^(local|test)/.test(value));
      const all = [
        ...passed,
        ...listConfigurations(files, directory),
        ...deployed,
        ...listQuotedEnvironments(source),
      ];
      if (environment === undefined) return all;
      const requested = { value: environment, origin: 'from --environment', isStandIn: false };
      return [...all.filter(({ value }) => namesEnvironment(value, environment)), requested];
    },
    selectsOther: (name, value) =>
      environment !== undefined &&
      isSelectorName(name) &&
      name !== 'NODE_ENV' &&
      value !== environment &&
      !namesEnvironment(value, environment) &&
      (/env|stage/i.test(name) || findEnvironmentWord(value) !== undefined),
    isGenerated: (path) =>
      path.startsWith('../') || BUILD_OUTPUT.test(path) || isIgnored(files, path),
  };
}

function listInside({ paths }: ProjectFiles, directory: string): readonly string[] {
  return directory === '.' ? paths : paths.filter((path) => path.startsWith(`${directory}/`));
}

/** `files.read` refuses every variant of `.env`. A link is skipped, because it can lead to the real one. */
export function readExample({ directory }: ProjectFiles, path: string): string {
  const file = join(directory, path);
  const text = ignoreUnreadable(() => {
    const stats = lstatSync(file);
    return stats.isFile() && stats.size <= EXAMPLE_BYTES_MAX ? readFileSync(file, 'utf8') : '';
  });
  return text ?? '';
}

function listAssignedValues(text: string, kind: string, name: string): readonly string[] {
  const start = kind === 'context' ? '(?:-c|--context)[ =]["\']?' : String.raw`(?:^|\s)`;
  const key = RegExp.escape(name);
  const pattern = new RegExp(`${start}${key}=(?:"([^"\\n]*)"|'([^'\\n]*)'|([^\\s"'\`]*))`, 'gm');
  // A backslash can escape a quote or continue a line.
  return [...text.replace(/\\(?=["']|$)/gm, '').matchAll(pattern)]
    .map(([, double, single, plain]) => double ?? single ?? plain ?? '')
    .filter((value) => !isFiller(value) && !/[|[{]/.test(value.charAt(0)));
}

/** Lists the names of the configurations in the app's context, and of its configuration files. */
function listConfigurations(files: ProjectFiles, directory: string): readonly Suggestion[] {
  const inContext = ['cdk.json', 'cdk.context.json'].flatMap((name) => {
    const path = posix.join(directory, name);
    const body = parseObject(files.read(path) ?? '');
    const context = toObject(name === 'cdk.json' ? getMember(body, 'context') : body);
    return [context, ...Object.values(context).filter(isObject)]
      .map((group) =>
        Object.keys(group).filter((key) => /^[\w-]+$/.test(key) && isObject(group[key])),
      )
      .flatMap((keys) => keys.filter(findEnvironmentWord))
      .map((value) => ({ value, file: path, origin: `from ${path}`, isStandIn: false }));
  });
  const inFiles = listInside(files, directory).flatMap((path) => {
    const [, value] =
      /^(?:\w+\/)?(?:config\w*|env\w*|stages|params)\/([\w-]+)\.(?:json|ya?ml|toml|ts|js|py)$/.exec(
        posix.relative(directory, path),
      ) ?? [];
    const isNamed = value !== undefined && findEnvironmentWord(value) !== undefined;
    return isNamed ? { value, file: path, origin: `from ${path}`, isStandIn: false } : [];
  });
  return sortByEnvironment([...inContext, ...inFiles]);
}

function listQuotedEnvironments(source: string): readonly Suggestion[] {
  const words = new Set(
    [...source.matchAll(/(?<=["'])[a-zA-Z]{2,11}(?=["'])|\b[a-z]{2,11}(?=: [{\d'"])/g)].map(
      ([word]) => word,
    ),
  );
  return sortByEnvironment(
    [...words]
      .filter((word) => word !== 'stage' && rankEnvironment(word.toLowerCase()) >= 0)
      .map((value) => ({ value, origin: "from the app's source", isStandIn: true })),
  );
}

function sortByEnvironment(suggestions: readonly Suggestion[]): readonly Suggestion[] {
  const rank = ({ value }: Suggestion) => rankEnvironment(findEnvironmentWord(value) ?? '');
  return suggestions.toSorted((a, b) => rank(a) - rank(b));
}

function isIgnored(files: ProjectFiles, path: string): boolean {
  const names = path.split('/');
  const folders = names.map((_, index) =>
    names
      .slice(0, index)
      .map((name) => `${name}/`)
      .join(''),
  );
  const rules = folders.map((folder) =>
    parseIgnoreRules(files.read(`${folder}.gitignore`) ?? '', folder),
  );
  return names.some((name, index) =>
    createIgnoreTest(rules.slice(0, index + 1), folders[index] ?? '')(name, true),
  );
}
