/** Finds the wordings of the catalog in a text from which all whitespace is removed. */
import type { FailureParser } from '../../base/common/index.ts';
import { RUNTIME_ERRORS, SERVICE_EVENT_FAILURES } from '../../base/events/index.ts';
import {
  APP_RUNNER_MESSAGES,
  CONTAINER_OUTPUT,
  DEPLOYMENT_ERRORS,
  EVENT_PATTERNS,
  GAPS,
  HOST_ERRORS,
  listWordings,
  NAME_GAP,
  NOT_AUTHORIZED,
  OTHER_POLICY,
  PLACEMENT_REFUSALS,
  PULL_ERRORS,
  START_ERROR_PATTERNS,
  START_ERRORS,
  STARTS,
  STATUS_REASONS,
  STEPS,
  TEXT_GAP,
  TOOL_ERRORS,
} from '../../base/messages/index.ts';
import { listFailures } from './failure-details.ts';

/** A status reason, another message about a deployment, or the output of a program. */
export type MessageSource = 'reason' | 'deployment' | 'output';

/** Fixed words of a wording. */
interface Literal {
  readonly text: string;
  /** The text without spaces, and in lower case if the wording ignores case. */
  readonly key: string;
}

interface Wording {
  readonly source: MessageSource;
  readonly ignoresCase: boolean;
  readonly literals: readonly Literal[];
  /** The gap after each literal. */
  readonly gaps: readonly string[];
}

interface Catalog {
  /** The literals that are searched for, by their first characters in lower case. */
  readonly anchors: ReadonlyMap<string, readonly (readonly [Wording, index: number])[]>;
  /** In lower case. */
  readonly words: ReadonlySet<string>;
  readonly text: string;
}

export interface WordingMatch {
  readonly source: MessageSource;
  /** The number of fixed characters. */
  readonly weight: number;
  readonly start: number;
  /** What belongs before each offset. A value has no `separator` if it can contain spaces. */
  readonly joints: readonly Joint[];
}

export interface Joint {
  readonly at: number;
  readonly separator: '' | ' ' | undefined;
  /** Whether there are fixed words on both sides. */
  readonly isCertain: boolean;
}

/** Words around and between the parts that the catalog interprets. */
const CONNECTIVES =
  /Resource handler returned message: "|\(RequestToken: \S+, HandlerErrorCode: \w+\)|\(Service: \w+[,;] Status Code: \d+|\(service \S+\) (was|is|has|failed|\()|place a task(\. Reason: | because no container instance met all of its requirements\.( Reason:| The closest)?)|\(container-instance \S+\) |launch a task with \(error |service call has been retried \d+ time\(s\): |failed to (resolve ref(erence)?|fetch secret) |contain json key |assumed-role\/\S+ is not| due to \(reason (Request timed out\)|Health checks failed(\)| with these codes: \[\d+\]\))|Target is in an Availability Zone that is not enabled)|Exit [Cc]ode: |Stopped reason|There is a connection issue between the task and |Cannot(Pull|Start|Create)ContainerError: |(ResourceInitialization|OutOfMemory)Error: |\[AppRunner\] |Bearer |Basic /;
const KEY_LENGTH = 4;
/** A shorter literal counts only together with the rest of its wording. */
const MIN_LENGTH = 12;
/** So many fixed characters identify a message, whatever spaces are between them. */
export const DISTINCT_LENGTH = 20;
const MAX_GAP_LENGTH = 300;
/** Of each wording. A text with more repeats itself. */
const MAX_ATTEMPTS = 400;

let catalog: Catalog | undefined;

export function getCatalog(): Catalog {
  catalog ??= createCatalog();
  return catalog;
}

function createCatalog(): Catalog {
  const toForms = ({ template, variants }: FailureParser) => [template, variants ?? []].flat();
  const wordings = [
    ...toWordings('reason', [
      ...listFailures().flatMap(toForms),
      ...STATUS_REASONS.map(({ pattern }) => pattern),
    ]),
    ...toWordings('deployment', [
      ...SERVICE_EVENT_FAILURES.flatMap(toForms),
      ...[
        ...DEPLOYMENT_ERRORS,
        ...TOOL_ERRORS,
        ...HOST_ERRORS,
        ...PLACEMENT_REFUSALS,
        ...PULL_ERRORS,
        ...START_ERRORS,
      ].map(({ pattern }) => pattern),
      ...PULL_ERRORS.flatMap(({ when }) => when ?? []),
      ...[...EVENT_PATTERNS, ...START_ERROR_PATTERNS, ...STEPS].map(([pattern]) => pattern),
      ...Object.values(STARTS).map((source) => new RegExp(source)),
      ...Object.values(APP_RUNNER_MESSAGES),
      ...RUNTIME_ERRORS,
      NOT_AUTHORIZED,
      OTHER_POLICY,
      CONNECTIVES,
    ]),
    ...toWordings(
      'output',
      CONTAINER_OUTPUT.map(({ pattern }) => pattern),
    ),
  ];
  const anchors = new Map<string, (readonly [Wording, number])[]>();
  for (const wording of wordings) {
    const longest = Math.max(...wording.literals.map(({ key }) => key.length));
    for (const [index, { key }] of wording.literals.entries()) {
      if (key.length < Math.min(longest, MIN_LENGTH)) continue;
      const start = key.slice(0, KEY_LENGTH).toLowerCase();
      anchors.set(start, [...(anchors.get(start) ?? []), [wording, index]]);
    }
  }
  const text = wordings.flatMap(({ literals }) => literals.map((one) => one.text)).join(' ');
  return { anchors, text, words: new Set(text.toLowerCase().match(/[a-z]{2,}|\ba\b/g)) };
}

function toWordings(
  source: MessageSource,
  messages: readonly (RegExp | string)[],
): readonly Wording[] {
  return messages.flatMap((message) => {
    const ignoresCase = typeof message !== 'string' && message.ignoreCase;
    return listWordings(message).map((wording) => {
      const parts = (ignoresCase ? wording.toLowerCase() : wording).split(GAPS);
      const literals = parts
        .filter((_, index) => index % 2 === 0)
        .map((text) => ({ text, key: text.replaceAll(' ', '') }));
      return { source, ignoresCase, literals, gaps: parts.filter((_, index) => index % 2 === 1) };
    });
  });
}

/**
 * @param compact - A text without its whitespace.
 * @param spaces - The whitespace that preceded each offset, if any.
 */
export function* matchWordings(
  compact: string,
  spaces: ReadonlyMap<number, string>,
): Generator<WordingMatch> {
  const { anchors } = getCatalog();
  const lower = compact.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const attempts = new Map<Wording, number>();
  for (let at = 0; at < lower.length; at += 1) {
    for (const [wording, index] of anchors.get(lower.slice(at, at + KEY_LENGTH)) ?? []) {
      const text = wording.ignoresCase ? lower : compact;
      const count = attempts.get(wording) ?? 0;
      if (count >= MAX_ATTEMPTS || !text.startsWith(wording.literals[index]?.key ?? '', at))
        continue;
      attempts.set(wording, count + 1);
      const match = extendMatch(wording, index, at, { text, spaces });
      if (match !== undefined) yield match;
    }
  }
}

interface Subject {
  readonly text: string;
  readonly spaces: ReadonlyMap<number, string>;
}

/** Looks for the other literals on both sides of one. A message can be cut short. */
function extendMatch(
  { source, literals, gaps }: Wording,
  anchor: number,
  start: number,
  subject: Subject,
): WordingMatch | undefined {
  const own = literals[anchor];
  const joints = own && placeLiteral(own, start, subject);
  if (own === undefined || joints === undefined) return undefined;
  let weight = own.key.length;
  for (const step of [-1, 1]) {
    let edge = step < 0 ? start : start + own.key.length;
    for (
      let index = anchor + step, next = literals[index];
      next;
      index += step, next = literals[index]
    ) {
      if (next.key === '') continue;
      const gap = literals[index - step]?.key ? gaps[Math.min(index, index - step)] : undefined;
      const found = crossGap(gap ?? TEXT_GAP, next, [edge, step], subject);
      if (found === undefined && own.key.length < MIN_LENGTH) return undefined;
      if (found === undefined) break;
      joints.push(...found.joints);
      weight += next.key.length;
      edge = found.edge;
    }
  }
  return { source, weight, start, joints };
}

/** Finds the nearest place of a literal in one direction. */
function crossGap(
  gap: string,
  literal: Literal,
  [from, step]: readonly [number, number],
  subject: Subject,
) {
  const isName = gap.replaceAll(NAME_GAP, '') === '';
  const isText = gap.includes(TEXT_GAP);
  const joints: Joint[] = [];
  for (let at = from; Math.abs(at - from) <= MAX_GAP_LENGTH; at += step) {
    const edge = at + step * literal.key.length;
    const placed = (at !== from || isText) && placeLiteral(literal, Math.min(at, edge), subject);
    const space = subject.spaces.get(at);
    const isTight = isName || (!isText && (at === from || placed));
    if (space === '\n') joints.push({ at, separator: isTight ? '' : undefined, isCertain: false });
    if (placed) return { edge, joints: [...joints, ...placed] };
    if (isName && at !== from && space !== undefined && space !== '\n') break;
  }
  return undefined;
}

/** Returns undefined unless the literal is at the offset. Within a line, a short one must have its own spaces. */
function placeLiteral(
  { text, key }: Literal,
  start: number,
  subject: Subject,
): Joint[] | undefined {
  if (start < 0 || !subject.text.startsWith(key, start)) return undefined;
  const joints: Joint[] = [];
  for (let index = 0, at = start; index <= text.length; index += 1) {
    if (text[index] === ' ') continue;
    const separator = text[index - 1] === ' ' ? ' ' : '';
    const space = subject.spaces.get(at) ?? '';
    const isCertain = at > start && index < text.length;
    if ((isCertain || separator !== '') && space !== separator) {
      const isAlike = space === '\n' || (space !== '' && separator !== '');
      if (!isAlike && key.length < DISTINCT_LENGTH) return undefined;
      if (isCertain || space === '\n') joints.push({ at, separator, isCertain });
    }
    at += 1;
  }
  return joints;
}
