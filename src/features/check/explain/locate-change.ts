// Points from a failed start to the lines of the change. It never quotes them: they can hold secrets.

import { joinHelp, type SourceSpan } from '../../../base/common/index.ts';
import type { ChangedFile } from '../../../input/discovery/index.ts';
import { type ChangedLines, listChangedLines } from '../../../input/template/index.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import type { AffectedService, ChangedContainer } from '../select/affected-services.ts';
import { findNamedFile, listFrames } from './output-frames.ts';

export interface LocatedChange {
  /** Set only if the output, or the absence of any other change, shows the line. */
  readonly where?: SourceSpan;
  readonly hint?: string;
}

interface EditedFile extends ChangedFile {
  readonly before: string;
  /** Empty if the file was removed, or if its lines are unknown. */
  readonly hunks: readonly ChangedLines[];
}

interface AddedLine {
  readonly file: EditedFile;
  readonly line: number;
  readonly text: string;
}

const FILES_SHOWN = 5;
const FILES_READ = 200;
const OUTPUT_LENGTH_MAX = 100_000;
const VARIABLE = /\b[A-Z][A-Z\d_]{2,}\b/g;
const QUOTED = /(?<=['"`])[\w@./:-]{4,100}(?=['"`])/g;
/** Words of log formats, which say nothing about a cause. */
const LOG_WORD = /^(ERROR|FATAL|WARN(ING)?|INFO|DEBUG|TRACE|CRITICAL|GET|POST|HTTP|UTC)$/;

/** Moves a finding to the changed line, and starts its hint with the explanation of that line. */
export function pointToChange(
  finding: FindingResult,
  { where, hint }: LocatedChange,
): FindingResult {
  const { locatedIn, ...unlocated } = finding;
  return {
    ...(where
      ? { ...unlocated, ...nameFixedFiles(finding), where: { ...where, path: '' } }
      : finding),
    ...(hint && joinHelp(hint, finding.hint)),
  };
}

/** A fix without a file changes the file of its finding, which a changed line replaces. */
function nameFixedFiles({ where, fix, suggestedFix }: FindingResult): Partial<FindingResult> {
  if (!where) return {};
  return {
    ...(fix && { fix: { ...fix, file: fix.file ?? where.file } }),
    ...(suggestedFix && {
      suggestedFix: { ...suggestedFix, file: suggestedFix.file ?? where.file },
    }),
  };
}

export async function locateChange(
  service: Pick<AffectedService, 'containers' | 'changesSettings'>,
  failure: { readonly container?: string | undefined; readonly output: readonly string[] },
): Promise<LocatedChange> {
  const { containers, changesSettings } = service;
  const container =
    containers.find(({ name }) => name === failure.container) ??
    (containers.length === 1 ? containers[0] : undefined);
  if (container === undefined) return {};
  const output = failure.output.join('\n').slice(-OUTPUT_LENGTH_MAX);
  const { files: changed = [], sources = [], changesOptions } = container.change ?? {};
  const files = await Promise.all(changed.slice(0, FILES_READ).map(readEdits));
  const added = files.flatMap((file) =>
    file.hunks.flatMap(({ line, added: texts }) =>
      texts.map((text, index) => ({ file, line: line + index, text })),
    ),
  );
  const frames = listFrames(output).flatMap(({ path, line }) => {
    const file = findNamedFile(path, files, sources);
    return file ? { file, line } : [];
  });
  const [framed] = frames.flatMap(({ file, line }) =>
    added.filter((one) => one.file === file && one.line === line),
  );
  // The hash of an asset changes with each of its files.
  const isAlone =
    changed.length === 1 &&
    !changesSettings &&
    (!changesOptions || container.build?.hash !== undefined) &&
    containers.every((other) => other === container || isSameEdit(other, container));
  const named = [...new Set(frames.map(({ file }) => file))];
  return (
    explainVariable(container, output, framed ? [framed, ...added] : added) ??
    (framed && point(framed, 'The output names this line, which the change edits.')) ??
    explainWord(output, added) ??
    pointAtHunk(named, 'The output names this file, and this is the only change to it.') ??
    pointAtHunk(isAlone ? files : [], 'This is the only change to the service.') ??
    listFiles(named.length > 0 ? named : changed, named.length > 0)
  );
}

function isSameEdit(other: ChangedContainer, { change }: ChangedContainer): boolean {
  if (other.change === undefined) return other.image === other.old?.image;
  return other.change.files.every(({ file }) => file === change?.files[0]?.file);
}

async function readEdits(file: ChangedFile): Promise<EditedFile> {
  const [before = '', after] = [file.read('base'), file.read('head')];
  const hunks = after === undefined ? [] : await listChangedLines(before, after);
  return { ...file, before, hunks: hunks ?? [] };
}

function point({ file, line }: Omit<AddedLine, 'text'>, hint: string): LocatedChange {
  return { where: { file: file.shown, line, column: 1, lineText: '' }, hint };
}

function explainVariable(
  { old, variables, hasEnvironmentFiles, where: written, change }: ChangedContainer,
  output: string,
  added: readonly AddedLine[],
): LocatedChange | undefined {
  // Nobody edits a template that the CDK synthesized.
  const where = written?.file.endsWith('.template.json') ? undefined : written;
  const place = where ? ` (${where.file}:${where.line})` : '';
  const lost = old?.variables.find(
    (name) => !variables.includes(name) && toWordPattern(name).test(output),
  );
  if (lost !== undefined) {
    const hint = `The change removes ${lost} from the task definition${place}, and the output names it.`;
    return { ...(written && { where: { ...written, lineText: '' } }), hint };
  }
  if (hasEnvironmentFiles || change === undefined) return undefined;
  const names = [...new Set(output.match(VARIABLE))].filter(
    (name) => !variables.includes(name) && !LOG_WORD.test(name),
  );
  for (const name of names) {
    const reading = new RegExp(`(\\$\\{?|([eE]nv|ENV)[\\w.:!]*[.([ ]+['"]?)${name}\\b`);
    const line = added.find(({ text, file }) => reading.test(text) && !reading.test(file.before));
    if (line)
      return point(
        line,
        `The change reads ${name}, and the task definition does not set it${place}.`,
      );
  }
  return undefined;
}

/** Finds the only added line with a name that the output has, and that its file did not have. */
function explainWord(output: string, added: readonly AddedLine[]): LocatedChange | undefined {
  const words = new Set([...(output.match(QUOTED) ?? []), ...(output.match(VARIABLE) ?? [])]);
  for (const word of [...words].filter((one) => !LOG_WORD.test(one))) {
    const pattern = toWordPattern(word);
    const lines = added.filter(
      ({ text, file }) => pattern.test(text) && !pattern.test(file.before),
    );
    if (lines.length === 1 && lines[0])
      return point(lines[0], 'The output has a name that the change adds on this line.');
  }
  return undefined;
}

function toWordPattern(word: string): RegExp {
  return new RegExp(`(?<!\\w)${RegExp.escape(word)}(?!\\w)`);
}

function pointAtHunk(files: readonly EditedFile[], hint: string): LocatedChange | undefined {
  const [file, other] = files;
  const [hunk, further] = file?.hunks ?? [];
  // All lines of a new file are one hunk.
  if (!file || other || !hunk || further || file.before === '') return undefined;
  const count = file.read('head')?.replace(/\n$/, '').split('\n').length ?? 1;
  return point({ file, line: Math.min(hunk.line, count) }, hint);
}

function listFiles(files: readonly ChangedFile[], isNamed: boolean): LocatedChange {
  if (files.length === 0) return {};
  const more = files.length - FILES_SHOWN;
  const names = files.slice(0, FILES_SHOWN).map(({ shown }) => shown);
  const list = `${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  return {
    hint: isNamed
      ? `The output names what the change edits: ${list}.`
      : `The change edits what the image is built from: ${list}.`,
  };
}
