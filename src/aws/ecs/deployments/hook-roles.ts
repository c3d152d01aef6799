import type { PreconditionFailure } from '../../../base/events/index.ts';
import { type AccessDenial, authorizeCall, getIamSnapshot } from '../../iam/index.ts';
import type { EcsContext } from '../context.ts';
import type { DeploymentState, LifecycleHook } from '../model.ts';

const ACTION = 'lambda:InvokeFunction';

/**
 * Checks whether the hook's role is currently allowed to invoke its function (ECS rule 4.64).
 *
 * @see https://docs.aws.amazon.com/AmazonECS/latest/developerguide/blue-green-permissions.html
 */
export function findHookDenial(
  { account, env }: Pick<EcsContext, 'account' | 'env'>,
  { targetArn, roleArn }: LifecycleHook,
): AccessDenial | undefined {
  if (roleArn === undefined) return undefined;
  const call = { action: ACTION, resource: targetArn };
  const decision = authorizeCall(getIamSnapshot(account, env), roleArn, call);
  return decision.allowed ? undefined : decision.denial;
}

/** Reports missing permissions for the hooks that failed a deployment. */
export function checkHookPermissions(
  context: EcsContext,
  deployment: DeploymentState | undefined,
): readonly PreconditionFailure[] {
  if (deployment?.endedBy !== 'hook' || deployment.lifecycle === null) return [];
  const { hooks, stage } = deployment.lifecycle;
  return hooks.flatMap((hook) => {
    const denial = hook.stages.includes(stage) ? findHookDenial(context, hook) : undefined;
    if (denial === undefined) return [];
    const { text, role, resource, policy, by } = denial;
    return {
      kind: 'permission',
      container: null,
      reason: deployment.rolloutStateReason ?? '',
      title: `ECS cannot invoke the lifecycle hook at ${stage}`,
      text: `Invoking the lifecycle hook at ${stage} is denied: ${text}`,
      hint: `Allow ${ACTION} on the hook's function in the hook's role.`,
      at: { ...role, path: [] },
      ...(policy !== null && { statement: policy }),
      grants: by === 'lack' ? [{ action: ACTION, resource, managedPolicy: null }] : [],
    };
  });
}
