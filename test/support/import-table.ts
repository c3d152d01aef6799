import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path/posix';
import type { ImportLine } from './imports.ts';
import { ROOT } from './root.ts';

/** The modules that may import each package. */
const PACKAGES: { readonly [name: string]: readonly string[] } = {
  '@aws-sdk': ['sdk', 'protocol'],
  '@smithy': ['sdk', 'protocol'],
  'http-proxy-agent': ['http'],
  'https-proxy-agent': ['http'],
  yaml: ['template', 'scenario', 'discovery'],
  'js-yaml': ['template', 'images'],
  ignore: ['discovery'],
  'smol-toml': ['discovery'],
  ajv: ['schemas', 'properties'],
  commander: ['cli'],
  '@modelcontextprotocol': ['cli'],
  zod: ['cli'],
  chokidar: ['cli'],
  mime: ['backing'],
  '@secretlint': ['variables'],
  tlds: ['stacks', 'variables'],
  picomatch: ['cli', 'discovery'],
  '@exodus': ['common'],
  'vscode-languageserver': ['cli'],
  'vscode-languageserver-textdocument': ['cli'],
  chalk: ['render'],
  'jsonc-parser': ['template'],
  diff: ['template'],
  '@balena': ['images'],
  'dockerfile-ast': ['images'],
  '@kubernetes': ['kubernetes'],
  dockerode: ['docker'],
  'node-forge': ['containers'],
  'tar-stream': ['docker'],
};
const IO_BUILTIN = /^node:(fs|net|http|https|http2|tls|dgram|child_process|worker_threads)(\/|$)/;
const IO_MODULES = [
  /^base\/(data|host|http|store)$/,
  /^input\/(assembly|discovery)$/,
  /^cloudformation\/schemas$/,
  /^runtime\/(?!simulated$|world$)/,
  /^deploy\//,
  /^features\/(?!migrate$)/,
  /^(cli|cdk)$/,
];
const EXTRA_ENTRIES = [
  /^(deploy|runtime\/(loop|backends))\//,
  /^features\/migrate\/commands\//,
  /^input\/discovery\/(own-images|stack-names)\.ts$/,
  /^runtime\/containers\/task-plan\.ts$/,
  /^runtime\/backing\/aws\/file-sources\.ts$/,
  /^features\/stacks\/validate\.ts$/,
  /^cloudformation\/resources\/providers\.ts$/,
  /^runtime\/containers\/(state|empty-databases)\.ts$/,
];
/** The code that reads a project. */
const PROJECT_READERS = /^(input|deploy|features\/check)\//;
/** The code whose paths can reach output. The command line of a CDK app needs native ones. */
const PATH_WRITERS = /^(input|deploy(?!\/targets\/cdk\/)|features)\//;
/** These read standard input, evidence, state, AWS settings, or the saved files and packages for a base. */
const OTHER_READERS =
  /\/(evidence-reader|data-volumes|cdk\/environment|git-deferred-files|work-tree-(copy|revision)|locks\/(changed-locks|own-packages)|base-(ignored-files|installation|packages))\.ts$/;
const WRITE_FUNCTION = /^(mkdir|rm|writeFile|copyFile|symlink)Sync$/;
const COMMANDS = 'features/index.ts';

const PAGE = readFileSync(join(ROOT, 'docs/contributing/architecture.md'), 'utf8');

function readTable(heading: string) {
  const section = PAGE.split(`${heading}\n`)[1]?.split(/^## /m)[0] ?? '';
  const rows = section.matchAll(/^\| `([^`]+?)\/?` .*\| ([^|]+) \|$/gm);
  return [...rows].map(([, name = '', lastCell = '']) => ({ name, lastCell }));
}

export const AREAS = [
  ...new Set(readTable('## Modules').flatMap(({ name }) => /^\w+(?=\/)/.exec(name) ?? [])),
];

/** Each row's allowed imports, such as `base/events` or `aws/*:type`. */
export const MODULES = new Map<string, readonly string[]>();
for (const { name, lastCell } of readTable('## Modules')) {
  const above = [...MODULES.keys()];
  const expand = (cell: string) =>
    cell.replace(/^[^:]+/, (short) => above.find((row) => basename(row) === short) ?? short);
  const cells = lastCell.match(/[\w/:*.-]+/g) ?? [];
  MODULES.set(name, lastCell === 'all above' ? above : cells.map(expand));
}

const DEFINITIONS = 'rules/*/finding.ts';
/** The directory to whose module each folder of a home belongs. */
export const LAYERS = new Map(
  [...PAGE.matchAll(/^\| `rules\/\*\/(\w+)\/` \|.*\| `([\w/]+)` \|/gm)].map(
    ([, folder = '', directory = '']) => [folder, directory] as const,
  ),
);

/** Returns the path that a rule would have in its module. */
export function toLayerPath(file: string): string {
  const [, folder = '', name] = /^rules\/[\w-]+\/(\w+)\/(.+)$/.exec(file) ?? [];
  return LAYERS.has(folder) ? `${LAYERS.get(folder)}/${name}` : file;
}

/** Each directory of an area is a module, and so is a deeper directory with its own row. */
export function getModule(path: string): string {
  const file = toLayerPath(path);
  if (file.startsWith('rules/')) return DEFINITIONS;
  const parts = file.split('/');
  const nested = parts.slice(0, 3).join('/');
  if (MODULES.has(nested)) return nested;
  return parts.slice(0, AREAS.includes(parts[0] ?? '') ? 2 : 1).join('/');
}

export function getRow(module: string): string {
  return MODULES.has(module) ? module : `${dirname(module)}/*`;
}

/** Returns the target relative to `src/`, or undefined for a package. */
export function resolveImport(file: string, { specifier }: ImportLine): string | undefined {
  return specifier.startsWith('.') ? join(dirname(file), specifier) : undefined;
}

export function findViolation(file: string, line: ImportLine): string | undefined {
  const target = resolveImport(file, line);
  if (target === undefined) return checkPackage(getModule(file), line);
  const [from, to] = [getModule(file), getModule(target)];
  if (from === to) return undefined;
  const areaViolation = checkAreas(from, to);
  if (areaViolation !== undefined) return areaViolation;
  const isEntry =
    [`${to}/index.ts`, COMMANDS].includes(target) ||
    to === DEFINITIONS ||
    EXTRA_ENTRIES.some((entry) => entry.test(toLayerPath(target))) ||
    (from === COMMANDS && to.startsWith('features/'));
  if (!isEntry) return `import ${to} through its index.ts`;
  const [row, other] = [getRow(from), getRow(to)];
  const allowed = MODULES.get(row);
  if (allowed === undefined) return `${from} is not in the table`;
  if (allowed.includes(`${other}:type`)) {
    return line.kind === 'type' ? undefined : `${row} may import only types of ${other}`;
  }
  const shared = [
    DEFINITIONS,
    'base/common',
    'base/data',
    ...(performsIo(from) ? ['base/host'] : []),
  ];
  if (![row, ...shared, ...allowed].includes(other)) return `${row} may not import ${other}`;
  const isEager = row === 'cli' && other.startsWith('features/') && line.kind === 'static';
  return isEager ? `cli must import ${other} dynamically` : undefined;
}

/** The entry points are not areas, and may import any of them. */
export function checkAreas(from: string, to: string): string | undefined {
  const [source = '', target = ''] = [from, to].map((module) => module.split('/')[0]);
  if (!AREAS.includes(source) || source === target) return undefined;
  const allowed = source === 'aws' ? ['base'] : AREAS.slice(0, AREAS.indexOf(source));
  return allowed.includes(target) ? undefined : `the area ${source} may not import ${target}`;
}

function performsIo(module: string): boolean {
  return IO_MODULES.some((pattern) => pattern.test(module));
}

function checkPackage(module: string, { specifier }: ImportLine): string | undefined {
  if (specifier.startsWith('node:')) {
    return IO_BUILTIN.test(specifier) && !performsIo(module)
      ? `${module} may not access anything outside the process`
      : undefined;
  }
  const allowed = PACKAGES[specifier.split('/')[0] ?? ''];
  if (allowed === undefined) return 'unknown package';
  return allowed.includes(basename(module))
    ? undefined
    : `only ${allowed.join(' and ')} may import it`;
}

/** Lists what would bypass the working directory, the overlays, the confinement or the path form of a call. */
export function listHostBypasses(file: string, text: string): readonly string[] {
  const [, native = ''] = /^import \{(.*)\} from 'node:path'/m.exec(text) ?? [];
  const joins = PATH_WRITERS.test(file) ? (native.match(/\b(join|relative)\b/g) ?? []) : [];
  if (!PROJECT_READERS.test(file)) return joins;
  const imports = text.matchAll(/^import (?!type )([^;]+) from 'node:(fs|path)(?:\/promises)?'/gm);
  const names = [...imports].flatMap(([, clause = '', module]) => {
    const isAllowed = (name: string) =>
      module === 'path'
        ? clause.startsWith('{') && !['resolve', 'relative'].includes(name)
        : OTHER_READERS.test(file) || WRITE_FUNCTION.test(name);
    return (clause.match(/\w+/g) ?? []).filter((name) => !isAllowed(name));
  });
  // A template literal can hold the source of a child process.
  const calls = /process\.(cwd|chdir)\(|(getBuiltinModule|import)\('node:fs/g;
  return [...joins, ...names, ...(text.replace(/= `[^`]*`;/g, '').match(calls) ?? [])];
}

export function findCycle(graph: ReadonlyMap<string, Iterable<string>>): string | undefined {
  const done = new Set<string>();
  const visit = (nodes: Iterable<string>, path: readonly string[]): string | undefined => {
    for (const node of nodes) {
      if (path.includes(node)) return [...path.slice(path.indexOf(node)), node].join(' → ');
      const cycle = done.has(node) ? undefined : visit(graph.get(node) ?? [], [...path, node]);
      if (cycle !== undefined) return cycle;
      done.add(node);
    }
    return undefined;
  };
  return visit(graph.keys(), []);
}
