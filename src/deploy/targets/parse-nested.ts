import { parseTemplate, type Template } from '../../input/template/index.ts';

const KEPT_FILES_MAX = 50;
const latest = new Map<string, { readonly text: string; readonly template: Template }>();

/** Every plan and trial opens a nested template again, so the latest version of each file is kept. */
export function parseNestedTemplate(text: string, file: string): Template {
  const kept = latest.get(file);
  if (kept?.text === text) return kept.template;
  const template = parseTemplate(text, file);
  if (latest.size >= KEPT_FILES_MAX) latest.clear();
  latest.set(file, { text, template });
  return template;
}
