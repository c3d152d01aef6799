// Reports the services that a condition keeps `check` from deploying.

import {
  findDeep,
  getMember,
  isContainerServiceType,
  isGuess,
  toInputKey,
  toObject,
} from '../../../base/common/index.ts';
import { type Finding, toFindingTarget } from '../../../base/findings/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { ProjectChoice } from '../../../input/discovery/index.ts';
import { type ResultDocument, toFindingResult } from '../../../output/result/index.ts';
import { describeSetting } from '../explain/missing-values.ts';
import type { PartialResult } from '../open/unchecked.ts';

export interface AbsentService {
  readonly stack: StackTarget;
  readonly logicalId: string;
  readonly condition: string;
  /** The parameters that the condition reads. */
  readonly parameters: readonly string[];
  /** A nested stack, which need not have a service. */
  readonly isNested: boolean;
}

const CODE = 'SERVICE-NOT-CHECKED';
const NESTED_TYPES = ['AWS::CloudFormation::Stack', 'AWS::Serverless::Application'];

/** Lists the conditional services and nested stacks that a completed creation does not have. */
export function listAbsentServices(
  stacks: readonly StackTarget[],
  { stacks: results }: ResultDocument,
): readonly AbsentService[] {
  return stacks.flatMap((stack) => {
    const created = results.find(({ stackName }) => stackName === stack.stackName);
    if (created?.status !== 'CREATE_COMPLETE' || created.operation !== 'CREATE') return [];
    const { body } = stack.template;
    return Object.entries(toObject(body['Resources'])).flatMap(([logicalId, resource]) => {
      const { Type: type, Condition: condition } = toObject(resource);
      const isNested = NESTED_TYPES.includes(String(type));
      if (typeof condition !== 'string' || !(isNested || isContainerServiceType(String(type))))
        return [];
      if (created.resources.some((one) => one.logicalId === logicalId)) return [];
      return { stack, logicalId, condition, parameters: listParameters(body, condition), isNested };
    });
  });
}

function listParameters(body: StackTarget['template']['body'], condition: string) {
  const conditions = new Set([condition]);
  const words = new Set<string>();
  for (const name of conditions) {
    const expression = getMember(body['Conditions'], name) ?? null;
    for (const { path, value } of findDeep(expression, (item) => typeof item === 'string'))
      if (path.at(-1) === 'Condition') conditions.add(value);
    const text = JSON.stringify(expression);
    for (const [, word = ''] of text.matchAll(/(?:"Ref":"|\$\{)(\w+)/g)) words.add(word);
  }
  return Object.keys(toObject(body['Parameters'])).filter((name) => words.has(name));
}

export function describeAbsentServices(absent: readonly AbsentService[]): readonly ProjectChoice[] {
  return absent.map(({ stack, logicalId, condition, isNested }) => ({
    kind: 'template',
    subject: `${stack.stackName}/${logicalId}`,
    chosen: null,
    reason: `the condition ${condition} switches this ${isNested ? 'nested stack' : 'service'} off`,
  }));
}

/**
 * A check that deployed no service is inconclusive if the project may well deploy one: that is, if
 * a default or a placeholder switched it off.
 */
export function requireCheckedService(
  parts: readonly (PartialResult & { readonly absent?: readonly AbsentService[] })[],
  ignore: readonly string[],
): readonly PartialResult[] {
  const resources = parts.flatMap(({ result }) => result.stacks.flatMap((one) => one.resources));
  const isStable = parts.every(({ result }) => result.verdict === 'stable');
  if (!isStable || resources.some(({ type }) => isContainerServiceType(type))) return parts;
  return parts.map((part) => {
    const findings = (part.absent ?? []).filter(isUndecided).map(toFinding);
    if (findings.length === 0 || ignore.includes(CODE)) return part;
    const diagnosis = [...findings.map(toFindingResult), ...part.result.diagnosis];
    return { ...part, result: { ...part.result, diagnosis } };
  });
}

function isUndecided({ stack, parameters }: AbsentService): boolean {
  return !parameters.some((name) => {
    const origin = stack.origins?.[toInputKey({ input: 'parameter', name })];
    return Object.hasOwn(stack.parameters, name) && !isGuess(origin);
  });
}

function toFinding({ stack, logicalId, condition, parameters }: AbsentService): Finding {
  const path = ['Resources', logicalId, 'Condition'];
  const overrides = parameters.map((name) => `${name}=<value>`).join(' ');
  const option = overrides === '' ? '--region or --account' : `--parameter-overrides ${overrides}`;
  const setting = overrides === '' ? '' : ` ${describeSetting(stack.stackName, parameters)}`;
  return {
    code: CODE,
    severity: 'warning',
    stackName: stack.stackName,
    ...toFindingTarget(stack.template.locate(path), path),
    title: `No service was checked, because the condition ${condition} switches ${logicalId} off`,
    evidence: [],
    hint: `Enable it with ${option}.${setting} To accept a check without a service, add --ignore ${CODE}.`,
  };
}
