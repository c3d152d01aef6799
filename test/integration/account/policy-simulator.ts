// Answers SimulatePrincipalPolicy in the shape of the SDK's model. As in IAM, an ARN is literal text,
// and a condition on a key that the request lacks is not met.

import { ACCOUNT, type Item } from './account-state.ts';
import { type FakeAccount, reject } from './fake-account.ts';

const toList = (value: unknown) => [value ?? []].flat() as string[];

function matches(patterns: unknown, text: string): boolean {
  const toSource = (one: string) => one.replace(/[.+^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*');
  return toList(patterns).some((one) => new RegExp(`^${toSource(one)}$`).test(text));
}

export function evaluate(statements: Item[], action: string, arn: string, context: Item): string {
  const isMet = ([operator, keys]: [string, Item]) =>
    Object.entries(keys).every(
      ([key, values]) =>
        (key in context && matches(values, context[key])) !== operator.includes('Not'),
    );
  const effects = statements
    .filter((one) => matches(one.Action, action) && matches(one.Resource, arn))
    .filter((one) => Object.entries<Item>(one.Condition ?? {}).every(isMet))
    .map((one) => one.Effect);
  if (effects.includes('Deny')) return 'explicitDeny';
  return effects.length > 0 ? 'allowed' : 'implicitDeny';
}

/** A role can have the statements of a `boundary` and of service `controls`, and actions that its `organization` denies. */
export function addPolicySimulator({ handlers, roles }: FakeAccount): void {
  const find = (name: string) =>
    roles.find((one) => one.RoleName === name.split('/').at(-1)) ?? reject('NoSuchEntityException');
  const getRole = handlers['iam:GetRole'];
  handlers['iam:GetRole'] = async (input) => {
    const PermissionsBoundaryArn = `arn:aws:iam::${ACCOUNT}:policy/${input.RoleName}`;
    const boundary = find(input.RoleName).boundary && { PermissionsBoundaryArn };
    return { Role: { ...(await getRole?.(input))?.Role, PermissionsBoundary: boundary } };
  };
  handlers['iam:GetPolicy'] = () => ({ Policy: { DefaultVersionId: 'v1' } });
  handlers['iam:GetPolicyVersion'] = ({ PolicyArn }) => ({
    PolicyVersion: { Document: JSON.stringify({ Statement: find(PolicyArn).boundary }) },
  });
  handlers['iam:SimulatePrincipalPolicy'] = (input) => {
    const { policies, boundary, organization, controls = [] } = find(input.PolicySourceArn);
    const statements = Object.values<Item>(policies).flatMap((policy) => policy.Statement);
    const context = Object.fromEntries(
      input.ContextEntries.map((one: Item) => [one.ContextKeyName, one.ContextKeyValues[0]]),
    );
    const simulate = (action: string) => {
      const AllowedByOrganizations =
        !matches(organization, action) &&
        evaluate(controls, action, '*', context) !== 'explicitDeny';
      const results = toList(input.ResourceArns).map((arn) => {
        const isInside = !boundary || evaluate(boundary, action, arn, context) === 'allowed';
        const own = evaluate(statements, action, arn, context);
        const isLimited = own === 'allowed' && !(isInside && AllowedByOrganizations);
        return {
          EvalResourceName: arn,
          EvalResourceDecision: isLimited ? 'implicitDeny' : own,
          PermissionsBoundaryDecisionDetail: boundary && { AllowedByPermissionsBoundary: isInside },
        };
      });
      return {
        EvalActionName: action,
        EvalResourceName: '*',
        // The most restrictive decision is the first in the alphabet, apart from `allowed`.
        EvalDecision:
          results
            .map((one) => one.EvalResourceDecision)
            .filter((one) => one !== 'allowed')
            .sort()[0] ?? 'allowed',
        OrganizationsDecisionDetail: { AllowedByOrganizations },
        ResourceSpecificResults: results,
      };
    };
    return { EvaluationResults: toList(input.ActionNames).map(simulate) };
  };
}
