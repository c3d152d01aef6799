// Explains a symptom with what AWS, a tool or a container says outside the records of the deployment.

import {
  explainBoundOutput,
  FIRST_DYNAMIC_PORT,
  openQuestion,
  particularCause,
} from '../../analysis/diagnosis/index.ts';
import {
  findPrintedCause,
  listObserved,
  type Observation,
  quoteFinalError,
  type StatedCause,
  showsCrash,
} from '../../analysis/evidence/index.ts';
import { omitUndefined } from '../../base/common/index.ts';
import { type Finding, hasTrait, isErrorFinding } from '../../base/findings/index.ts';
import {
  adviseOnAccessError,
  findLoggedCheck,
  findRepeatedRequest,
  listListenAddresses,
  parseAccessError,
  selectFinalLines,
} from '../../base/messages/index.ts';
import type { DocumentParts } from '../../deploy/documents/result-document.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { statesCause } from './elimination/stated.ts';
import { readDetails, showsExit } from './elimination/symptoms.ts';
import { explainLateAnswer } from './late-answer.ts';
import { hasSucceeded } from './paste-advice.ts';

/**
 * Puts a known cause in the place of the symptom that it explains.
 *
 * @param needsNoSymptom - Whether a container's error counts although the records show no failure
 */
export function addStatedCause(
  parts: DocumentParts,
  observations: readonly Observation[],
  stackName: string,
  needsNoSymptom = false,
): DocumentParts {
  const { findings, stacks } = parts;
  if (listObserved(observations, 'completion').length > 0) return parts;
  const errors = findings.filter(isErrorFinding);
  const symptoms = errors.filter(
    ({ code }) => hasTrait(code, 'container-fails') || code === 'SERVICE-NOT-STABLE',
  );
  // With several failing services, it is not known whose output it is.
  const symptom = symptoms.length === 1 ? symptoms[0] : undefined;
  const isOpen = !errors.some(statesCause);
  const hasLog = errors.some(({ evidence }) =>
    evidence.some(({ source }) => source === 'container-log'),
  );
  const isSuccess = errors.length === 0 && hasSucceeded(stacks);
  const output = listObserved(observations, 'output');
  const message = listObserved(observations, 'cause').find(
    ({ isRecorded }) => isOpen && !isSuccess && !(isRecorded && errors.length === 0),
  );
  const readsCrash =
    !hasLog && (isOpen || errors.every(({ code }) => hasTrait(code, 'container-fails')));
  // A message that reports only the outcome, such as that of the circuit breaker, leaves the cause open.
  // A mere error beside it can be that of the deployment tool.
  const mayExit =
    symptom &&
    (showsExit(symptom) || (isOpen && symptom.code === 'SERVICE-NOT-STABLE' && showsCrash(output)));
  const final = !message && readsCrash && mayExit ? quoteFinalError(output) : [];
  // A program that ends with one error has survived those long before it.
  const recent = final.length > 0 ? selectFinalLines(output) : output;
  const known =
    message ??
    (readsCrash ? (findPrintedCause(recent) ?? describeCrash(final, symptom)) : undefined);
  const lines = [...output, ...listObserved(observations, 'context')];
  const found =
    known ??
    (symptom && isOpen ? (explainHealthChecks(symptom, output) ?? findDenial(lines)) : undefined);
  const late =
    !found && symptom && isOpen && explainLateAnswer(symptom, listObserved(observations, 'record'));
  if (late) return { ...parts, findings: findings.map((one) => (one === symptom ? late : one)) };
  if (found === undefined)
    return errors.length > 0 || isSuccess ? parts : addFailedCall(parts, observations, stackName);
  if (errors.length === 0 && !message && !needsNoSymptom) return parts;
  const { code, title, hint, quote } = found;
  const source = message ? 'service-event' : 'container-log';
  const replaced = symptom && !statesCause(symptom) ? symptom : undefined;
  const { evidence: shown = [], constructPath, affects, failedResources } = replaced ?? {};
  const explained: Finding = {
    ...omitUndefined({ constructPath, affects, failedResources }),
    code,
    title,
    hint,
    ...(found.symptom && { symptom: found.symptom }),
    severity: isSuccess ? 'warning' : 'error',
    stackName: symptom?.stackName ?? stackName,
    logicalId: symptom?.logicalId ?? null,
    where: symptom?.code === known?.code ? (symptom?.where ?? null) : null,
    ...(!known && particularCause.attach(true)),
    evidence: [
      ...shown,
      ...[...new Set([quote, ...final])]
        .filter((line) => !shown.some(({ text }) => text.includes(line)))
        .map((text) => ({ source, atMs: null, text }) as const),
    ],
  };
  return { ...parts, findings: [explained, ...findings.filter((one) => one !== replaced)] };
}

function describeCrash(
  [quote]: readonly string[],
  symptom: Finding | undefined,
): StatedCause | undefined {
  if (quote === undefined) return undefined;
  return {
    code: 'CONTAINER-EXITED',
    title:
      symptom?.code === 'CONTAINER-EXITED'
        ? symptom.title
        : `The container exits after this error: ${quote}`,
    symptom: symptom?.code === 'CONTAINER-EXITED' ? symptom.symptom : undefined,
    hint: 'Correct what the output names, and deploy again.',
    quote,
  };
}

/** A denied call is the cause whether the application or the deployment made it. */
function findDenial(lines: readonly string[]): StatedCause | undefined {
  for (const quote of lines.toReversed()) {
    const error = parseAccessError(quote);
    if (error?.kind === 'denial')
      return { code: 'SERVICE-NOT-STABLE', ...adviseOnAccessError(error), quote };
  }
  return undefined;
}

function addFailedCall(
  parts: DocumentParts,
  observations: readonly Observation[],
  stackName: string,
): DocumentParts {
  const failed = listObserved(observations, 'failed-call')
    .slice(-1)
    .map(
      (text): Finding => ({
        code: 'DEPLOYMENT-FAILED',
        severity: 'error',
        stackName,
        logicalId: null,
        where: null,
        title: 'A call to AWS failed',
        hint: 'Correct what the message names, and deploy again.',
        ...openQuestion.attach(
          'The text does not show which resource made the call, or whether it was the first failure.',
        ),
        evidence: [{ source: 'stack-event', atMs: null, text }],
      }),
    );
  return { ...parts, findings: [...failed, ...parts.findings] };
}

function explainHealthChecks(symptom: Finding, output: readonly string[]): StatedCause | undefined {
  // With the task's own log, the diagnosis has already compared the address with the check.
  const hasLog = symptom.evidence.some(({ source }) => source === 'container-log');
  const bound = symptom.code === 'CHECK-FAILS' && !hasLog && explainBoundOutput(output);
  if (bound) return { code: symptom.code, ...bound };
  const code = 'TARGET-UNHEALTHY';
  const { port, answer } = readDetails(symptom);
  // A check that times out did not reach the server.
  if (answer === 'timed out' || ![code, 'SERVICE-NOT-STABLE'].includes(symptom.code))
    return undefined;
  const request =
    findLoggedCheck(output) ??
    [findRepeatedRequest(output)].find(
      (one) => symptom.code === code || /health/i.test(one?.path ?? ''),
    );
  if (request !== undefined) {
    const title = `The health checks fail: ${request.path} returns ${request.status}`;
    const hint =
      "Set the target group's HealthCheckPath to a path that returns 200, or make the application answer this one with 200.";
    // Many target groups accept a redirect, so it counts only for a target that is unhealthy.
    const failing = symptom.code === code ? /^[34]/ : /^4/;
    return failing.test(request.status)
      ? { code, title, hint, quote: request.line, symptom: { answer: request.status } }
      : undefined;
  }
  const addresses = symptom.code === code ? listListenAddresses(output) : [];
  const isFixed = Number(port) < FIRST_DYNAMIC_PORT;
  const checked = addresses.filter((one) => !isFixed || one.port === port);
  if (checked[0] && checked.every(({ isLoopback }) => isLoopback))
    return {
      code,
      symptom: { port: checked[0].port },
      title: `The server listens on port ${checked[0].port} only on localhost`,
      hint: 'The health checks cannot reach it, so ECS replaces every task. Bind the application to 0.0.0.0, typically with a --host option or a HOST variable.',
      quote: checked[0].line,
    };
  // A server on localhost can be behind a proxy of the same task.
  const open = checked.length === 0 ? addresses.find(({ isLoopback }) => !isLoopback) : undefined;
  return (
    open && {
      code,
      symptom: { port: open.port },
      title: `The server listens on port ${open.port}, but the load balancer checks port ${port}`,
      hint: `Unless a proxy or a host port forwards port ${port} to it, set ContainerPort to ${open.port} in the task definition and the service, and allow that port in the security group.`,
      quote: open.line,
    }
  );
}

/** Quotes the error with which the client stopped, so that nobody takes it for the cause. */
export function addClientError(
  result: ResultDocument,
  observations: readonly Observation[],
): ResultDocument {
  const texts = listObserved(observations, 'client-error').map(
    (text) => `The client stopped with an error, which does not stop the deployment: ${text}`,
  );
  const { fragment, assumptions } = result;
  if (texts.length === 0) return result;
  return fragment
    ? { ...result, fragment: { ...fragment, messages: [...fragment.messages, ...texts] } }
    : { ...result, assumptions: [...assumptions, ...texts] };
}

/** Quotes an error in unknown words after all findings are ranked, so that it decides nothing. */
export function addContext(
  result: ResultDocument,
  observations: readonly Observation[],
): ResultDocument {
  const { fragment, diagnosis, assumptions } = result;
  const [context] = listObserved(observations, 'context');
  const shown = [
    ...(fragment?.messages ?? []),
    ...diagnosis.flatMap(({ evidence }) => evidence.map(({ text }) => text)),
  ];
  if (
    context === undefined ||
    shown.some((text) => text.includes(context) || context.includes(text))
  )
    return result;
  const [first, ...others] = diagnosis;
  const hasExited = first?.evidence.some(({ text }) => /Essential ?container/i.test(text));
  if (first && hasExited && listObserved(observations, 'output').includes(context)) {
    const line = { source: 'container-log', at: null, text: context } as const;
    return { ...result, diagnosis: [{ ...first, evidence: [...first.evidence, line] }, ...others] };
  }
  return fragment
    ? { ...result, fragment: { ...fragment, messages: [...fragment.messages, context] } }
    : { ...result, assumptions: [...assumptions, `The evidence also shows: ${context}`] };
}
