import type { Account } from '../../../aws/account/index.ts';
import { findKey, type KmsKey } from '../../../aws/kms/index.ts';
import { type Environment, type JsonObject, jsonEquals } from '../../../base/common/index.ts';
import type { ProviderDecorator, ResourceFailure } from '../definition.ts';
import { toFailedEvent, withCheck, wrapHandlers } from '../generic/handlers.ts';

export type KeyRule = (
  key: KmsKey,
  model: JsonObject,
  account: Account,
  env: Environment,
) => ResourceFailure | undefined;

/** Checks `KmsKeyId` on create and whenever it changes. External keys are assumed to be usable. */
export function withKeyCheck(rule: KeyRule): ProviderDecorator {
  return (base, { account, ecs }) => {
    const check = (model: JsonObject) => {
      const keyId = model['KmsKeyId'];
      const key = typeof keyId === 'string' ? findKey(account.other, keyId) : undefined;
      const failure = key && rule(key, model, account, ecs.env);
      return failure && toFailedEvent(failure);
    };
    const checked = withCheck(base, ['update'], ({ previous = {}, desired }) =>
      jsonEquals(previous['KmsKeyId'], desired['KmsKeyId'])
        ? undefined
        : check({ ...desired, Arn: previous['Arn'] ?? '' }),
    );
    return wrapHandlers(checked, ['create'], (request, next) => {
      const event = next(); // The check needs the generated ARN.
      if (event.status !== 'SUCCESS' || event.model === undefined) return event;
      const rejection = check(event.model);
      if (rejection) base.delete({ ...request, previous: event.model });
      return rejection ?? event;
    });
  };
}
