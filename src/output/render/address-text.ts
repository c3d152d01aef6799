// Shows what to open, and the outputs and listeners of a stack.

import type { ResultDocument, StackResult, UrlResult } from '../result/index.ts';
import { isGeneratedOutput } from '../result/index.ts';
import { getResourceName } from './constructs.ts';
import type { RenderContext } from './render-context.ts';
import { alignColumns, fitColumns, pluralize, sanitizeText } from './text.ts';

const BRIEF_OUTPUTS = 10;
const GENERATED_HOST = /\.(amazonaws\.com|awsapprunner\.com|cloudfront\.net|on\.aws)\b/;

/** Shows each URL of all stacks once. The last stack is the one that the others were deployed for. */
export function renderUrls(
  stacks: readonly StackResult[],
  { paint, verbose }: RenderContext,
): string[] {
  const all = stacks.toReversed().flatMap(({ urls = [] }) => urls);
  const describe = (one: UrlResult): string => {
    const { protocol, port } =
      stacks.flatMap(({ listeners = [] }) => listeners).find(({ url }) => url === one.url) ?? {};
    if (one.publicUrl === null) return `${getResourceName(one)}, listener ${protocol}:${port}`;
    // A terminal would make a link to the live site of a URL with its scheme.
    const name = one.publicUrl.replace(/^https:\/\//, '').replace(/^http:\/\/(.*)/, '$1 (HTTP)');
    if (!GENERATED_HOST.test(name) || verbose) return name;
    const hasListener = all.some((other) => other.logicalId === one.logicalId && !other.publicUrl);
    return `${getResourceName(one)}${hasListener ? ', by its name on AWS' : ''}`;
  };
  const rows = all
    .filter((one) => one === all.find(({ url }) => url === one.url))
    .sort((a, b) => Number(a.publicUrl === null) - Number(b.publicUrl === null))
    .map((one, index) => [
      { text: sanitizeText(one.url), ...(index === 0 && { color: paint.strong }) },
      { text: sanitizeText(describe(one)) },
    ]);
  const lines = alignColumns(rows).map(
    (line, index) => `${index === 0 ? paint.strong('Open') : '    '}  ${line}`,
  );
  return lines.length === 0 ? [] : ['', ...lines, ''];
}

/** Whether an output says nothing but a URL that is already shown. */
function isShown(
  { urls = [], localOutputs, browserOutputs }: StackResult,
  name: string,
  value: string,
): boolean {
  const local = String({ ...localOutputs, ...browserOutputs }[name]).replace(/\/$/, '');
  return !/[\s,]/.test(value) && urls.some(({ url }) => url === local);
}

/** @param isListed - Selects the outputs that are worth a row. The others are counted. */
export function renderOutputs(
  stack: StackResult,
  page: RenderContext,
  isListed: (name: string) => boolean = () => true,
): string[] {
  const outputs = Object.entries(stack.outputs).filter(
    ([name, value]) => page.verbose || !isShown(stack, name, value),
  );
  if (outputs.length === 0) return [];
  const declared = outputs.filter(([name]) => !isGeneratedOutput(name));
  const shown = page.verbose
    ? outputs
    : declared.filter(([name]) => isListed(name)).slice(0, BRIEF_OUTPUTS);
  if (shown.length === 0 && declared.length > 0)
    return [`${page.paint.faint('Outputs')}  ${outputs.length} not shown (--verbose)`];
  const rows = shown.flatMap(([name, value]) => {
    const url = stack.browserOutputs?.[name] ?? stack.localOutputs?.[name];
    const local =
      url === undefined ? [] : [[{ text: '' }, { text: `local: ${sanitizeText(url)}` }]];
    return [[{ text: name }, { text: sanitizeText(value) }], ...local];
  });
  const omitted = outputs.length - shown.length;
  const generated = `${pluralize(omitted, 'output')} that the CDK generated for other stacks`;
  const more =
    declared.length > shown.length
      ? `and ${omitted} more`
      : `${shown.length > 0 ? 'and ' : ''}${generated}`;
  return [
    ...(page.verbose || stack.verdict !== 'stable' ? [''] : []),
    page.paint.faint('Outputs'),
    ...fitColumns(rows, page.width && page.width - 2)
      .flat()
      .map((line) => `  ${line}`),
    ...(omitted > 0 ? [`  ${more} (--verbose)`] : []),
  ];
}

export function renderListeners(
  { listeners = [], urls }: StackResult,
  page: RenderContext,
): string[] {
  if (listeners.length === 0 || (urls && !page.verbose)) return [];
  const rows = listeners.map(({ loadBalancer, protocol, port, url }) => [
    { text: sanitizeText(loadBalancer) },
    { text: `${protocol}:${port}` },
    { text: protocol === 'HTTPS' || protocol === 'TLS' ? `${url} (not encrypted)` : url },
  ]);
  const commands = listeners.flatMap(({ forwardCommand }) => forwardCommand ?? []);
  const forwarding = [
    'These URLs answer only while a deployment runs. To keep them open, use "deploy --follow", or run:',
    ...commands.map((command) => `  ${sanitizeText(command)}`),
  ];
  const lines = [...alignColumns(rows), ...(commands.length > 0 ? forwarding : [])];
  return [page.paint.faint('Listeners'), ...lines.map((line) => `  ${line}`)];
}

/** Nothing answers at these once a throwaway account is removed. */
export function omitLocalAddresses(result: ResultDocument): ResultDocument {
  const stacks = result.stacks.map(
    ({ urls, listeners, mailUrl, databases, localOutputs, browserOutputs, ...stack }) => stack,
  );
  return { ...result, stacks };
}
