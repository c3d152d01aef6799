import { getAtPath, type JsonObject, toEnvironmentKey } from '../../base/common/index.ts';
import { isFailureKind } from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { listTakenNames } from '../../cloudformation/resources/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import { getRegistry } from '../workspace/transaction.ts';

const MAX_PRIORITY = 50_000;

/** Explains a conflict with a resource or export that exists outside the stacks. */
export function explainTakenNames({ findings, world, plan }: StackOutcome): readonly Finding[] {
  const account = plan && world.accounts[toEnvironmentKey(plan.target.place)];
  if (plan === undefined || account?.taken === undefined) return findings;
  return findings.map((finding) => {
    const detail = finding.cause?.detail;
    const { type = '', name = '', stackId, owner } = detail?.values ?? {};
    if (owner !== undefined && getAtPath(account.taken, ['exports', name]) === owner) {
      const hint = 'An export name must be unique in the Region. Choose another one.';
      return {
        ...finding,
        code: 'NAME-TAKEN',
        title: `Stack ${owner} already exports ${name}`,
        hint,
      };
    }
    const property = String(detail?.path?.at(-1));
    const taken = listTakenNames(account, type);
    const holder = taken.find((one) => String(one[property]) === name);
    const isConflict = isFailureKind(detail, 'name-conflict', 'duplicate-resource');
    if (!isConflict || holder === undefined || stackId !== undefined) return finding;
    // Only a primary identifier that the template spells out is imported automatically.
    const isLiteral =
      getRegistry().facts(type)?.primaryIdentifier.join() === property &&
      getAtPath(plan.compiled.template.body, finding.where?.path ?? []) === name;
    return {
      ...finding,
      code: 'NAME-TAKEN',
      title: `The ${property} ${name} of ${finding.logicalId} is already in use in the account`,
      hint: formatHint(type, property, holder, taken, isLiteral),
    };
  });
}

function formatHint(
  type: string,
  property: string,
  holder: JsonObject,
  taken: readonly JsonObject[],
  isLiteral: boolean,
): string {
  if (property === 'Priority') {
    const used = taken.filter(({ ListenerArn }) => ListenerArn === holder['ListenerArn']);
    let free = Number(holder[property]);
    while (used.some(({ Priority }) => Number(Priority) === free)) free += 1;
    const example = free > MAX_PRIORITY ? '' : ` The next that no outside rule has is ${free}.`;
    return `Another rule of the listener has this priority. Choose a free one.${example}`;
  }
  if (type === 'AWS::Route53::RecordSet')
    return 'The hosted zone has another record of this name, which may be serving traffic. Choose another Name. To adopt the record, first deploy it with its current type and values, and then change them.';
  const rename = `Choose another ${property}.`;
  if (holder['ScheduledForDeletion'])
    return `A secret keeps its name until its recovery window ends. ${rename} To keep its value instead, restore the secret and import it.`;
  const how = isLiteral
    ? 'deploy with --import-existing-resources, which "cdk deploy" and "aws cloudformation create-change-set" also accept'
    : 'import it with "cdk import" or a change set of type IMPORT';
  return `${rename} To adopt the existing resource, if no other stack manages it, set DeletionPolicy to Retain and ${how}.`;
}
