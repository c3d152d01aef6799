// Placeholders for the ARNs that a workflow passes to a CDK app in environment variables.

import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import type { NamedValues, ProjectApp } from '../../../input/discovery/index.ts';
import { createFakeArn } from '../../../input/language/index.ts';

const EMPTY_ARN = /"(\w+)Arn":""/g;

/**
 * An unset variable can turn a feature off, so it gets a placeholder only if a template has an empty
 * ARN of its kind, as `CertificateArn` for `SITE_CERT_ARN`.
 */
export function createVariablePlaceholders(
  { suppliedVariables = [], variables }: ProjectApp,
  groups: readonly StackGroup[],
): NamedValues {
  const given = { ...variables, ...process.env };
  const unset = suppliedVariables.filter((name) => given[name] === undefined);
  if (unset.length === 0) return {};
  const entries = groups
    .flatMap(({ stacks }) => stacks)
    .flatMap(({ template, place }) =>
      [...JSON.stringify(template.body['Resources'] ?? {}).matchAll(EMPTY_ARN)].flatMap(
        ([, kind = '']) =>
          unset
            .filter((name) => namesKind(name, kind))
            .map((name) => [name, createFakeArn([kind], name.toLowerCase(), place)]),
      ),
    );
  return Object.fromEntries(entries);
}

/** The last word before `ARN` is the kind of resource, possibly abbreviated. */
function namesKind(variable: string, kind: string): boolean {
  const word = /([a-z]{3,})$/.exec(variable.toLowerCase().replace(/_?arn$/, ''))?.[1];
  return word !== undefined && kind.toLowerCase().includes(word);
}

export function markPlaceholders(
  groups: readonly StackGroup[],
  placeholders: NamedValues,
): readonly StackGroup[] {
  return groups.map((group) => ({
    ...group,
    stacks: group.stacks.map((stack) => {
      const used = Object.entries(placeholders).filter(([, value]) =>
        stack.template.text.includes(value),
      );
      if (used.length === 0) return stack;
      const inventions = used.map(([name, value]) => ({ kind: 'token', name, value }) as const);
      return {
        ...stack,
        invented: [...(stack.invented ?? []), ...used.map(([, value]) => value)],
        inventions: [...(stack.inventions ?? []), ...inventions],
      };
    }),
  }));
}
