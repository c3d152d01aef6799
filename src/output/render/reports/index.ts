/** Report formats for the result document. */
import type { ResultDocument } from '../../result/index.ts';
import type { ReportContext } from './context.ts';
import { renderHtmlReport } from './html.ts';
import { renderJunitReport } from './junit.ts';
import { renderMarkdownReport } from './markdown.ts';
import { renderSarifReport } from './sarif.ts';

export type { ReportContext } from './context.ts';
export { renderGithubAnnotations } from './github.ts';
export { renderMarkdownReport } from './markdown.ts';

export const REPORTS = {
  json: (result) => `${JSON.stringify(result, null, 2)}\n`,
  junit: renderJunitReport,
  sarif: renderSarifReport,
  markdown: renderMarkdownReport,
  html: renderHtmlReport,
} as const satisfies Record<string, (result: ResultDocument, context: ReportContext) => string>;
