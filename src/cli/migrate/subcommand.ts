import type { Command } from 'commander';
import type { MigrationReport } from '../../features/migrate/index.ts';
import type { CliContext } from '../app.ts';
import { EXIT_BLOCKED } from '../exit-codes.ts';
import type { CommonFlags } from '../flags.ts';
import { localizeCommands } from '../invocation.ts';

/** A `migrate` subcommand. The group adds the global options and prints the report. */
export interface MigrateSubcommand {
  readonly name: string;
  readonly summary: string;
  /** The arguments of an example, after the subcommand's name. */
  readonly example: string;
  /** Adds the arguments and options. */
  configure(command: Command): Command;
  /** Imports its code dynamically. `exitCode` replaces the default, for example with a verdict's. */
  run(command: Command, context: CliContext): Promise<SubcommandResult>;
}

type SubcommandResult = MigrationReport & { readonly exitCode?: number };

export function printReport(
  name: string,
  { blockers, summary, details, exitCode }: SubcommandResult,
  { output }: CommonFlags,
  { terminal, setExitCode }: CliContext,
): void {
  const { stdout } = terminal;
  const isBlocked = blockers.length > 0;
  setExitCode(exitCode ?? (isBlocked ? EXIT_BLOCKED : 0));
  if (output !== 'text') {
    const status = isBlocked ? 'blocked' : 'passed';
    const document = {
      schemaVersion: 1,
      command: `migrate ${name}`,
      status,
      blockers: blockers.map(({ key, message, hint }) => ({ key, message, hint })),
      ...details,
    };
    stdout.write(`${JSON.stringify(document, null, output === 'json' ? 2 : 0)}\n`);
    return;
  }
  const reasons = blockers.map(
    ({ key, message, hint }) => `  ${key}: ${message}\n    hint: ${hint}`,
  );
  const heading = `BLOCKED: ${blockers.length} ${blockers.length === 1 ? 'reason' : 'reasons'}`;
  const sections = [summary, isBlocked ? [heading, ...reasons] : []];
  const text = sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n')));
  stdout.write(`${localizeCommands(text.join('\n\n'), terminal)}\n`);
}

export interface LiveFlags {
  readonly profile?: string;
  readonly endpointUrl?: string;
  readonly resolver?: string;
  readonly caBundle?: string;
  readonly httpsPort?: string;
}

/** Adds the options of a subcommand that reads from AWS, and those of the probes that it runs. */
export function addLiveOptions(command: Command, ...probes: readonly ('dns' | 'tls')[]): Command {
  command
    .optionsGroup('AWS account options:')
    .option('--profile <name>', 'AWS profile to read with')
    .option('--endpoint-url <url>', 'Endpoint to read from instead of AWS');
  if (probes.includes('dns'))
    command.option('--resolver <address>', 'DNS server for public queries');
  if (probes.includes('tls'))
    command
      .option('--ca-bundle <file>', 'Certificate authorities to trust')
      .option('--https-port <port>', 'Port of the load balancer to probe (default: 443)');
  return command;
}
