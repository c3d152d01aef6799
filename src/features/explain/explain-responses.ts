import {
  type DescribeResponses,
  findLastObservedOperation,
  findStackTree,
  listEnvironmentValues,
  listObservedServices,
  listStacks,
  type ObservedOperation,
  type ObservedService,
  readResponses,
  readStringField,
  STACK_TYPE,
  type StackEvidence,
} from '../../analysis/evidence/index.ts';
import {
  type Environment,
  enableRegExpFallback,
  formatArn,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  maskOutput,
  type StackId,
  UserError,
} from '../../base/common/index.ts';
import { type Finding, omitDiffHeaders } from '../../base/findings/index.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import { buildResultDocument, type DocumentParts } from '../../deploy/documents/result-document.ts';
import { completeFindings } from '../../deploy/pipeline/pipeline.ts';
import { type DryRun, performDryRun } from '../../deploy/prediction/dry-run.ts';
import type { EvidenceRequest, Outcome } from '../../deploy/requests/index.ts';
import { findNestedTemplate } from '../../deploy/targets/nested-template.ts';
import {
  isFolder,
  openTargets,
  readScenario,
  resolveEnvironment,
  resolveStackName,
  type StackTarget,
} from '../../deploy/targets/targets.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { getWorstVerdict } from '../../output/result/index.ts';
import { rebuildFailedTemplate } from './failed-template.ts';
import { addHistory, findHistories, restoreStoppedTasks } from './history-evidence.ts';
import { addLastClause } from './last-clauses.ts';
import { addNamedCauses } from './named-causes.ts';
import { explainObservedStack, type StackExplanation } from './observed-diagnosis.ts';
import { listEvidenceRequests, listMissingStacks } from './observed-gaps.ts';
import { type AwsStack, toAwsStack } from './observed-stack.ts';
import { adviseOnPaste } from './paste-advice.ts';
import { isFragment, type PastedText, restateFragment } from './paste-fragment.ts';
import { ACCESS_MEMBER, addRecoveryCommands } from './recovery-commands.ts';
import {
  type ExplainedService,
  focusOnDeployment,
  restateForService,
  toExplainedService,
} from './service-explanation.ts';
import { findServiceSubject } from './service-subject.ts';
import { takeInventory } from './stack-inventory.ts';
import { addFailedCalls } from './trail-evidence.ts';

/** What is known about a stack on AWS. */
export interface Evidence {
  /**
   * Responses in the AWS CLI's JSON shape, in any order. Add the request's member to a response
   * that does not identify its subject: `StackId` to GetTemplate and ListStackResources,
   * `TargetGroupArn` to DescribeTargetHealth, and `logStreamName` to GetLogEvents.
   */
  readonly responses: readonly JsonValue[];
  /**
   * One sentence for each read that failed or was cut short. A response of the form
   * `{"EvidenceGaps": [...]}` has the same effect. Evidence with a gap is never `stable`.
   */
  readonly gaps?: readonly string[];
}

type Options = Omit<EvidenceRequest, 'evidence'>;

/** What the stacks of a tree share. */
interface Analysis {
  readonly responses: DescribeResponses;
  readonly place: Environment;
  readonly scenario: Scenario | undefined;
  readonly services: readonly ObservedService[];
  /** The report of a fragment names one next command, and asks for no other evidence. */
  readonly isFragment?: boolean;
}

/** A stack and the inputs that it was deployed with. */
interface Member {
  readonly evidence: StackEvidence;
  readonly options: Options;
  readonly parent?: ObservedOperation | undefined;
  /** The dry run of the template that the user specified. */
  readonly dryRun?: DryRun;
}

interface TreeExplanation {
  readonly stacks: readonly StackExplanation[];
  /** The observed services that belong to one of the stacks. */
  readonly matched: readonly ObservedService[];
  readonly inventions: DryRun['planned']['compiled']['inventions'];
}

/** The name in the locations of a template that came from GetTemplate. */
const DEPLOYED_TEMPLATE = 'deployed-template';
const REBUILT_TEMPLATE = 'rebuilt-template';
const ON_AWS = { seed: 0, runtime: 'aws', timing: 'aws', deterministic: true } as const;

/**
 * Explains why a stack hangs or failed on AWS. Fixes are verified in a simulation in which images
 * behave like the observed tasks.
 *
 * @param paste - The text that all the responses were read from.
 * @throws UserError if the evidence describes unrelated stacks, or the template cannot be read
 */
export async function explainResponses(
  input: Evidence,
  options: Options,
  paste?: PastedText,
): Promise<Outcome> {
  enableRegExpFallback();
  const histories = findHistories(input.responses);
  const responses = readResponses([...input.responses, ...histories.flatMap(restoreStoppedTasks)]);
  const access = input.responses
    .flat()
    .map((response) => getMember(response, ACCESS_MEMBER))
    .find(Boolean);
  const addCauses = (parts: DocumentParts) =>
    addNamedCauses(parts, responses, input.responses, access);
  const subject = findServiceSubject(input.responses);
  if (subject !== undefined) {
    const gaps = [...(input.gaps ?? []), ...responses.gaps];
    return explainDeployment(
      toExplainedService(subject, { ...responses, gaps }),
      histories,
      access,
      addCauses,
    );
  }
  const scenario = readScenario(options.scenario);
  const tree = findStackTree(responses, options.stackName);
  const place = resolveEnvironment({ ...inferEnvironment(tree, responses), ...options }, scenario);
  const stackName =
    tree.stackName || resolveStackName({ ...options, target: options.template ?? '-' });
  const stackId = tree.stackId || formatArn('cloudformation', place, `stack/${stackName}/unknown`);
  const evidence = { ...tree, stackName, stackId };
  const isPart =
    paste !== undefined &&
    tree.nested.length === 0 &&
    isFragment(paste, findLastObservedOperation(evidence));
  const services = listObservedServices(responses);
  const analysis = { responses, place, scenario, services, isFragment: isPart };
  let root: Member = { evidence, options };
  if (options.template !== undefined) {
    const target = openTarget(analysis, root, { target: options.template });
    try {
      root = { ...root, dryRun: await performDryRun(target, scenario) };
    } catch (error) {
      return buildRejectedOutcome(error, stackName, 0, target.template);
    }
  }
  const { stacks, matched, inventions } = await explainTree(analysis, root);
  const gaps = [...(input.gaps ?? []), ...responses.gaps];
  const ignored = analysis.services
    .filter((service) => !matched.includes(service))
    .map(
      ({ view }) => `Ignoring service ${view.serviceName}, which is not part of stack ${stackName}`,
    );
  // No local scenario or state affects a stack on AWS.
  const omit = ['earlier-scenario', 'unread-facts'] as const;
  const reports = await completeFindings(stacks, { targets: [], worlds: [], omit });
  const parts: DocumentParts = {
    ...ON_AWS,
    stacks: stacks.map(({ result }) =>
      gaps.length > 0 && result.verdict === 'stable'
        ? { ...result, verdict: 'undetermined' }
        : result,
    ),
    findings: reports.flatMap(({ findings }) => findings),
    assumptions: [
      ...gaps,
      ...stacks.flatMap(({ assumptions }) => assumptions),
      ...ignored,
      ...responses.named.flatMap(({ unread }) => unread),
    ],
    inventions,
  };
  const target = {
    stackName: tree.stackName || options.stackName,
    region: options.region ?? inferEnvironment(tree, responses).region,
    access,
  };
  const complete = addFailedCalls(
    addHistory(addCauses(parts), histories, responses),
    evidence,
    responses,
  );
  const advised = addRecoveryCommands(complete, responses, target, stacks);
  const findings = paste
    ? addCauses({ ...advised, findings: adviseOnPaste(advised, paste, stackName) }).findings
    : advised.findings;
  const result = buildResultDocument({ ...advised, findings: findings.map(addLastClause) });
  const name = target.stackName ?? paste?.names.stack;
  return { result: isPart ? restateFragment(result, paste, name) : result, interrupted: false };
}

/** Diagnoses a deployment as if a stack with only its service were waiting for it. */
async function explainDeployment(
  explained: ExplainedService,
  histories: readonly JsonObject[],
  access: JsonValue | undefined,
  addCauses: (parts: DocumentParts) => DocumentParts,
): Promise<Outcome> {
  const responses = focusOnDeployment(explained);
  const evidence = { ...findStackTree(responses), stackName: explained.name, stackId: 'none' };
  const place = resolveEnvironment(inferEnvironment(evidence, responses), undefined);
  const services = listObservedServices(responses);
  const analysis = { responses, place, scenario: undefined, services };
  const { stacks } = await explainTree(analysis, { evidence, options: {} });
  const restated = stacks.map((stack) => restateForService(explained, stack, access));
  const parts = {
    ...ON_AWS,
    stacks: restated.map(({ result }) => result),
    findings: restated.flatMap(({ findings }) => findings),
    assumptions: [
      ...restated.flatMap(({ assumptions }) => assumptions),
      ...responses.named.flatMap(({ unread }) => unread),
    ],
    inventions: [],
  };
  const complete = addHistory(addCauses(parts), histories, explained.responses);
  const result = buildResultDocument({
    ...complete,
    findings: complete.findings.map(addLastClause),
  });
  return { result, interrupted: false };
}

function inferEnvironment({ stackId }: StackEvidence, { services, tasks }: DescribeResponses) {
  const arns = [
    stackId,
    ...services.map(({ serviceArn }) => serviceArn),
    ...tasks.map(({ taskArn }) => taskArn),
  ];
  const [, region, account] = /arn:[\w-]+:\w+:([\w-]+):(\d{12}):/.exec(arns.join(' ')) ?? [];
  return { ...(region && { region }), ...(account && { account }) };
}

function openTarget(
  { place, scenario }: Analysis,
  { evidence, options }: Member,
  source: Pick<Parameters<typeof openTargets>[0], 'target' | 'templateBody'>,
): StackTarget {
  if (source.templateBody === undefined && isFolder(source.target)) {
    throw new UserError(
      'InvalidTarget',
      `Expected a template file, but ${source.target} is a directory`,
      {
        hint: 'Specify the template of one stack, such as cdk.out/Web.template.json.',
      },
    );
  }
  const { stackName } = evidence;
  const { parameterOverrides = {} } = options;
  const request = { ...options, ...source, stacks: [], stackName, parameterOverrides };
  const [target] = openTargets(
    { ...request, region: place.region, account: place.accountId },
    scenario,
  ).stacks;
  if (target === undefined) {
    throw new UserError('InvalidTarget', `No stack found in ${source.target}`, {
      hint: 'Specify the template that the stack was deployed with.',
    });
  }
  // A local template may no longer declare every deployed parameter.
  const declared = target.template.body['Parameters'];
  const deployed = Object.entries(evidence.parameters).filter(
    ([name]) => isObject(declared) && name in declared,
  );
  return { ...target, parameters: { ...Object.fromEntries(deployed), ...target.parameters } };
}

/** Resolves the template of a nested stack or of the evidence, or says why it is not used. */
async function tryDryRun(
  analysis: Analysis,
  member: Member,
  operation: ObservedOperation | undefined,
): Promise<DryRun | string> {
  const { template } = member.options;
  const { stackName, templateBody: body } = member.evidence;
  const advice = 'To locate the cause and try a fix, specify the template with --template';
  const name =
    member.parent === undefined ? DEPLOYED_TEMPLATE : `${stackName}.${DEPLOYED_TEMPLATE}`;
  const deployed = (typeof body === 'string' || isObject(body)) && {
    target: name,
    templateBody: body,
  };
  const source = template === undefined ? deployed : { target: template };
  if (source === false)
    return member.parent
      ? `No template of ${stackName} was provided`
      : `No template was provided. ${advice}`;
  try {
    const target = openTarget(analysis, member, source);
    if (source !== deployed || operation === undefined || !isRolledBack(operation))
      return await performDryRun(target, analysis.scenario);
    const templateBody = await rebuildFailedTemplate(
      target.template,
      member.evidence,
      operation,
      analysis.responses,
    );
    if (templateBody === undefined)
      return `After a rollback, ${stackName} has its previous template, not the one that failed. ${advice}`;
    const rebuilt = { target: name.replace(DEPLOYED_TEMPLATE, REBUILT_TEMPLATE), templateBody };
    return await performDryRun(openTarget(analysis, member, rebuilt), analysis.scenario);
  } catch (error) {
    if (!(error instanceof UserError) || error.code === 'InvalidOption') throw error;
    return `The template of ${stackName} is not used, because it cannot be simulated: ${error.message}`;
  }
}

function isRolledBack(operation: ObservedOperation | undefined): boolean {
  return /^UPDATE_ROLLBACK_/.test(operation?.status ?? '');
}

/** Explains a stack and its nested stacks, parents first. */
async function explainTree(analysis: Analysis, member: Member): Promise<TreeExplanation> {
  const { evidence, parent } = member;
  const { place } = analysis;
  const operation = findLastObservedOperation(evidence, parent);
  const attempt = member.dryRun ?? (await tryDryRun(analysis, member, operation));
  const dryRun = typeof attempt === 'string' ? undefined : attempt;
  const { taskDefinitions, tasks, logs } = analysis.responses;
  const resolved = Object.values(dryRun?.stack?.resources ?? {}).map(
    ({ properties }) => properties,
  );
  const hidden = listEnvironmentValues([...taskDefinitions, ...tasks, ...resolved]);
  const redact = (text: string): string => maskOutput(text, hidden);
  const masked = logs.map((event) => ({
    ...event,
    message: redact(readStringField(event, 'message')),
  }));
  const responses = { ...analysis.responses, logs: masked };
  const services = selectServices(analysis.services, member);
  const observed = { evidence, responses, place, dryRun, operation, services };
  const aws = toAwsStack(observed);
  const own = await explainObservedStack(observed, aws);
  const children: TreeExplanation[] = [];
  for (const child of evidence.nested) {
    const options = toNestedOptions(child, aws, dryRun);
    children.push(
      await explainTree(analysis, { evidence: child, options, parent: operation ?? parent }),
    );
  }
  const nested = children.flatMap(({ stacks }) => stacks);
  const missing = listMissingStacks(observed, aws);
  // The failure of a nested stack's resource says more than that of the stack.
  const isExplained = ({ code, logicalId }: Finding) =>
    (code === 'RESOURCE-FAILED' || code === 'STACK-WAITS') &&
    nested.some(
      ({ result, findings }) =>
        result.stackId === aws.stack.resources[logicalId ?? '']?.physicalId &&
        findings.some((finding) =>
          code === 'STACK-WAITS' ? finding.code === code : finding.severity === 'error',
        ),
    );
  const errors = own.findings.filter(({ severity }) => severity === 'error');
  const deciding = errors.length > 0 && errors.every(isExplained) ? nested : [own, ...nested];
  const verdicts = deciding.map(({ result }) => result.verdict);
  const verdict = getWorstVerdict(missing.length > 0 ? [...verdicts, 'undetermined'] : verdicts);
  const isLocal = member.options.template !== undefined;
  const omitted = analysis.isFragment
    ? [...(operation?.gaps ?? []), ...listEvidenceRequests(observed, aws)]
    : [];
  const needsTemplate = !errors.every(isExplained) && (isLocal || !analysis.isFragment);
  const explanation = {
    result: { ...own.result, verdict },
    waits: own.waits,
    failingServices: own.failingServices,
    losses: own.losses,
    inventory: takeInventory(observed),
    findings: own.findings
      .filter((finding) => !isExplained(finding))
      .map((finding) => (isLocal ? finding : redactSource(finding, redact))),
    assumptions: [
      ...own.assumptions.filter((text) => !omitted.includes(text)),
      ...missing,
      ...(dryRun && !isLocal && isRolledBack(operation)
        ? [
            `The failed update of ${evidence.stackName} changed only the images, sizes and container settings in its task definitions. ${REBUILT_TEMPLATE} is the restored template with those changes; to use the real one, specify --template`,
          ]
        : []),
      ...(typeof attempt === 'string' && needsTemplate ? [attempt] : []),
    ],
  };
  const adopt = ({ result, ...rest }: StackExplanation) => ({
    ...rest,
    result: { ...result, parent: result.parent ?? (evidence.stackId as StackId) },
  });
  return {
    stacks: [explanation, ...nested.map(adopt)],
    matched: [
      ...services.filter((service) => !aws.others.includes(service)),
      ...children.flatMap(({ matched }) => matched),
    ],
    inventions: [
      ...(dryRun?.planned.compiled.inventions ?? []),
      ...children.flatMap(({ inventions }) => inventions),
    ],
  };
}

/** A service belongs to the nested stack that names it, or else to the root. */
function selectServices(services: readonly ObservedService[], { evidence, parent }: Member) {
  const names = ({ events, resources, stackName }: StackEvidence, { view }: ObservedService) =>
    view.serviceName.startsWith(`${stackName}-`) ||
    [...events, ...resources].some((item) => {
      const id = readStringField(item, 'PhysicalResourceId');
      return id.includes(':service/') && id.endsWith(`/${view.serviceName}`);
    });
  const descendants = listStacks(evidence).slice(1);
  return services.filter(
    (service) =>
      (parent === undefined || names(evidence, service)) &&
      !descendants.some((stack) => names(stack, service)),
  );
}

/** The parent's template may refer to a local file, and supplies the parameters. */
function toNestedOptions(
  { stackId, parameters }: StackEvidence,
  { stack }: AwsStack,
  dryRun: DryRun | undefined,
): Options {
  const { properties = {} } =
    Object.values(stack.resources).find(
      ({ type, physicalId }) => type === STACK_TYPE && physicalId === stackId,
    ) ?? {};
  const url = readStringField(properties, 'TemplateURL');
  const template =
    dryRun && url !== '' ? findNestedTemplate(url, dryRun.planned.target.files) : undefined;
  const passed = Object.entries(isObject(properties['Parameters']) ? properties['Parameters'] : {})
    .filter(([name]) => !(name in parameters))
    .map(([name, value]) => [name, String(value)]);
  return { parameterOverrides: Object.fromEntries(passed), ...(template && { template }) };
}

/** A deployed template is evidence too, so the lines that a finding quotes hide its environment values. */
function redactSource(finding: Finding, redact: (text: string) => string): Finding {
  const { where, fix, suggestedFix } = finding;
  return {
    ...finding,
    where: where && { ...where, lineText: redact(where.lineText) },
    ...(fix && { fix: { ...fix, diff: redact(omitDiffHeaders(fix.diff)) } }),
    ...(suggestedFix && {
      suggestedFix: { ...suggestedFix, diff: redact(omitDiffHeaders(suggestedFix.diff)) },
    }),
  };
}
