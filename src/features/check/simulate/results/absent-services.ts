// Finds the services that a condition keeps `check` from deploying.

import {
  findDeep,
  getMember,
  isContainerServiceType,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { expandTarget } from '../../../../deploy/targets/expand-target.ts';
import type { ProjectChoice } from '../../../../input/discovery/index.ts';
import { type StackView, viewStack } from '../../../../input/language/index.ts';
import type { Template } from '../../../../input/template/index.ts';
import type { ResultDocument } from '../../../../output/result/index.ts';

export interface AbsentService {
  /** The top-level stack. */
  readonly stack: LinkedTarget;
  /** The name and the template of the stack that declares the service. */
  readonly stackName: string;
  readonly template: Template;
  readonly logicalId: string;
  readonly condition: string;
  /** The parameters of the top-level stack that the condition reads. */
  readonly parameters: readonly string[];
  /** A nested stack, which need not have a service. */
  readonly isNested: boolean;
}

/** Lists the conditional services and nested stacks that a completed creation does not have. */
export function listAbsentServices(
  stacks: readonly LinkedTarget[],
  { stacks: results }: ResultDocument,
): readonly AbsentService[] {
  const visit = (
    stack: LinkedTarget,
    { template, listResources, findChild }: StackView,
    created: (typeof results)[number] | undefined,
    toRootNames: (names: readonly string[]) => readonly string[],
  ): readonly AbsentService[] => {
    if (created?.status !== 'CREATE_COMPLETE' || created.operation !== 'CREATE') return [];
    const { body } = template;
    return listResources('all').flatMap((resource) => {
      const {
        logicalId,
        type,
        isNested,
        declaration: { Condition: condition },
      } = resource;
      const deployed = created.resources.find((one) => one.logicalId === logicalId);
      if (deployed === undefined) {
        if (typeof condition !== 'string' || !(isNested || isContainerServiceType(type))) return [];
        const own = listParameters(body, condition);
        const parameters = toRootNames(own);
        const { stackName } = created;
        // A parent that passes a literal has decided.
        if (own.length > 0 && parameters.length === 0) return [];
        return { stack, stackName, template, logicalId, condition, parameters, isNested };
      }
      const child = findChild(logicalId);
      if (!child) return [];
      const result = results.find(({ stackId }) => stackId === deployed.physicalId);
      return visit(stack, child, result, (names) =>
        toRootNames(
          selectParameters(
            body,
            names.map((name) => getMember(resource.properties['Parameters'], name) ?? null),
          ),
        ),
      );
    });
  };
  return stacks.flatMap((stack) => {
    const created = results.find(({ stackName }) => stackName === stack.stackName);
    return visit(stack, viewStack(expandTarget(stack)), created, (names) => names);
  });
}

function listParameters(body: Template['body'], condition: string): readonly string[] {
  const conditions = new Set([condition]);
  const expressions: JsonValue[] = [];
  for (const name of conditions) {
    const expression = getMember(body['Conditions'], name) ?? null;
    for (const { path, value } of findDeep(expression, (item) => typeof item === 'string'))
      if (path.at(-1) === 'Condition') conditions.add(value);
    expressions.push(expression);
  }
  return selectParameters(body, expressions);
}

/** Lists the parameters that the expressions read. */
function selectParameters(body: Template['body'], expressions: JsonValue[]): readonly string[] {
  const matches = JSON.stringify(expressions).matchAll(/(?:"Ref":"|\$\{)(\w+)/g);
  const words = new Set([...matches].map(([, word]) => word));
  return Object.keys(toObject(body['Parameters'])).filter((name) => words.has(name));
}

export function describeAbsentServices(absent: readonly AbsentService[]): readonly ProjectChoice[] {
  return absent.map(({ stackName, logicalId, condition, isNested }) => ({
    kind: 'template',
    subject: `${stackName}/${logicalId}`,
    chosen: null,
    reason: `the condition ${condition} switches this ${isNested ? 'nested stack' : 'service'} off`,
  }));
}
