import { existsSync, statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { UserError } from '../base/common/index.ts';
import { join } from '../base/host/index.ts';
import type { ValidateFlags } from './flags.ts';

type TargetFlags = Pick<ValidateFlags, 'app' | 'all'>;

const DEFAULT_ASSEMBLY_DIR = 'cdk.out';

export function hasCdkJson(directory = '.'): boolean {
  return existsSync(join(directory, 'cdk.json'));
}

/** Beside a `cdk.json`, the target defaults to the app, and all arguments can then be stacks. */
export function parseTargetArguments(
  command: string,
  args: readonly string[],
  flags: TargetFlags,
): { readonly target: string; readonly stacks: readonly string[] } {
  const [first, ...rest] = args;
  const isApp = flags.app === undefined && hasCdkJson() && !(first && isTarget(first));
  const target = isApp ? '.' : (first ?? getDefaultTarget(command, flags));
  const stacks = isApp ? args : rest;
  validateAllOption(stacks, flags);
  return { target, stacks };
}

export function validateAllOption(stacks: readonly string[], { all }: TargetFlags): void {
  if (!all || stacks.length === 0) return;
  throw new UserError('InvalidOption', 'Cannot use --all with stack names', {
    hint: `Remove --all or "${stacks.join(' ')}".`,
  });
}

/** A source directory can have the name of a stack. A misspelled file name still has a dot. */
function isTarget(argument: string): boolean {
  if (argument === '-' || argument.includes('.') || isAbsolute(argument)) return true;
  if (!existsSync(argument)) return false;
  if (!statSync(argument).isDirectory()) return true;
  return hasCdkJson(argument) || existsSync(join(argument, 'manifest.json'));
}

function getDefaultTarget(command: string, { app }: TargetFlags): string {
  if (app !== undefined) return DEFAULT_ASSEMBLY_DIR;
  // An empty target stands for the only template or app of the project.
  if (command === 'deploy' || command === 'diff') return '';
  throw new UserError('InvalidOption', `The ${command} command requires a target`, {
    hint: 'Specify a template file, "-" for standard input, a CDK cloud assembly, or the directory of a cdk.json.',
  });
}
