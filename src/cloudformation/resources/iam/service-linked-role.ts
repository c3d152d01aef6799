import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ProviderDecorator, ResourceDefinition } from '../definition.ts';
import { toFailedEvent } from '../generic/handlers.ts';

const LINKED_ROLE_EXISTS = defineFailure(
  'linked-role-exists',
  'Service role name AWSServiceRoleForECS has been taken in this account, please try a different suffix.',
  {
    variants: /^Service role name AWSServiceRole\w+ has been taken/,
    hint: 'AWS has already created this role in the account. Remove the resource.',
  },
);

/** A template can create the ECS service-linked role, once per account (ECS rule 1.29). */
const withEcsLinkedRole: ProviderDecorator = (base, { ecs: { state } }) => {
  const isForEcs = ({ AWSServiceName }: JsonObject) => AWSServiceName === 'ecs.amazonaws.com';
  return {
    ...base,
    create(request) {
      if (!isForEcs(request.desired)) return base.create(request);
      if (state.hasLinkedRole === true) return toFailedEvent(LINKED_ROLE_EXISTS.create());
      state.hasLinkedRole = true;
      return base.create(request);
    },
    delete(request) {
      if (isForEcs(request.previous ?? request.desired)) state.hasLinkedRole = false;
      return base.delete(request);
    },
  };
};

export const iamServiceLinkedRole: ResourceDefinition = {
  type: 'AWS::IAM::ServiceLinkedRole',
  attributes: ({ desired: { AWSServiceName, CustomSuffix } }) =>
    AWSServiceName === 'autoscaling.amazonaws.com' && typeof CustomSuffix === 'string'
      ? { RoleName: `AWSServiceRoleForAutoScaling_${CustomSuffix}` }
      : {},
  provider: withEcsLinkedRole,
  failures: [LINKED_ROLE_EXISTS],
};
