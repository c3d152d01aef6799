// Compares what a fault of the files would make AWS report with what AWS did report.

import { openQuestion } from '../../../analysis/diagnosis/index.ts';
import { parseFailure, quoteFinalError } from '../../../analysis/evidence/index.ts';
import { findErrorLines, omitUndefined } from '../../../base/common/index.ts';
import { isFailureKind } from '../../../base/events/index.ts';
import type { Finding, FindingCode } from '../../../base/findings/index.ts';
import { getPolicy, hasTrait, isErrorFinding, listAwsWords } from '../../../base/findings/index.ts';
import {
  findOutputCause,
  omitSurvivedLines,
  parseStartStep,
  SYMPTOM,
  SYMPTOMS,
} from '../../../base/messages/index.ts';
import type { Stage } from '../../../rules/index.ts';

export type Support = 'confirmed' | 'consistent' | 'contradicted';

interface TaskFault {
  /** The findings that the evidence of this fault can give, besides its own code. */
  readonly showsAs?: readonly FindingCode[];
  /** What a program prints if it fails for this reason. */
  readonly output?: RegExp;
}

const UNHEALTHY = ['TARGET-UNHEALTHY', 'CHECK-FAILS'] as const;
const BROKEN = ['CONTAINER-EXITED', ...UNHEALTHY] as const;
const NO_ANSWER = /time(d)? ?out|connect|reach|link failure/i;
const DENIED = /denied|EACCES|not permitted|not authorized/i;

/** How the faults of tasks show, if not only under their own code. */
const TASK_FAULTS: { readonly [Code in FindingCode]?: TaskFault } = {
  'NO-INSTANCES': { showsAs: ['NO-ROOM'] },
  'PORT-TAKEN': { showsAs: ['NO-ROOM'] },
  'TASK-NOT-ALLOWED': { showsAs: ['IMAGE-NOT-PULLED'] },
  'TASK-LACKS': { showsAs: ['TASK-NOT-ALLOWED'] },
  'CONTAINER-WAITS': { showsAs: ['CONTAINER-EXITED', 'CHECK-FAILS'] },
  'PROGRAM-MISSING': {
    showsAs: ['CONTAINER-EXITED'],
    output: /not found|no such file|bad interpreter|cannot execute|illegal option/i,
  },
  'WRONG-PLATFORM': { showsAs: ['CONTAINER-EXITED'], output: /exec format/ },
  'ESSENTIAL-ENDED': { showsAs: ['CONTAINER-EXITED'] },
  'IMAGE-ENDS': { showsAs: ['ESSENTIAL-ENDED', 'CONTAINER-EXITED'] },
  'OUT-OF-MEMORY': { showsAs: ['CONTAINER-EXITED'], output: /memory/i },
  'HEAP-EXCEEDS-MEMORY': { showsAs: ['OUT-OF-MEMORY'], output: /memory/i },
  'PORT-PRIVILEGED': { showsAs: BROKEN, output: DENIED },
  'VOLUME-NOT-WRITABLE': { showsAs: BROKEN, output: /denied|EACCES|read-only/i },
  'CONNECTION-BLOCKED': { showsAs: BROKEN, output: NO_ANSWER },
  'RESOURCE-UNREACHABLE': { showsAs: BROKEN, output: NO_ANSWER },
  'RESOURCE-NOT-GRANTED': {
    showsAs: [...BROKEN, 'AWS-CALL-DENIED'],
    output: /denied|not authorized|credentials/i,
  },
  'NAMES-UNRESOLVED': { showsAs: BROKEN, output: SYMPTOMS['unknown-host'] },
  'PORT-NOT-EXPOSED': { showsAs: UNHEALTHY },
  'PATH-NOT-SERVED': { showsAs: UNHEALTHY },
  'HOST-NOT-ALLOWED': { showsAs: UNHEALTHY, output: /host/i },
  'INSTANCES-RECYCLED': { showsAs: ['TARGET-UNHEALTHY', 'NO-INSTANCES'] },
};

/** Two messages with different values for one of these are about different faults. */
const DETAILS = {
  action: /not (?:authorized to perform:|allowed to call) ([\w-]+:\w+)|(assume) the [\w ]*role/,
  // A dynamic host port has five digits, and differs for each task.
  port: /\bport (\d{1,4})\b/,
  answer: /(?:these codes: \[|returns )(\d{3})|Request (timed out)|(Availability Zone) that/,
  exitCode: /exit code (\d+)/,
  shortage:
    /(?:insufficient |RESOURCE:|already using a |missing an )(memory|cpu|gpu|eni|port|attribute)/i,
  jsonKey: /(?:json|has no) key ([\w.-]*\w)/,
  program: /exec: \\?"([^"\\]+)/,
  missing: /(log group|secret|parameter)(?!s or registry)/i,
  pull: /(not found|toomanyrequests|no space left)/,
};

type Details = { readonly [Name in keyof typeof DETAILS]?: string };

/** What a warning predicts, although no simulation shows it. */
const PREDICTED: { readonly [Code in FindingCode]?: Details } = {
  'IMAGE-ENDS': { exitCode: '0' },
  'PATH-NOT-SERVED': { answer: '404' },
  'PORT-NOT-EXPOSED': { answer: 'timed out' },
};

export function isTaskFault(finding: Finding): boolean {
  return getPolicy(finding).stages !== undefined;
}

/** Lists the stages that a fault of tasks can stop. */
export function listStages(fault: Finding): readonly Stage[] {
  return getPolicy({ code: toSymptomCode(fault) }).stages ?? [];
}

/** Whether a program that fails for this reason can print the line. */
export function canPrint(fault: Finding, line: string): boolean {
  return TASK_FAULTS[fault.code]?.output?.test(line) === true && !lacksOtherProgram(fault, line);
}

/** A script that reports a missing program has started, so it is not the one that is missing. */
function lacksOtherProgram(fault: Finding, line: string): boolean {
  const name =
    /: (?:line )?\d+: (?:\S*\/)?([\w.-]+): (?:command not found|not found|No such file)/.exec(
      line,
    )?.[1];
  const own = fault.symptom?.names?.join(' ') ?? '';
  return (
    fault.code === 'PROGRAM-MISSING' && name !== undefined && !own.split(/[^\w.-]+/).includes(name)
  );
}

export function isFaultOutput(line: string): boolean {
  return Object.values(TASK_FAULTS).some(({ output }) => output?.test(line));
}

export function preventsStart(fault: Finding): boolean {
  return listStages(fault)[0] === 'prepare' || hasTrait(fault.code, 'no-instances');
}

/** Whether the evidence of a finding says that a container ended by itself. */
export function showsExit(finding: Finding): boolean {
  return (
    finding.code === 'CONTAINER-EXITED' ||
    /Essential ?container|Container exit code|application stopped/i.test(joinEvidence(finding))
  );
}

/** A closed port and a missing route share a code, but only the first fails health checks. */
export function toSymptomCode({ code, networkPath }: Finding): FindingCode {
  return code === 'TASK-CANNOT-REACH' && networkPath?.[0]?.kind === 'load-balancer'
    ? 'TARGET-UNHEALTHY'
    : code;
}

/** Returns the line in which the program says why it failed, if the finding quotes one. */
export function findPrintedError(finding: Finding): string | undefined {
  const lines = omitSurvivedLines(listOutput(finding));
  return findOutputCause(lines)?.line ?? lines[findErrorLines(lines).at(-1) ?? -1];
}

/** Whether a container exited after an error, in known words or not. */
export function endsWithError(finding: Finding): boolean {
  return finding.code === 'CONTAINER-EXITED' && quoteFinalError(listOutput(finding)).length > 0;
}

function listOutput({ evidence }: Finding): readonly string[] {
  return evidence.flatMap(({ source, text }) =>
    source === 'container-log' ? text.split('\n') : [],
  );
}

export function readDetails(finding: Finding, messages: readonly string[] = []): Details {
  const code = toSymptomCode(finding);
  const text = [...messages, joinEvidence(finding), ...listAwsWords(finding)].join('\n');
  const stated = formatSymptom(finding);
  const omitted = [
    code !== 'TASK-LACKS' && 'missing',
    code !== 'IMAGE-NOT-PULLED' && 'pull',
    finding.code === 'CONNECTION-BLOCKED' && 'port',
  ];
  return Object.fromEntries(
    Object.entries(DETAILS).flatMap(([name, pattern]) => {
      const value = pattern.exec(text)?.findLast(Boolean) ?? stated[name as keyof Details];
      return value === undefined || omitted.includes(name) ? [] : [[name, value.toLowerCase()]];
    }),
  );
}

/** Gives the details the form that they have in a message. */
function formatSymptom({ symptom = {} }: Finding): Details {
  const { port, answer, exitCode, action, jsonKey, missing } = symptom;
  return omitUndefined({
    port: /^\d{1,4}$/.exec(`${port}`)?.[0],
    answer: /^\d{3}/.exec(`${answer}`)?.[0],
    exitCode: exitCode?.toString(),
    action,
    jsonKey,
    missing,
  });
}

function joinEvidence({ evidence }: Finding): string {
  return evidence
    .flatMap(({ source, text }) => (source === 'container-log' ? [] : text))
    .join('\n');
}

/**
 * @param observed - What the evidence alone says about the tasks of the same service
 * @param messages - The events of that service that give the load balancer's reason
 */
export function compareSymptoms(
  fault: Finding,
  observed: Finding,
  messages: readonly string[],
): Support {
  const [code, seen] = [toSymptomCode(fault), toSymptomCode(observed)];
  const { showsAs = [], output } = TASK_FAULTS[code] ?? {};
  const printed = findPrintedError(observed);
  if (printed !== undefined && lacksOtherProgram(fault, printed)) return 'contradicted';
  const isUnspecific = openQuestion.read(observed) !== undefined && preventsStart(fault);
  const fitsOutput = printed !== undefined && output?.test(printed) === true;
  if (
    code !== seen &&
    !showsAs.includes(seen) &&
    !isUnspecific &&
    !(fitsOutput && seen === 'SERVICE-NOT-STABLE')
  )
    return 'contradicted';
  const expected = {
    ...readDetails(fault),
    ...PREDICTED[code],
    ...(code !== fault.code && { answer: 'timed out' }),
  };
  const actual = readDetails(observed, seen === 'TARGET-UNHEALTHY' ? messages : []);
  const pairs = Object.entries(expected).map(
    ([name, value]) => [name, value, actual[name as keyof Details]] as const,
  );
  // A role can lack several permissions, of which AWS reports only the first.
  const denied = fault.symptom?.names?.map((action) => action.toLowerCase()) ?? [];
  if (
    pairs.some(
      ([name, value, other]) =>
        other && other !== value && !(name === 'action' && denied.includes(other)),
    )
  )
    return 'contradicted';
  if (code !== seen && ((actual.action && !expected.action && !output) || actual.pull))
    return 'contradicted';
  if (printed !== undefined && seen === 'CONTAINER-EXITED') {
    const own = findPrintedError(fault);
    if (own && quotesMessage(printed, own)) return 'confirmed';
    return fitsOutput || (code === seen && !own) ? 'consistent' : 'contradicted';
  }
  const isShown = pairs.every(
    ([name, , other]) => other !== undefined || ['port', 'exitCode'].includes(name),
  );
  // Almost any fault of a program ends its container.
  const isDistinct = code === seen && code !== 'CONTAINER-EXITED' && !isUnspecific;
  return isDistinct && isShown && hasSameObject(fault, observed) ? 'confirmed' : 'consistent';
}

const OBJECT_NAME = /(?::secret:|:parameter\/|:repository\/|\.amazonaws\.com\/)([\w/.]+)/;

/** Whether both are about the same step of a start, and the same secret, parameter or repository. */
function hasSameObject(fault: Finding, observed: Finding): boolean {
  if (!preventsStart(fault)) return true;
  const [expected = '', actual = ''] = [fault, observed].map(joinEvidence);
  const [step, other] = [expected, actual].map(
    (text) => parseStartStep(text.replace(/^.*?(?=CannotPull)/s, ''))?.destination,
  );
  const [name, named] = [expected, actual].map((text) => OBJECT_NAME.exec(text)?.[1]);
  // A route serves every object. For another fault, an object without a name is not the named one.
  const isSame = name ? actual.includes(name) : !named || fault.code === 'TASK-CANNOT-REACH';
  return (!step || step === other) && isSame;
}

/** Many messages share a shorter phrase, such as "does not exist". */
const QUOTED_WORDS_MIN = 4;

/** AWS changes a word of a message from time to time. */
const SHARED_WORDS_MIN = 0.8;

/** Whether a text has the numbers and bracketed names of a message, and most of its words. */
export function quotesMessage(text: string, message: string): boolean {
  const split = (part: string): readonly string[] =>
    part
      .replace(
        /arn:\S+|\((Service|RequestToken): [^)]*\)|Resource handler returned message|Invalid request provided|\b[a-z]+-[\da-f]{17}\b/g,
        '',
      )
      .toLowerCase()
      .match(/\w+/g) ?? [];
  const known = new Set(split(text));
  const words = split(message);
  const values = split(
    message
      .match(/\b\d+\b(?<!(?:arn:\S*|\((?:Service|RequestToken): [^)]*))|\[\w+\]/g)
      ?.join(' ') ?? '',
  );
  return (
    words.length > 0 &&
    values.every((one) => known.has(one)) &&
    words.filter((one) => known.has(one)).length >= words.length * SHARED_WORDS_MIN
  );
}

/** Compares a fault for which AWS rejects a request with the reason that it gave. */
export function compareRejection(fault: Finding, reason: string): Support {
  const { code, evidence, where } = fault;
  const predicted = [...listAwsWords(fault), ...evidence.map(({ text }) => text)];
  // A paste can lack the advice at the end of a message.
  const shortened = predicted.map((text) => text.replace(/\. (See|Please|For more) .*/s, ''));
  if (shortened.some((text) => quotesMessage(reason, text))) return 'confirmed';
  if (code === 'NAME-TAKEN' && isFailureKind(parseFailure(reason), 'name-conflict'))
    return 'consistent';
  const property = where?.path.slice(3).findLast((step) => typeof step === 'string');
  return property && reason.split(/\W+/).includes(property) ? 'consistent' : 'contradicted';
}

/** Whether a warning says in which words AWS will fail, and a finding of the evidence has those words. */
export function predictsMessage(fault: Finding, observed: Finding): boolean {
  if (isErrorFinding(fault)) return false;
  // The words can be the same for another key of a secret.
  const [key, named] = [fault, observed].map((one) => readDetails(one).jsonKey);
  if (key !== named) return false;
  const reported = joinEvidence(observed).toLowerCase();
  return [fault.message ?? '', fault.symptom?.error ?? '']
    .filter((text) => text.split(' ').length >= QUOTED_WORDS_MIN && !SYMPTOM.test(text))
    .some((text) => reported.includes(text.toLowerCase()));
}
