import { type ChangesDocument, type ResultDocument, toPreviewResult } from '../../result/index.ts';
import { listStackFindings, renderResourceChanges, summarizeChanges } from '../changes-text.ts';
import { groupBySeverity } from '../severities.ts';
import { renderFinding as renderHtmlFinding, renderPage } from './html.ts';
import { renderCollapsible, renderFinding as renderMarkdownFinding } from './markdown.ts';
import { escapeMarkdown, escapeMarkup, toCodeBlock } from './markup.ts';

/** Returns the formats that list the changes, and a result for those that have only findings. */
export function prepareChangesReports(document: ChangesDocument) {
  const result = toPreviewResult(document);
  return {
    result,
    formats: {
      json: () => `${JSON.stringify(document, null, 2)}\n`,
      markdown: () => renderMarkdown(document),
      html: () => renderHtml(document, result),
    },
  };
}

function listSections(document: ChangesDocument) {
  return document.stacks.map((stack) => ({
    heading: `${stack.stackName}: ${summarizeChanges(stack, document)}`,
    findings: groupBySeverity(listStackFindings(stack, document)).flat(),
    changes: renderResourceChanges(stack, { color: 0, verbose: false }),
  }));
}

function renderMarkdown(document: ChangesDocument): string {
  const blocks = listSections(document).flatMap(({ heading, findings, changes }) => [
    `## ${escapeMarkdown(heading)}`,
    ...findings.map(renderMarkdownFinding),
    ...(changes.length === 0 ? [] : [renderCollapsible('Changes', toCodeBlock(changes, 'diff'))]),
  ]);
  if (blocks.length === 0) return 'Nothing to deploy.\n';
  return `${[`# ${escapeMarkdown(formatHeadline(document))}`, ...blocks].join('\n\n')}\n`;
}

function renderHtml(document: ChangesDocument, result: ResultDocument): string {
  const body = listSections(document).flatMap(({ heading, findings, changes }) => [
    `<h2>${escapeMarkup(heading)}</h2>`,
    ...findings.map((finding) => renderHtmlFinding(finding, result)),
    `<pre>${escapeMarkup(changes.join('\n'))}</pre>`,
  ]);
  const title = formatHeadline(document);
  if (body.length === 0) return renderPage(title, ['<p>Nothing to deploy.</p>']);
  return renderPage(title, [`<h1>${escapeMarkup(title)}</h1>`, ...body]);
}

function formatHeadline({ stacks }: ChangesDocument): string {
  return `Changes: ${stacks.map(({ stackName }) => stackName).join(', ')}`;
}
