import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CodeAction, CodeActionKind, type Range } from 'vscode-languageserver';
import { TextDocument, type TextEdit } from 'vscode-languageserver-textdocument';
import { getAtPath, UserError } from '../../base/common/index.ts';
import {
  editTemplate,
  matchesDiff,
  readPatch,
  type Template,
  type TemplateEdit,
} from '../../input/template/index.ts';
import { isSuppressible } from '../../output/render/index.ts';
import type { FindingResult } from '../../output/result/index.ts';
import { toTemplateDiagnostic } from './diagnostics.ts';
import { parse } from './documents.ts';
import { isGenerated, readSavedText } from './files.ts';
import { overlaps } from './locations.ts';
import { listMalformedFiles, type Snapshot } from './snapshot.ts';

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

/** Lists the verified fixes, and then the suppressions, for the findings on some lines. */
export async function listQuickFixes(
  snapshot: Snapshot,
  path: string,
  range: Range,
): Promise<readonly QuickFix[]> {
  // The result rests on an earlier text of such a file.
  if (listMalformedFiles(snapshot).length > 0) return [];
  const actions = new Map<string, QuickFix>();
  for (const create of [createFix, createSuppression]) {
    for (const finding of snapshot.result?.diagnosis ?? []) {
      const shown = toTemplateDiagnostic(snapshot, finding);
      if (shown?.path !== path || !overlaps(shown.diagnostic.range, range)) continue;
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
  { fix }: FindingResult,
  own: string,
): Promise<QuickFix | undefined> {
  if (fix === undefined || fix.parameters !== undefined) return undefined;
  const path = resolve(snapshot.root, fix.file ?? own);
  const change = await createChange(snapshot, path, (template) => {
    const isCurrent = matchesDiff(template.text.replace(/^\uFEFF/, ''), fix.diff, 'before');
    return isCurrent ? readPatch(template, fix.patch) : [];
  });
  const title = `Verified fix: ${fix.summary}${path === own ? '' : ` (in ${fix.file})`}`;
  return change && { title, isPreferred: true, path, change };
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
  const resource = ['Resources', id];
  const change = await createChange(snapshot, path, ({ body }) =>
    getAtPath(body, [...resource, 'Type']) === undefined
      ? []
      : [{ path: [...resource, 'Metadata', 'overcast-cfn', 'ignore', '-'], value: code }],
  );
  return change && { title: `Suppress ${code} for ${id}`, path, change };
}

async function createChange(
  { files }: Snapshot,
  path: string,
  listEdits: (template: Template) => readonly TemplateEdit[],
): Promise<FileChange | undefined> {
  const open = files.get(path);
  const text = open?.text ?? readSavedText(path);
  if (text === undefined || isGenerated(path)) return undefined;
  const template = open?.template ?? parse(text, path);
  if (template instanceof UserError || template.wrapper === 'string') return undefined;
  const changed = await editTemplate(template, listEdits(template));
  if (changed === undefined || changed === text) return undefined;
  const edit = toTextEdit(text, changed);
  if (edit.newText.includes('\uFFFD')) return undefined; // The file is in another encoding.
  const { uri = pathToFileURL(path).href, version = null } = open ?? {};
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
