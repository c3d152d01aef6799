import type { FindingResult, FragmentResult, ResultDocument } from '../result/index.ts';
import { renderFindings } from './finding-text.ts';
import { summarizeCause } from './investigation-text.ts';
import { createRenderContext, type TextOptions } from './render-context.ts';
import { joinToWidth, sanitizeText, wrapText } from './text.ts';
import { colorVerdict } from './verdict-text.ts';

const ORIGIN = '(from pasted text)';

/** Renders what a pasted fragment states, its cause and the next command. It has no times or counts. */
export function renderFragment(
  result: ResultDocument,
  { stackName, status, resource, messages, lastLines = [], command }: FragmentResult,
  options: TextOptions,
  limits: readonly string[],
): string[] {
  const { verdict, diagnosis, investigation } = result;
  const page = createRenderContext(options, null);
  const { paint, width } = page;
  const names = [stackName, status].flatMap((part) => (part ? sanitizeText(part) : []));
  const stated = [
    ...(resource === undefined ? [] : [paint.strong(sanitizeText(resource))]),
    ...messages
      .filter(
        (message) => !diagnosis.some(({ title }) => title.endsWith(message.replace(/\.$/, ''))),
      )
      .flatMap((message) => wrapText(message, 2, width)),
    ...(lastLines.length === 0 ? [] : ['  The text ends with:']),
    ...lastLines.flatMap((line) => wrapText(line, 4, width)),
  ];
  const gap = investigation
    ? 'states no cause'
    : 'has no known message of a failed stack or service';
  const advice = `The text ${gap}. Run this command, and pass its output to "explain --evidence":`;
  return [
    ...(stated.length === 0 ? [] : ['', ...stated]),
    ...renderFindings(
      diagnosis.map((finding) => omitRepeats(finding, messages)),
      page,
    ),
    ...limits,
    ...(command === undefined
      ? []
      : ['', ...wrapText(advice, 0, width), `  ${paint.strong(sanitizeText(command))}`]),
    '',
    ...joinToWidth(
      verdict === 'undetermined' && investigation?.cause === 'found'
        ? [
            paint.warn(paint.strong('CAUSE FOUND')),
            ...names,
            ORIGIN,
            "the stack's outcome is unknown",
          ]
        : [colorVerdict(verdict, paint), ...names, ORIGIN, ...summarizeCause(result)],
      width,
    ),
  ];
}

/** The messages are printed above the findings, and the times of the evidence may be placeholders. */
function omitRepeats(finding: FindingResult, messages: readonly string[]): FindingResult {
  const isShown = (text: string) => messages.some((message) => message.includes(text));
  const isRepeat = ({ source, text }: FindingResult['evidence'][number]) =>
    isShown(text) ||
    /\(port unknown\)|\(reason unknown\)/.test(text) ||
    (source === 'task' && /^\d+ tasks? stopped/.test(text));
  return {
    ...finding,
    evidence: finding.evidence
      .filter((item) => !isRepeat(item))
      .map((item) => ({ ...item, at: null })),
  };
}
