import picomatch from 'picomatch';
import { omitUndefined, UserError } from '../base/common/index.ts';
import { sanitizeText } from '../output/render/index.ts';
import type { CliContext } from './app.ts';
import type { CdkFlags, CommonFlags, RunFlags } from './flags.ts';
import { createNotePrinter } from './print-result.ts';
import { toCommonOptions } from './requests.ts';
import { printItems, runQuery } from './run-query.ts';
import { runDelete } from './run-stacks.ts';
import { hasCdkJson, validateAllOption } from './target-arguments.ts';

type ListFlags = CommonFlags & CdkFlags;

/** Without a CDK app, it is the same as `list`. */
export async function runLs(names: readonly string[], flags: ListFlags, context: CliContext) {
  if (!hasApp(flags)) {
    if (names.length === 0) return runQuery('list', [], flags, context);
    throw new UserError('InvalidOption', 'Cannot select stacks without a CDK app', {
      hint: 'Run the command in the directory of cdk.json, or use "describe" for a deployed stack.',
    });
  }
  const app = await context.loadApp();
  const stacks = await app.listAppStacks(toAppRequest(names, flags, context));
  const lines = stacks.map(({ displayName, stackName }) =>
    sanitizeText(displayName === stackName ? stackName : `${displayName} (${stackName})`),
  );
  const items = stacks.map((stack) => ({ ...stack }));
  printItems(items, () => `${lines.join('\n')}\n`, flags, context);
}

export async function runDestroy(
  names: readonly string[],
  flags: RunFlags & CdkFlags,
  context: CliContext,
): Promise<void> {
  validateAllOption(names, flags);
  const stacks = await (hasApp(flags) ? selectAppStacks : selectDeployed)(names, flags, context);
  if (names.length === 0 && !flags.all && stacks.length > 1) {
    throw new UserError('InvalidOption', 'The destroy command requires stack names or --all', {
      hint: `Stacks: ${stacks.join(', ')}.`,
    });
  }
  await runDelete([...new Set(stacks)], flags, context);
}

function hasApp({ app, context }: CdkFlags): boolean {
  if (app !== undefined || hasCdkJson()) return true;
  if (context === undefined) return false;
  throw new UserError('InvalidOption', 'Cannot use --context without a CDK app', {
    hint: 'Run the command in the directory of cdk.json, or add --app.',
  });
}

function toAppRequest(stacks: readonly string[], flags: ListFlags, { terminal }: CliContext) {
  const note = createNotePrinter(flags, terminal);
  const { app, context, allowAppCredentials } = flags;
  const options = omitUndefined({ app, context, allowAppCredentials });
  return { ...toCommonOptions(flags), ...options, stacks, note };
}

async function selectAppStacks(names: readonly string[], flags: ListFlags, context: CliContext) {
  const app = await context.loadApp();
  const request = { ...toAppRequest(names, flags, context), includesDependents: true };
  return (await app.listAppStacks(request)).map(({ stackName }) => stackName);
}

/** As with `delete`, a name without a wildcard need not exist. */
async function selectDeployed(names: readonly string[], flags: ListFlags, context: CliContext) {
  if (names.length === 0 && !flags.all) {
    throw new UserError('InvalidOption', 'The destroy command requires stack names or --all', {
      hint: 'Use "list" to see the deployed stacks.',
    });
  }
  const app = await context.loadApp();
  const deployed = app
    .listStacks(toCommonOptions(flags))
    .items.filter(({ ParentId }) => ParentId === undefined)
    .map(({ StackName }) => String(StackName));
  if (flags.all) return deployed;
  return names.flatMap((name) => {
    if (!name.includes('*')) return name;
    const found = deployed.filter((stackName) => picomatch.isMatch(stackName, name));
    if (found.length > 0) return found;
    throw new UserError('UnknownStack', `No deployed stack matches "${name}"`, {
      hint: 'Use "list" to see the deployed stacks.',
    });
  });
}
