import {
  type AccessDecision,
  type ApiCall,
  authorizeAssumeRole,
  authorizeCall,
  getIamSnapshot,
} from '../../../../aws/iam/index.ts';
import { hasSecretSuffix } from '../../../../aws/secretsmanager/index.ts';
import { extractName } from '../../../../base/common/index.ts';
import type { Aws } from '../../../../base/sdk/index.ts';
import { readRole } from '../../../internal/index.ts';
import type { LiveMigration } from './live.ts';
import { createLiveFacts, toResourceStore } from './live-store.ts';
import { blockUnless, combineChecks, describeGaps, type StepResult } from './step.ts';
import { listStartCalls } from './task-calls.ts';

interface RoleUse {
  readonly arn: string;
  readonly key: 'execution_role_denied' | 'task_role_denied';
  readonly calls: readonly ApiCall[];
}

/** Checks that ECS can assume the roles of a task definition, and that they allow what tasks need. */
export function checkPermissions(
  live: LiveMigration,
  definition: Aws.TaskDefinition,
): Promise<StepResult> {
  const { instanceRole, service, names } = live.migration;
  const { executionRoleArn: executionRole = '', taskRoleArn: taskRole = '' } = definition;
  const blockers = blockUnless(
    extractName(executionRole) === names.executionRole && taskRole === (instanceRole?.arn ?? ''),
    'role_mismatch',
    `The task definition has execution role ${executionRole || '(none)'} and task role ${taskRole || '(none)'}, but must have ${names.executionRole} and ${instanceRole?.arn ?? '(none)'}.`,
    'Restore the generated task definition, and apply it.',
  );
  if (blockers.length > 0) return combineChecks({ blockers });
  const decrypt = service.secretKeys.map((resource) => ({ action: 'kms:Decrypt', resource }));
  const calls = [...listStartCalls(live.migration), ...decrypt];
  return combineChecks(
    checkRole(live, { arn: executionRole, key: 'execution_role_denied', calls }),
    ...(instanceRole
      ? [checkRole(live, { arn: taskRole, key: 'task_role_denied', calls: instanceRole.grants })]
      : []),
  );
}

/** Checks only that ECS can assume a task role. */
export function checkRoleTrust(live: LiveMigration, arn: string): Promise<StepResult> {
  return checkRole(live, { arn, key: 'task_role_denied', calls: [] });
}

/** The local evaluation explains a denial. IAM's simulator adds service control policies. */
async function checkRole(live: LiveMigration, role: RoleUse): Promise<StepResult> {
  const { account: accountId, region } = live.migration;
  const facts = createLiveFacts(live);
  await readRole(facts, { all: [], base: [] }, role.arn);
  if (facts.unread.resources.length > 0) return { blockers: describeGaps(facts.unread.resources) };
  const iam = getIamSnapshot({ other: toResourceStore(facts) }, { accountId, region });
  if (iam.roles.size === 0) {
    const message = `Role ${role.arn} does not exist in account ${accountId}.`;
    return {
      blockers: [{ key: 'role_missing', message, hint: 'Restore the role with Terraform.' }],
    };
  }
  const trust = authorizeAssumeRole(iam, role.arn, 'ecs-tasks.amazonaws.com');
  return combineChecks(
    toResult(trust, 'role_not_assumable', 'Apply the prepare and rebuild phases of the runbook.'),
    ...role.calls.map((call) => {
      const decision = authorizeCall(iam, role.arn, call);
      const hint = `Allow ${call.action} on ${call.resource} for role ${extractName(role.arn)}.`;
      return decision.allowed ? simulateCall(live, role, call) : toResult(decision, role.key, hint);
    }),
  );
}

function toResult(decision: AccessDecision, key: string, hint: string): StepResult {
  if (decision.allowed)
    return { blockers: [], summary: decision.assumed ? [`Assumed: ${decision.assumed}.`] : [] };
  const { denial } = decision;
  const message = `${denial.action} on ${denial.resource} is denied: ${denial.text}.`;
  return { blockers: [{ key, message, hint: denial.hint ?? hint }] };
}

async function simulateCall(
  { reader, migration }: LiveMigration,
  { arn, key }: RoleUse,
  { action, resource }: ApiCall,
): Promise<StepResult> {
  // Policies are matched against the complete ARN of a secret.
  const isPartial = /:secret:[^*?]+$/.test(resource) && !hasSecretSuffix(resource);
  const region = { ContextKeyName: 'aws:RequestedRegion', ContextKeyType: 'string' } as const;
  const response = await reader.read('iam', 'SimulatePrincipalPolicy', {
    PolicySourceArn: arn,
    ActionNames: [action],
    ResourceArns: [isPartial ? `${resource}-000000` : resource],
    ContextEntries: [{ ...region, ContextKeyValues: [resource.split(':')[3] || migration.region] }],
  });
  const [result = {}] = response.EvaluationResults ?? [];
  const { EvalDecision = 'no result', OrganizationsDecisionDetail } = result;
  if (EvalDecision === 'allowed') return { blockers: [] };
  const isOrganization = OrganizationsDecisionDetail?.AllowedByOrganizations === false;
  const missing = [result, ...(result.ResourceSpecificResults ?? [])].flatMap(
    ({ MissingContextValues = [] }) => MissingContextValues,
  );
  const subject = `${action} on ${resource} for role ${extractName(arn)}`;
  // A condition in a boundary can depend on requests that only the application makes.
  if (key === 'task_role_denied' && missing.length > 0 && !isOrganization) {
    const keys = [...new Set(missing)].join(', ');
    return { blockers: [], summary: [`Not simulated: ${subject} depends on ${keys}.`] };
  }
  const message = `The IAM policy simulator returned ${EvalDecision} for ${subject}.`;
  const hint = isOrganization
    ? 'Allow the action in the service control policies of the organization.'
    : "Allow the action in the role's policies and permissions boundary.";
  return { blockers: [{ key, message, hint }] };
}
