import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { escapeLogCommands, UserError } from '../base/common/index.ts';
import { loadStandaloneExplanations } from '../base/findings/index.ts';
import { leadsOutside, relative, toInputPath } from '../base/host/index.ts';
import { prepareChangesReports, REPORTS, renderGithubAnnotations } from '../output/render/index.ts';
import type { ChangesDocument, ProjectSources, ResultDocument } from '../output/result/index.ts';
import type { ReportFlags } from './flags.ts';
import type { Terminal } from './terminal.ts';
import { readPackageVersion } from './version.ts';

/** Writes the reports that `--report` requests. `target` is the input of the command. */
export interface Reports {
  writeResult(result: ResultDocument, target: string, sources?: ProjectSources): void;
  writeChanges(changes: ChangesDocument, target: string): void;
}

interface ReportTargets {
  readonly files: readonly { readonly format: keyof typeof REPORTS; readonly file: string }[];
  /** Enables GitHub Actions annotations. Holds the job summary and step output files. */
  readonly github: { readonly summary?: string; readonly outputs?: string } | undefined;
}

/**
 * Creates the report files up front, so that an unwritable path fails before anything changes.
 *
 * @throws UserError if a file cannot be created
 */
export function openReports(flags: ReportFlags, terminal: Terminal): Reports {
  const targets = createFiles(flags, terminal);
  return {
    writeResult: (result, target, sources) =>
      writeReports(targets, result, { target, terminal, sources }),
    writeChanges(changes, target) {
      const { result, formats } = prepareChangesReports(changes);
      writeReports(targets, result, { target, terminal }, { ...REPORTS, ...formats });
    },
  };
}

function createFiles({ report = [] }: ReportFlags, { env }: Terminal): ReportTargets {
  const files = report.flatMap(({ format, file }) =>
    isFileFormat(format) && file !== null ? [{ format, file }] : [],
  );
  const github = report.find(({ format }) => format === 'github');
  const summary = github?.file ?? (env['GITHUB_STEP_SUMMARY'] || undefined);
  const outputs = env['GITHUB_OUTPUT'] || undefined;
  const githubFiles = github === undefined ? [] : [summary ?? [], outputs ?? []].flat();
  for (const file of [...files.map((target) => target.file), ...githubFiles]) {
    guardWrite(file, () => {
      mkdirSync(dirname(file), { recursive: true });
      closeSync(openSync(file, 'a'));
    });
  }
  return {
    files,
    github: github && { ...(summary && { summary }), ...(outputs && { outputs }) },
  };
}

interface ReportOrigin {
  readonly target: string;
  readonly terminal: Terminal;
  readonly sources?: ProjectSources | undefined;
}

function writeReports(
  { files, github }: ReportTargets,
  result: ResultDocument,
  { target, terminal, sources }: ReportOrigin,
  formats = REPORTS,
): void {
  const context = {
    version: readPackageVersion(),
    explanations: files.length === 0 ? new Map<string, string>() : loadStandaloneExplanations(),
    file: target === '-' ? 'standard input' : toInputPath(target),
    folder: getWorkspaceSubdirectory(terminal.env),
    sources,
  };
  for (const { format, file } of files) {
    // CI jobs often print a report, so it must not contain a CI command either.
    const notation = format === 'html' || format === 'junit' ? 'markup' : 'json';
    const text = escapeLogCommands(formats[format](result, context), notation);
    guardWrite(file, () => writeFileSync(file, text));
  }
  if (github === undefined) return;
  // The runner reads workflow commands from both streams, and stdout is reserved for the result.
  (terminal.stderr.unguarded ?? terminal.stderr).write(renderGithubAnnotations(result, context));
  const { summary, outputs } = github;
  if (summary !== undefined) {
    guardWrite(summary, () => appendFileSync(summary, escapeLogCommands(formats.markdown(result))));
  }
  if (outputs !== undefined) {
    guardWrite(outputs, () => appendFileSync(outputs, `verdict=${result.verdict}\n`));
  }
}

/** The working directory relative to the GitHub Actions checkout, or '' outside of one. */
function getWorkspaceSubdirectory({ GITHUB_WORKSPACE: root }: Terminal['env']): string {
  const folder = root ? relative(root, process.cwd()) : '';
  return leadsOutside(folder) ? '' : folder;
}

function isFileFormat(format: string): format is keyof typeof REPORTS {
  return Object.hasOwn(REPORTS, format);
}

function guardWrite(file: string, action: () => void): void {
  try {
    action();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new UserError('InvalidOption', `--report: cannot write ${file}: ${reason}`, {
      hint: 'Specify a file in a writable directory.',
      cause,
    });
  }
}
