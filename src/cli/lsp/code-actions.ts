import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CodeAction, CodeActionKind, type Range } from 'vscode-languageserver';
import { TextDocument, type TextEdit } from 'vscode-languageserver-textdocument';
import { computeDigest, getAtPath, UserError } from '../../base/common/index.ts';
import { restoreEdits } from '../../base/findings/index.ts';
import {
  applyTextEdits,
  editTemplate,
  matchesDiff,
  readPatch,
  type Template,
  type TemplateEdit,
} from '../../input/template/index.ts';
import { isSuppressible, summarizeFix } from '../../output/render/index.ts';
import type { FindingResult } from '../../output/result/index.ts';
import { listParameterValues } from './causes.ts';
import { toDiagnostics } from './diagnostics.ts';
import { parse } from './documents.ts';
import { isGenerated } from './files.ts';
import { findTemplatePosition, overlaps } from './locations.ts';
import { listFindings, listMalformedFiles, readText, type Snapshot } from './snapshot.ts';

/** A code action whose edit applies to one version of one file. */
export interface QuickFix extends Omit<CodeAction, 'edit'> {
  readonly path: string;
  readonly change: FileChange;
}

interface FileChange {
  /** A file that is not open has no version. */
  readonly textDocument: { readonly uri: string; readonly version: number | null };
  readonly edits: TextEdit[];
}

/** Lists the verified fixes, and then the other edits, for the findings on some lines. */
export async function listQuickFixes(
  snapshot: Snapshot,
  path: string,
  range: Range,
): Promise<readonly QuickFix[]> {
  // The result rests on an earlier text of such a file.
  if (listMalformedFiles(snapshot).length > 0) return [];
  const actions = new Map<string, QuickFix>();
  const selected = listFindings(snapshot).flatMap((finding) => {
    const shown = toDiagnostics(snapshot, finding).find(
      (one) => one.path === path && overlaps(one.diagnostic.range, range),
    );
    return shown ? { finding, shown } : [];
  });
  for (const create of [createFix, createValueFix, createUndo, createSuppression]) {
    for (const { finding, shown } of selected) {
      const action = finding.constructPath === undefined && (await create(snapshot, finding, path));
      if (!action) continue;
      const key = JSON.stringify([action.title, action.change]);
      actions.set(key, {
        ...action,
        kind: CodeActionKind.QuickFix,
        diagnostics: [shown.diagnostic],
      });
    }
  }
  return [...actions.values()];
}

/** A fix that also needs parameter values is not offered, because the edit alone is not verified. */
async function createFix(
  snapshot: Snapshot,
  finding: FindingResult,
  own: string,
): Promise<QuickFix | undefined> {
  const fix = finding.fix && restoreEdits(finding.fix);
  if (fix === undefined || fix.parameters !== undefined) return undefined;
  const { textEdits, textDigest, file = findTemplatePosition(snapshot, finding)?.file } = fix;
  if (file === undefined) return undefined;
  const path = resolve(snapshot.root, file);
  const change = textEdits
    ? changeText(snapshot, path, (text) =>
        computeDigest('sha256', text) === textDigest ? applyTextEdits(text, textEdits) : undefined,
      )
    : await changeTemplate(snapshot, path, (template) =>
        matchesDiff(template.text, fix.diff, 'before') ? readPatch(template, fix.patch) : [],
      );
  const { file: _file, ...unlocated } = fix;
  const title = `Verified fix: ${summarizeFix(path === own ? unlocated : { ...fix, file })}`;
  // An editor can apply a preferred action without showing its title.
  return change && { title, isPreferred: !fix.dropsChange, path, change };
}

/** Writes the parameter values of a fix. That is never verified, because other stacks can read the file. */
function createValueFix(
  snapshot: Snapshot,
  finding: FindingResult,
  path: string,
): QuickFix | undefined {
  const { parameters = {}, patch = [], dropsChange } = finding.fix ?? finding.suggestedFix ?? {};
  const values = listParameterValues(snapshot, finding).filter(({ file }) => file === path);
  const entries = Object.entries(parameters);
  const edits = entries.flatMap(([name, after]) => {
    const at = values.find((one) => one.name === name);
    // Other characters need the quotes of the file's format.
    return at && /^[\w./-]+$/.test(after) ? { offset: at.offset, before: at.value, after } : [];
  });
  if (patch.length > 0 || edits.length < entries.length) return undefined;
  const change = changeText(snapshot, path, (text) => applyTextEdits(text, edits));
  const summary = entries.map(([name, value]) => `${name} to ${value}`).join(' and ');
  const reason = finding.suggestedFix ? ` (not verified: ${finding.suggestedFix.reason})` : '';
  const action = summarizeFix({ summary: `Set ${summary}`, ...(dropsChange && { dropsChange }) });
  return change && { title: `Suggested fix: ${action}${reason}`, path, change };
}

function createUndo(
  snapshot: Snapshot,
  finding: FindingResult,
  path: string,
): QuickFix | undefined {
  const { edit } = snapshot;
  const hasFix = finding.fix !== undefined && finding.fix.parameters === undefined;
  const offered = finding.fix ?? finding.suggestedFix;
  const keepsChange = finding.causedBy && offered && !offered.dropsChange;
  if (hasFix || keepsChange || edit?.path !== path || !edit.findings.includes(finding))
    return undefined;
  const change = changeText(snapshot, path, () => edit.earlierText);
  return change && { title: `Undo the edit of line ${edit.line}`, path, change };
}

async function createSuppression(
  snapshot: Snapshot,
  finding: FindingResult,
  path: string,
): Promise<QuickFix | undefined> {
  const { code, logicalId, where } = finding;
  const [section, located] = where?.path.split('/') ?? [];
  const id = (section === 'Resources' ? located : undefined) ?? logicalId;
  if (id === null || !snapshot.result || !isSuppressible(finding, snapshot.result))
    return undefined;
  const file = findTemplatePosition(snapshot, finding)?.file;
  if (file === undefined || resolve(snapshot.root, file) !== path) return undefined;
  const resource = ['Resources', id];
  const change = await changeTemplate(snapshot, path, ({ body }) =>
    getAtPath(body, [...resource, 'Type']) === undefined
      ? []
      : [{ path: [...resource, 'Metadata', 'overcast-cfn', 'ignore', '-'], value: code }],
  );
  return change && { title: `Suppress ${code} for ${id}`, path, change };
}

async function changeTemplate(
  snapshot: Snapshot,
  path: string,
  listEdits: (template: Template) => readonly TemplateEdit[],
): Promise<FileChange | undefined> {
  const template =
    snapshot.files.get(path)?.template ?? parse(readText(snapshot, path) ?? '', path);
  if (template instanceof UserError || template.wrapper === 'string') return undefined;
  const changed = await editTemplate(template, listEdits(template));
  return changeText(snapshot, path, () => changed);
}

/** @param change - Receives the text without a byte order mark. The file keeps its own */
function changeText(
  snapshot: Snapshot,
  path: string,
  change: (text: string) => string | undefined,
): FileChange | undefined {
  const text = readText(snapshot, path);
  if (text === undefined || isGenerated(path)) return undefined;
  const mark = text.startsWith('\uFEFF') ? '\uFEFF' : '';
  const changed = change(text.slice(mark.length))?.replace(/^\uFEFF?/, mark);
  if (changed === undefined || changed === text) return undefined;
  const edit = toTextEdit(text, changed);
  if (edit.newText.includes('\uFFFD')) return undefined; // The file is in another encoding.
  const { uri = pathToFileURL(path).href, version = null } = snapshot.files.get(path) ?? {};
  return { textDocument: { uri, version }, edits: [edit] };
}

/** Replaces the lines from the first to the last that differ. */
function toTextEdit(before: string, after: string): TextEdit {
  const [old = [], lines = []] = [before, after].map((text) => text.split(/(?<=\n)/));
  const common = Math.min(old.length, lines.length);
  let head = 0;
  while (head < common && old[head] === lines[head]) head++;
  let tail = 0;
  while (head + tail < common && old.at(-1 - tail) === lines.at(-1 - tail)) tail++;
  const document = TextDocument.create('', '', 0, before);
  const locate = (line: number) => document.positionAt(old.slice(0, line).join('').length);
  return {
    range: { start: locate(head), end: locate(old.length - tail) },
    newText: lines.slice(head, lines.length - tail).join(''),
  };
}
