/** Separates what a pasted fragment states from the stack that is assumed in order to diagnose it. */
import { summarizeReason } from '../../analysis/diagnosis/index.ts';
import {
  HANG_REASON,
  listEnvironmentValues,
  listObserved,
  type ObservedOperation,
  type Paste,
  readStringField,
} from '../../analysis/evidence/index.ts';
import { getMember, type JsonValue, maskOutput } from '../../base/common/index.ts';
import type { FindingResult, ResultDocument, StackResult } from '../../output/result/index.ts';

export interface PastedText extends Paste {
  readonly text: string;
  /** Set if the text has no known message, and is only compared with the findings of the project. */
  readonly isUnread?: boolean;
}

const COMPLETED = 'The text is taken for a part of a known message, and the rest of it is assumed';
const MAX_MESSAGES = 3;
const MAX_MESSAGE_LENGTH = 500;
const CLI_TEXT_OUTPUT = /^(?:STACKEVENTS|SERVICES|EVENTS)\t/m;
/** The parts that the reader adds to an event that is cut short. */
const PLACEHOLDERS =
  /\(service <service>\) |\(port unknown\) | in \(target-group \)| due to \(reason unknown\)/g;

/** Whether a text has neither the start of an operation nor the whole output of a describe call. */
export function isFragment(
  { text, documents }: PastedText,
  operation: ObservedOperation | undefined,
): boolean {
  const isResponse = documents.some((item) =>
    ['services', 'tasks', 'Stacks'].some((member) => member in item),
  );
  const isWhole = isResponse && text.split('{').length <= text.split('}').length;
  return !operation?.hasStart && !isWhole && !CLI_TEXT_OUTPUT.test(text);
}

/** Adds `fragment`, and removes the conclusions that need the state of a stack. */
export function restateFragment(
  result: ResultDocument,
  paste: PastedText,
  stackName: string | undefined,
): ResultDocument {
  const [stack] = result.stacks;
  if (stack === undefined) return result;
  const failed = stack.events.find(({ status }) => status.endsWith('_FAILED'));
  const outcome = stack.status?.includes('ROLLBACK') ? 'failed' : 'undetermined';
  const verdict = stack.verdict === 'would-hang' && !failed ? outcome : stack.verdict;
  const status = stack.events.findLast(({ logicalId }) => logicalId === stack.stackName)?.status;
  const notes = paste.documents.flatMap((item) => item['evidenceGaps'] ?? []).map(String);
  const quotes = listObserved(paste.observations, 'cause')
    .map(({ quote }) => quote)
    .filter((quote) => result.diagnosis[0]?.evidence.some(({ text }) => text === quote));
  const resource = describeResource(stack, paste.restoredText);
  return {
    ...result,
    verdict,
    localVerdict: verdict,
    stacks: [{ ...stack, verdict }],
    diagnosis: result.diagnosis.map((finding) =>
      restateFinding(finding, paste.restoredText, failed !== undefined),
    ),
    assumptions: [
      ...(paste.wholeMessage === undefined ? [] : [COMPLETED]),
      ...result.assumptions.filter((text) => !notes.includes(text)),
    ],
    fragment: {
      ...(stackName && { stackName }),
      ...(status && paste.restoredText.includes(status) && { status }),
      ...(resource && { resource }),
      messages: [
        ...listMessages(stack, paste),
        ...quotes,
        ...listObserved(paste.observations, 'completion'),
      ].filter(
        (text, index, all) =>
          !all.slice(0, index).some((other) => other.includes(text) || text.includes(other)),
      ),
    },
  };
}

function describeResource({ failure, resources, events }: StackResult, text: string): string {
  const id = failure?.logicalId;
  const type = resources.find(({ logicalId }) => logicalId === id)?.type;
  const failed = events.find(({ logicalId, status }) => logicalId === id && /FAILED$/.test(status));
  if (failed === undefined) return '';
  return [id, type, failed.status]
    .filter((part) => part && !part.startsWith('<') && text.includes(part))
    .join('  ');
}

/** Returns the message of the failure or, without one, the first messages of the text. */
function listMessages(
  { failure }: StackResult,
  { documents, quotes, restoredText: text }: PastedText,
): readonly string[] {
  const restore = (message: string) => message.replace(PLACEHOLDERS, '');
  if (failure?.reason)
    return [failure.reason, failure.then ?? []]
      .flat()
      .map(restore)
      .filter((message) => isStated(message, text));
  const hidden = listEnvironmentValues(documents);
  const redact = (text: string): string => maskOutput(text, hidden);
  const read = documents.filter((item) => !('timestamp' in item)).flatMap(readMessages);
  return [...new Set([...quotes, ...read])]
    .filter(Boolean)
    .slice(0, MAX_MESSAGES)
    .map((message) => redact(restore(message)).slice(0, MAX_MESSAGE_LENGTH));
}

/** The reader supplies a stop reason for the output of a container. */
function isStated(message: string, text: string): boolean {
  return new RegExp(/\w+/.exec(message)?.[0] ?? '', 'i').test(text);
}

function readMessages(item: JsonValue): readonly string[] {
  const events = getMember(item, 'events');
  if (Array.isArray(events)) return events.flatMap(readMessages);
  return ['message', 'stoppedReason', 'ResourceStatusReason'].map((member) =>
    readStringField(item, member),
  );
}

/** A fragment does not show how many tasks stopped, and an exit code may be inferred. */
function restateFinding(finding: FindingResult, pasted: string, hasFailed: boolean): FindingResult {
  const reason = finding.evidence.find(({ source }) => source === 'stack-event')?.text;
  const title = finding.title
    .replace(/ could not be deleted$/, (end) =>
      reason ? `${end}: ${summarizeReason(reason)}` : end,
    )
    .replace(/ \((?:exit code (\d+), )?\d+ tasks?\)/, (_, code?: string) =>
      code && pasted.includes(code) ? ` (exit code ${code})` : '',
    )
    // A resource without a name adds nothing to the cause.
    .replace(/^(?:<resource>(?: \([\w:]+\))?|Stack <[\w-]+>) (?:failed|could not be deleted): /, '')
    .replace(/^<service>(?: \([\w:]+\))?(?= failed)/, hasFailed ? 'The service' : 'A task')
    .replace(/^(?:Cluster |Service )?<(service|resource|cluster)>(?: \([\w:]+\))?/, 'The $1')
    .replace('container <container>', 'a container');
  return {
    ...finding,
    title,
    evidence: finding.evidence.filter(
      ({ source, text }) =>
        text !== HANG_REASON && (source !== 'service-event' || isStated(text, pasted)),
    ),
  };
}
