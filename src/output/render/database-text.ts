import type { DatabaseResult, StackResult } from '../result/index.ts';
import { getResourceName } from './constructs.ts';
import type { RenderContext } from './render-context.ts';
import { alignColumns, sanitizeText } from './text.ts';

/** Shows the local address of each database and cache. */
export function renderDatabases({ databases = [] }: StackResult, page: RenderContext): string[] {
  if (databases.length === 0) return [];
  const rows = databases.flatMap((one) => [
    [page.constructNames?.get(one.logicalId) ?? getResourceName(one), one.endpoint],
    ['', `local: ${describeLocalAddress(one)}`],
  ]);
  const lines = alignColumns(rows.map((row) => row.map((text) => ({ text: sanitizeText(text) }))));
  return [page.paint.faint('Databases'), ...lines.map((line) => `  ${line}`)];
}

export function renderInbox({ mailUrl }: StackResult, page: RenderContext): string[] {
  return mailUrl ? [`${page.paint.faint('Mail')}  ${sanitizeText(mailUrl)}`] : [];
}

export function describeLocalAddress({ localAddress, forwardCommand }: DatabaseResult): string {
  return `${localAddress ?? 'no port until the server is started again'}${forwardCommand === undefined ? '' : `, with: ${forwardCommand}`}`;
}
