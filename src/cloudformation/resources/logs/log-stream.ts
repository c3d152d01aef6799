import type { Account } from '../../../aws/account/index.ts';
import { GROUP_NOT_FOUND, getLogGroupStatus } from '../../../aws/logs/index.ts';
import { listResourcesOfType, toKnownString } from '../../../aws/resources/index.ts';
import type { ProviderDecorator, ResourceDefinition } from '../definition.ts';
import { failAfterRace, withCheck } from '../generic/handlers.ts';

const HINT =
  'Add an AWS::Logs::LogGroup to the template and set LogGroupName to its Ref, so that the group is created first.';

/** Functions and the `awslogs` driver create groups that the account does not list. */
function mayCreateGroups({ other, ecs }: Account): boolean {
  return (
    listResourcesOfType(other, 'AWS::Lambda::Function').length > 0 ||
    JSON.stringify(ecs.taskDefinitions).includes('awslogs-create-group')
  );
}

/** Fails a create only if the scenario or a deletion shows that the group is missing. */
export const withGroupCheck: ProviderDecorator = (base, { account }) =>
  withCheck(base, ['create'], (request) => {
    const name = toKnownString(request.desired['LogGroupName']);
    if (name === undefined || request.placeholders?.some((text) => name.includes(text))) {
      return undefined;
    }
    const status = getLogGroupStatus(account.logs, account.other, name);
    if (status !== 'missing' || mayCreateGroups(account)) return undefined;
    return failAfterRace(request, {
      message: GROUP_NOT_FOUND,
      detail: { kind: 'invalid-request', path: ['LogGroupName'], hint: HINT },
    });
  });

export const logsLogStream: ResourceDefinition = {
  type: 'AWS::Logs::LogStream',
  provider: withGroupCheck,
};
