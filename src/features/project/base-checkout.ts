// Gives the base of `deploy` its own files, from a Git revision or from another checkout.

import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Note, omitUndefined, UserError } from '../../base/common/index.ts';
import { existsSync, isWithin, join, relative, resolve } from '../../base/host/index.ts';
import { renameTemporaryPaths } from '../../deploy/documents/temporary-paths.ts';
import type { DeployRequest, Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import { type BaseCheckout, findOtherCheckout } from '../../deploy/targets/base-checkout.ts';
import { isCdkProject, runsApp } from '../../deploy/targets/open-app.ts';
import { isFolder } from '../../deploy/targets/targets.ts';
import {
  installBase,
  loadBaseProject,
  type Revision,
  resolveRevision,
} from '../../input/discovery/index.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { locateProject } from './locate-project.ts';
import { resolveRequest } from './resolve-request.ts';

type BasedRequest = DeployRequest &
  Pick<ResolvedDeploy, 'templateBody' | 'baseTemplateBody'> & { readonly base: string };
type Run = (options: {
  readonly base?: string;
  readonly note?: Note;
  readonly baseCheckout?: BaseCheckout;
}) => Promise<Outcome>;

/** Both checkouts, by their absolute roots. */
interface Roots {
  readonly head: string;
  readonly base: string;
}

/**
 * @param given - Without the settings of the work tree's project, but with its resolved target
 * @throws UserError `InvalidOption` if the base is neither a path nor a revision
 */
export async function withBaseCheckout(given: BasedRequest, run: Run): Promise<Outcome> {
  const { base, target } = given;
  const isFileless = target === '-' || given.templateBody !== undefined;
  if (base === '-' || given.baseTemplateBody !== undefined || isFileless) return run({});
  if (!existsSync(base))
    return withTemporaryDirectory((folder) => runOnRevision(given, join(folder, 'base'), run));
  const head = locateProject(target, undefined).root;
  const root = findOtherCheckout(head, target, base);
  const options = root && (await readBaseOptions(given, base, { head, base: root }));
  return run(typeof options === 'object' ? { baseCheckout: { options } } : {});
}

async function runOnRevision(given: BasedRequest, root: string, run: Run): Promise<Outcome> {
  const { base: name, environment, config: file } = given;
  const project = given.app === undefined ? given.target : '.';
  const revision = findRevision(locateProject(project, undefined).root, name);
  const roots = { head: resolve(revision.root), base: root };
  mkdirSync(root);
  const copy = loadBaseProject(revision, root, undefined, { file, environment });
  const base = findBaseTarget(project, roots);
  const paths = [{ actual: root, shown: `${name}:` }];
  const note: Note = (text, kind) => given.note?.(renameTemporaryPaths(text, paths), kind);
  const options = existsSync(base)
    ? await readBaseOptions(given, base, roots)
    : `It has no ${relative('.', project)}`;
  const hasApp = typeof options === 'object' && runsApp({ ...given, target: base });
  if (hasApp) note('base: Copying the installed packages', 'wait');
  const installation = hasApp ? await installBase(revision, root, copy) : undefined;
  const baseCheckout: BaseCheckout = {
    revision: name,
    ...(typeof options === 'object' ? { options } : { options: {}, lack: options }),
    ...(installation && { installation }),
  };
  const outcome = await run({ base, note, baseCheckout });
  return { ...outcome, result: renameTemporaryPaths(outcome.result, paths) };
}

function findRevision(directory: string, name: string): Revision {
  try {
    return resolveRevision(directory, name);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError('InvalidOption', `--base: "${name}" does not exist`, {
      hint: `Specify the Git revision, template or cloud assembly that is deployed today. For a new stack, use --ephemeral instead. As a revision: ${error.message.replace(/^--base: /, '')}. ${error.hint ?? ''}`.trim(),
      cause: error,
    });
  }
}

/** An assembly is seldom committed, so the app next to it stands for it. */
function findBaseTarget(target: string, roots: Roots): string {
  const same = toBasePath(target, roots);
  return !existsSync(same) && isFolder(target) && isCdkProject(dirname(same))
    ? dirname(same)
    : same;
}

/** A file outside the checkout has no other version. */
function toBasePath(path: string, { head, base }: Roots): string {
  return isWithin(head, resolve(path)) ? join(base, relative(head, resolve(path))) : path;
}

/** Returns why the base's project does not deploy the target, or else the options that name its files. */
async function readBaseOptions(
  given: BasedRequest,
  target: string,
  roots: Roots,
): Promise<BaseCheckout['options'] | string> {
  const move = (paths: DeployRequest['builds'] = {}) =>
    Object.fromEntries(
      Object.entries(paths)
        .map(([image, path]) => [image, toBasePath(path, roots)] as const)
        .filter(([, path]) => existsSync(path)),
    );
  // A file that Git ignores is only in the work tree.
  const prefer = (path: string | undefined): string | undefined =>
    path && existsSync(toBasePath(path, roots)) ? toBasePath(path, roots) : path;
  const files = {
    dockerfiles: move(given.dockerfiles),
    builds: move(given.builds),
    ...omitUndefined({
      parametersFile: prefer(given.parametersFile),
      config: prefer(given.config),
    }),
  };
  try {
    const { project, context } = await resolveRequest({ ...given, ...files, target });
    return { ...files, ...omitUndefined({ project, context }) };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return error.message;
  }
}
