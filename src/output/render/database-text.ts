import type { StackResult } from '../result/index.ts';
import type { RenderContext } from './render-context.ts';
import { alignColumns, sanitizeText } from './text.ts';

/** Shows the local address of each database and cache below its endpoint. */
export function renderDatabases({ databases = [] }: StackResult, page: RenderContext): string[] {
  if (databases.length === 0) return [];
  const rows = databases.flatMap(({ logicalId, endpoint, localAddress, forwardCommand }) => {
    const local = localAddress ?? 'no port until the server is started again';
    return [
      [page.constructNames?.get(logicalId) ?? logicalId, endpoint],
      ['', `local: ${local}${forwardCommand === undefined ? '' : `, with: ${forwardCommand}`}`],
    ];
  });
  const lines = alignColumns(rows.map((row) => row.map((text) => ({ text: sanitizeText(text) }))));
  return [page.paint.faint('Databases'), ...lines.map((line) => `  ${line}`)];
}
