import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path/posix';
import type { ImportLine } from './imports.ts';
import { ROOT } from './root.ts';

/** The modules that may import each package. */
const PACKAGES: { readonly [name: string]: readonly string[] } = {
  '@aws-sdk': ['sdk', 'server'],
  '@smithy': ['sdk', 'server'],
  'http-proxy-agent': ['http'],
  'https-proxy-agent': ['http'],
  yaml: ['template', 'scenario', 'project'],
  'js-yaml': ['template', 'inference'],
  ignore: ['project'],
  'smol-toml': ['project'],
  ajv: ['registry', 'check'],
  commander: ['cli'],
  chokidar: ['cli'],
  picomatch: ['cli'],
  chalk: ['render'],
  'jsonc-parser': ['template'],
  diff: ['template'],
  'dockerfile-ast': ['inference'],
  '@kubernetes': ['runtime/kubernetes'],
  dockerode: ['runtime/docker'],
  'node-forge': ['runtime/containers'],
  'tar-stream': ['runtime/docker'],
};
const IO_BUILTIN = /^node:(fs|net|http|https|http2|tls|dgram|child_process|worker_threads)(\/|$)/;
const IO_MODULES = [
  'data',
  'http',
  'assembly',
  'project',
  'registry',
  'store',
  'server',
  'backing',
  'app',
  'migrate/commands',
  'cli',
  'runtime/containers',
  'runtime/docker',
  'runtime/kubernetes',
  'runtime/functions',
];
const EXTRA_ENTRIES = [
  'app/commands/validate.ts',
  'resources/providers.ts',
  'runtime/containers/state.ts',
];

const PAGE = readFileSync(join(ROOT, 'docs/contributing/architecture.md'), 'utf8');

function readTable(heading: string) {
  const section = PAGE.split(`## ${heading}\n`)[1]?.split(/^## /m)[0] ?? '';
  const rows = section.matchAll(/^\| `([^`]+?)\/?` .*\| ([^|]+) \|$/gm);
  return [...rows].map(([, name = '', lastCell = '']) => ({ name, lastCell }));
}

export const APP_LAYERS = readTable('Layers of app').map(({ name }) => name);

/** Each module's allowed imports, such as `events` or `aws:type`. */
export const MODULES = new Map<string, readonly string[]>();
for (const { name, lastCell } of readTable('Modules')) {
  MODULES.set(
    name,
    lastCell === 'all above' ? [...MODULES.keys()] : (lastCell.match(/[\w/:]+/g) ?? []),
  );
}

/** Each AWS service, each runtime and the migration's commands are modules of their own. */
export function getModule(file: string): string {
  const [top = '', child] = file.split('/');
  return top === 'aws' || top === 'runtime' || file.startsWith('migrate/commands/')
    ? `${top}/${child}`
    : top;
}

/** Returns the target relative to `src/`, or undefined for a package. */
export function resolveImport(file: string, { specifier }: ImportLine): string | undefined {
  return specifier.startsWith('.') ? join(dirname(file), specifier) : undefined;
}

export function findViolation(file: string, line: ImportLine): string | undefined {
  const target = resolveImport(file, line);
  if (target === undefined) return checkPackage(getModule(file), line);
  const [from, to] = [getModule(file), getModule(target)];
  if (from === to) return from === 'app' ? checkLayer(file, target) : undefined;
  const isExtraEntry = EXTRA_ENTRIES.includes(target) || to === 'migrate/commands';
  if (from === 'migrate/commands' && to === 'app') {
    return target === 'app/internal/index.ts' ? undefined : 'import app through internal/index.ts';
  }
  if (target !== `${to}/index.ts` && !isExtraEntry) {
    return `import ${to} through its index.ts`;
  }
  const [row = '', other = ''] = [from, to].map((name) =>
    MODULES.has(name) ? name : dirname(name),
  );
  const allowed = MODULES.get(row);
  if (allowed === undefined) return `${from} is not in the table`;
  if (allowed.includes(`${other}:type`)) {
    return line.kind === 'type' ? undefined : `${row} may import only types of ${other}`;
  }
  if (![row, 'base', 'data', ...allowed].includes(other)) return `${row} may not import ${other}`;
  const isEager =
    row === 'cli' && ['app', 'migrate/commands'].includes(other) && line.kind === 'static';
  return isEager ? `cli must import ${other} dynamically` : undefined;
}

function checkLayer(file: string, target: string): string | undefined {
  const rank = (path: string) => APP_LAYERS.indexOf(path.split('/')[1] ?? '');
  return rank(target) >= 0 && rank(target) <= rank(file) ? undefined : 'not an earlier layer';
}

function checkPackage(module: string, { specifier }: ImportLine): string | undefined {
  if (specifier.startsWith('node:')) {
    return IO_BUILTIN.test(specifier) && !IO_MODULES.includes(module)
      ? `${module} may not access anything outside the process`
      : undefined;
  }
  const allowed = PACKAGES[specifier.split('/')[0] ?? ''];
  if (allowed === undefined) return 'unknown package';
  return allowed.includes(module) ? undefined : `only ${allowed.join(' and ')} may import it`;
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
