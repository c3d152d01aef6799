import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import {
  filterObjects,
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { NamedValues, ProjectFiles, UnreadFile } from '../model.ts';
import { markUnread, parseSettingsFile, readOrMark } from '../unread.ts';
import {
  type BuildSite,
  type DescribedBuild,
  expandVariables,
  locateBuild,
  readBuildCommands,
  toAssignments,
} from './build-commands.ts';
import { readTemplateBody } from './containers.ts';
import { createTextEvaluator } from './template-text.ts';

const COMPOSE_FILE = /(^|\/)(docker-)?compose([.-][\w.-]+)?\.ya?ml$/;
export const MAKEFILE = /(^|\/)(GNUm|[Mm])akefile$|\.mk$/;
const BUILD_FILE = /\.(ya?ml|template|sh|bash|mk)$|akefile$|(^|\/)(bin|scripts?)\/[^./]+$/;
const MENTIONS_BUILD = /(docker|podman|finch)\s+(buildx\s+|image\s+)?build\s|build-push-action/;
const MENTIONS_TOOL = /cloudformation|docker|podman|finch|cdk/;
const FILES_MAX = 2000;
const LENGTH_MAX = 250_000;

/** Lists the builds in Compose files, build specs, workflows, scripts and Makefiles. */
export function listDescribedBuilds(
  files: ProjectFiles,
  dockerfiles: ReadonlySet<string>,
): readonly DescribedBuild[] {
  return readBuildFiles(files, ({ file, text }) => {
    const directory = posix.dirname(file);
    const site = { file, directories: [directory], variables: {}, dockerfiles };
    const parse = () => parseBuildFile(files, file, text).body;
    if (COMPOSE_FILE.test(file)) return readComposeFile(parse(), site);
    if (!MENTIONS_BUILD.test(text)) return [];
    if (MAKEFILE.test(file)) return readMakefile(text, site);
    const fromRoot = { ...site, directories: ['.'] };
    if (file.includes('.github/workflows/')) return readWorkflow(parse(), fromRoot);
    if (text.includes('AWS::CodeBuild::Project'))
      return readCodeBuildProjects(readTemplateBody(text, file) ?? {}, fromRoot);
    const nearby = { ...site, directories: ['.', directory, posix.dirname(directory)] };
    return /\.ya?ml$/.test(file) ? readBuildSpec(parse(), nearby) : readBuildCommands(text, nearby);
  });
}

/** Passes the files that may hold commands to `read`, starting with those nearest to the root. */
export function readBuildFiles<T>(
  files: ProjectFiles,
  read: (source: { readonly file: string; readonly text: string }) => readonly T[],
): readonly T[] {
  const paths = files.paths
    .filter((path) => BUILD_FILE.test(path))
    .map((path) => ({ path, depth: path.split('/').length }))
    .sort((a, b) => a.depth - b.depth);
  if (paths.length > FILES_MAX) {
    const path = `${paths.length - FILES_MAX} of ${paths.length} scripts and YAML files`;
    markUnread(files, { path, reason: 'too many to search for commands' });
  }
  return paths.slice(0, FILES_MAX).flatMap(({ path: file }) => {
    const text = readOrMark(files, file);
    if (text.length <= LENGTH_MAX) return read({ file, text });
    if (MENTIONS_TOOL.test(text))
      markUnread(files, { path: file, reason: 'commands are read only from files up to 250 KB' });
    return [];
  });
}

/** A file is malformed only if two parsers reject it, because CI services are more lenient than one. */
export function parseBuildFile(
  files: ProjectFiles,
  path: string,
  text: string,
): { body: JsonObject; unread?: UnreadFile } {
  const strict = parseYaml(text);
  if (strict !== undefined) return { body: strict };
  const { body, unread } = parseSettingsFile(path, text);
  return { body: toObject(body), ...(unread && { unread: markUnread(files, unread) }) };
}

function parseYaml(text: string): JsonObject | undefined {
  const document = parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'silent' });
  try {
    return document.errors.length > 0 ? undefined : toObject(document.toJS());
  } catch (error) {
    // The parser rejects undefined or excessive aliases, and invalid merges, only here.
    if (error instanceof Error && /alias|merge/i.test(error.message)) return undefined;
    throw error;
  }
}

export function toText(value: JsonValue | undefined): string {
  return value === undefined || typeof value === 'object' ? UNKNOWN : String(value);
}

export function addVariables(outer: NamedValues, added: JsonValue | undefined): NamedValues {
  const entries = Object.entries(toObject(added));
  const expanded = entries.map(([name, value]) => [name, expandVariables(toText(value), outer)]);
  return { ...outer, ...Object.fromEntries(expanded) };
}

function readComposeFile({ services }: JsonObject, site: BuildSite): readonly DescribedBuild[] {
  const expand = (value: JsonValue) => expandVariables(toText(value), {});
  return Object.entries(toObject(services)).flatMap(([service, definition]) => {
    const { build, image } = toObject(definition);
    if (build === undefined) return [];
    const settings: JsonObject = isObject(build) ? build : { context: build };
    const { context = '.', dockerfile = 'Dockerfile', target, args, dockerfile_inline } = settings;
    const options = {
      context: expand(context),
      dockerfile: `${expand(context)}/${expand(dockerfile)}`,
      target: target === undefined ? undefined : expand(target),
      buildArgs: Array.isArray(args) ? toAssignments(args.map(expand)) : addVariables({}, args),
      tags: image === undefined ? [] : [expand(image)],
    };
    const found = dockerfile_inline === undefined ? locateBuild(options, site) : undefined;
    return found === undefined ? [] : { ...found, service };
  });
}

function readWorkflow({ env, jobs }: JsonObject, root: BuildSite): readonly DescribedBuild[] {
  return filterObjects(Object.values(toObject(jobs))).flatMap((job) =>
    filterObjects(job['steps']).flatMap((step) => {
      const variables = [env, job['env'], step['env']].reduce<NamedValues>(addVariables, {});
      const expand = (value: JsonValue) => expandVariables(toText(value), variables);
      if (toText(step['uses']).startsWith('docker/build-push-action')) {
        const inputs = toObject(step['with']);
        const { context = '.', file, target, tags = '', 'build-args': args = '' } = inputs;
        const options = {
          context: expand(context),
          dockerfile: file === undefined ? undefined : expand(file),
          target: target === undefined ? undefined : expand(target),
          buildArgs: toAssignments(expand(args).split('\n')),
          tags: expand(tags).match(/[^\s,]+/g) ?? [],
        };
        return locateBuild(options, root) ?? [];
      }
      const directory =
        step['working-directory'] ?? getAtPath(job, ['defaults', 'run', 'working-directory']);
      const site = { ...root, variables, directories: [expand(directory ?? '.')] };
      return readBuildCommands(toText(step['run']), site);
    }),
  );
}

function readBuildSpec({ env, phases }: JsonObject, site: BuildSite): readonly DescribedBuild[] {
  const commands = filterObjects(Object.values(toObject(phases))).flatMap(
    (phase) => phase['commands'] ?? [],
  );
  const variables = { ...addVariables({}, toObject(env)['variables']), ...site.variables };
  return readBuildCommands(commands.map(toText).join('\n'), { ...site, variables });
}

function readCodeBuildProjects(body: JsonObject, site: BuildSite): readonly DescribedBuild[] {
  const evaluator = createTextEvaluator({ body, parameters: {} });
  const evaluate = (value: JsonValue | undefined) => evaluator.evaluate(value).text;
  return Object.values(toObject(body['Resources'])).flatMap((resource) => {
    const spec = getAtPath(resource, ['Properties', 'Source', 'BuildSpec']);
    if (spec === undefined) return [];
    const given = getAtPath(resource, ['Properties', 'Environment', 'EnvironmentVariables']);
    const variables = filterObjects(given).map(({ Name, Value, Type = 'PLAINTEXT' }) => [
      evaluate(Name),
      Type === 'PLAINTEXT' ? evaluate(Value) : UNKNOWN,
    ]);
    return readBuildSpec(parseYaml(evaluate(spec)) ?? {}, {
      ...site,
      variables: Object.fromEntries(variables),
    });
  });
}

function readMakefile(text: string, site: BuildSite): readonly DescribedBuild[] {
  const { recipes, variables } = splitMakefile(text);
  return recipes.flatMap((recipe) => readBuildCommands(recipe, { ...site, variables }));
}

/** Each line of a recipe runs in a shell of its own. */
export function splitMakefile(text: string): { recipes: string[]; variables: NamedValues } {
  const lines = text
    .replace(/\\\r?\n/g, ' ')
    .replace(/\$\((\w+)\)/g, '$${$1}')
    .replaceAll('$$', '$')
    .split(/\r?\n/);
  let variables: NamedValues = {};
  for (const line of lines) {
    const [, name, value = ''] = /^(?:export )?(\w+) *[:?]?=([^#]*)/.exec(line) ?? [];
    if (name !== undefined) variables = addVariables(variables, { [name]: value.trim() });
  }
  const recipes = lines
    .filter((line) => line.startsWith('\t'))
    .map((line) => line.replace(/^[\s@+-]+/, ''));
  return { recipes, variables };
}
