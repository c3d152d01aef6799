// Remembers the file and the options from which each stack was deployed.

import { dirname } from 'node:path';
import { omitUndefined } from '../../base/common/index.ts';
import { existsSync, relative, resolve, toRealPath } from '../../base/host/index.ts';
import { findStack, type Stack } from '../../cloudformation/engine/index.ts';
import type { StackSettings, StackSource } from '../../runtime/world/index.ts';
import { isCdkProject, type ProjectInputs } from '../targets/open-app.ts';
import type { StackTarget } from '../targets/targets.ts';
import type { Transaction } from './transaction.ts';

type State = Pick<Transaction, 'worlds' | 'workspace'>;

type SourceRequest = StackSource['options'] & {
  readonly target: string;
  readonly app?: string;
  readonly project?: ProjectInputs;
};

/** Returns what a command deploys a stack from. The paths are absolute. */
export function getSource(request: SourceRequest, target: StackTarget): StackSource {
  const { config, environment, stackName, account, region } = request.project?.given ?? request;
  const path = target.fromAssembly ? locateApp(request) : target.template.file;
  const options = { config: config && toAbsolute(config), environment, stackName, account, region };
  return { path: toAbsolute(path), options: omitUndefined(options) };
}

/** An app and the assembly in its directory are one source. */
function locateApp({ target, app }: SourceRequest): string {
  if (app !== undefined) return '.';
  const parent = dirname(resolve(target));
  return !isCdkProject(target) && isCdkProject(parent) ? parent : target;
}

/**
 * Returns what a saved stack came from. The paths are absolute. Releases before 0.12.0 saved only the
 * path that their command showed, and no options.
 */
export function findSource(
  { worlds, workspace }: State,
  { stackId, status, model }: Stack,
): Pick<StackSource, 'path'> & Partial<StackSource> {
  const [saved] = worlds.flatMap(({ settings }) => settings[stackId]?.source ?? []);
  if (saved === undefined)
    return { path: toAbsolute(Object.values(model.resources)[0]?.source.file ?? '-') };
  const open = (source: StackSource): StackSource =>
    movePaths(source, (path) => toAbsolute(resolve(toAbsolute(workspace.stateDir), path)));
  const previous = status.startsWith('UPDATE_ROLLBACK') && saved.previous && open(saved.previous);
  return previous && existsSync(previous.path) ? previous : open(saved);
}

/** Says whether a stack came from this file, from an `other` one, or from one that is `gone`. */
export function compareSource(state: State, stack: Stack, file: string): 'same' | 'other' | 'gone' {
  const { path } = findSource(state, stack);
  if (path === toAbsolute(file)) return 'same';
  return existsSync(path) ? 'other' : 'gone';
}

/** A stack that the command only brings along keeps its options. */
export function toStoredSource(
  state: State,
  request: SourceRequest,
  target: StackTarget,
): StackSettings['source'] {
  const [stack] = state.worlds.flatMap(
    ({ engine }) => findStack(engine, target.place, target.stackName) ?? [],
  );
  const earlier = stack && { options: {}, ...findSource(state, stack) };
  const given = getSource(request, target);
  const own = target.isDependency ? { ...given, options: earlier?.options ?? {} } : given;
  const store = (source: StackSource): StackSource =>
    movePaths(source, (path) => relative(toAbsolute(state.workspace.stateDir), path));
  if (target.isDependency && target.settings) return target.settings.source;
  return {
    ...store(own),
    ...(earlier && earlier.path !== own.path && { previous: store(earlier) }),
  };
}

function movePaths({ path, options }: StackSource, move: (path: string) => string): StackSource {
  const config = options.config && move(options.config);
  return { path: move(path), options: { ...options, ...(config && { config }) } };
}

function toAbsolute(path: string): string {
  return toRealPath(resolve(path));
}
