import { UserError } from '../../base/common/index.ts';
import { parseTemplate, type Template } from '../../input/template/index.ts';

const KEPT_FILES_MAX = 50;
const latest = new Map<string, { readonly text: string; readonly parsed: Template | UserError }>();

/** Every plan and trial opens a nested template again, so the latest version of each file is kept. */
export function parseNestedTemplate(text: string, file: string): Template {
  let kept = latest.get(file);
  if (kept?.text !== text) {
    kept = { text, parsed: tryParse(text, file) };
    if (latest.size >= KEPT_FILES_MAX) latest.clear();
    latest.set(file, kept);
  }
  if (kept.parsed instanceof UserError) throw kept.parsed;
  return kept.parsed;
}

/** A malformed template takes much longer to read than a valid one. */
function tryParse(text: string, file: string): Template | UserError {
  try {
    return parseTemplate(text, file);
  } catch (error) {
    if (error instanceof UserError) return error;
    throw error;
  }
}
