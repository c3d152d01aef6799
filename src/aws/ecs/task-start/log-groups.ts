import { DEFAULT_REGION, parseGoBool } from '../../../base/common/index.ts';
import { listLoggingCalls } from '../../iam/index.ts';
import { getLogGroupStatus } from '../../logs/index.ts';
import { listResourcesOfType, type ResourceStore } from '../../resources/index.ts';
import { asResolvedString, getMember } from '../requests/request-values.ts';
import {
  assumeActorEffect,
  createMissingFailure,
  listTaskContainers,
  locateInDefinition,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkTaskEgress } from './network.ts';
import { checkExecutionRole, checkInstanceOrExecutionRole } from './permissions.ts';

const ON_FARGATE =
  'ResourceInitializationError: failed to validate logger args: create stream has been retried 1 times:';
const ON_INSTANCES =
  'CannotStartContainerError: Error response from daemon: failed to initialize logging driver:';
const NOT_FOUND = 'ResourceNotFoundException: The specified log group does not exist.';

function formatInvalidNameError(name: string): string {
  return `InvalidParameterException: 1 validation error detected: Value '${name}' at 'logGroupName' failed to satisfy constraint: Member must satisfy regular expression pattern: [\\.\\-_/#A-Za-z0-9]+`;
}

/** `awslogs` needs an existing log group unless `awslogs-create-group` is set (ECS rule 6.134). */
export function checkAwslogs(task: TaskStartContext): readonly TaskStartFailure[] {
  const { account, assume, onFargate } = task;
  return listTaskContainers(task).flatMap(({ container, name, path }) => {
    const configuration = container['logConfiguration'];
    if (getMember(configuration, 'logDriver') !== 'awslogs') return [];
    const options = getMember(configuration, 'options');
    const group = asResolvedString(getMember(options, 'awslogs-group'));
    const createsGroup = parseGoBool(getMember(options, 'awslogs-create-group'));
    if (group === undefined) return [];
    const prefix = asResolvedString(getMember(options, 'awslogs-stream-prefix')) ?? name;
    const step: StartStep = {
      container: name,
      before: 'create',
      purpose: `to write logs for container ${name}`,
      formatReason(error, deniedAction) {
        const target = deniedAction === 'logs:CreateLogGroup' ? 'group' : 'stream';
        const message = `failed to create Cloudwatch log ${target}: ${error}`;
        return onFargate
          ? `${ON_FARGATE} ${message} : exit status 1`
          : `${ON_INSTANCES} ${message}`;
      },
    };
    const region = asResolvedString(getMember(options, 'awslogs-region')) ?? task.env.region;
    const at = [...path, 'LogConfiguration', 'Options'];
    if (!/^[\w./#-]+$/.test(group)) {
      return createMissingFailure(step, {
        reason: step.formatReason(formatInvalidNameError(group)),
        title: `Container ${name} has an invalid log group name`,
        text: `Container ${name} logs to "${group}", which is not a valid log group name`,
        hint: 'Specify the log group name with !Ref. The Arn attribute is not accepted.',
        at: locateInDefinition(task, [...at, 'awslogs-group']),
      });
    }
    if (region !== task.env.region) {
      if (createsGroup || !existsOnlyInThisRegion(task, group)) return [];
      if (task.env.region === DEFAULT_REGION) {
        assume(`The stack is deployed to ${region}, where container ${name} logs to ${group}`);
        return [];
      }
      return createMissingFailure(step, {
        reason: step.formatReason(NOT_FOUND),
        text: `Container ${name} logs to ${region}, but log group ${group} is in ${task.env.region}`,
        hint: 'Set awslogs-region to the region of the log group: !Ref AWS::Region.',
        at: locateInDefinition(task, [...at, 'awslogs-region']),
        meant: task.env.region,
      });
    }
    const status = getLogGroupStatus(account.logs, account.other, group);
    // The driver calls CreateLogGroup only if the group is missing.
    const isMade = createsGroup && status !== 'there';
    const calls = listLoggingCalls(task.env, { name: group, isMade }, `${prefix}/${name}/1`);
    const failures = [
      ...checkTaskEgress(task, 'logs', step, calls),
      // Docker's log driver falls back to the instance role if the agent passes no credentials.
      ...(onFargate ? checkExecutionRole : checkInstanceOrExecutionRole)(task, calls, step),
    ];
    if (failures.length > 0 || createsGroup) return failures.slice(0, 1);
    const claim = `Log group ${group} exists`;
    if (status === 'there' || assumeActorEffect(task, { kind: 'log-group', names: [group] }, claim))
      return [];
    if (status === 'assumed') {
      assume(claim, 'readable-dependency');
      return [];
    }
    return createMissingFailure(step, {
      reason: step.formatReason(NOT_FOUND),
      text: `Log group ${group} of container ${name} does not exist`,
      sharedCause: `Log group ${group}`,
      hint: 'Add an AWS::Logs::LogGroup to the template and reference it in awslogs-group, or set awslogs-create-group and allow logs:CreateLogGroup in the role.',
      at: locateInDefinition(task, [...at, 'awslogs-group']),
    });
  });
}

/** Considers only log groups that stacks created. */
function existsOnlyInThisRegion({ account }: TaskStartContext, group: string): boolean {
  const hasGroup = (store: ResourceStore) =>
    listResourcesOfType(store, 'AWS::Logs::LogGroup').some(
      ([, { LogGroupName: name }]) => name === group,
    );
  return hasGroup(account.other) && !(account.otherRegions?.() ?? []).some(hasGroup);
}
