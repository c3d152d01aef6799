// Reads the stacks of a Sceptre project.

import { posix } from 'node:path';
import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import { markUnread } from '../../unread.ts';
import { descend, type ProjectReader, type Shell } from '../shell-state.ts';
import { toText } from '../sources.ts';
import { OTHER } from '../values.ts';
import { declareStack, type Entry, markOutput, parseTaggedYaml } from './entries.ts';

/** The configuration of each stack, by its path in the `config` directory without the extension. */
type Stacks = ReadonlyMap<string, JsonObject>;

const EXTENSION = /\.ya?ml$/;

export function isSceptreProject(path: string, text: string): boolean {
  return /(^|\/)config\/config\.yaml$/.test(path) && /^project_code\s*:/m.test(text);
}

/** Lists one entry for each stack group. */
export function listStackGroups(file: string, reader: ProjectReader): readonly Entry[] {
  const root = posix.dirname(file);
  const paths = reader.files.paths.filter(
    (one) => one.startsWith(`${root}/`) && EXTENSION.test(one),
  );
  const configs = new Map(paths.map((path) => [path, readConfig(path, reader)]));
  const inherit = (directory: string, path = `${directory}/config.yaml`): JsonObject =>
    mergeConfigs(
      directory === root ? {} : inherit(posix.dirname(directory)),
      configs.get(path) ?? {},
    );
  const toId = (path: string) => path.slice(root.length + 1).replace(EXTENSION, '');
  const files = paths.filter((path) => !posix.basename(path).startsWith('config.'));
  const stacks: Stacks = new Map(files.map((path) => [toId(path), inherit(path, path)]));
  const readStack = (path: string, shell: Shell): void => {
    const config = stacks.get(toId(path)) ?? {};
    const { template, template_path: oldPath, region, ignore, obsolete } = config;
    const { path: written = oldPath, type = 'file' } = toObject(template);
    if (ignore === true || obsolete === true || (template ?? oldPath) === undefined) return;
    const found = ['../templates', '..']
      .map((one) => posix.join(root, one, toText(written)))
      .find((one) => reader.paths.has(one));
    if (found === undefined || type !== 'file' || /\.(j2|py)$/.test(found)) {
      markUnread(reader.files, { path, reason: 'its template is not a plain file of the project' });
      return;
    }
    const parameters = config['parameters'] ?? {};
    shell.source = { file: path, line: 1 };
    declareStack(shell, {
      template: found,
      name: nameStack(toId(path), stacks),
      region: toText(region),
      values: isObject(parameters)
        ? Object.entries(parameters)
            .filter(([, value]) => value !== null && !('!no_value' in toObject(value)))
            .map(([name, value]) => [name, resolveValue(value, config, stacks, shell)])
        : undefined,
    });
  };
  const ordered = sortByDependencies(new Map(files.map((path) => [toId(path), path])), stacks);
  return [...new Set(ordered.map(posix.dirname))].map((group) => [
    group.slice(root.length + 1),
    (shell) => {
      for (const path of ordered) if (posix.dirname(path) === group) readStack(path, shell);
    },
  ]);
}

/** @param paths - The file of each stack */
function sortByDependencies(paths: ReadonlyMap<string, string>, stacks: Stacks): readonly string[] {
  const seen = new Set<string>();
  const visit = (id: string, depth: number): readonly string[] => {
    const path = paths.get(id);
    if (path === undefined || seen.has(id) || depth > 100) return [];
    seen.add(id);
    const needed = [stacks.get(id)?.['dependencies'] ?? []].flat();
    return [...needed.flatMap((one) => visit(toText(one).replace(EXTENSION, ''), depth + 1)), path];
  };
  return [...paths.keys()].flatMap((id) => visit(id, 0));
}

/** Jinja is not rendered. An expression is unknown, and so is each value within a statement. */
function readConfig(path: string, reader: ProjectReader): JsonObject {
  const text = reader
    .read(path)
    .replace(/\{#.*?#\}/gs, '')
    .replace(/\{\{.*?\}\}/gs, OTHER);
  const [start, end] = [text.lastIndexOf('\n', text.indexOf('{%')) + 1, text.lastIndexOf('%}')];
  const masked = text.replace(/^.+$/gm, (line, at: number) =>
    at < start || at > end
      ? line
      : line.replace(/^\s*\{%[^%]*%\}\s*$/, '').replace(/([:-] +)\S.*/, `$1${OTHER}`),
  );
  const body = /\{%-?\s*(include|extends)/.test(text) ? undefined : parseTaggedYaml(masked);
  if (body === undefined) markUnread(reader.files, { path, reason: 'it is not plain YAML' });
  return (
    body ?? { parameters: OTHER, sceptre_user_data: OTHER, project_code: OTHER, region: OTHER }
  );
}

function mergeConfigs(parent: JsonObject, child: JsonObject): JsonObject {
  const config = { ...parent, ...child };
  for (const key of ['parameters', 'sceptre_user_data']) {
    const [inherited, own] = [parent[key] ?? {}, child[key] ?? {}];
    if (config[`${key}_inheritance`] === 'merge')
      config[key] = isObject(inherited) && isObject(own) ? { ...inherited, ...own } : OTHER;
  }
  return config;
}

function nameStack(id: string, stacks: Stacks): string {
  const { stack_name: name, project_code: project } = stacks.get(id) ?? {};
  return toText(name ?? `${toText(project)}-${id.replaceAll('/', '-')}`);
}

function resolveValue(
  value: JsonValue | undefined,
  config: JsonObject,
  stacks: Stacks,
  shell: Shell,
): string {
  const resolve = (one: JsonValue | undefined) =>
    descend(shell.run, () => resolveValue(one, config, stacks, shell));
  if (Array.isArray(value)) return value.map(resolve).join(',');
  const [tag, argument] = Object.entries(toObject(value))[0] ?? [];
  const [stack = '', output = ''] = toText(argument).split('::');
  if (tag === '!stack_attr') return resolve(getAtPath(config, toText(argument).split('.')));
  if (!/^\w+$/.test(output)) return toText(value);
  if (tag === '!stack_output_external') return markOutput(shell, stack, output);
  return tag === '!stack_output'
    ? markOutput(shell, nameStack(stack.replace(EXTENSION, ''), stacks), output)
    : OTHER;
}
