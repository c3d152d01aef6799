// Names the condition that keeps a variable from a container whose error asks for it.

import { getAtPath, isObject, type JsonValue } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

const VARIABLE_LISTS = ['Environment', 'Secrets'];

interface ConditionalVariable {
  readonly name: string;
  readonly condition: string;
}

export function explainConditionalVariables({ findings, plan }: StackOutcome): readonly Finding[] {
  const quotesLog = ({ evidence }: Finding): boolean =>
    evidence.some(({ source }) => source === 'container-log');
  if (plan === undefined || !findings.some(quotesLog)) return findings;
  const { template, model } = plan.compiled;
  const absent = Object.values(model.resources)
    .filter(({ type }) => type === 'AWS::ECS::TaskDefinition')
    .flatMap(({ logicalId, properties }) =>
      listConditional(getAtPath(template.body, ['Resources', logicalId, 'Properties'])).filter(
        ({ name }) => !JSON.stringify(properties).includes(`"Name":${JSON.stringify(name)}`),
      ),
    );
  return findings.map((finding) => {
    const words = finding.evidence
      .filter(({ source }) => source === 'container-log')
      .flatMap(({ text }) => text.split(/\W+/));
    // A library of settings prints SIGNING_KEY as signing_key. A single word in lowercase says nothing.
    const named = absent.find(({ name }) =>
      words.some((word) => (name.includes('_') ? word.toUpperCase() : word) === name),
    );
    if (named === undefined || finding.stackName !== plan.target.stackName) return finding;
    const parameters = listParameters(named.condition, template.body);
    const step = parameters[0]
      ? `, which depends on the parameter ${parameters.join(' and ')}`
      : '';
    const hint = `The error names ${named.name}. The condition ${named.condition} keeps that variable from the container${step}. AWS does the same with these values.`;
    return { ...finding, hint };
  });
}

/** Lists the variables that are in a branch of `Fn::If`. */
function listConditional(
  value: JsonValue | undefined,
  condition?: string,
  isInList = false,
): readonly ConditionalVariable[] {
  if (Array.isArray(value))
    return value.flatMap((one) => listConditional(one, condition, isInList));
  if (!isObject(value)) return [];
  const { 'Fn::If': choice, Name: name } = value;
  if (Array.isArray(choice)) return listConditional(choice.slice(1), String(choice[0]), isInList);
  if (isInList) return condition && typeof name === 'string' ? [{ name, condition }] : [];
  return Object.entries(value).flatMap(([key, one]) =>
    listConditional(one, undefined, VARIABLE_LISTS.includes(key)),
  );
}

/** A compiled template has no cycle of conditions. */
function listParameters(condition: string, body: JsonValue): readonly string[] {
  const text = JSON.stringify(getAtPath(body, ['Conditions', condition]) ?? null);
  const names = [...text.matchAll(/"(Ref|Condition)":"(\w+)"/g)].flatMap(([, kind, name = '']) =>
    kind === 'Ref' ? name : listParameters(name, body),
  );
  return [...new Set(names)];
}
