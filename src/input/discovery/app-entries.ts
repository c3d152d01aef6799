// Separates the programs that `cdk --app` runs in one directory.

import { posix } from 'node:path';
import type { AppCommand, ProjectFiles } from './model.ts';

const SCRIPT = /[^\s"'=]+\.([cm]?[jt]s|py|go)(?=$|[\s"'])/g;
const SIDE_EFFECT =
  /(^|[\s;&|(])(dlx|uvx|pipx|curl|wget|docker|aws|cdk (deploy|destroy)|(p?npm|yarn|pip3?) (i|ci|add|install))(\s|$)/;
const IMPORT = /\b(?:from|import|require)[\s(]*["']([^"'\n]+)["']/g;
const COMPUTED_IMPORT = /\b(import|require)\((?!["'][^"']*["']\))/;
const SERVICE_CODE = /(?<![a-z])ecs|apprunner|CfnInclude/i;
const NEUTRAL_MODULE =
  /^(node:|@aws-(cdk|sdk)\/|(aws-cdk-lib|constructs|cdk-nag|dotenv|source-map-support|path|fs|os|url|crypto|child_process)(\/|$))/;

/** Returns the source file that the command of an app names. */
export function findScript(app: string): string | undefined {
  const script = app.match(SCRIPT)?.at(-1);
  return script && posix.normalize(script);
}

/** Whether the command of an app would also download or deploy something. */
export function hasSideEffect(app: string): boolean {
  return SIDE_EFFECT.test(app);
}

/**
 * Groups commands by the program that they deploy. Other commands stay with the first program.
 *
 * @param written - The app of `cdk.json`, whose key is undefined
 */
export function groupByEntry<Command extends AppCommand>(
  commands: readonly Command[],
  written: string | undefined,
): ReadonlyMap<string | undefined, readonly Command[]> {
  const identify = (app: string | undefined) => app && (findScript(app) ?? app);
  const toKey = ({ app }: Command) =>
    identify(app) === identify(written) ? undefined : identify(app);
  const deployed = commands.flatMap((one) => (one.deploys && toKey(one)) || []).sort();
  const keys = written === undefined ? deployed : [undefined, ...deployed];
  if (keys.length === 0) keys.push(...commands.flatMap((one) => toKey(one) ?? []).slice(0, 1));
  const findOwner = (one: Command) => (keys.includes(toKey(one)) ? toKey(one) : keys[0]);
  return new Map(keys.map((key) => [key, commands.filter((one) => findOwner(one) === key)]));
}

/** Returns false only if all imports of a script can be followed, and none mentions a container service. */
export function mayDefineService(files: ProjectFiles, script: string): boolean {
  const paths = new Set([script]);
  for (const path of paths) {
    const text = /\.([cm]?[jt]s|json)$/.test(path) ? files.read(path) : undefined;
    if (text === undefined || SERVICE_CODE.test(text) || COMPUTED_IMPORT.test(text)) return true;
    for (const [, name = ''] of text.matchAll(IMPORT)) {
      if (NEUTRAL_MODULE.test(name)) continue;
      const stem = posix.join(posix.dirname(path), name.replace(/\.js$/, ''));
      const file = ['.ts', '.js', '', '/index.ts', '/index.js']
        .map((suffix) => stem + suffix)
        .find((one) => files.paths.includes(one));
      if (file === undefined || !name.startsWith('.')) return true;
      paths.add(file);
    }
  }
  return false;
}
