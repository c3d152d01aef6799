import { hasProtectedInstances } from '../../aws/autoscaling/index.ts';
import { createEcs, hasRegisteredTasks, listServicesWithInterfaceIn } from '../../aws/ecs/index.ts';
import { isUsableOnlyWhenCreated } from '../../aws/resources/index.ts';
import {
  assertDefined,
  getMember,
  parseDurationMs,
  SECOND_MS,
  STACK_TYPE,
} from '../../base/common/index.ts';
import type { ResourceProvider, TypeFacts } from '../schemas/index.ts';
import { withAppRunnerService } from './apprunner/service-provider.ts';
import { withAssumedResources, withContinuation } from './assumed-resources.ts';
import { createCustomResourceProvider } from './cloudformation/custom-resource.ts';
import type { AccountContext, ProviderContext } from './context.ts';
import type { ResourceDefinition } from './definition.ts';
import { ECS_PROVIDERS } from './ecs/providers.ts';
import { withStackTags } from './ecs/tags.ts';
import {
  withCodeCheck,
  withExistingNameCheck,
  withLaunchCheck,
  withNameReferenceCheck,
  withPrincipalCheck,
  withRoleCheck,
  withValueCheck,
} from './generic/checks.ts';
import { withDeployedIds } from './generic/deployed-ids.ts';
import {
  type ResourceDurations,
  withCreationTracking,
  withDurations,
} from './generic/durations.ts';
import { createGenericProvider } from './generic/provider.ts';
import { withRaceTolerance } from './generic/races.ts';
import { withRequestDetails } from './generic/request-details.ts';
import { withRoutingUpdates } from './generic/routing.ts';
import { getResourceDefinition } from './registry.ts';
import { withTakenNameCheck } from './taken-names.ts';

export { getWaitLimitMs, type StabilizationOptions } from './ecs/stabilization.ts';
export { getTaskSetServiceArn } from './ecs/task-set.ts';
export { findServiceWait } from './ecs/waits.ts';
export { hasResource } from './existing-resources.ts';
export { wrapHandlers } from './generic/handlers.ts';

/** Providers that definitions cannot import, because they load a scheduler. */
const WORKLOAD_PROVIDERS: typeof ECS_PROVIDERS = {
  ...ECS_PROVIDERS,
  'AWS::AppRunner::Service': withAppRunnerService,
};

const CUSTOM_TYPE = /^(Custom::|AWS::CloudFormation::CustomResource$)/;

/** Returns a function that creates the provider of any known type. */
export function createProviders(context: ProviderContext): (typeName: string) => ResourceProvider {
  const { base, findDeployedId } = context;
  return (typeName) => {
    const provider = createProvider(typeName, context);
    // A nested stack fails only through its own resources, or because its template is invalid.
    const facts = typeName !== STACK_TYPE && context.registry.facts(typeName);
    const outer = base && facts ? withAssumedResources(provider, facts, context, base) : provider;
    const named = findDeployedId ? withDeployedIds(outer, findDeployedId) : outer;
    return context.continues
      ? withContinuation(named, getFacts(typeName, context), context)
      : named;
  };
}

function createProvider(typeName: string, context: ProviderContext): ResourceProvider {
  const definition = getResourceDefinition(typeName);
  if (CUSTOM_TYPE.test(typeName)) return createCustomProvider(definition, context);
  // Each wrapper runs its checks before those of the provider that it wraps.
  let provider = withValueCheck(createHandlers(definition, context), getFacts(typeName, context));
  provider = withTakenNameCheck(provider, getFacts(typeName, context), context.account);
  if (context.takesTime && !definition.waitsForTasks) {
    provider = withDurations(provider, getDurations(definition, context));
  }
  if (isUsableOnlyWhenCreated(typeName)) {
    provider = withCreationTracking(provider, getFacts(typeName, context), context.account.other);
  }
  provider = withNameReferenceCheck(provider);
  provider = withRaceTolerance(provider, definition, context);
  provider = withRequestDetails(provider);
  if (typeName.startsWith('AWS::ECS::') && getFacts(typeName, context).tagProperty !== undefined) {
    provider = withStackTags(provider);
  }
  if (definition.launchesInstances) provider = withLaunchCheck(provider, context);
  return definition.outerProvider?.(provider, context) ?? provider;
}

/** Creates a provider for resources outside any stack. It does not wait for stabilization. */
export function createStandaloneProvider(
  typeName: string,
  context: AccountContext,
): Pick<ResourceProvider, 'read' | 'create'> {
  return createHandlers(getResourceDefinition(typeName), {
    ...context,
    stabilizing: {
      limitMs: 0,
      isSet: false,
      pollIntervalSeconds: 0,
      reportsServiceReason: false,
      giveUpOn: 'nothing',
    },
    isFull: () => false,
  });
}

function createHandlers(
  definition: ResourceDefinition,
  context: AccountContext &
    Pick<ProviderContext, 'stabilizing' | 'isFull' | 'hasFailedLocally' | 'base'>,
): ResourceProvider {
  const { account, ecs, storesWithin } = context;
  const isInDoubt = definition.preconditions && ecs.account.listPlaceholders?.().length;
  let provider = createGenericProvider(getFacts(definition.type, context), {
    env: ecs.env,
    random: ecs.random,
    store: account.other,
    storesWithin,
    hasFailedLocally: context.hasFailedLocally,
    isAbsentOnAws: context.base?.isAbsentOnAws,
    mayStandFor: isInDoubt ? ecs.account.mayStandFor : undefined,
    listUsers: (identifier) => listServicesWithInterfaceIn(account.ecs, identifier),
    get nowMs() {
      return ecs.nowMs;
    },
  });
  provider = withCodeCheck(provider, account);
  provider = withExistingNameCheck(provider, account);
  provider = withPrincipalCheck(provider);
  provider = withRoleCheck(provider, ecs.account, ecs.env);
  const decorate = definition.provider ?? WORKLOAD_PROVIDERS[definition.type];
  if (decorate !== undefined) {
    provider = decorate(provider, {
      ...context,
      connectEcs: () => createEcs(ecs),
      hasRegisteredTasks: (id) => hasRegisteredTasks(account.ecs, id),
      hasProtectedInstances: (name) =>
        hasProtectedInstances(account.autoscaling, account.ecs, account.other, name),
    });
  }
  return definition.affectsRouting ? withRoutingUpdates(provider, account) : provider;
}

function createCustomProvider(
  definition: ResourceDefinition,
  context: ProviderContext,
): ResourceProvider {
  const { ecs, functions, stabilizing, takesTime } = context;
  const { createSeconds, deleteSeconds } = getDurations(definition, context);
  return createCustomResourceProvider(definition.type, {
    functions,
    random: ecs.random,
    failsEarly: stabilizing.giveUpOn !== 'nothing',
    getTypicalSeconds: (type, request) => {
      if (!takesTime) return 0;
      return type === 'Delete' ? deleteSeconds : createSeconds(request);
    },
  });
}

function getFacts(typeName: string, { registry }: AccountContext): TypeFacts {
  return assertDefined(registry.facts(typeName), 'Expected a known resource type');
}

function getDurations(
  { type, maxCreateSeconds, runsUntilDeleted }: ResourceDefinition,
  { registry, createTimes }: ProviderContext,
): ResourceDurations {
  return {
    createSeconds({ logicalId, desired }) {
      const duration = getMember(createTimes, logicalId);
      const ms = typeof duration === 'string' ? parseDurationMs(duration) : undefined;
      const seconds = ms === undefined ? registry.typicalSeconds(type, 'create') : ms / SECOND_MS;
      return Math.min(seconds, maxCreateSeconds?.(desired) ?? seconds);
    },
    updateSeconds: registry.typicalSeconds(type, 'update'),
    deleteSeconds: registry.typicalSeconds(type, 'delete'),
    runsUntilDeleted: runsUntilDeleted === true,
  };
}
