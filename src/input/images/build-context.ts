import { posix } from 'node:path';
import { isDotenvFile, isObject, mayHoldSecret } from '../../base/common/index.ts';
import { getProgramCatalog } from './catalog.ts';
import { listCopySources } from './copy-sources.ts';
import { parseDockerignore } from './dockerignore.ts';
import type { ImageProfile } from './profile.ts';

/** Returns the text of a file in the build context, if it exists. */
export type ContextReader = (path: string) => string | undefined;

/** Finds the configuration files that may change where a server listens. */
export function findConfiguredSettings(
  dockerfile: string,
  read: ContextReader,
): ImageProfile['configured'] {
  const { servers, anyServer } = getProgramCatalog();
  const files = new Set([...servers, anyServer].flatMap(({ configFiles = [] }) => configFiles));
  const entries = [...files].flatMap((file) => {
    // The Dockerfile can create the file or copy it from elsewhere.
    const isMentioned = dockerfile.includes(file);
    // A `.env` file is not read, so one that reaches the image may set anything.
    const isDotenv = isDotenvFile(file);
    const isOpen = isMentioned || (isDotenv && isCopiedWithContext(file, dockerfile, read));
    const text = (isDotenv ? undefined : read(file)) ?? (isOpen ? 'bind' : '');
    const code = text
      .replace(/^[ \t]*(#|\/\/).*/gm, '')
      .replace(/\b(DB|REDIS|MAIL|DATABASE)_\w+/g, '');
    const parts = (['host', 'port'] as const).filter((part) =>
      new RegExp(
        file.startsWith('appsettings') ? '"(urls|kestrel)"' : `(?<![a-z])(bind|${part})`,
        'i',
      ).test(code),
    );
    return parts.length === 0 ? [] : [[file, parts] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Whether `COPY . .` or a similar instruction copies a file at the top of the build context. */
function isCopiedWithContext(file: string, dockerfile: string, read: ContextReader): boolean {
  const sources = listCopySources(dockerfile);
  if (!sources.some((source) => /^(\.|\.?\/|(\.\/)?\.?\*)$/.test(source))) return false;
  return !parseDockerignore(read('.dockerignore') ?? '')(file, true) && read(file) !== undefined;
}

function readManifestScripts(read: ContextReader): object | undefined {
  let manifest: unknown;
  try {
    manifest = JSON.parse(read('package.json') ?? '{}');
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // The image build reports it.
    throw error;
  }
  const scripts = isObject(manifest) ? manifest['scripts'] : undefined;
  return isObject(scripts) ? scripts : undefined;
}

export function readPackageScriptNames(read: ContextReader): readonly string[] {
  return Object.keys(readManifestScripts(read) ?? {});
}

/** Omits scripts that may contain a credential, because profiles are saved. */
export function readPackageScripts(read: ContextReader): ImageProfile['scripts'] {
  const scripts = readManifestScripts(read);
  if (scripts === undefined) return undefined;
  const entries = Object.entries(scripts).flatMap(([name, text]) =>
    typeof text !== 'string' || mayHoldSecret(text) ? [] : [[name, text] as const],
  );
  return Object.fromEntries(entries);
}

const SCRIPT_FILE = /^(\/|\.\/)?(\w[\w.-]*\/)*\w[\w.-]*\.([cm]?js|ts|py|rb|sh)$/;
const MAX_SCRIPTS = 4;
const MAX_PORTS = 20;

/** Finds the numbers that a health check, or a script that a command names, may use as a port. */
export function findMentionedPorts(
  healthCheck: string,
  command: string,
  read: ContextReader,
): readonly number[] {
  const lines = command
    .split(/\s+/)
    .filter((word) => word.length < 200 && SCRIPT_FILE.test(word))
    .slice(0, MAX_SCRIPTS)
    .flatMap((path) => (read(path) ?? read(posix.basename(path)) ?? '').split('\n'))
    .filter((line) => line.length < 200 && !/^\s*(#|\/\/)/.test(line) && !mayHoldSecret(line))
    .filter((line) => /listen|bind|(?<![a-z])port/i.test(line));
  const numbers = [healthCheck, ...lines].join(' ').match(/(?<![\w.])\d{2,5}(?![\w.])/g) ?? [];
  return [...new Set(numbers.map(Number))].slice(0, MAX_PORTS);
}

const HOST_PACKAGES = /allow[-_]cidr|eb[-_]?healthcheck/i;
const HOST_SETTINGS =
  /CONTAINER_METADATA|169\.254\.|gethostby|ALLOWED_CIDR|ALLOWED_HOSTS.*["']\*["']\s*\]|health.*middleware|middleware.*health/i;

/** Whether a Django project's packages or settings show one of the ways to admit health checks. */
export function extendsAllowedHosts(read: ContextReader): boolean {
  const manifests = ['requirements.txt', 'pyproject.toml', 'Pipfile'];
  if (manifests.some((file) => HOST_PACKAGES.test(read(file) ?? ''))) return true;
  const [, module] =
    /SETTINGS_MODULE["'],\s*["']([\w.]{1,200})/.exec(read('manage.py') ?? '') ?? [];
  if (module === undefined) return false;
  const base = module.replace(/(settings)\..*/, '$1').replaceAll('.', '/');
  return ['', '/__init__', '/base', '/prod', '/production'].some((suffix) =>
    (read(`${base}${suffix}.py`) ?? '')
      .split('\n')
      .some((line) => line.length < 500 && HOST_SETTINGS.test(line)),
  );
}

const SETS_URLS = /\b(UseUrls|Urls\.Add|Listen(AnyIP|Localhost)?)\(.*|\.Run(Async)?\(\$?".*/g;

/** Finds evidence that an ASP.NET Core application does not use the port of its base image. */
export function findPortOverride(
  dockerfile: string,
  exposed: readonly number[],
  read: ContextReader,
): ImageProfile['portOverride'] {
  const projects = dockerfile.match(/(?<![\w./-])\w[\w.-]*(\/\w[\w.-]*)*\.csproj/g) ?? [];
  const programs = [...new Set(['.', ...projects.map((one) => posix.dirname(one))])]
    .map((folder) => posix.join(folder, 'Program.cs'))
    .filter((file) => read(file) !== undefined);
  for (const file of programs) {
    const calls = read(file)
      ?.replace(/^[ \t]*\/\/.*/gm, '')
      .match(SETS_URLS);
    if (!calls) continue;
    const ports = calls.join().match(/(?<=:|[(,] ?)\d{2,5}(?=[/";,)])/g) ?? [];
    return { file, ports: [...new Set(ports.map(Number))] };
  }
  // These ports come from project templates, and are often left behind by an upgrade.
  const isChosen =
    exposed.length > 0 &&
    exposed.every((port) => port > 0 && ![80, 443, 8080, 8081].includes(port));
  return programs.length === 0 && isChosen && !/_URLS|_PORTS/.test(dockerfile)
    ? { ports: exposed }
    : undefined;
}
