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
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { isFolder } from '../../../deploy/targets/targets.ts';
import { findProjectDirectory, isTracked } from '../../../input/discovery/index.ts';
import { createRevisionError } from './given-assembly.ts';

/**
 * Returns a request whose `directory` is that of the project, with `template` or `assembly` if the
 * argument names one.
 *
 * @throws UserError if the argument does not exist, or does not fit the options
 */
export function resolveTarget(request: CheckRequest): CheckRequest {
  const { directory: path = '.' } = request;
  requireInside(path);
  if (!existsSync(path)) {
    throw new UserError('InvalidOption', `"${path}" does not exist`, {
      hint: 'Specify the directory of a project, a template, or the cloud assembly that "cdk synth" wrote.',
    });
  }
  if (request.assembly !== undefined) return request;
  if (statSync(path).isFile()) {
    const directory = findProjectDirectory(dirname(path));
    return { ...request, directory, template: relative(directory, path) };
  }
  if (!isAssembly(path)) return request;
  if (request.base !== undefined) {
    // The revision has its own version of a committed assembly.
    if (isTracked(join(path, 'manifest.json'))) return request;
    throw createRevisionError('a cloud assembly', path, request.base);
  }
  const { context, allEnvironments, ...rest } = request;
  for (const [option, value] of Object.entries({ context, 'all-environments': allEnvironments }))
    if (value) request.note?.(`--${option} has no effect, because ${path} is already synthesized`);
  return { ...rest, directory: findProjectDirectory(path), assembly: path };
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
