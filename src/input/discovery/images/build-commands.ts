import { posix } from 'node:path';
import { createTextBudget, parseScript, UNKNOWN } from '../../images/index.ts';
import type { NamedValues } from '../model.ts';

/** A build that a file of the project describes. Texts other than paths can contain `UNKNOWN`. */
export interface DescribedBuild {
  /** The file that describes it. */
  readonly file: string;
  readonly dockerfile: string;
  /** Omitted if it is unknown. */
  readonly context?: string;
  readonly target?: string;
  readonly buildArgs: NamedValues;
  readonly tags: readonly string[];
  /** The name of the Compose service. */
  readonly service?: string;
}

/** Where a build is described. */
export interface BuildSite {
  readonly file: string;
  /** The directories in which its paths may start. */
  readonly directories: readonly string[];
  readonly variables: NamedValues;
  readonly dockerfiles: ReadonlySet<string>;
}

/** The options of `docker build` that take no value. */
const SWITCH =
  /^(-[qD]|--(pull|push|load|rm|force-rm|no-cache|quiet|squash|compress|debug|check|layers))$/;
const BUILD_COMMAND = /(?:^| )(?:docker|podman|finch) (?:buildx |image )?build(?= |$)/;

/** Reads the `docker build` commands of a shell script, without running anything. */
export function readBuildCommands(script: string, site: BuildSite): readonly DescribedBuild[] {
  const builds: DescribedBuild[] = [];
  let { directories } = site;
  for (const words of parseCommands(script, site.variables)) {
    const [program = '', first = UNKNOWN] = words;
    if (/^(echo|printf|log\w*)$/.test(program)) continue;
    if (program === 'cd' || program === 'pushd') {
      // A subshell or a function may have returned to the first directory.
      const entered = [...directories, ...site.directories].map((item) => joinPath(item, first));
      directories = [...new Set(entered)].slice(0, 20);
    } else if (program === 'popd') ({ directories } = site);
    else if (program === 'docker' && first === 'tag') addTag(builds, words[2], words[3]);
    const end = words.indexOf('build') + 1;
    if (!BUILD_COMMAND.test(words.slice(0, end).join(' '))) continue;
    const options = parseOptions(words.slice(end));
    const build =
      locateBuild(options, { ...site, directories }) ??
      (options.context === '.' ? undefined : locateBuild(options, site));
    if (build !== undefined) builds.push(build);
  }
  return builds;
}

/** Expands the variables of a single value. */
export function expandVariables(text: string, variables: NamedValues): string {
  return parseCommands(`: "${text.replace(/["\\]/g, '\\$&')}"`, variables)[0]?.[1] ?? UNKNOWN;
}

/** Splits a script into the words of its commands. */
export function parseCommands(
  script: string,
  variables: NamedValues,
): readonly (readonly string[])[] {
  const text = script
    .replaceAll('\r\n', '\n')
    .replace(/\$\{\{\s*env\.(\w+)\s*\}\}/g, '$${$1}')
    .replace(/\$\{\{[^{}]*\}\}/g, UNKNOWN)
    .replace(/\$\{\w+:-([\w./-]+)\}/g, '$1');
  const lookUp = (name: string) => (Object.hasOwn(variables, name) ? variables[name] : null);
  // The caller limits the length of the script, so only its expansions count.
  const { spend } = createTextBudget();
  const budget = { spend: (part: string) => part === text || spend(part) };
  return parseScript(text, lookUp, budget).commands.map(({ words }) => words);
}

function addTag(builds: DescribedBuild[], source = '', tag = ''): void {
  const toName = (image: string) => image.replace(/:[^/]*$/, '');
  const index = builds.findLastIndex(({ tags }) => tags.map(toName).includes(toName(source)));
  const build = builds[index];
  if (build !== undefined && (builds.length === 1 || !source.includes(UNKNOWN)))
    builds[index] = { ...build, tags: [...build.tags, tag] };
}

/** A build whose paths are as written. */
export interface BuildOptions extends Pick<DescribedBuild, 'buildArgs' | 'tags'> {
  readonly context: string;
  readonly dockerfile?: string | undefined;
  readonly target?: string | undefined;
}

function parseOptions(words: readonly string[]): BuildOptions {
  const options: (readonly [string, string])[] = [];
  const rest = [...words];
  let context = UNKNOWN;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, value] = /^(--?[\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) context = word === UNKNOWN ? context : word;
    else if (!SWITCH.test(name)) options.push([name, value ?? rest.shift() ?? UNKNOWN]);
  }
  const list = (...names: string[]) =>
    options.flatMap(([name, value]) => (names.includes(name) ? value : []));
  return {
    context,
    dockerfile: list('-f', '--file').at(-1),
    target: list('--target').at(-1),
    tags: list('-t', '--tag'),
    buildArgs: toAssignments(list('--build-arg')),
  };
}

/** Reads `NAME=value` items. A name without a value takes it from the environment. */
export function toAssignments(items: readonly string[]): NamedValues {
  return Object.fromEntries(
    items.flatMap((item) => {
      const [, name, value = UNKNOWN] = /^\s*(\w+)(?:=(.*))?$/s.exec(item) ?? [];
      return name === undefined ? [] : [[name, value]];
    }),
  );
}

/** Returns undefined unless the paths lead to exactly one Dockerfile of the project. */
export function locateBuild(
  { context, dockerfile = `${context}/Dockerfile`, target, buildArgs, tags }: BuildOptions,
  { file, directories, dockerfiles }: BuildSite,
): DescribedBuild | undefined {
  const found = directories.filter((directory) => dockerfiles.has(joinPath(directory, dockerfile)));
  const [directory] = found;
  const paths = new Set(found.map((item) => joinPath(item, dockerfile)));
  if (directory === undefined || paths.size > 1) return undefined;
  const path = joinPath(directory, context);
  const isContextKnown = !context.includes(UNKNOWN) && !path.startsWith('..');
  return {
    file,
    dockerfile: joinPath(directory, dockerfile),
    ...(isContextKnown && { context: path }),
    ...(target && { target }),
    buildArgs,
    tags,
  };
}

/** A variable at the start of a path usually holds the directory of the script or the project. */
function joinPath(directory: string, path: string): string {
  const rest = path.startsWith(UNKNOWN) ? `.${path.slice(1)}` : path;
  return posix.join(directory, rest).replace(/(?<=.)\/$/, '');
}
