import {
  createLocalProblemFinding,
  diagnose,
  diagnoseAssumedRoute,
  diagnoseLateFailures,
  diagnoseNextTask,
  type diagnosePostUpdateFailure,
  replacePhysicalIds,
} from '../../analysis/diagnosis/index.ts';
import { restateExpressFinding } from '../../analysis/lint/index.ts';
import { enforceIsolatedSubnets } from '../../aws/ec2/index.ts';
import { createEcs } from '../../aws/ecs/index.ts';
import {
  assertDefined,
  type EpochMs,
  isEcsServiceType,
  type LogicalId,
  type ServiceArn,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { FailureCause, ServiceView } from '../../base/events/index.ts';
import { assignToStack, type Finding, type RawFinding } from '../../base/findings/index.ts';
import { inspect } from '../../base/store/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { createEcsContext, type World } from '../../runtime/world/index.ts';
import {
  createDiagnosisContext,
  createServiceSnapshot,
  getCurrentServices,
  mapLogicalIds,
} from './diagnosis-context.ts';

export function listStackAssumptions(world: World, stack: Stack): readonly string[] {
  return readStackAssumptions(world, stack).assumptions;
}

/** Returns the recorded assumptions with logical IDs, and their kinds. */
export function readStackAssumptions(world: World, stack: Stack) {
  const events = world.record.entries.filter((event) => event.type === 'assumption');
  const names = events.length === 0 ? new Map() : inspect(() => mapLogicalIds(world, stack));
  const named = events.map(({ text, kind, subkind }) => ({
    text: replacePhysicalIds(names, text),
    kind: subkind ?? kind,
  }));
  return {
    assumptions: named.map(({ text }) => text),
    assumptionKinds: new Map(named.flatMap(({ text, kind }) => (kind ? [[text, kind]] : []))),
  };
}

export function diagnoseLocalProblems({ record, kind }: World, stack: Stack): readonly Finding[] {
  return record.entries.flatMap((event) => {
    if (event.type !== 'only-here') return [];
    const resource = Object.values(stack.resources).find(
      ({ physicalId }) => physicalId === event.service,
    );
    if (resource === undefined) return [];
    const source = stack.model.resources[resource.logicalId]?.source;
    return [
      assignToStack(
        createLocalProblemFinding(event, resource.logicalId, source, kind),
        stack.stackName,
      ),
    ];
  });
}

export function diagnoseStack(
  stack: Stack,
  world: World,
  services: readonly ServiceView[],
): readonly Finding[] {
  return diagnose(createDiagnosisContext(stack, world, services)).map((finding) =>
    toStackFinding(stack, finding),
  );
}

/** Warns about problems that a stable stack's services would have when starting their next task. */
export function diagnoseNextTasks(
  reported: Stack,
  world: World,
  services: readonly ServiceView[],
): readonly Finding[] {
  const { nowMs: atMs } = world;
  // Resources that the update removed no longer have a logical ID in the template.
  const snapshots = Object.entries(reported.resources).filter(
    ([id]) => id in reported.model.resources,
  );
  const stack = { ...reported, resources: Object.fromEntries(snapshots) };
  const diagnosis = createDiagnosisContext(stack, world, services);
  const context = createEcsContext(world, toEnvironmentKey(stack.place));
  const ecs = createEcs(context);
  const ec2 = enforceIsolatedSubnets(context.account.ec2);
  const strictEcs = ec2 && createEcs({ ...context, account: { ...context.account, ec2 } });
  return Object.values(stack.resources)
    .filter(({ type }) => isEcsServiceType(type))
    .flatMap(({ logicalId, physicalId }) => {
      const service = physicalId as ServiceArn;
      const failures = ecs.checkPreconditions(service);
      return failures.length > 0
        ? diagnoseNextTask(diagnosis, { logicalId, atMs }, failures)
        : diagnoseAssumedRoute(
            diagnosis,
            { logicalId, atMs },
            strictEcs?.checkPreconditions(service) ?? [],
          );
    })
    .map((finding) => toStackFinding(stack, finding));
}

/** Warns about containers that failed after the stack stabilized. */
export function diagnoseStableServices(
  stack: Stack,
  world: World,
  services: readonly ServiceView[],
  sinceMs: EpochMs,
): readonly Finding[] {
  const findSource = (logicalId: LogicalId) => stack.model.resources[logicalId]?.source;
  return services
    .flatMap((view) => {
      const snapshots = Object.values(stack.resources);
      const subject = snapshots.find(({ physicalId }) => physicalId === view.serviceArn);
      const service =
        subject && createServiceSnapshot(world, stack, subject.logicalId, { view, instances: [] });
      return service === undefined ? [] : diagnoseLateFailures(service, sinceMs, findSource);
    })
    .map((finding) => toStackFinding(stack, finding));
}

/** Explains services that were stable at the end of an operation and failed afterward. */
export function diagnoseOutages(
  stack: Stack,
  world: World,
  down: readonly { readonly logicalId: LogicalId; readonly cause: FailureCause }[],
  explain: typeof diagnosePostUpdateFailure,
): readonly Finding[] {
  const diagnosis = createDiagnosisContext(stack, world, getCurrentServices(world, stack));
  const { stackId, stackName, resources } = stack;
  const operationId = assertDefined(
    stack.operations.at(-1),
    'A deployed stack must have an operation',
  ).id;
  return down
    .flatMap(({ logicalId, cause }) => {
      const { type: resourceType, physicalId } = resources[logicalId] ?? {};
      return explain(diagnosis, {
        type: 'stack-resource',
        status: 'UPDATE_FAILED',
        atMs: world.nowMs,
        eventId: '',
        stackId,
        stackName,
        operationId,
        logicalId,
        cause,
        resourceType: resourceType ?? '',
        physicalId: physicalId ?? '',
      });
    })
    .map((finding) => toStackFinding(stack, finding));
}

export function toStackFinding({ model, stackName }: Stack, finding: RawFinding): Finding {
  const resource = model.resources[finding.logicalId ?? ''];
  return assignToStack(restateExpressFinding(finding, model), stackName, resource?.constructPath);
}
