import type { Account } from '../../aws/account/index.ts';
import {
  describeListeners,
  describeLoadBalancers,
  describeTargetGroups,
  describeTargetHealth,
} from '../../aws/elbv2/index.ts';
import {
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
  type TaskId,
  toArray,
} from '../../base/common/index.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { readEnvironment } from './account-view.ts';
import type { LiveAccount } from './live-account.ts';
import {
  ApiError,
  getPage,
  type OperationHandler,
  type ServiceHandlers,
} from './protocol/index.ts';

const MAX_PAGE_SIZE = 400;

const NOT_FOUND = {
  LoadBalancer: 'One or more load balancers not found',
  TargetGroup: 'One or more target groups not found',
  Listener: 'One or more listeners not found',
} as const;

type ResourceKind = keyof typeof NOT_FOUND;

export function createElbv2Handlers(live: LiveAccount): ServiceHandlers {
  const handle =
    (view: (account: Account, input: JsonObject) => JsonObject): OperationHandler =>
    (input, request) =>
      readEnvironment(live, request, (account) => maskNoEchoDeep(view(account, input)));
  return {
    DescribeLoadBalancers: handle(({ other }, input) =>
      selectPage('LoadBalancer', describeLoadBalancers(other), input),
    ),
    DescribeTargetGroups: handle((account, input) => {
      const groups = describeTargetGroups(account.other, account.balancing);
      return selectPage('TargetGroup', filterByLoadBalancer(account, groups, input), input);
    }),
    DescribeListeners: handle((account, input) => {
      if (input['LoadBalancerArn'] === undefined && toArray(input['ListenerArns']).length === 0) {
        const message = 'You must specify either listener ARNs or a load balancer ARN';
        throw new ApiError('ValidationError', message);
      }
      const listeners = filterByLoadBalancer(account, describeListeners(account.other), input);
      return selectPage('Listener', listeners, input);
    }),
    DescribeTargetHealth: handle(getTargetHealth),
  };
}

function selectPage(kind: ResourceKind, all: readonly JsonObject[], input: JsonObject): JsonObject {
  const named = [
    ...toArray(input[`${kind}Arns`]).map((arn) => requireResource(kind, all, 'Arn', arn)),
    ...toArray(input['Names']).map((name) => requireResource(kind, all, 'Name', name)),
  ];
  const { items, nextToken } = getPage(named.length > 0 ? named : all, {
    token: input['Marker'],
    size: Number(input['PageSize'] ?? MAX_PAGE_SIZE),
  });
  return { [`${kind}s`]: items, NextMarker: nextToken ?? null };
}

function requireResource(
  kind: ResourceKind,
  all: readonly JsonObject[],
  key: 'Arn' | 'Name',
  value: JsonValue | undefined,
): JsonObject {
  const found = all.find((resource) => resource[kind + key] === value);
  if (found !== undefined) return found;
  const isNamed = kind === 'LoadBalancer' && key === 'Name';
  const message = isNamed ? `Load balancers '[${value}]' not found` : NOT_FOUND[kind];
  throw new ApiError(`${kind}NotFoundException`, message);
}

function filterByLoadBalancer(
  { other }: Account,
  resources: readonly JsonObject[],
  { LoadBalancerArn: arn }: JsonObject,
): readonly JsonObject[] {
  if (arn === undefined) return resources;
  requireResource('LoadBalancer', describeLoadBalancers(other), 'Arn', arn);
  return resources.filter(
    (resource) =>
      resource['LoadBalancerArn'] === arn || toArray(resource['LoadBalancerArns']).includes(arn),
  );
}

function getTargetHealth({ other, balancing, ecs }: Account, input: JsonObject): JsonObject {
  const arn = input['TargetGroupArn'];
  const group = describeTargetGroups(other, balancing).find(
    ({ TargetGroupArn }) => TargetGroupArn === arn,
  );
  if (group === undefined) {
    throw new ApiError('TargetGroupNotFoundException', `Target groups '${arn}' not found`);
  }
  const getTargetId = (task: TaskId): string =>
    (group['TargetType'] === 'instance' ? ecs.tasks[task]?.placement.instance : null) ??
    toPlaceholderAddress(task);
  const all = [
    ...describeTargetHealth(other, balancing, String(arn), getTargetId),
    ...describeDrainingTargets(ecs, String(arn), getTargetId),
  ];
  const requested = filterObjects(input['Targets']).flatMap((target) => {
    const matching = all.filter(({ Target }) =>
      ['Id', 'Port'].every((key) => !(key in target) || getMember(Target, key) === target[key]),
    );
    const TargetHealth = {
      State: 'unused',
      Reason: 'Target.NotRegistered',
      Description: 'Target is not registered to the target group',
    };
    return matching.length > 0 ? matching : [{ Target: target, TargetHealth }];
  });
  return { TargetHealthDescriptions: requested.length > 0 ? requested : all };
}

function describeDrainingTargets(
  { tasks }: Account['ecs'],
  group: string,
  getTargetId: (task: TaskId) => string,
): JsonObject[] {
  const TargetHealth = {
    State: 'draining',
    Reason: 'Target.DeregistrationInProgress',
    Description: 'Target deregistration is in progress',
  };
  return Object.values(tasks).flatMap(({ id, lastStatus, health }) => {
    const target = lastStatus === 'DEACTIVATING' ? health?.targets[group] : undefined;
    return target ? [{ Target: { Id: getTargetId(id), Port: target.port }, TargetHealth }] : [];
  });
}

/** Task addresses are not simulated, so a target gets a stable one that is derived from its task. */
function toPlaceholderAddress(task: TaskId): string {
  return [10, ...Buffer.from(task.slice(0, 6), 'hex')].join('.');
}
