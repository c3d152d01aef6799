import type { JsonObject } from '../base/common/index.ts';
import type { Listing, ReadOptions } from '../features/index.ts';
import {
  COLUMNS,
  type ColorLevel,
  type Column,
  renderDetails,
  renderDoctorChecks,
  renderListing,
  renderLogs,
} from '../output/render/index.ts';
import type { App, CliContext } from './app.ts';
import { EXIT_CHECK_FAILED } from './exit-codes.ts';
import type { CommonFlags, DoctorFlags, QueryFlags } from './flags.ts';
import { localizeCommands } from './invocation.ts';
import { findOnlyStack } from './only-stack.ts';
import { toCommonOptions } from './requests.ts';
import { detectColorLevel } from './terminal.ts';

interface QueryCommand {
  readonly read: (app: App, options: ReadOptions, args: QueryArgs) => Listing | Promise<Listing>;
  readonly text: (items: readonly JsonObject[], color: ColorLevel, width?: number) => string;
}

/** Commander ensures that required arguments are present. */
type QueryArgs = readonly [
  first: string | undefined,
  second: string | undefined,
  tail: number | undefined,
];

const QUERIES = {
  list: {
    read: (app, options) => markIdleStacks(app, options, app.listStacks(options)),
    text: createTableFormatter(COLUMNS.stacks),
  },
  describe: {
    read: (app, options, [stack]) =>
      app.describeStack(options, stack ?? findOnlyStack(app, options)),
    text: (items) => items.map(renderDetails).join('\n'),
  },
  events: {
    read: (app, options, [stack]) => app.stackEvents(options, stack),
    text: createTableFormatter(COLUMNS.events),
  },
  resources: {
    read: (app, options, [stack]) => app.stackResources(options, stack),
    text: createTableFormatter(COLUMNS.resources),
  },
  outputs: {
    read: (app, options, [stack]) => markIdleStacks(app, options, app.stackOutputs(options, stack)),
    text: createTableFormatter(COLUMNS.outputs),
  },
  services: {
    read: (app, options, [stack]) => app.listServices(options, stack),
    text: createTableFormatter(COLUMNS.services),
  },
  tasks: {
    read: (app, options, [service]) => app.listTasks(options, service),
    text: createTableFormatter(COLUMNS.tasks),
  },
  logs: {
    read: (app, options, [target, container, tail]) =>
      app.containerLogs(options, target, container, tail),
    text: renderLogs,
  },
} satisfies Record<string, QueryCommand>;

export type QueryName = keyof typeof QUERIES;

export async function runQuery(
  name: QueryName,
  [first, second]: readonly string[],
  flags: QueryFlags,
  context: CliContext,
): Promise<void> {
  const { read, text } = QUERIES[name];
  const app = await context.loadApp();
  const { items } = await read(app, toReadOptions(flags, context), [first, second, flags.tail]);
  printItems(items, text, flags, context);
}

async function markIdleStacks(
  app: App,
  options: ReadOptions,
  { items }: Listing,
): Promise<Listing> {
  // Stacks in different places can have one name.
  const places = new Map(items.map((item) => [JSON.stringify(readPlace(item)), readPlace(item)]));
  const idle = new Set<JsonObject>();
  for (const [key, place] of places) {
    const own = items.filter((item) => JSON.stringify(readPlace(item)) === key);
    for (const name of await app.listIdleStacks({ ...options, ...place })) {
      const named = own.filter(({ StackName }) => StackName === name);
      const where = place.region ? ` in ${place.region}` : '';
      if (named[0])
        options.note?.(`Stack ${name}${where} is not running. Deploy it again to start it`);
      for (const item of named) idle.add(item);
    }
  }
  return { items: items.map((item) => (idle.has(item) ? { ...item, Running: false } : item)) };
}

function readPlace({ Region, Account }: JsonObject): Pick<ReadOptions, 'account' | 'region'> {
  return {
    ...(Region && { region: String(Region) }),
    ...(Account && { account: String(Account) }),
  };
}

export async function runStop(
  stacks: readonly string[],
  flags: CommonFlags,
  context: CliContext,
): Promise<void> {
  const app = await context.loadApp();
  const { items } = await app.stopStacks({ ...toReadOptions(flags, context), stacks });
  const names = items.map(({ StackName }) => StackName).join(', ');
  const text = `Stopped ${names}. The next deploy resumes with the same URLs and data.\n`;
  printItems(items, () => text, flags, context, 'No stack runs in Docker');
}

export async function runDoctor(flags: DoctorFlags, context: CliContext): Promise<void> {
  const app = await context.loadApp();
  const clean = flags.clean === true;
  const checks = await app.doctor({
    ...toReadOptions(flags, context),
    clean,
    ...(flags.volumes && { volumes: true }),
  });
  const items = checks.map(
    ({ volume, ...check }): JsonObject => ({ ...check, ...(volume && { volume: { ...volume } }) }),
  );
  const render = (color: ColorLevel) =>
    localizeCommands(renderDoctorChecks(checks, color), context.terminal);
  printItems(items, (_, color) => render(color), flags, context);
  context.setExitCode(checks.every(({ ok }) => ok) ? 0 : EXIT_CHECK_FAILED);
}

export async function runRestoreData(
  [volume = '', resource]: readonly string[],
  flags: CommonFlags,
  context: CliContext,
): Promise<void> {
  const app = await context.loadApp();
  const restored = await app.restoreData({ ...toReadOptions(flags, context), volume, resource });
  const text = `${restored.stackName}/${restored.logicalId} has volume ${volume}. Deploy the stacks that use it again, so that their tasks get it.\n`;
  printItems([{ ...restored }], () => text, flags, context);
}

export function toReadOptions(flags: CommonFlags, { terminal }: CliContext): ReadOptions {
  const note = (text: string) =>
    terminal.stderr.write(`note: ${localizeCommands(text.replace(/^note: /, ''), terminal)}\n`);
  return { ...toCommonOptions(flags), note };
}

/** Prints a list document (`docs/reference/result-document.md`) or text. */
export function printItems(
  items: readonly JsonObject[],
  text: QueryCommand['text'],
  { output }: CommonFlags,
  { terminal: { stdout, stderr, env } }: CliContext,
  whenEmpty = 'No results',
): void {
  if (output !== 'text') {
    const document = { schemaVersion: 1, items };
    stdout.write(`${JSON.stringify(document, null, output === 'json' ? 2 : 0)}\n`);
    return;
  }
  if (items.length === 0) stderr.write(`${whenEmpty}\n`);
  else
    stdout.write(
      text(items, detectColorLevel(stdout, env), stdout.isTTY ? stdout.columns : undefined),
    );
}

function createTableFormatter(columns: readonly Column[]): QueryCommand['text'] {
  return (items, color, width) => renderListing(items, columns, color, width);
}
