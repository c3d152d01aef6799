// Decides whether the argument of `check` is a project, a template or a cloud assembly.

import { basename, dirname } from 'node:path';
import { getMember, isObject, parseObject, UserError } from '../../../base/common/index.ts';
import {
  existsSync,
  join,
  readFileSync,
  relative,
  requireInside,
  resolve,
  statSync,
} from '../../../base/host/index.ts';
import { createRevisionError } from '../../../deploy/project/given-assembly.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { isFolder } from '../../../deploy/targets/targets.ts';
import { findProjectDirectory, isTracked } from '../../../input/discovery/index.ts';

/**
 * Returns a request whose `directory` is that of the project, with `templates` or `assembly` if the
 * argument names one.
 *
 * @throws UserError if the argument does not exist, or does not fit the options
 */
export function resolveArgument(request: CheckRequest): CheckRequest {
  const { directory: path = '.' } = request;
  requireInside(path);
  if (!existsSync(path)) {
    throw new UserError('InvalidOption', `"${path}" does not exist`, {
      hint: 'Specify the directory of a project, a template, or the cloud assembly that "cdk synth" wrote.',
    });
  }
  if (request.assembly !== undefined) return request;
  const { otherTemplates = [], ...single } = request;
  if (otherTemplates.length > 0 || statSync(path).isFile()) {
    const directory = findProjectDirectory(dirname(path));
    const templates = [path, ...otherTemplates].map((one) => toProjectTemplate(directory, one));
    return { ...single, directory, templates: [...new Set(templates)] };
  }
  if (!isAssembly(path)) return request;
  if (request.base !== undefined) {
    // The revision has its own version of a committed assembly.
    if (!isTracked(join(path, 'manifest.json')))
      throw createRevisionError('a cloud assembly', path, request.base);
    const directory = findProjectDirectory(path);
    return { ...request, directory, committedAssembly: relative(directory, path) || '.' };
  }
  const { context, allEnvironments, ...rest } = request;
  for (const [option, value] of Object.entries({ context, 'all-environments': allEnvironments }))
    if (value) request.note?.(`--${option} has no effect, because ${path} is already synthesized`);
  return { ...rest, directory: findProjectDirectory(path), assembly: path };
}

function toProjectTemplate(directory: string, path: string): string {
  const isFile = existsSync(path) && statSync(path).isFile();
  if (isFile && resolve(findProjectDirectory(dirname(path))) === resolve(directory))
    return relative(directory, path);
  throw new UserError(
    'InvalidOption',
    `"${path}" is ${isFile ? 'in another project' : 'not a file'}`,
    {
      hint: 'Several arguments must be templates of one project. Check anything else with a command of its own.',
    },
  );
}

/** Web apps and browser extensions also have a `manifest.json`. */
function isAssembly(path: string): boolean {
  const manifest = join(path, 'manifest.json');
  if (!existsSync(manifest) || isFolder(manifest) || existsSync(join(path, 'cdk.json')))
    return false;
  if (basename(resolve(path)) === 'cdk.out') return true;
  const artifacts = getMember(parseObject(readFileSync(manifest, 'utf8')), 'artifacts');
  return (
    isObject(artifacts) &&
    Object.values(artifacts).some((one) => /^(aws|cdk):/.test(String(getMember(one, 'type'))))
  );
}
