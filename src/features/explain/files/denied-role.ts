// Finds the role of a denied call in the template, and writes the statement that it lacks.

import type { Finding } from '../../../base/findings/index.ts';
import { parseAccessError } from '../../../base/messages/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { viewTemplate } from '../../../input/language/index.ts';

/** CloudFormation names a role `<stack>-<logical ID>-<random characters>`, and cuts both parts to fit. */
const GENERATED_NAME = /^(.+)-([A-Za-z\d]+)-[A-Za-z\d]{12,13}$/;
const ROLE_NAME_MAX = 64;

/** Returns the logical ID of the only role of a template that can have a name. */
export function findNamedRole(name: string, { template }: StackTarget): string | undefined {
  const [, , id] = GENERATED_NAME.exec(name) ?? [];
  const isCut = name.length >= ROLE_NAME_MAX - 1;
  const [role, other] = viewTemplate(template)
    .listResources()
    .filter(({ type }) => type === 'AWS::IAM::Role')
    .filter(({ logicalId, properties: { RoleName } }) =>
      RoleName === undefined
        ? id !== undefined && (isCut ? logicalId.startsWith(id) : logicalId === id)
        : RoleName === name,
    );
  return other ? undefined : role?.logicalId;
}

/** Only a denial for want of an Allow in the role's own policies has a grant as its fix. */
export function adviseOnDeniedCall(finding: Finding, target: StackTarget): Finding {
  const [denial] = finding.evidence.flatMap(({ source, text }) =>
    source === 'container-log' ? (parseAccessError(text) ?? []) : [],
  );
  if (denial?.kind !== 'denial' || denial.deniedBy || denial.missingIn || finding.support)
    return finding;
  const logicalId = findNamedRole(denial.role, target);
  if (logicalId === undefined) return finding;
  const path = ['Resources', logicalId];
  const resource = denial.resource ? JSON.stringify(denial.resource) : '<ARN of the resource>';
  const statement = `{ Effect: Allow, Action: ${denial.action}, Resource: ${resource} }`;
  const { constructPath, ...rest } = finding;
  return {
    ...rest,
    logicalId,
    where: { ...target.template.locate(path), path },
    hint: target.fromAssembly
      ? `Role ${logicalId} lacks this permission. In the CDK app, call a grant method of the resource with the task role, so that the role gets ${statement}.`
      : `Role ${logicalId} lacks this permission. Add ${statement} to one of its policies.`,
  };
}
