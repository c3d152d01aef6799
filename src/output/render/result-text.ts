import { extractName } from '../../base/common/index.ts';
import type { FindingResult, ResultDocument, ServiceResult, StackResult } from '../result/index.ts';
import { getCombinedVerdict } from '../result/index.ts';
import { renderAcceptance } from './acceptance-text.ts';
import { renderListeners, renderOutputs, renderUrls } from './address-text.ts';
import { formatAppRunnerSummary } from './apprunner-text.ts';
import { renderLimits } from './check/limits.ts';
import { createPathShortener, listConstructNames } from './constructs.ts';
import { renderDatabases, renderInbox } from './database-text.ts';
import { explainsFailure, renderFailure } from './failure-text.ts';
import { renderFindings } from './finding-text.ts';
import { renderFirstCreation } from './first-creation.ts';
import { renderFooter } from './footer-text.ts';
import { renderFragment } from './fragment-text.ts';
import { createPaint, getStatusColor } from './paint.ts';
import {
  describeExpressMode,
  describeOutcomeOnAws,
  describePrediction,
  explainAwsDifference,
  formatCriticalPath,
} from './prediction-text.ts';
import { createRenderContext, type RenderContext, type TextOptions } from './render-context.ts';
import { listUnassignedFindings } from './reports/outline.ts';
import { isContainerRun, renderRun } from './run/format.ts';
import { fitScreen, SCREEN_ROWS } from './screen.ts';
import { formatServiceSummary, isServiceUnstable, renderService } from './service-text.ts';
import { renderSetupStep } from './setup-text.ts';
import { renderSignIn } from './sign-in-text.ts';
import { omitSimulatedIds } from './simulated-ids.ts';
import { describeSkippedStacks } from './skipped-stacks.ts';
import { renderStoppedTasks } from './stopped-tasks.ts';
import { renderSuppression } from './suppression-text.ts';
import { fitColumns, joinToWidth, pluralize, sanitizeText, wrapText } from './text.ts';
import {
  explainVerdict,
  formatStackHeading,
  formatTotals,
  isCollateral,
  isDeleted,
  needsTotals,
} from './verdict-text.ts';

const BRIEF_SERVICES_IN_FULL = 2;
const BRIEF_SERVICES = 8;

/** Renders the problems, the state of the services, what was not checked, the next step, and last the verdict. */
export function renderResult(document: ResultDocument, options: TextOptions): string {
  if (!options.verbose && isContainerRun(document)) return renderRun(document, options);
  const result = options.verbose ? document : omitSimulatedIds(document);
  const { fragment } = result;
  return fitScreen(result, options, (fitted) =>
    fragment
      ? renderFragment(result, fragment, fitted, renderEnd(result, fitted))
      : renderLines(result, fitted),
  );
}

function renderLines(result: ResultDocument, options: TextOptions): string[] {
  // The stack with the cause comes before nested stacks that were only rolled back with it.
  const ordered = result.stacks.toSorted(
    (a, b) => Number(isCollateral(a)) - Number(isCollateral(b)),
  );
  const urls = renderUrls(result.stacks, createRenderContext(options, null));
  const lines = [
    ...(result.verdict === 'stable' ? urls : []),
    ...joinBlocks([
      ...ordered.map((stack) => [
        ...(needsTotals(result) ? renderHeading(stack, result, options) : []),
        ...renderStack(stack, result, options),
      ]),
      ...renderSkippedStacks(result, options),
    ]),
    ...(result.verdict === 'stable' ? [] : urls),
    ...renderFindings(listUnassignedFindings(result), createRenderContext(options, null)),
    ...renderAccepting(result, options),
    ...renderSuppression(result, options),
    ...renderEnd(result, options),
    ...(options.fixOffers ?? []),
    ...renderSetupStep(result.setup, options.width),
  ];
  return [...lines, '', ...renderVerdict(result, options, lines.length >= SCREEN_ROWS)];
}

/** After a long result of several stacks, it also says where the first error is. */
function renderVerdict(result: ResultDocument, options: TextOptions, isLong = false): string[] {
  const [stack] = result.stacks;
  const scope = renderFirstCreation(result, options.width);
  if (stack !== undefined && !needsTotals(result)) {
    const [heading = '', ...summary] = renderHeading(stack, result, options);
    return [...summary, ...scope, heading];
  }
  const error = isLong && result.diagnosis.find(({ severity }) => severity === 'error');
  return [
    ...(error ? wrapText(`${error.stackName}: ${error.title}`, 0, options.width, 2) : []),
    ...scope,
    formatTotals(result, createPaint(options.color)),
  ];
}

/** Returns the verdict of a stack, followed by what it means on AWS. */
function renderHeading(stack: StackResult, result: ResultDocument, options: TextOptions): string[] {
  const page = createRenderContext(options, null);
  const findings = result.diagnosis.filter(({ stackName }) => stackName === stack.stackName);
  const summary = [
    explainVerdict(stack, result),
    explainAwsDifference(stack, findings),
    (page.omits.includes('slowest-resource') ? describeOutcomeOnAws : describePrediction)(
      stack,
      result.diagnosis,
    ),
    ...(page.verbose ? [describeExpressMode(stack), formatCriticalPath(stack)] : []),
  ];
  return [
    formatStackHeading(stack, result, page),
    ...summary.flatMap((text) => (text === undefined ? [] : wrapText(text, 0, page.width))),
  ];
}

function renderAccepting(result: ResultDocument, options: TextOptions): readonly string[] {
  const lines = renderAcceptance(result, options);
  return lines.length === 0 ? [] : ['', ...lines, ''];
}

function renderEnd(result: ResultDocument, options: TextOptions): string[] {
  if (options.verbose) return renderFooter(result, options);
  const lines = renderLimits(result, options);
  return lines.length === 0 ? [] : ['', ...lines];
}

/** Renders what each stack did, without its findings and the locations that they give. */
export function renderDeployments(result: ResultDocument, options: TextOptions): string[][] {
  const blocks = result.stacks.map((stack) => {
    const resources = stack.resources.map((one) => ({ ...one, source: null }));
    return [
      ...renderHeading(stack, result, options),
      ...renderStack({ ...stack, resources }, result, options, []),
    ];
  });
  return [...blocks, ...renderSkippedStacks(result, options)];
}

/** Renders only what needs attention. A stable result without warnings has no text. */
export function renderProblems(document: ResultDocument, options: TextOptions): string {
  if (document.fragment !== undefined) return renderResult(document, options);
  const result = options.verbose ? document : omitSimulatedIds(document);
  const diagnosis = result.diagnosis.filter(({ severity }) => severity !== 'note');
  const blocks = result.stacks
    .filter((stack) => needsAttention(stack, diagnosis))
    .map((stack) => [
      ...(needsTotals(result) ? renderHeading(stack, result, options) : []),
      ...renderOutcome(stack, result, createStackContext(stack, result, options), diagnosis),
    ]);
  const lines = [
    ...joinBlocks([...blocks, ...renderSkippedStacks(result, options)]),
    ...renderFindings(
      listUnassignedFindings({ ...result, diagnosis }),
      createRenderContext(options, null),
    ),
    ...renderAccepting(result, options),
    ...renderSuppression(result, options),
    ...(result.failedOnUnchecked ? renderLimits(result, { ...options, quiet: true }) : []),
    ...renderSetupStep(result.setup, options.width),
  ];
  if (result.verdict === 'stable' && lines.length + blocks.length === 0) return '';
  return `${[lines.join('\n').trimEnd(), '', ...renderVerdict(result, options)].join('\n').trim()}\n`;
}

function renderSkippedStacks(result: ResultDocument, { color, width }: TextOptions): string[][] {
  const paint = createPaint(color);
  return describeSkippedStacks(result).map(({ stackName, why }) => {
    const title = `${paint.warn(paint.strong('SKIPPED'))}  ${paint.strong(stackName)}`;
    return joinToWidth([title, why], width);
  });
}

/** Separates multiline blocks with a blank line. */
function joinBlocks(blocks: readonly (readonly string[])[]): string[] {
  return blocks.flatMap((lines, index) => {
    const previous = blocks[index - 1];
    const needsGap = previous !== undefined && (previous.length > 1 || lines.length > 1);
    return needsGap ? ['', ...lines] : lines;
  });
}

function needsAttention(stack: StackResult, findings: readonly FindingResult[]): boolean {
  const isStable = getCombinedVerdict(stack) === 'stable' && stack.baseVerdict === undefined;
  return (
    findings.some(({ stackName }) => stackName === stack.stackName) ||
    !(isStable || isCollateral(stack))
  );
}

function createStackContext(
  stack: StackResult,
  { diagnosis }: ResultDocument,
  options: TextOptions,
): RenderContext {
  const own = diagnosis.filter(
    ({ stackName, locatedIn }) => stackName === stack.stackName && locatedIn === undefined,
  );
  const paths = [...stack.resources, ...own].map(({ constructPath }) => constructPath);
  return {
    ...createRenderContext(options, stack.startedAt),
    constructNames: listConstructNames(stack.resources),
    shortenPaths: createPathShortener(stack.stackName, paths),
  };
}

/** Renders the stack's share of the findings to show, and the first failure. */
function renderOutcome(
  stack: StackResult,
  result: ResultDocument,
  page: RenderContext,
  shown: readonly FindingResult[],
): string[] {
  const findings = shown.filter(({ stackName }) => stackName === stack.stackName);
  // This comes first, so that no finding repeats the reason as evidence.
  const failure = renderFailure(stack, result.stacks, findings, page);
  const assigned = shown.filter((one) =>
    result.stacks.some(({ stackName }) => stackName === one.stackName),
  );
  return [...renderFindings(assigned, page, (one) => findings.includes(one)), ...failure];
}

function renderStack(
  stack: StackResult,
  result: ResultDocument,
  options: TextOptions,
  shown = result.diagnosis,
): string[] {
  const page = createStackContext(stack, result, options);
  const hasFindings = result.diagnosis.some(({ stackName }) => stackName === stack.stackName);
  return [
    ...renderOutcome(stack, result, page, shown),
    ...(page.omits.includes('services') ? [] : renderServices(stack, result, hasFindings, page)),
    ...renderAppRunnerServices(stack, hasFindings, page),
    ...renderOutputs(stack, page),
    ...renderListeners(stack, page),
    ...renderDatabases(stack, page),
    ...renderInbox(stack, page),
    ...renderSignIn(stack, result.stacks, page),
    ...(page.verbose ? renderResources(stack, page) : []),
  ];
}

/** A failing stack shows its unstable services in detail, starting with the one that failed. */
function renderServices(
  stack: StackResult,
  { runtime, diagnosis }: ResultDocument,
  hasFindings: boolean,
  page: RenderContext,
): string[] {
  const { services, failure } = stack;
  const isFailing = stack.verdict !== 'stable';
  if (isDeleted(stack) && !page.verbose) return [];
  const failedId = failure === null ? null : extractName(failure.logicalId);
  const isFirst = ({ logicalId }: ServiceResult) => logicalId !== null && logicalId === failedId;
  const sorted = [...services.filter(isFirst), ...services.filter((service) => !isFirst(service))];

  const unstable = sorted.filter((service) => isFirst(service) || isServiceUnstable(service));
  // The counts of a service on AWS are those that ECS reported.
  const isSuspect = (service: ServiceResult) =>
    runtime.kind !== 'aws' &&
    getCombinedVerdict(stack) !== 'stable' &&
    (failure === null || unstable.includes(service));
  const detailed = page.verbose
    ? sorted
    : isFailing
      ? unstable.slice(0, BRIEF_SERVICES_IN_FULL)
      : [];
  // A finding has the events that matter. The deployments and the other events are details.
  const isExplained =
    !page.verbose &&
    runtime.kind !== 'aws' &&
    failure !== null &&
    diagnosis.some((one) => one.stackName === stack.stackName && explainsFailure(one));
  const renderDetails = (service: ServiceResult): string[] =>
    isExplained
      ? [
          formatServiceSummary(service, isSuspect(service), page, true),
          ...(page.omits.includes('stopped-tasks') ? [] : renderStoppedTasks(service.tasks, page)),
        ]
      : ['', ...renderService(service, isSuspect(service), page)];
  const summarized = sorted.filter((service) => !detailed.includes(service));
  const shown = summarized.slice(0, BRIEF_SERVICES);
  const omitted = summarized.length - shown.length;
  return [
    ...detailed.flatMap(renderDetails),
    ...((isFailing || hasFindings) && !isExplained && shown.length > 0 ? [''] : []),
    ...shown.map(
      (service) =>
        `${isFailing ? '' : '  '}${formatServiceSummary(service, isSuspect(service), page, isExplained)}`,
    ),
    ...(omitted > 0 ? [`  and ${pluralize(omitted, 'more service')} (--verbose)`] : []),
  ];
}

function renderAppRunnerServices(
  { appRunnerServices = [], verdict, operation }: StackResult,
  hasFindings: boolean,
  page: RenderContext,
): string[] {
  if (appRunnerServices.length === 0 || operation === 'DELETE') return [];
  const indent = verdict === 'stable' ? '  ' : '';
  const lines = appRunnerServices.map((service) => indent + formatAppRunnerSummary(service, page));
  return verdict === 'stable' && !hasFindings ? lines : ['', ...lines];
}

function renderResources(stack: StackResult, page: RenderContext): string[] {
  const rows = stack.resources.map(({ logicalId, type, status, physicalId, statusReason }) => [
    { text: status, color: getStatusColor(status, page.paint) },
    { text: logicalId },
    { text: type },
    { text: sanitizeText([physicalId, statusReason].filter((part) => part).join('  ')) },
  ]);
  if (rows.length === 0) return [];
  const lines = fitColumns(rows, page.width && page.width - 2)
    .flat()
    .map((line) => `  ${line}`);
  return ['', page.paint.faint('Resources'), ...lines];
}
