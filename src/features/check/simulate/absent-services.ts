// Finds the services that a condition keeps `check` from deploying.

import {
  findDeep,
  getMember,
  isContainerServiceType,
  toObject,
} from '../../../base/common/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { ProjectChoice } from '../../../input/discovery/index.ts';
import type { ResultDocument } from '../../../output/result/index.ts';

export interface AbsentService {
  readonly stack: StackTarget;
  readonly logicalId: string;
  readonly condition: string;
  /** The parameters that the condition reads. */
  readonly parameters: readonly string[];
  /** A nested stack, which need not have a service. */
  readonly isNested: boolean;
}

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
