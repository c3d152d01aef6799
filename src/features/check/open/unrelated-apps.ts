// Shows from its source that a CDK app has no container service. In any doubt, it can have one.

import { isBuiltin } from 'node:module';
import { posix } from 'node:path';
import { getMember, parseObject } from '../../../base/common/index.ts';
import type { ProjectApp, ProjectFiles } from '../../../input/discovery/index.ts';

/** Files of the project. Undefined stands for code that cannot be read, such as a construct library. */
type Sources = readonly (string | undefined)[];

const SERVICE = /(?<![a-z])ecs|awsecs|Ecs|ECS|[Ff]argate|[Aa]pp_?[Rr]unner/;
/** Resources and code that the source does not spell out. */
const INDIRECT =
  /Cfn(Include|Resource|Stack)\b|ProvisionedProduct|__import__|sys\.path|createRequire|child_process|(?<![.\w])(eval|exec)\(/;
const COMPUTED_IMPORT = /\b(require|import)\((?!['"][^'"]+['"]\))/;
const CDK = /aws[-_]?cdk|Amazon\.CDK/;
const NODE_IMPORT = /(?<=\b(?:from|import|require\s*\(|import\s*\()\s*['"])[^'"\s]+/g;
const PYTHON_IMPORT = /(?:^|[;:])[ \t]*(?:from +([\w.]+) +import\b|import +([\w., ]+))/gm;
const NODE_LIBRARY =
  /^(aws-cdk-lib|@aws-cdk|@aws-sdk|constructs|cdk-nag|source-map-support|dotenv|(js-)?yaml|zod)(\/|$)/;
const PYTHON_LIBRARY =
  /^(aws_cdk|constructs|cdk_nag|jsii|boto3|botocore|dotenv|yaml|pydantic|__future__|abc|base64|collections|configparser|copy|dataclasses|datetime|enum|functools|glob|hashlib|ipaddress|itertools|json|logging|math|os|pathlib|random|re|shutil|string|sys|textwrap|time|tomllib|typing|urllib|uuid)(\.|$)/;
/** For a compiled language: its command, its files, and a dependency other than the CDK and test tools. */
const COMPILED: readonly (readonly [RegExp, RegExp, RegExp])[] = [
  [
    /^(\.\/)?mvnw? /,
    /\.(java|kt)$|pom\.xml$/,
    /<parent>|<dependency>(?!\s*<groupId>(software\.(amazon\.awscdk|constructs)|org\.junit|junit|org\.assertj))/,
  ],
  [/^dotnet run /, /\.cs(proj)?$/, /Reference\s+Include="(?!Amazon\.(CDK|Jsii)|Constructs")/],
  [
    /\bgo run /,
    /\.go$|go\.mod$/,
    /^replace|^(require|\t)\s*(?!github\.com\/aws\/(aws-cdk|constructs|jsii-runtime)-go)\S+ v\d\S+\s*$/m,
  ],
];

/** Whether all code that the app loads is known, uses the CDK, and mentions no container service. */
export function isUnrelatedApp(app: ProjectApp, files: ProjectFiles): boolean {
  const { directory, commands = [] } = app;
  const written = getMember(
    parseObject(files.read(posix.join(directory, 'cdk.json')) ?? ''),
    'app',
  );
  const entries = [app.entry ?? written, ...commands.map((one) => one.app)].flatMap((command) =>
    typeof command === 'string' ? listEntries(command, directory, files) : [],
  );
  const roots = [directory, ...entries.flatMap((path) => (path ? posix.dirname(path) : []))];
  const sources = new Set(entries);
  let hasStack = false;
  for (const path of sources) {
    const text = path && files.read(path);
    if (!path || text === undefined || SERVICE.test(text) || INDIRECT.test(text)) return false;
    if (text.trim() === '' && !path.endsWith('__init__.py')) return false;
    hasStack ||= CDK.test(text) && text.includes('Stack');
    const imports = path.endsWith('.py')
      ? listPythonImports(path, text, roots, files)
      : listNodeImports(path, text, files);
    for (const imported of imports) sources.add(imported);
  }
  return hasStack;
}

function listEntries(command: string, directory: string, files: ProjectFiles): Sources {
  if (/\bcd |\.\.\/|PATH=/.test(command)) return [undefined];
  const [, own, library] = COMPILED.find(([pattern]) => pattern.test(command)) ?? [];
  if (own && library) {
    const paths = listInside(directory, files).filter((path) => own.test(path));
    const hasManifest = paths.some((path) => /\.(xml|csproj|mod)$/.test(path));
    return hasManifest && !paths.some((path) => library.test(files.read(path) ?? ''))
      ? paths
      : [undefined];
  }
  const scripts = command.match(/[\w./-]+\.([cm]?[jt]s|py)\b/g);
  return (
    scripts?.flatMap((script) => listModuleFiles(posix.join(directory, script), files)) ?? [
      undefined,
    ]
  );
}

function listInside(directory: string, { paths }: ProjectFiles): readonly string[] {
  return paths.filter((path) => directory === '.' || path.startsWith(`${directory}/`));
}

/** Build output can be outdated, so it shows nothing. */
function listModuleFiles(path: string, { paths }: ProjectFiles): Sources {
  const source = path.replace(/js$/, 'ts');
  const names = ['', '.ts', '.js', '.json', '/index.ts', '/index.js'].map((end) => path + end);
  const found = [source, ...names].filter((name) => paths.includes(name));
  return found.length === 0 || /(^|\/)(dist|build|out)\//.test(path) ? [undefined] : found;
}

function listNodeImports(path: string, text: string, files: ProjectFiles): Sources {
  if (!/\.[cm]?[jt]s$/.test(path)) return [];
  if (COMPUTED_IMPORT.test(text)) return [undefined];
  return [...text.matchAll(NODE_IMPORT)].flatMap(([name]) => {
    if (name.startsWith('.')) return listModuleFiles(posix.join(path, '..', name), files);
    return isBuiltin(name) || NODE_LIBRARY.test(name) ? [] : [undefined];
  });
}

/** An import of a package can name any of its modules, and runs the packages above it. */
function listPythonImports(
  path: string,
  text: string,
  roots: readonly string[],
  files: ProjectFiles,
): Sources {
  const names = [...text.matchAll(PYTHON_IMPORT)].flatMap(
    ([, from, list = '']) => from ?? list.split(',').map((one) => one.trim().replace(/ .*/, '')),
  );
  return names.flatMap((name): Sources => {
    const dots = name.search(/[^.]|$/);
    const found = (dots > 0 ? [posix.join(path, '../'.repeat(dots), '.')] : roots).flatMap(
      (root) => {
        const stem = posix.join(root, ...name.split('.'));
        const own = [
          ...files.paths.filter((one) => one === `${stem}.py`),
          ...listInside(stem, files).filter((one) => one.endsWith('.py')),
        ];
        const above = files.paths.filter(
          (one) => one.endsWith('/__init__.py') && stem.startsWith(`${posix.dirname(one)}/`),
        );
        return own.length > 0 ? [...own, ...above] : [];
      },
    );
    return found.length > 0 || PYTHON_LIBRARY.test(name) ? found : [undefined];
  });
}
